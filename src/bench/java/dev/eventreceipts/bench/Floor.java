package dev.eventreceipts.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What PostgreSQL can do with one event per transaction: {@code pgbench} inserts the two rows of a first delivery into
 * copies of their tables.
 */
final class Floor {

    private static final Pattern RATE = Pattern.compile("tps = ([0-9.]+) \\(without initial connection time\\)");

    private final Path script;
    private final int port;
    private final String database;

    /** @param database that of a receiver which has started, so that its tables exist */
    Floor(Databases databases, String database) throws IOException {
        this.port = databases.port();
        this.database = database;
        for (String table : List.of("event", "receipt")) {
            databases
                    .jdbc(database)
                    .sql("create table floor_%1$s (like event_receipts_%1$s including all)".formatted(table))
                    .update();
        }
        script = Files.writeString(Path.of("target", "bench-floor.sql"), """
                \\set n random(1, 9000000000000000000)
                with new_event as (
                    insert into floor_event (id, received_at, data_is_json, source, event_id, type, subject,
                        event_time, dataschema, datacontenttype, schema_version, data)
                    values (md5(int8send(:n::bigint))::uuid, now(), true, concat_ws(chr(58), 'urn', 'checkout', 'orders'),
                        'evt-' || :n::bigint, 'com.example.order.status.changed', 'order-' || :n::bigint,
                        '2026-01-15T10.00.00Z', 'https://example.test/schemas/order-status/1', 'application/json', '1',
                        convert_to('{"schemaVersion": 1,"orderId":"order-' || :n::bigint || '","status":"paid"}', 'UTF8'))
                    on conflict do nothing)
                insert into floor_receipt (kind, id, event, recorded_at, schema_version, result_version, input_differed, repeats,
                    consumer, projection)
                values (1, md5(int8send(:n::bigint))::uuid, md5(int8send(:n::bigint))::uuid, now(), 1, 1, false, 0,
                    'orders-projection@1', '{"orderId":"order-' || :n::bigint || '","status":"paid"}')
                on conflict do nothing;
                """);
    }

    /** Events per second. */
    double rate(int connections, Duration time) throws IOException {
        String command = "pgbench -n -M prepared -h 127.0.0.1 -p %d -U postgres -c %d -j 2 -T %d -f %s %s"
                .formatted(port, connections, time.toSeconds(), script, database);
        Process process =
                new ProcessBuilder(command.split(" ")).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        Matcher rate = RATE.matcher(output);
        if (!rate.find()) {
            throw new IllegalStateException(output);
        }
        return Double.parseDouble(rate.group(1));
    }
}

package dev.eventreceipts.bench;

import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.WebServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.util.Assert;

/**
 * What an instance with three targets costs its database: while it is idle, at 50 events a second, and at that rate
 * beside a long transaction such as that of {@code pg_dump}. It counts statements and buffers, so the machine need not
 * be idle.
 */
final class PollingBenchmark {

    private static final String DATABASE = "polling";
    private static final int SECONDS = Integer.getInteger("bench.seconds", 60);
    private static final int RATE = 50;

    /** Leaves the dead index entries of 100,000 ordered messages that were sent during the last 100 seconds. */
    private static final String SEND_MANY = """
            insert into event_receipts_outbox (receipt, consumer, due_at, check_at, changed_at)
            select gen_random_uuid(), 'ordered@1', at, at, at
            from (select now() - n * interval '1 millisecond' as at from generate_series(100000, 1, -1) n) times;
            update event_receipts_outbox set state = 'sending', due_at = due_at + interval '1 minute', check_at = null
            where state = 'pending';
            update event_receipts_outbox set state = 'confirmed', due_at = null where state = 'sending'""";

    private PollingBenchmark() {}

    public static void main(String[] args) throws Exception {
        try (WebServer target = new WebServer(WebServer.answer(204));
                Databases databases = new Databases()) {
            databases.create(DATABASE);
            String url = databases.url(DATABASE);
            JdbcClient statistics = databases.jdbc("postgres");
            statistics.sql("create extension pg_stat_statements").update();
            try (RunningReceiver receiver = RunningReceiver.start(url, settings(target.url()));
                    Connection backup = PostgresServer.connect(url);
                    Statement snapshot = backup.createStatement()) {
                measure("idle", statistics, receiver.client(), 0);
                measure("at 50 events a second", statistics, receiver.client(), RATE);
                TimeUnit.SECONDS.sleep(2); // The last messages are sent.
                snapshot.execute("begin isolation level repeatable read; select 1");
                PostgresServer.execute(url, SEND_MANY);
                TimeUnit.SECONDS.sleep(15); // The instance notices that its searches have become expensive.
                measure("the same beside a long transaction", statistics, receiver.client(), RATE);
            }
        }
    }

    private static String[] settings(String url) throws IOException {
        Path contracts = Files.createTempDirectory(Path.of("target"), "bench-contracts-");
        List<String> settings = new ArrayList<>(List.of("--event-receipts.contracts=" + contracts));
        for (String name : List.of("ordered", "second", "third")) {
            String order = name.equals("ordered") ? "order: { key: orderId }" : "";
            Files.writeString(contracts.resolve(name + ".yaml"), """
                    id: %1$s@1
                    types: [%1$s]
                    reads: [{ field: orderId, type: string }]
                    deliver-to: %1$s
                    %2$s""".formatted(name, order));
            settings.add("--event-receipts.targets.%s.url=%s".formatted(name, url));
            settings.add("--event-receipts.targets.%s.idempotent=true".formatted(name));
        }
        return settings.toArray(String[]::new);
    }

    private static void measure(String name, JdbcClient statistics, ReceiverClient receiver, int rate)
            throws InterruptedException {
        statistics.sql("select pg_stat_statements_reset()").query().listOfRows();
        long start = System.nanoTime();
        for (int sent = 0; sent < rate * SECONDS; sent++) {
            TimeUnit.NANOSECONDS.sleep(start + Duration.ofSeconds(sent).toNanos() / rate - System.nanoTime());
            Map<String, String> headers = EventBuilder.order().type("ordered").headers();
            String data = "{\"schemaVersion\":1,\"orderId\":\"%s\"}".formatted(ReceiverClient.newId());
            Assert.state(receiver.post("/events", headers, data).status() == 201, "An event was not recorded");
        }
        TimeUnit.NANOSECONDS.sleep(start + Duration.ofSeconds(SECONDS).toNanos() - System.nanoTime());
        double units = rate == 0 ? SECONDS : rate * SECONDS;
        System.out.printf("%n%s, for each %s:%nstatements    buffers%n", name, rate == 0 ? "second" : "event");
        statistics
                .sql("""
                        select sum(calls), sum(shared_blks_hit + shared_blks_read),
                            coalesce(left(regexp_replace(query, '\\s+', ' ', 'g'), 130), 'all statements')
                        from pg_stat_statements where dbid = (select oid from pg_database where datname = ?)
                        group by rollup (query) order by 2 desc, 1 desc limit ?""")
                .params(DATABASE, Integer.getInteger("bench.statements", 8))
                .query(row -> {
                    System.out.printf(
                            "%10.2f %,10.0f  %s%n", row.getLong(1) / units, row.getLong(2) / units, row.getString(3));
                });
    }
}

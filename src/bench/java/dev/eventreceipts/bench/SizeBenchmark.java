package dev.eventreceipts.bench;

import dev.eventreceipts.fixtures.LargeDatabase;
import dev.eventreceipts.fixtures.PackagedReceiver;
import dev.eventreceipts.fixtures.ReceiverClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Fills a database, and measures what operators ask of it, and deliveries beside an empty one. */
final class SizeBenchmark {

    private static final int EVENTS = Integer.getInteger("bench.events", 10_000_000);
    private static final int ROUNDS = Integer.getInteger("bench.rounds", 41);
    private static final Duration TIME = Duration.ofSeconds(Integer.getInteger("bench.seconds", 2));
    private static final Duration WARM_UP = Duration.ofSeconds(Integer.getInteger("bench.warm-up", 120));

    private SizeBenchmark() {}

    /** The first deliveries a second of each receiver in one round. */
    private record Rates(double large, double empty, double handwritten) {}

    public static void main(String[] args) throws Exception {
        try (Databases databases = new Databases()) {
            try (PackagedReceiver migration = databases.receiver("large")) {
                migration.awaitReadiness();
            }
            JdbcClient jdbc = databases.jdbc("large");
            LargeDatabase.fill(jdbc, EVENTS);
            jdbc.sql("checkpoint").update();
            System.out.printf("%n%,d events, Java %s, medians of %d rounds%n", EVENTS, Runtime.version(), ROUNDS);
            jdbc.sql(
                            "select format('%8s bytes a row  %s', round(pg_relation_size(oid) / reltuples), relname) from pg_class where relnamespace = 'public'::regnamespace and reltuples > 1000 order by relname")
                    .query(String.class)
                    .list()
                    .forEach(System.out::println);
            // from now on, the JIT compiler leaves a file for each module that it compiles
            jdbc.sql("alter database large set jit_dump_bitcode = on").update();
            try (PackagedReceiver large = databases.receiver("large")) {
                large.awaitReadiness();
                measureRequests(large.client());
            }
            // started anew, so that the JVMs differ only in their databases
            try (PackagedReceiver large = databases.receiver("large");
                    PackagedReceiver empty = databases.receiver("empty");
                    PackagedReceiver handwritten =
                            databases.launch(Databases.build("handwritten"), "handwritten", Map.of())) {
                List.of(large, empty, handwritten).forEach(PackagedReceiver::awaitReadiness);
                measureDeliveries(large, empty, handwritten, databases);
                // the first loads classes; the second matches most of the messages
                for (String messages : List.of("mail@1&outcome=uncertain", "billing@1")) {
                    measure(
                            large.client(),
                            "POST /messages/retry?consumer=" + messages + " {\"reason\":\"repaired\"}",
                            1);
                }
            }
            measureRetention(databases);
            System.out.println(jdbc.sql("""
                    select case when pg_jit_available() then count(*) || ' modules were compiled by the JIT compiler'
                        else 'This PostgreSQL has no JIT compiler' end
                    from pg_ls_dir('.') file where file like '%.optimized.bc'""").query(String.class).single());
        }
    }

    /** The job begins a minute after the start. */
    private static void measureRetention(Databases databases) throws InterruptedException {
        Map<String, String> settings = Map.of("EVENTRECEIPTS_RETENTION_RECEIPTS", "1d");
        var removed = databases
                .jdbc("large")
                .sql("select pg_stat_get_tuples_deleted('event_receipts_receipt'::regclass)")
                .query(Long.class);
        try (PackagedReceiver large = databases.receiver("large", settings)) {
            large.awaitReadiness();
            Thread.sleep(65_000);
            long before = removed.single();
            Thread.sleep(30_000);
            System.out.printf(
                    "%,d receipts a second removed by retention, without deliveries%n",
                    (removed.single() - before) / 30);
        }
    }

    private static void measureRequests(ReceiverClient receiver) {
        measure(receiver, "/console", 1); // first, because requests() also loads this page
        LargeDatabase.requests(receiver).forEach(request -> measure(receiver, request, 5));
    }

    private static void measure(ReceiverClient receiver, String request, int times) {
        List<Double> millis = new ArrayList<>();
        for (int round = 0; round < times; round++) {
            long start = System.nanoTime();
            LargeDatabase.send(receiver, request);
            millis.add((System.nanoTime() - start) / 1e6);
        }
        System.out.printf(
                "%,8.0f ms (first %,6.0f)  %.70s%n",
                Benchmark.median(millis, Double::doubleValue), millis.get(0), request);
    }

    /**
     * The first two receivers change places in each round. The log is counted from a checkpoint on, with the warm-up:
     * after a checkpoint, each page is logged as a whole.
     */
    private static void measureDeliveries(
            PackagedReceiver large, PackagedReceiver empty, PackagedReceiver handwritten, Databases databases)
            throws IOException {
        JdbcClient jdbc = databases.jdbc("large");
        jdbc.sql("checkpoint").update();
        List<Rates> rounds = new ArrayList<>();
        long logged = 0;
        long events = 0;
        for (int round = -1; round < ROUNDS; round++) {
            if (round == 0) { // removes the events of the warm-up
                databases
                        .jdbc("empty")
                        .sql("truncate event_receipts_receipt, event_receipts_event")
                        .update();
            }
            Map<PackagedReceiver, Double> rates = new IdentityHashMap<>();
            for (PackagedReceiver receiver :
                    round % 2 == 0 ? List.of(empty, large, handwritten) : List.of(large, empty, handwritten)) {
                long position = logPosition(jdbc);
                Load.Result result = Load.first(receiver.port(), 32, round < 0 ? WARM_UP : TIME);
                rates.put(receiver, result.rate());
                if (receiver == large) {
                    logged += logPosition(jdbc) - position;
                    events += result.responses();
                }
            }
            rounds.add(new Rates(rates.get(large), rates.get(empty), rates.get(handwritten)));
        }
        rounds.remove(0);
        System.out.printf(
                "%,.0f first deliveries a second: %.2f times an empty database, %.2f times the hand-written receiver on an empty one; %,d log bytes an event%n",
                Benchmark.median(rounds, Rates::large),
                Benchmark.median(rounds, rates -> rates.large() / rates.empty()),
                Benchmark.median(rounds, rates -> rates.large() / rates.handwritten()),
                logged / events);
    }

    private static long logPosition(JdbcClient jdbc) {
        return jdbc.sql("select pg_current_wal_insert_lsn() - '0/0'")
                .query(Long.class)
                .single();
    }
}

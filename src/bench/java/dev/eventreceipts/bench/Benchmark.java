package dev.eventreceipts.bench;

import dev.eventreceipts.PackagedReceiver;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.springframework.util.FileSystemUtils;

/**
 * From a signed webhook of 4 KB to its committed row: a listener beside a hand-written controller and pg-boss. They
 * take turns, and the medians are printed. The listener and pg-boss each run with a transaction for each event, and in
 * batches.
 */
final class Benchmark {

    private static final int EVENTS = Integer.getInteger("bench.events", 6_000);
    private static final int EVENTS_FOR_LATENCY = 50 * Integer.getInteger("bench.seconds", 5);
    private static final int WARM_UP_SECONDS = Integer.getInteger("bench.warm-up", 100);
    private static final int ROUNDS = Integer.getInteger("bench.rounds", 3);

    private static final String JVM_FLAGS = System.getProperty("bench.flags", "-XX:+UseParallelGC -Xms256m -Xmx256m");

    /** The listener's jar from an earlier run, to compare two versions of the library; empty for none. */
    private static final String BASELINE = System.getProperty("bench.baseline", "");

    private static final String LIBRARY_PATH = "/event-receipts/webhooks/stripe";

    private final Databases databases;
    private final List<ProcessHandle> processes = new ArrayList<>();

    /** One line of the result. */
    private record Line(
            String name, Contender contender, int events, int customers, List<double[]> bursts, List<Double> millis) {

        Line(String name, Contender contender, int events, int customers) {
            this(name, contender, events, customers, new ArrayList<>(), new ArrayList<>());
        }

        void measure() throws Exception {
            double[] burst = contender.measureBurst(events, customers);
            System.out.printf("%s: %,.0f rows a second%n", name, burst[1]);
            bursts.add(burst);
            millis.addAll(contender.measureLatencies(EVENTS_FOR_LATENCY, customers));
        }

        void print() {
            double[] sorted = millis.stream().mapToDouble(each -> each).sorted().toArray();
            System.out.printf("%-20s", name);
            for (int figure = 0; figure < bursts.get(0).length; figure++) {
                System.out.printf("%,12.1f", median(bursts, figure));
            }
            System.out.printf("%12.1f%12.1f%n", sorted[sorted.length / 2], sorted[sorted.length * 99 / 100]);
        }
    }

    private Benchmark(Databases databases) {
        this.databases = databases;
    }

    public static void main(String[] args) throws Exception {
        try (Databases databases = new Databases()) {
            Benchmark benchmark = new Benchmark(databases);
            try {
                benchmark.run();
            } finally {
                benchmark.processes.forEach(ProcessHandle::destroyForcibly);
            }
        }
    }

    private void run() throws Exception {
        databases.jdbc("postgres").sql("create extension pg_stat_statements").update();
        Path pgBoss = installPgBoss();
        Contender bossSingle = startPgBoss(pgBoss, "single");
        Contender bossBatches = startPgBoss(pgBoss, "batches");
        Contender bossGrouped = startPgBoss(pgBoss, "grouped");
        Path listener = Databases.build("listener");
        Contender unordered = startJava(listener, "unordered", LIBRARY_PATH);
        Contender batches = startJava(listener, "batches", LIBRARY_PATH);
        Contender ordered = startJava(listener, "keys", LIBRARY_PATH);
        Contender handwritten = startJava(Databases.build("handwritten"), "stripe", "/webhooks/stripe");
        for (Contender each : List.of(bossSingle, bossBatches, bossGrouped)) {
            warmUp(each, WARM_UP_SECONDS / 10); // Node compiles much sooner
        }

        List<Line> lines = new ArrayList<>(List.of(
                new Line("listener", unordered, EVENTS, 1_000),
                new Line("pg-boss, single", bossSingle, EVENTS, 1_000),
                new Line("listener, batches", batches, EVENTS, 1_000),
                new Line("pg-boss, batches", bossBatches, EVENTS, 1_000),
                new Line("pg-boss, grouped", bossGrouped, EVENTS, 1_000),
                new Line("hand-written", handwritten, EVENTS, 1_000),
                new Line("listener, 1,000 keys", ordered, EVENTS, 1_000),
                new Line("listener, one key", ordered, EVENTS / 10, 1)));
        if (!BASELINE.isEmpty()) {
            Contender baseline = startJava(Path.of(BASELINE).toAbsolutePath(), "baseline", LIBRARY_PATH);
            lines.add(new Line("listener, baseline", baseline, EVENTS, 1_000));
        }
        List<Line> turns = new ArrayList<>(lines);
        for (int round = 0; round < ROUNDS; round++) {
            for (Line line : turns) {
                line.measure();
            }
            Collections.rotate(turns, 1);
        }
        System.out.printf("%nJava %s, medians of %d rounds%n%20s", Runtime.version(), ROUNDS, "");
        List.of("answers/s", "rows/s", "statements", "own µs", "database µs", "p50 ms", "p99 ms")
                .forEach(title -> System.out.printf("%12s", title));
        System.out.println();
        lines.forEach(Line::print);
    }

    private static void warmUp(Contender contender, int seconds) throws Exception {
        Instant end = Instant.now().plusSeconds(seconds);
        while (Instant.now().isBefore(end)) {
            double rate = contender.measureBurst(EVENTS, 1_000)[1];
            System.out.printf("warm-up of %s: %,.0f rows a second%n", contender.database(), rate);
        }
    }

    /**
     * Starts an application, and warms it up.
     *
     * @param profile its Spring profile, and the name of its database
     */
    private Contender startJava(Path jar, String profile, String path) throws Exception {
        createDatabase(profile);
        Map<String, String> settings = Map.of(
                "JAVA_TOOL_OPTIONS",
                JVM_FLAGS,
                "SPRING_PROFILES_ACTIVE",
                profile,
                "WEBHOOK_SECRET",
                Webhook.SECRET,
                "SPRING_THREADS_VIRTUAL_ENABLED",
                "false", // Spring Boot's default
                "SERVER_TOMCAT_MAXKEEPALIVEREQUESTS",
                "-1"); // like Node, it keeps connections open
        PackagedReceiver application = databases.launch(jar, profile, settings);
        processes.add(application.process());
        application.awaitReadiness();
        Contender contender = new Contender(databases, profile, application.process(), application.port(), path);
        warmUp(contender, WARM_UP_SECONDS);
        return contender;
    }

    private static Path installPgBoss() throws IOException {
        Path home = Path.of("target/pg-boss");
        FileSystemUtils.copyRecursively(Path.of("src/bench/pg-boss"), home);
        Databases.run(
                "npm", "install", "--prefix", home.toString(), "--engine-strict", "--ignore-scripts", "--no-audit");
        return home.resolve("receiver.js");
    }

    /** Does not wait for it: it is ready long before its first turn. The script explains the variants. */
    private Contender startPgBoss(Path script, String variant) throws IOException {
        String database = "pgboss_" + variant;
        createDatabase(database);
        int port = PackagedReceiver.freePort();
        ProcessBuilder node = new ProcessBuilder("node", script.toString(), variant).inheritIO();
        node.environment().put("PORT", Integer.toString(port));
        node.environment().put("WEBHOOK_SECRET", Webhook.SECRET);
        node.environment().put("DATABASE_URL", "postgresql://postgres@127.0.0.1:" + databases.port() + "/" + database);
        ProcessHandle process = node.start().toHandle();
        processes.add(process);
        return new Contender(databases, database, process, port, "/");
    }

    private void createDatabase(String name) {
        databases.create(name);
        databases.jdbc(name).sql(Contender.TABLE).update();
    }

    static double median(List<double[]> rounds, int figure) {
        return rounds.stream().mapToDouble(figures -> figures[figure]).sorted().toArray()[rounds.size() / 2];
    }
}

package dev.eventreceipts.bench;

import static org.awaitility.Awaitility.await;

import dev.eventreceipts.bench.Contender.Burst;
import dev.eventreceipts.fixtures.PackagedReceiver;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;

/**
 * From a signed webhook of 4 KB to its committed row: a listener beside a hand-written controller, db-scheduler and
 * pg-boss. They take turns, and the medians are printed. The listener runs with a transaction for each event, like
 * db-scheduler, and in batches, like pg-boss. Further lines measure {@code POST /events} of the standalone program and
 * of two hand-written receivers, four lookups, and forwarding to a URL. All rounds run twice: with a direct connection
 * to the database, and then with a simulated network in between.
 */
final class Benchmark {

    private static final int EVENTS = Integer.getInteger("bench.events", 6_000);
    private static final int EVENTS_FOR_LATENCY = 50 * Integer.getInteger("bench.seconds", 5);
    private static final int ROUNDS = Integer.getInteger("bench.rounds", 3);

    /** Independent of {@link #EVENTS}, because the JIT compilers can be idle by chance during a short burst. */
    private static final int EVENTS_FOR_WARM_UP = 3_000;

    /** How many events are stored for the lookups. */
    private static final int EVENTS_FOR_LOOKUPS = 20_000;

    /** The round trip to the database for the second table; zero for no second table. */
    private static final Duration DISTANCE = Duration.of(Long.getLong("bench.distance", 1_000), ChronoUnit.MICROS);

    /** These choose no garbage collector, so the results show what an application gets by default. */
    private static final String JVM_FLAGS = System.getProperty("bench.flags", "-Xms256m -Xmx256m");

    /** A contender whose name has this prefix runs with the parallel garbage collector. */
    private static final String PARALLEL = "parallel_";

    /**
     * The directory {@code target} of an earlier run in another checkout, to compare two versions of the library; empty
     * for none.
     */
    private static final String BASELINE = System.getProperty("bench.baseline", "");

    /** A regular expression for the names of the databases whose contenders take part. */
    private static final String ONLY = System.getProperty("bench.only", ".*");

    private static final String DB_SCHEDULER = "db_scheduler";

    private static final String LIBRARY_PATH = "/event-receipts/webhooks/stripe";

    /** The program's settings for forwarding. The values are its contracts, the target's URL and two credentials. */
    private static final String FORWARDING = """
            {"event-receipts": {
              "contracts": "%1$s",
              "targets": {"service": {"url": "%2$s", "idempotent": true}},
              "producers": {
                "shop": {"sources": ["urn:checkout:orders"], "tokens": ["%4$s"]},
                "stripe": {"secrets": ["%3$s"], "forward-to": "%2$s"}}}}""";

    private static final List<Column> COLUMNS = List.of(
            new Column("answers/s", Burst::answersPerSecond),
            new Column("rows/s", Burst::rowsPerSecond),
            new Column("statements", Burst::statements),
            new Column("own µs", Burst::ownMicros),
            new Column("database µs", Burst::databaseMicros),
            new Column("JIT %", Burst::percentOfJit),
            new Column("bytes", Burst::bytes));

    private final Databases databases;
    private final Target service;
    private final List<ProcessHandle> processes = new ArrayList<>();
    private final List<Line> lines = new ArrayList<>();
    private final Map<Contender, Contender.EventSender> senders = new LinkedHashMap<>();

    private record Column(String title, ToDoubleFunction<Burst> figure) {}

    /** One line of the result. */
    private record Line(
            String name,
            Callable<Burst> burst,
            Callable<List<Double>> latencies,
            List<Burst> bursts,
            List<Double> millis) {

        Line(String name, Callable<Burst> burst, Callable<List<Double>> latencies) {
            this(name, burst, latencies, new ArrayList<>(), new ArrayList<>());
        }

        Line(String name, Contender contender, int events, int customers) {
            this(
                    name,
                    () -> contender.measureBurst(events, customers),
                    () -> contender.measureLatencies(EVENTS_FOR_LATENCY, customers));
        }

        void measure() throws Exception {
            Burst figures = burst.call();
            System.out.printf("%s: %,.0f rows a second%n", name, figures.rowsPerSecond());
            bursts.add(figures);
            millis.addAll(latencies.call());
        }

        Line withoutResults() {
            return new Line(name, burst, latencies);
        }

        void print() {
            double[] sorted = millis.stream().mapToDouble(each -> each).sorted().toArray();
            System.out.printf("%-28s", name);
            for (Column column : COLUMNS) {
                System.out.printf("%,12.1f", median(bursts, column.figure()));
            }
            if (sorted.length > 0) {
                System.out.printf("%12.1f%12.1f", sorted[sorted.length / 2], sorted[sorted.length * 99 / 100]);
            }
            System.out.println();
        }
    }

    private Benchmark(Databases databases, Target service) {
        this.databases = databases;
        this.service = service;
    }

    public static void main(String[] args) throws Exception {
        try (Databases databases = new Databases();
                Target service = new Target()) {
            Benchmark benchmark = new Benchmark(databases, service);
            try {
                benchmark.run();
            } finally {
                benchmark.processes.forEach(ProcessHandle::destroyForcibly);
            }
        }
    }

    private void run() throws Exception {
        databases.jdbc("postgres").sql("create extension pg_stat_statements").update();
        for (String variant : List.of("batches", "grouped")) {
            addPgBoss(variant);
        }
        Path handwritten = Databases.build("handwritten");
        addJava(handwritten, "handwritten", "stripe", "/webhooks/stripe");
        addJava(handwritten, DB_SCHEDULER, "stripe,db-scheduler", "/webhooks/stripe");
        addCloudEvents(handwritten, "jpa_events", "/events");
        addCloudEvents(handwritten, "sql_events", "/sql-events");
        addLookups(handwritten, "jpa_lookups", "lookups", "select id as key, event_id, subject from webhook_event");
        Path listener = Databases.build("listener");
        addLibrary(Path.of("target"), "");
        addJava(listener, "concurrent", "concurrent", LIBRARY_PATH); // A baseline may lack this profile.
        for (String profile : List.of("listener", "batches")) {
            addJava(listener, PARALLEL + profile, profile, LIBRARY_PATH);
        }
        if (!BASELINE.isEmpty()) {
            addLibrary(Path.of(BASELINE), "old_");
        }

        measureAndPrint("database on the same machine");
        if (!DISTANCE.isZero()) {
            databases.moveAway(DISTANCE);
            for (var each : senders.entrySet()) {
                each.getKey().reconnect(each.getValue());
            }
            measureAndPrint("database at a distance: " + databases.measureRoundTrips());
        }
    }

    private void measureAndPrint(String heading) throws Exception {
        List<Line> table = lines.stream().map(Line::withoutResults).toList();
        List<Line> turns = new ArrayList<>(table);
        for (int round = 0; round < ROUNDS; round++) {
            for (Line line : turns) {
                line.measure();
            }
            Collections.rotate(turns, 1);
        }
        System.out.printf("%nJava %s, medians of %d rounds, %s%n%28s", Runtime.version(), ROUNDS, heading, "");
        Stream.concat(COLUMNS.stream().map(Column::title), Stream.of("p50 ms", "p99 ms"))
                .forEach(title -> System.out.printf("%12s", title));
        System.out.println();
        table.forEach(Line::print);
    }

    private void addLibrary(Path target, String prefix) throws Exception {
        for (String profile : List.of("listener", "batches", "keys")) {
            addJava(PackagedReceiver.jar(target.resolve("listener")), prefix + profile, profile, LIBRARY_PATH);
        }
        addCloudEvents(PackagedReceiver.jar(target), prefix + "events", "/events");
        addForwarding(PackagedReceiver.jar(target), prefix + "forwarding");
        addLookups(PackagedReceiver.jar(target), prefix + "lookups", "default", """
                select r.id as key, event_id, subject
                from event_receipts_receipt r join event_receipts_event e on e.id = r.event""");
    }

    /**
     * Adds a line for each {@link Lookup}.
     *
     * @param selectStored the query for all {@link Lookup.Stored} events
     */
    private void addLookups(Path jar, String name, String profile, String selectStored) throws Exception {
        if (!name.matches(ONLY)) {
            return;
        }
        Contender receiver = startJava(jar, name, profile, "/events");
        receiver.measureCloudEvents(Mix.ALL_NEW.createRequests("/events", EVENTS_FOR_LOOKUPS, List.of()));
        List<Lookup.Stored> stored = databases
                .jdbc(name)
                .sql(selectStored)
                .query(Lookup.Stored.class)
                .list();
        receiver.warmUp(() -> receiver.measureLookups(Lookup.ALL.stream()
                .flatMap(lookup -> lookup.createRequests(EVENTS_FOR_WARM_UP, stored).stream())
                .toList()));
        senders.put(receiver, count -> receiver.measureLookups(Lookup.ALL.get(0).createRequests(count, stored)));
        for (Lookup lookup : Lookup.ALL) {
            lines.add(new Line(
                    name + ", " + lookup.name(),
                    () -> receiver.measureLookups(lookup.createRequests(EVENTS, stored)),
                    List::of));
        }
    }

    /** Adds a line for each {@link Mix}. */
    private void addCloudEvents(Path jar, String name, String path) throws Exception {
        if (!name.matches(ONLY)) {
            return;
        }
        Contender receiver = startJava(jar, name, "default", path);
        List<Webhook> recorded = Mix.ALL_NEW.createRequests(path, EVENTS, List.of());
        receiver.measureCloudEvents(recorded);
        receiver.warmUp(() -> receiver.measureCloudEvents(Mix.ALL.stream()
                .flatMap(mix -> mix.createRequests(path, EVENTS_FOR_WARM_UP, recorded).stream())
                .toList()));
        senders.put(receiver, count -> receiver.measureCloudEvents(Mix.ALL_NEW.createRequests(path, count, recorded)));
        for (Mix mix : Mix.ALL) {
            lines.add(new Line(
                    name + ", " + mix.name(),
                    () -> receiver.measureCloudEvents(mix.createRequests(path, EVENTS, recorded)),
                    List::of));
        }
    }

    /** Adds a line for CloudEvents and one for webhooks, which the program sends on to an idempotent target. */
    private void addForwarding(Path jar, String name) throws Exception {
        if (!name.matches(ONLY)) {
            return;
        }
        Path contracts = Path.of("src/bench/forwarding").toAbsolutePath();
        String settings = FORWARDING.formatted(contracts, service.url(), Webhook.SECRET, Webhook.HASH_OF_TOKEN);
        Contender receiver = startJava(jar, name, "default", "/events", Map.of("SPRING_APPLICATION_JSON", settings));
        receiver.warmUp(() -> List.of(
                forwardCloudEvents(receiver, EVENTS_FOR_WARM_UP), forwardWebhooks(receiver, EVENTS_FOR_WARM_UP)));
        senders.put(receiver, count -> forwardCloudEvents(receiver, count));
        lines.add(new Line(name + ", CloudEvents", () -> forwardCloudEvents(receiver, EVENTS), List::of));
        lines.add(new Line(name + ", webhooks", () -> forwardWebhooks(receiver, EVENTS), List::of));
    }

    private Burst forwardCloudEvents(Contender receiver, int count) throws Exception {
        return receiver.measureForwarding(
                Mix.ALL_NEW.createRequests("/events?access_token=" + Webhook.TOKEN, count, List.of()), service);
    }

    private Burst forwardWebhooks(Contender receiver, int count) throws Exception {
        return receiver.measureForwarding(Webhook.create("/webhooks/stripe", count, 1_000), service);
    }

    private void addJava(Path jar, String name, String profile, String path) throws Exception {
        if (name.matches(ONLY)) {
            Contender contender = startJava(jar, name, profile, path);
            warmUpAndAdd(contender);
            if (profile.equals("keys")) {
                lines.add(new Line(name + ", only one", contender, EVENTS / 10, 1));
            }
        }
    }

    private void warmUpAndAdd(Contender contender) throws Exception {
        contender.warmUp(() -> contender.measureBurst(EVENTS_FOR_WARM_UP, 1_000));
        senders.put(contender, count -> contender.measureBurst(count, 1_000));
        lines.add(new Line(contender.database(), contender, EVENTS, 1_000));
    }

    private Contender startJava(Path jar, String database, String profile, String path) throws Exception {
        return startJava(jar, database, profile, path, Map.of());
    }

    private Contender startJava(Path jar, String database, String profile, String path, Map<String, String> further)
            throws Exception {
        createDatabase(database);
        Map<String, String> settings = new HashMap<>(Map.of(
                "JAVA_TOOL_OPTIONS",
                database.startsWith(PARALLEL) ? JVM_FLAGS + " -XX:+UseParallelGC" : JVM_FLAGS,
                "SPRING_PROFILES_ACTIVE",
                profile,
                "WEBHOOK_SECRET",
                Webhook.SECRET,
                "SPRING_THREADS_VIRTUAL_ENABLED",
                "false", // Spring Boot's default
                "SERVER_TOMCAT_MAXKEEPALIVEREQUESTS",
                "-1")); // like Node, it keeps connections open
        settings.putAll(further);
        PackagedReceiver application = databases.launch(jar, database, settings);
        processes.add(application.process());
        application.awaitReadiness();
        return new Contender(databases, database, application.process(), application.port(), path);
    }

    private static Path installPgBoss() throws IOException {
        Path home = Path.of("target/pg-boss");
        FileSystemUtils.copyRecursively(Path.of("src/bench/pg-boss"), home);
        Databases.run(
                "npm", "install", "--prefix", home.toString(), "--engine-strict", "--ignore-scripts", "--no-audit");
        return home.resolve("receiver.js");
    }

    /** The script explains the variants. */
    private void addPgBoss(String variant) throws Exception {
        String database = "pgboss_" + variant;
        if (!database.matches(ONLY)) {
            return;
        }
        createDatabase(database);
        int port = PackagedReceiver.freePort();
        ProcessBuilder node = new ProcessBuilder("node", installPgBoss().toString(), variant).inheritIO();
        node.environment().put("PORT", Integer.toString(port));
        node.environment().put("WEBHOOK_SECRET", Webhook.SECRET);
        node.environment().put("DATABASE_URL", "postgresql://postgres@127.0.0.1:" + databases.port() + "/" + database);
        ProcessHandle process = node.start().toHandle();
        processes.add(process);
        await().atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .untilAsserted(() -> new Socket("127.0.0.1", port).close());
        warmUpAndAdd(new Contender(databases, database, process, port, "/"));
    }

    /** Gives the other contenders the settings that the library chooses by itself. */
    private void createDatabase(String name) {
        databases.create(name);
        databases
                .jdbc(name)
                .sql("alter database " + name + " set default_toast_compression = lz4")
                .update();
        if (name.equals(DB_SCHEDULER)) { // A queue that was analyzed while empty would get sequential scans.
            databases
                    .jdbc(name)
                    .sql("alter database " + name + " set enable_seqscan = off")
                    .update();
        }
        databases.jdbc(name).sql(Contender.TABLE).update();
    }

    static <T> double median(List<T> rounds, ToDoubleFunction<T> figure) {
        return rounds.stream().mapToDouble(figure).sorted().toArray()[rounds.size() / 2];
    }
}

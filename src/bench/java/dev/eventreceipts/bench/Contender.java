package dev.eventreceipts.bench;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.ToLongBiFunction;
import org.springframework.jdbc.core.RowCallbackHandler;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.util.Assert;

/**
 * A running application that inserts a row into the table {@code payment} for each event. A row's time is that of its
 * commit, which PostgreSQL takes just before it writes to the disk.
 *
 * @param path where it takes webhooks
 */
record Contender(Databases databases, String database, ProcessHandle process, int port, String path) {

    /** It has no unique key on the event, so that a second effect shows. */
    static final String TABLE = """
            create table payment (id bigserial primary key, event_id text not null, invoice text not null,
                customer text not null, amount bigint not null)""";

    /** Leaves out the benchmark's own statements, and those that only begin or end a transaction. */
    private static final String COUNT_STATEMENTS = """
            select coalesce(sum(calls), 0) from pg_stat_statements join pg_database on dbid = oid
            where datname = ? and query !~* '^(begin|commit)$|from payment'""";

    /** What a burst measures. The statements, the processor time and the growth of the database are for each event. */
    static final List<String> FIGURES =
            List.of("answers/s", "rows/s", "statements", "own µs", "database µs", "JIT %", "bytes");

    private static final long MAX_WARM_UP_SECONDS = Integer.getInteger("bench.warmup", Integer.MAX_VALUE);

    /**
     * Repeats work until the JIT compilers have taken less than a tenth of the processor time twice in a row, or until
     * the time limit has passed.
     */
    void warmUp(Callable<?> work) throws Exception {
        Instant deadline = Instant.now().plusSeconds(MAX_WARM_UP_SECONDS);
        for (int quietRounds = 0; quietRounds < 2 && Instant.now().isBefore(deadline); ) {
            double[] before = readCounters();
            work.call();
            double percent = percentOfJit(before, readCounters());
            System.out.printf("warm-up of %s: the JIT takes %.0f %%%n", database, percent);
            quietRounds = percent < 10 ? quietRounds + 1 : 0;
        }
    }

    /** Waits until the application handles an event again after a restart of the database, and refills its pool. */
    void reconnect(EventSender sender) throws Exception {
        await(database + " reconnects")
                .atMost(Duration.ofMinutes(2))
                .pollInSameThread()
                .ignoreExceptions()
                .untilAsserted(() -> sender.send(1));
        sender.send(500);
    }

    /** Sends a number of events of the kind that the application accepts, and waits until they are handled. */
    interface EventSender {
        void send(int count) throws Exception;
    }

    private static double percentOfJit(double[] before, double[] after) {
        return 100 * (after[3] - before[3]) / (after[1] - before[1]);
    }

    /** Sends webhooks as fast as 32 connections allow, and returns the {@link #FIGURES}. */
    double[] measureBurst(int count, int customers) throws Exception {
        long lastRow = lastRow();
        return measure(
                Webhook.create(path, count, customers),
                ids -> Collections.max(awaitRows(Map.of(this, lastRow), ids).values()));
    }

    /** Like {@link #measureBurst}, for CloudEvents that are only recorded. Their responses follow their commits. */
    double[] measureCloudEvents(List<Webhook> events) throws Exception {
        return measure(events, ids -> Instant.now());
    }

    private double[] measure(List<Webhook> requests, Function<Set<String>, Instant> awaitLastCommit) throws Exception {
        double[] before = readCounters();
        Map<String, Instant> sentAt = Provider.send(port, requests, 32, Duration.ZERO);
        Instant answered = Instant.now();
        Instant committed = awaitLastCommit.apply(sentAt.keySet());
        double[] after = readCounters();
        jdbc().sql("vacuum analyze").update(); // now, and not while another contender is measured

        Instant start = Collections.min(sentAt.values());
        int count = requests.size();
        return new double[] {
            count / secondsBetween(start, answered),
            count / secondsBetween(start, committed),
            (after[0] - before[0]) / count,
            (after[1] - before[1]) * 1e6 / count,
            (after[2] - before[2]) * 1e6 / count,
            percentOfJit(before, after),
            (after[4] - before[4]) / count
        };
    }

    /** Sends 50 events a second, and returns for each the milliseconds from sending to its row. */
    List<Double> measureLatencies(int count, int customers) throws Exception {
        List<Webhook> webhooks = Webhook.create(path, count, customers);
        long lastRow = lastRow();
        Map<String, Instant> sentAt = Provider.send(port, webhooks, 8, Duration.ofMillis(20));
        Map<String, Instant> committedAt = awaitRows(Map.of(this, lastRow), sentAt.keySet());
        return committedAt.entrySet().stream()
                .map(row -> 1000 * secondsBetween(sentAt.get(row.getKey()), row.getValue()))
                .toList();
    }

    /**
     * Waits for the rows of these events, checks that each has exactly one, and returns the times of their commits.
     *
     * @param lastRows the contenders that share the events, each with its last row before the events were sent
     */
    static Map<String, Instant> awaitRows(Map<Contender, Long> lastRows, Set<String> events) {
        List<String> names = lastRows.keySet().stream().map(Contender::database).toList();
        Instant deadline = Instant.now().plusSeconds(300);
        // The highest id is cheap enough to be asked for while the contender works.
        while (sum(lastRows, (each, id) -> each.lastRow() - id) < events.size()
                || sum(lastRows, Contender::countRowsAfter) < events.size()) {
            Assert.state(Instant.now().isBefore(deadline), "Rows are missing in " + names);
            LockSupport.parkNanos(100_000_000);
        }
        Map<String, Instant> committedAt = new HashMap<>();
        RowCallbackHandler collect =
                row -> committedAt.put(row.getString(1), row.getTimestamp(2).toInstant());
        lastRows.forEach((each, id) -> each.jdbc()
                .sql("select event_id, pg_xact_commit_timestamp(xmin) from payment where id > ?")
                .param(id)
                .query(collect));
        Assert.state(
                committedAt.keySet().equals(events) && sum(lastRows, Contender::countRowsAfter) == events.size(),
                "Not every event has exactly one row in " + names);
        return committedAt;
    }

    private static long sum(Map<Contender, Long> lastRows, ToLongBiFunction<Contender, Long> count) {
        return lastRows.entrySet().stream()
                .mapToLong(each -> count.applyAsLong(each.getKey(), each.getValue()))
                .sum();
    }

    long lastRow() {
        return jdbc().sql("select coalesce(max(id), 0) from payment")
                .query(Long.class)
                .single();
    }

    long countRowsAfter(long id) {
        return jdbc().sql("select count(*) from payment where id > ?")
                .param(id)
                .query(Long.class)
                .single();
    }

    long countStatements() {
        return databases
                .jdbc("postgres")
                .sql(COUNT_STATEMENTS)
                .param(database)
                .query(Long.class)
                .single();
    }

    private double[] readCounters() {
        long bytes = databases
                .jdbc("postgres")
                .sql("select pg_database_size(?)")
                .param(database)
                .query(Long.class)
                .single();
        return new double[] {
            countStatements(),
            Databases.cpuSeconds(process),
            databases.cpuSeconds(),
            Databases.compilerSeconds(process),
            bytes
        };
    }

    JdbcClient jdbc() {
        return databases.jdbc(database);
    }

    static double secondsBetween(Instant start, Instant end) {
        return Duration.between(start, end).toNanos() / 1e9;
    }
}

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

    /** A limit in seconds would give a contender less work while the machine is slow, and leave it colder. */
    private static final int MAX_WARM_UP_BURSTS = Integer.getInteger("bench.bursts", Integer.MAX_VALUE);

    /** Beside 32 busy threads, the compilers of a cold JVM may get as little as 8 %. */
    private static final int PERCENT_OF_QUIET_JIT = 5;

    /** What a burst measures. The statements, the processor times and the growth of the database are for each event. */
    record Burst(
            double answersPerSecond,
            double rowsPerSecond,
            double statements,
            double ownMicros,
            double databaseMicros,
            double percentOfJit,
            double bytes) {}

    /** What the application and its database have used. The seconds are processor time. */
    private record Usage(
            double statements, double ownSeconds, double databaseSeconds, double compilerSeconds, double bytes) {

        Usage since(Usage before) {
            return new Usage(
                    statements - before.statements,
                    ownSeconds - before.ownSeconds,
                    databaseSeconds - before.databaseSeconds,
                    compilerSeconds - before.compilerSeconds,
                    bytes - before.bytes);
        }

        double percentOfJit() {
            return 100 * compilerSeconds / ownSeconds;
        }
    }

    /** Repeats work until the JIT compilers have been quiet twice in a row, or as often as the limit allows. */
    void warmUp(Callable<?> work) throws Exception {
        for (int burst = 0, quietRounds = 0; quietRounds < 2 && burst < MAX_WARM_UP_BURSTS; burst++) {
            Usage before = readUsage();
            work.call();
            double percent = readUsage().since(before).percentOfJit();
            System.out.printf("warm-up of %s: the JIT takes %.0f %%%n", database, percent);
            quietRounds = percent < PERCENT_OF_QUIET_JIT ? quietRounds + 1 : 0;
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

    /** Sends webhooks as fast as 32 connections allow. */
    Burst measureBurst(int count, int customers) throws Exception {
        long lastRow = lastRow();
        return measure(
                Webhook.create(path, count, customers),
                32,
                ids -> Collections.max(awaitRows(lastRow, ids).values()));
    }

    /** Like {@link #measureBurst}, for CloudEvents that are only recorded. Their responses follow their commits. */
    Burst measureCloudEvents(List<Webhook> events) throws Exception {
        return measure(events, 32, ids -> Instant.now());
    }

    /** Like {@link #measureBurst}, until the last event has reached the target. */
    Burst measureForwarding(List<Webhook> events, Target target) throws Exception {
        return measure(events, 32, ids -> target.await(ids.size()));
    }

    /** Sends lookups over four connections, which is the least that the program admits at once. */
    Burst measureLookups(List<Webhook> lookups) throws Exception {
        return measure(lookups, 4, ids -> Instant.now());
    }

    private Burst measure(List<Webhook> requests, int connections, Function<Set<String>, Instant> awaitLastCommit)
            throws Exception {
        Usage before = readUsage();
        Map<String, Instant> sentAt = Provider.send(port, requests, connections, Duration.ZERO);
        Instant answered = Instant.now();
        Instant committed = awaitLastCommit.apply(sentAt.keySet());
        Usage used = readUsage().since(before);
        jdbc().sql("vacuum analyze").update(); // now, and not while another contender is measured

        Instant start = Collections.min(sentAt.values());
        int count = requests.size();
        return new Burst(
                count / secondsBetween(start, answered),
                count / secondsBetween(start, committed),
                used.statements() / count,
                used.ownSeconds() * 1e6 / count,
                used.databaseSeconds() * 1e6 / count,
                used.percentOfJit(),
                used.bytes() / count);
    }

    /** Sends 50 events a second, and returns for each the milliseconds from sending to its row. */
    List<Double> measureLatencies(int count, int customers) throws Exception {
        List<Webhook> webhooks = Webhook.create(path, count, customers);
        long lastRow = lastRow();
        Map<String, Instant> sentAt = Provider.send(port, webhooks, 8, Duration.ofMillis(20));
        Map<String, Instant> committedAt = awaitRows(lastRow, sentAt.keySet());
        return committedAt.entrySet().stream()
                .map(row -> 1000 * secondsBetween(sentAt.get(row.getKey()), row.getValue()))
                .toList();
    }

    /**
     * Waits for the rows of these events, checks that each has exactly one, and returns the times of their commits.
     *
     * @param rowBefore the id of the last row before the events were sent
     */
    private Map<String, Instant> awaitRows(long rowBefore, Set<String> events) {
        Instant deadline = Instant.now().plusSeconds(300);
        // The highest id is cheap enough to be asked for while the contender works.
        while (lastRow() - rowBefore < events.size() || countRowsAfter(rowBefore) < events.size()) {
            Assert.state(Instant.now().isBefore(deadline), "Rows are missing in " + database);
            LockSupport.parkNanos(100_000_000);
        }
        Map<String, Instant> committedAt = new HashMap<>();
        RowCallbackHandler collect =
                row -> committedAt.put(row.getString(1), row.getTimestamp(2).toInstant());
        jdbc().sql("select event_id, pg_xact_commit_timestamp(xmin) from payment where id > ?")
                .param(rowBefore)
                .query(collect);
        Assert.state(
                committedAt.keySet().equals(events) && countRowsAfter(rowBefore) == events.size(),
                "Not every event has exactly one row in " + database);
        return committedAt;
    }

    private long lastRow() {
        return jdbc().sql("select coalesce(max(id), 0) from payment")
                .query(Long.class)
                .single();
    }

    private long countRowsAfter(long id) {
        return jdbc().sql("select count(*) from payment where id > ?")
                .param(id)
                .query(Long.class)
                .single();
    }

    private long countStatements() {
        return databases
                .jdbc("postgres")
                .sql(COUNT_STATEMENTS)
                .param(database)
                .query(Long.class)
                .single();
    }

    private Usage readUsage() {
        long bytes = databases
                .jdbc("postgres")
                .sql("select pg_database_size(?)")
                .param(database)
                .query(Long.class)
                .single();
        return new Usage(
                countStatements(),
                Databases.cpuSeconds(process),
                databases.cpuSeconds(),
                Databases.compilerSeconds(process),
                bytes);
    }

    private JdbcClient jdbc() {
        return databases.jdbc(database);
    }

    private static double secondsBetween(Instant start, Instant end) {
        return Duration.between(start, end).toNanos() / 1e9;
    }
}

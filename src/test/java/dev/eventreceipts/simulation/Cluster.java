package dev.eventreceipts.simulation;

import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.operations.replay.RejectionResolver;
import dev.eventreceipts.outbound.worker.WorkerManager;
import dev.eventreceipts.simulation.OrderModel.Row;
import dev.eventreceipts.simulation.OrderModel.Stored;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.core.JdbcTemplate;

/** Two instances on one PostgreSQL, whose commits can be delayed, and whose time can pass without a wait. */
final class Cluster implements AutoCloseable {

    /** The commits that {@link #delayNext} can delay. */
    enum Commit {
        MESSAGE("insert on event_receipts_outbox", "true"),
        REJECTION("insert on event_receipts_rejection", "true"),
        LEASE("update on event_receipts_outbox", "new.state = 'sending'"),
        DECISION(
                "update on event_receipts_outbox", "old.state in ('dismissed', 'confirmed') and new.state = 'pending'");

        private final String trigger;

        Commit(String statement, String condition) {
            this.trigger = """
                    create constraint trigger delay_%1$s after %2$s initially deferred
                    for each row when (%3$s) execute function delay('%1$s')""".formatted(name(), statement, condition);
        }
    }

    /** Delays one commit until its row is deleted, but for less than the two seconds after which a statement fails. */
    private static final String DELAY = """
            create table delays (kind varchar);
            create function delay() returns trigger language plpgsql as $$
            declare deadline timestamptz := transaction_timestamp() + interval '1.5 seconds';
            begin
                while clock_timestamp() < deadline and exists (select from delays where kind = tg_argv[0]) loop
                    exit when not pg_try_advisory_xact_lock(185);
                    perform pg_sleep(0.02);
                end loop;
                return null;
            end $$""";

    private static final String STORED = """
            with rows as (
                select m.receipt as id, e.event_id, m.state, m.ordering_key, m.order_mode
                from event_receipts_outbox m join event_receipts_receipt r on r.id = m.receipt
                    join event_receipts_event e on e.id = r.event
                where m.consumer = ?
                union all
                select id, event_id, 'rejected', holds, null from event_receipts_rejection
                where consumer = ? and resolution = 'open' and state = 'contract-update-required')
            select * from (select max(number) as revision from event_receipts_revision where consumer = ?) active
                cross join (select count(*) > 0 as is_renewing from event_receipts_pause where consumer = ? and renewals > 0) pause
                left join rows on true
            order by length(event_id), event_id, state""";

    private static final List<String> TABLES_WITH_TIMES =
            List.of("event", "receipt", "rejection", "outbox", "pause", "job", "revision", "incident");

    final ContractDirectory contracts = new ContractDirectory();
    final List<RunningReceiver> instances = new CopyOnWriteArrayList<>();
    final JdbcTemplate jdbc;

    private final HikariDataSource pool = new HikariDataSource();
    private final String targetUrl;

    Cluster(String targetUrl) {
        this.targetUrl = targetUrl;
        pool.setJdbcUrl(PostgresServer.newDatabase());
        pool.setUsername("postgres");
        pool.setPassword("postgres");
        pool.setMaximumPoolSize(4);
        jdbc = new JdbcTemplate(pool);
    }

    void start() {
        startInstance();
        startInstance();
        jdbc.execute(DELAY);
        List.of(Commit.values()).forEach(commit -> jdbc.execute(commit.trigger));
    }

    private void startInstance() {
        instances.add(RunningReceiver.start(
                pool.getJdbcUrl(),
                "--event-receipts.contracts=" + contracts.path(),
                "--event-receipts.targets.tracking.url=" + targetUrl + "/tracking",
                "--event-receipts.targets.tracking.idempotent=true",
                "--event-receipts.targets.tracking.timeout=5m",
                "--event-receipts.targets.insurance.url=" + targetUrl + "/insurance",
                "--event-receipts.targets.insurance.idempotent=false",
                "--event-receipts.targets.insurance.timeout=5m"));
    }

    void restartOne() {
        instances.removeFirst().close();
        startInstance();
    }

    /** The instances must act at the same time, because each waits until the other has given up its cache. */
    void activate(String consumer, int revision) {
        var first = CompletableFuture.runAsync(() -> reload(instances.getFirst()));
        await().until(() -> {
            reload(instances.getLast());
            return first.isDone() && read(consumer).revision() == revision;
        });
        first.join();
    }

    private static void reload(RunningReceiver instance) {
        ContractDirectory.reload(instance.bean(ContractRegistry.class));
    }

    /** Runs the periodic tasks for which events may wait. Circuit breakers would not notice that time has passed. */
    void hurry() {
        for (RunningReceiver instance : instances) {
            instance.runTasksOf("JobRunner");
            instance.runTasksOf(WorkerManager.class);
            List.of("tracking", "insurance").forEach(instance.bean(WorkerManager.class)::resetCircuitBreaker);
        }
    }

    void resolveRejections() {
        instances.getFirst().runTasksOf(RejectionResolver.class);
        instances.getLast().runTasksOf("HeldKeyWatcher");
        instances.forEach(instance -> instance.runTasksOf("LaterTypePolicy"));
        instances.getLast().runTasksOf("LaterTypeService");
    }

    void delayNext(Commit commit) {
        jdbc.update("insert into delays values (?)", commit.name());
    }

    boolean isDelaying() {
        return exists("""
                pg_locks where locktype = 'advisory' and classid = 0 and objid = 185
                    and database = (select oid from pg_database where datname = current_database())""");
    }

    void endDelay() {
        jdbc.update("delete from delays");
    }

    /** Moves the stored times back while no transaction is open. A call that is still running keeps its lease. */
    void letPass(Duration time) {
        String updates = String.join(
                ";", jdbc.queryForList("""
                select format('update %I set %s', table_name,
                    string_agg(format('%1$I = %1$I - %2$L::interval', column_name, ?::text), ', '))
                from information_schema.columns
                where data_type = 'timestamp with time zone' and table_name ~ ('^event_receipts_(' || ? || ')$')
                group by table_name""", String.class, time.toString(), String.join("|", TABLES_WITH_TIMES)));
        String lock = TABLES_WITH_TIMES.stream()
                .collect(Collectors.joining(", event_receipts_", "lock event_receipts_", " nowait;"));
        String keepLeases =
                "; update event_receipts_outbox set due_at = due_at + interval '%s' where state = 'sending'";
        await().ignoreException(UncategorizedSQLException.class).until(() -> {
            jdbc.execute("do $$ begin " + lock + updates + keepLeases.formatted(time) + "; end $$");
            return true;
        });
        instances.forEach(ContractDirectory::reloadRevisions);
    }

    boolean exists(String rows) {
        return jdbc.queryForObject("select exists (select from " + rows + ")", Boolean.class);
    }

    Stored read(String consumer) {
        var all = jdbc.queryForList(STORED, consumer, consumer, consumer, consumer);
        List<Row> rows = all.stream()
                .filter(row -> row.get("event_id") != null)
                .map(row -> new Row(
                        (UUID) row.get("id"),
                        (String) row.get("event_id"),
                        (String) row.get("state"),
                        (UUID) row.get("ordering_key"),
                        (String) row.get("order_mode")))
                .toList();
        return new Stored(
                ((Number) all.getFirst().get("revision")).intValue(),
                (Boolean) all.getFirst().get("is_renewing"),
                rows);
    }

    @Override
    public void close() {
        instances.forEach(RunningReceiver::close);
        pool.close();
    }
}

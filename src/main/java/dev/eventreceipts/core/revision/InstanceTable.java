package dev.eventreceipts.core.revision;

import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.SqlValues;
import dev.eventreceipts.support.database.SqlWriter;
import dev.eventreceipts.support.host.Host;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.core.env.Environment;
import org.springframework.stereotype.Component;
import tools.jackson.databind.json.JsonMapper;

/** The instances that share this database, and what each of them declares. All times are the database's. */
@Component
public class InstanceTable {

    private static final String SELECT = """
            select id, started_at, heartbeat_at, metadata, uses_cache, wants_change from event_receipts_instance
            where expires_at > current_timestamp order by started_at""";

    private static final String UPDATE = """
            update event_receipts_instance set heartbeat_at = current_timestamp, uses_cache = ?, wants_change = ?,
                expires_at = current_timestamp + cast(? as integer) * interval '1' second, metadata = ?
            where id = ?""";

    private static final String INSERT = """
            insert into event_receipts_instance (id, started_at, heartbeat_at, expires_at, uses_cache, wants_change, metadata)
            values (?, current_timestamp, current_timestamp, current_timestamp, false, false, '{}')""";

    /**
     * A running instance.
     *
     * @param id changes with each startup
     * @param usesCache whether it validates deliveries against its cached contracts, which therefore must not change
     *     now
     * @param wantsChange whether it asks the others to stop using their caches, so that it can change a contract
     */
    public record Instance(
            UUID id,
            Instant startedAt,
            Instant heartbeatAt,
            Metadata metadata,
            boolean usesCache,
            boolean wantsChange) {}

    /**
     * What an instance reports about itself.
     *
     * @param application its {@code spring.application.name}; empty if it has none
     * @param mainPackage the package of its application's main class; absent if it is not known
     * @param processId distinguishes instances on the same host
     * @param version of Event Receipts
     * @param declarations the {@link Declaration#hash} of each consumer that it declares
     * @param targets the names of its targets, handlers and listeners
     */
    public record Metadata(
            String application,
            @Nullable String mainPackage,
            String host,
            Long processId,
            String version,
            Map<String, String> declarations,
            Set<String> targets,
            Set<String> producers,
            List<UnreadableTopic> unreadableTopics) {}

    /**
     * A Kafka topic that an instance cannot read, or has not checked yet.
     *
     * @param advice complete sentences that give the cause and say what to do; null while the problem may still pass by
     *     itself
     */
    public record UnreadableTopic(String name, @Nullable String advice, Instant since) {}

    private final UUID ownId = UUID.randomUUID();
    private final String host = findHostName();
    private final String version;
    private final String application;
    private final @Nullable String mainPackage;
    private final TargetNames targets;
    private final ProducerRegistry producers;
    private final long timeoutSeconds;
    private final Database database;

    private volatile List<UnreadableTopic> unreadableTopics = List.of();

    InstanceTable(
            ContractProperties properties,
            TargetNames targets,
            ProducerRegistry producers,
            Environment environment,
            Host hostApplication,
            Database database) {
        this.version = environment.getProperty("spring.application.version", "");
        this.application = hostApplication.context().getEnvironment().getProperty("spring.application.name", "");
        this.mainPackage = AutoConfigurationPackages.has(hostApplication.context())
                ? AutoConfigurationPackages.get(hostApplication.context()).stream()
                        .findFirst()
                        .orElse(null)
                : null;
        this.targets = targets;
        this.producers = producers;
        this.timeoutSeconds = properties.instanceTimeout().toSeconds();
        this.database = database;
    }

    private static String findHostName() {
        try {
            String name = System.getenv("HOSTNAME"); // A DNS lookup can take seconds.
            return name != null ? name : InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException _) {
            return "unknown";
        }
    }

    /** The id of this instance. */
    public UUID ownId() {
        return ownId;
    }

    public String ownHost() {
        return host;
    }

    /** Whether an instance belongs to another application. Without a name, an application is known by its package. */
    boolean isOfOtherApplication(Metadata other) {
        boolean lacksName = application.isEmpty() || other.application().isEmpty();
        return lacksName && mainPackage != null && other.mainPackage() != null
                ? !mainPackage.equals(other.mainPackage())
                : !application.equals(other.application());
    }

    /** Sets the topics that this instance reports with its next heartbeats. */
    public void reportUnreadableTopics(List<UnreadableTopic> topics) {
        unreadableTopics = List.copyOf(topics);
    }

    /** The running instances, oldest first. */
    public List<Instance> list() {
        return database.reader()
                .query(
                        SELECT,
                        (row, _) -> new Instance(
                                row.getObject("id", UUID.class),
                                SqlValues.readInstant(row, "started_at"),
                                SqlValues.readInstant(row, "heartbeat_at"),
                                JsonMapper.shared().readValue(row.getString("metadata"), Metadata.class),
                                row.getBoolean("uses_cache"),
                                row.getBoolean("wants_change")));
    }

    /**
     * The names of the targets, handlers and listeners of all running instances, sorted. They include this instance's,
     * even while it cannot write its heartbeat.
     */
    public Set<String> findTargets() {
        Set<String> names = new TreeSet<>(targets.names());
        list().forEach(instance -> names.addAll(instance.metadata().targets()));
        return names;
    }

    /** The names of the producers of all running instances, sorted. */
    public Set<String> findProducers() {
        Set<String> names = new TreeSet<>();
        list().forEach(instance -> names.addAll(instance.metadata().producers()));
        return names;
    }

    /** Locks all instances' rows, so that other callers and all heartbeats wait until the caller's transaction ends. */
    public void lock() {
        database.shared().jdbc().queryForList("select id from event_receipts_instance order by id for update");
    }

    /**
     * Updates or inserts this instance's row. It uses the connection pool for deliveries, so that slow queries cannot
     * delay the heartbeat.
     */
    void sendHeartbeat(Map<String, String> declarations, boolean usesCache, boolean wantsChange) {
        var metadata = new Metadata(
                application,
                mainPackage,
                host,
                ProcessHandle.current().pid(),
                version,
                declarations,
                targets.names(),
                producers.names(),
                unreadableTopics);
        Object[] values = {
            usesCache, wantsChange, timeoutSeconds, JsonMapper.shared().writeValueAsString(metadata), ownId
        };
        SqlWriter writer = database.deliveries();
        writer.inSteps(() -> {
            while (writer.jdbc().update(UPDATE, values) == 0) {
                writer.jdbc().update(INSERT, ownId);
            }
            return true;
        });
    }

    void leave() {
        delete("id = ?", ownId);
    }

    /**
     * Removes the rows of killed instances. An embedded database has only one instance, so all its rows are left over
     * from earlier runs.
     */
    void removeDead() {
        delete(database.dialect().writersTakeTurns() ? "true" : "expires_at < current_timestamp - interval '1' hour");
    }

    private void delete(String condition, Object... values) {
        SqlWriter writer = database.deliveries();
        writer.inSteps(() -> writer.jdbc().update("delete from event_receipts_instance where " + condition, values));
    }
}

package dev.eventreceipts.core.revision;

import dev.eventreceipts.core.revision.InstanceTable.Instance;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.host.InvalidSetupException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.stereotype.Component;

/**
 * Fails startup while another application runs in this schema with the id of one of this instance's listeners. The two
 * would count as one consumer, so each event would reach only one of them.
 */
@Component
class SharedListenerCheck implements SmartInitializingSingleton {

    private final LocalContractRegistry localContracts;
    private final InstanceTable instances;
    private final Database database;

    SharedListenerCheck(LocalContractRegistry localContracts, InstanceTable instances, Database database) {
        this.localContracts = localContracts;
        this.instances = instances;
        this.database = database;
    }

    /** Runs the check early, so that startup fails before the application's runners can change anything. */
    @Override
    public void afterSingletonsInstantiated() {
        if (!database.dialect().writersTakeTurns()) { // The rows of an embedded database are left from earlier runs.
            check();
        }
    }

    /**
     * Compares this instance with those that have registered before it, so that only the later of two concurrent
     * startups fails. A killed instance is listed until its timeout, so this method waits for a new heartbeat.
     */
    void check() {
        Map<UUID, Instant> firstHeartbeats = new HashMap<>();
        for (List<Instance> rivals = findRivals(); !rivals.isEmpty(); rivals = findRivals()) {
            for (Instance rival : rivals) {
                if (rival.heartbeatAt()
                        .isAfter(firstHeartbeats.computeIfAbsent(rival.id(), _ -> rival.heartbeatAt()))) {
                    throw refuse(rival);
                }
            }
            RevisionCoordinator.pause();
        }
    }

    private List<Instance> findRivals() {
        return instances.list().stream()
                .takeWhile(instance -> !instance.id().equals(instances.ownId()))
                .filter(instance -> instances.isOfOtherApplication(instance.metadata()))
                .filter(instance -> findSharedId(instance).isPresent())
                .toList();
    }

    private Optional<String> findSharedId(Instance other) {
        return localContracts.listeners().stream()
                .map(declaration -> declaration.contract().id())
                .filter(other.metadata().declarations()::containsKey)
                .findFirst();
    }

    private InvalidSetupException refuse(Instance rival) {
        InstanceTable.Metadata other = rival.metadata();
        String name = other.application().isEmpty()
                ? Objects.requireNonNullElse(other.mainPackage(), "")
                : other.application();
        return new InvalidSetupException(
                ("The application \"%s\" is running on %s in the schema %s, and also has the consumer %s. Each event"
                                + " would reach only one of the two applications.")
                        .formatted(
                                name,
                                other.host(),
                                database.schema(),
                                findSharedId(rival).orElseThrow()),
                "Give each application its own schema, with currentSchema in spring.datasource.url. If they are one"
                        + " application, give them the same spring.application.name. To rename an application, stop"
                        + " all its instances before you start one with the new name.");
    }
}

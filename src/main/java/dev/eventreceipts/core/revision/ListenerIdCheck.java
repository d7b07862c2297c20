package dev.eventreceipts.core.revision;

import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.ContractYaml;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.host.Host;
import dev.eventreceipts.support.host.InvalidSetupException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.stereotype.Component;
import org.springframework.util.ClassUtils;

/**
 * Fails startup if a method of an active listener now has a different listener id. Old and new instances would both
 * call the method for each event, and the new id has no receipts by which to recognize a retry.
 *
 * <p>Methods are compared by class and name, so a renamed record does not hide a changed id. If the class is renamed
 * too, a new id for the events of a vanished listener is refused until a person says that this listener was removed.
 */
@Component
class ListenerIdCheck implements SmartInitializingSingleton {

    private final LocalContractRegistry localContracts;
    private final RevisionTable revisions;
    private final Database database;
    private final ObjectProvider<PausedConsumers> pauses;
    private final List<String> removedListeners;
    private final @Nullable ClassLoader classLoader;

    /** @param pauses is a provider, because that bean needs the contracts */
    ListenerIdCheck(
            LocalContractRegistry localContracts,
            RevisionTable revisions,
            Database database,
            ObjectProvider<PausedConsumers> pauses,
            ContractProperties properties,
            Host host) {
        this.localContracts = localContracts;
        this.revisions = revisions;
        this.database = database;
        this.pauses = pauses;
        this.removedListeners = properties.removedListeners();
        this.classLoader = host.context().getClassLoader();
    }

    /** Runs the check early, so that startup fails before the application's runners can change anything. */
    @Override
    public void afterSingletonsInstantiated() {
        check();
    }

    void check() {
        Map<String, String> declared = localContracts.listeners().stream()
                .collect(Collectors.toMap(each -> each.contract().id(), Declaration::origin));
        Map<String, History> histories = revisions.readAll();
        List<Revision> active = histories.values().stream()
                .flatMap(history -> history.active().stream())
                .filter(revision -> revision.source().isListener())
                .toList();
        compare(
                declared,
                active.stream()
                        .collect(Collectors.toMap(
                                Revision::consumer, each -> each.source().origin())));
        Set<String> accountedFor = new HashSet<>(localContracts.declarations().keySet());
        accountedFor.addAll(removedListeners);
        accountedFor.addAll(pauses.getObject().findPaused());
        localContracts.declarations().forEach((id, declaration) -> {
            if (declaration.isListener() && !histories.containsKey(id)) {
                active.forEach(old -> checkNotRenamed(declaration.contract(), old, accountedFor, classLoader));
            }
        });
    }

    /**
     * Fails if a new listener may be an active one under another id. If the class of that one still exists, only some
     * instances run it, for example with a profile.
     *
     * @param accountedFor the ids that are still declared here, paused, or known to be removed
     */
    static void checkNotRenamed(
            ConsumerContract added, Revision old, Set<String> accountedFor, @Nullable ClassLoader classLoader) {
        String oldId = old.consumer();
        if (!accountedFor.contains(oldId)
                && added.sharesEventsWith(ContractYaml.readRejectingAll(old.text()))
                && Declaration.methodsIn(old.source().origin()).stream()
                        .noneMatch(method ->
                                ClassUtils.isPresent(method.substring(0, method.lastIndexOf('.')), classLoader))) {
            throw new InvalidSetupException(
                    ("The listener %s is new, and gets the same events as the active listener %s, whose code (%s) is gone."
                                    + " If it is the same listener with another id, it would handle events twice, and overtake those that wait.")
                            .formatted(added.id(), oldId, old.source().origin()),
                    ("If you have renamed the listener, change its id back to %1$s; the class can keep its new name."
                                    + " If you have removed it, and %2$s does different work, set event-receipts.removed-listeners=%1$s.")
                            .formatted(oldId, added.id()));
        }
    }

    /**
     * Fails if a declared method is active under another listener id. Both maps go from a listener id to its origin,
     * which lists its methods. Overloaded methods have the same name, so one name may have several ids.
     */
    static void compare(Map<String, String> declared, Map<String, String> active) {
        declared.forEach(
                (id, origin) -> Declaration.methodsIn(origin).forEach(method -> checkId(method, id, declared, active)));
    }

    private static boolean hasMethod(Map<String, String> origins, String id, String method) {
        return Declaration.methodsIn(origins.getOrDefault(id, "")).contains(method);
    }

    private static void checkId(String method, String id, Map<String, String> declared, Map<String, String> active) {
        for (String oldId : active.keySet()) {
            if (hasMethod(active, oldId, method)
                    && !hasMethod(active, id, method)
                    && !hasMethod(declared, oldId, method)) {
                throw new InvalidSetupException(
                        ("The listener %s has the id %s, but this method belongs to the active consumer %s."
                                        + " With another id, it would handle events twice.")
                                .formatted(method, id, oldId),
                        ("Change the id back to %1$s; you can rename the class and the method instead."
                                        + " If %2$s does different work, give its method another name."
                                        + " To merge the listeners for two versions, follow the warning in the log of the running release, and rename the method whose id changes.")
                                .formatted(oldId, id));
            }
        }
    }

    /**
     * Updates the listener method names that are stored with the contracts. Renaming a method adds no {@link Revision},
     * but {@link #check} must compare later releases with the current name.
     */
    void storeRenamedMethods(ActiveRevisions known) {
        localContracts
                .declarations()
                .forEach((id, declaration) -> known.history(id)
                        .findFirstWithHash(declaration.hash())
                        .filter(first -> declaration.isListener()
                                && !first.source().origin().equals(declaration.origin()))
                        .ifPresent(_ -> database.runInWriteTransaction(() -> revisions.updateOrigin(declaration))));
    }
}

package dev.eventreceipts.core.revision;

import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.host.InvalidSetupException;
import java.util.HashMap;
import java.util.Map;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.stereotype.Component;

/**
 * Fails startup if a method of an active listener now has a different listener id. Old and new instances would both
 * call the method for each event, and the new id has no receipts by which to recognize a retry.
 *
 * <p>Methods are compared by class and name, so a renamed record does not hide a changed id.
 */
@Component
class ListenerIdCheck implements SmartInitializingSingleton {

    private final LocalContractRegistry localContracts;
    private final RevisionTable revisions;
    private final Database database;

    ListenerIdCheck(LocalContractRegistry localContracts, RevisionTable revisions, Database database) {
        this.localContracts = localContracts;
        this.revisions = revisions;
        this.database = database;
    }

    /** Runs the check early, so that startup fails before the application's runners can change anything. */
    @Override
    public void afterSingletonsInstantiated() {
        check();
    }

    void check() {
        Map<String, String> declared = new HashMap<>();
        localContracts.declarations().forEach((id, declaration) -> {
            if (declaration.isListener()) {
                declared.put(id, declaration.origin());
            }
        });
        Map<String, String> active = new HashMap<>();
        revisions
                .readAll()
                .forEach((id, history) -> history.active()
                        .map(Revision::source)
                        .filter(Revision.Source::isListener)
                        .ifPresent(source -> active.put(id, source.origin())));
        compare(declared, active);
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

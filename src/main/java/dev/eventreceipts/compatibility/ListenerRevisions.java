package dev.eventreceipts.compatibility;

import dev.eventreceipts.audit.AuditLog;
import dev.eventreceipts.compatibility.Revisions.Revision;
import dev.eventreceipts.contract.ConsumerContract;
import dev.eventreceipts.contract.ContractFiles;
import dev.eventreceipts.contract.ContractRegistry;
import dev.eventreceipts.contract.Declaration;
import dev.eventreceipts.contract.InvalidContractException;
import dev.eventreceipts.database.Database;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.dao.DataAccessException;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.transaction.TransactionException;

/**
 * The history of each listener's contract. A deployment adds a revision if its declaration differs from the last. An
 * operator's change is a revision on top: it is in force on all receivers with that declaration, until another one is
 * deployed.
 */
@Component
public class ListenerRevisions {

    /** Stands in the audit log for what a deployment does. */
    public static final String DEPLOYMENT = "deployment";

    private static final Logger log = LoggerFactory.getLogger(ListenerRevisions.class);

    private final Revisions revisions;
    private final ContractRegistry contracts;
    private final ContractFiles files;
    private final Database database;
    private final AuditLog audit;

    private volatile List<Deployed> deployed = List.of();
    private long loadedRevisions;

    /**
     * A listener of this receiver.
     *
     * @param declared its contract as the code declares it, without an operator's change
     * @param since when a receiver first started with a listener of this id
     */
    public record Deployed(ConsumerContract declared, Instant since) {}

    ListenerRevisions(
            Revisions revisions, ContractRegistry contracts, ContractFiles files, Database database, AuditLog audit) {
        this.revisions = revisions;
        this.contracts = contracts;
        this.files = files;
        this.database = database;
        this.audit = audit;
    }

    /** Runs before the first delivery, so that operators' changes are in force from the start. */
    @EventListener(ContextRefreshedEvent.class)
    void register() {
        if (!contracts.listeners().isEmpty()) {
            deployed = database.inWriteTransaction(() -> {
                revisions.lock();
                return contracts.listeners().stream().map(this::register).toList();
            });
            reload();
        }
    }

    private Deployed register(Declaration listener) {
        String id = listener.contract().id();
        List<Revision> history = revisions.find(id);
        Revision last = history.stream()
                .filter(revision -> revision.operator() == null)
                .findFirst()
                .orElse(null);
        if (last == null || !last.declaration().equals(listener.revision())) {
            revisions.add(listener, listener.text(), null, null);
            if (last != null) {
                reportEndOfChange(
                        listener, last, basedOn(last.declaration(), history).get(0));
            }
            history = revisions.find(id);
        }
        return new Deployed(listener.contract(), history.get(history.size() - 1).createdAt());
    }

    private void reportEndOfChange(Declaration listener, Revision declared, Revision inForce) {
        if (!inForce.contract().equals(declared.contract())) {
            String id = listener.contract().id();
            String reason = "%s declares another contract now".formatted(listener.origin());
            String outcome = "the change by %s has ended".formatted(inForce.operator());
            audit.add(DEPLOYMENT, "end-contract-change", "/consumers/" + id, reason, outcome);
            log.info("The listener {}: {}, because {}", id, outcome, reason);
        }
    }

    public List<Deployed> deployed() {
        return deployed;
    }

    /** Makes other receivers that call this wait until the caller's transaction ends. */
    public void lock() {
        revisions.lock();
    }

    @Scheduled(fixedDelay = 2, timeUnit = TimeUnit.SECONDS)
    void reloadInBackground() {
        try {
            if (!deployed.isEmpty()) {
                reload();
            }
        } catch (DataAccessException | TransactionException e) {
            log.debug("Reading the revisions of contracts failed; retrying in 2 s", e);
        }
    }

    /** Puts in force what operators have changed, here or on other receivers. */
    synchronized void reload() {
        long count = revisions.count();
        if (count != loadedRevisions) {
            contracts.putOnTop(contracts.listeners().stream()
                    .flatMap(listener -> findChange(listener).stream())
                    .toList());
            loadedRevisions = count;
        }
    }

    private Optional<Declaration> findChange(Declaration listener) {
        String text = findHistory(listener).get(0).contract();
        if (text.equals(listener.text())) {
            return Optional.empty();
        }
        try {
            return Optional.of(new Declaration(change(listener, files.parse(text)), text, listener.origin(), true));
        } catch (InvalidContractException e) { // A newer receiver may have written it.
            log.warn("An operator's change of {} is not in force here: {}", listener.origin(), e.getMessage());
            return Optional.empty();
        }
    }

    /**
     * A listener's contract with the versions and adapters that an operator has written. It keeps the listener's
     * record.
     *
     * @throws InvalidContractException if anything else differs
     */
    static ConsumerContract change(Declaration listener, ConsumerContract written) {
        ConsumerContract declared = listener.contract();
        boolean needsFiles =
                written.accepts().stream().anyMatch(version -> version.schema() != null || version.avro() != null);
        if (needsFiles || !written.withAccepts(declared.accepts()).toYaml().equals(declared.toYaml())) {
            throw new InvalidContractException(
                    listener.origin(),
                    "this method declares %s. Without a deployment, only the versions and adapters in accepts can change."
                                    .formatted(written.id())
                            + " Leave the other keys as they are, or change the method");
        }
        return declared.withAccepts(written.accepts());
    }

    /**
     * Stores an operator's change with its audit entry, and puts it in force.
     *
     * @param inForce the text that the operator means to replace
     * @return false if another change has come first
     */
    boolean apply(Declaration listener, String inForce, String yaml, String operator, String reason) {
        boolean isApplied = database.inWriteTransaction(() -> {
            revisions.lock();
            if (!findHistory(listener).get(0).contract().equals(inForce)) {
                return false;
            }
            revisions.add(listener, yaml, operator, reason);
            audit.add(
                    operator,
                    "apply-contract",
                    "/consumers/" + listener.contract().id(),
                    reason,
                    "in force");
            return true;
        });
        reload();
        return isApplied;
    }

    /** The text that the last change has replaced; empty if no operator has changed this declaration. */
    Optional<String> previousText(Declaration listener) {
        List<Revision> history = findHistory(listener);
        return history.get(0).operator() == null
                ? Optional.empty()
                : Optional.of(history.get(1).contract());
    }

    private List<Revision> findHistory(Declaration listener) {
        return basedOn(listener.revision(), revisions.find(listener.contract().id()));
    }

    /** During a rollout, the old receivers keep the change of their own declaration. */
    private static List<Revision> basedOn(String declaration, List<Revision> history) {
        return history.stream()
                .filter(revision -> revision.declaration().equals(declaration))
                .toList();
    }
}

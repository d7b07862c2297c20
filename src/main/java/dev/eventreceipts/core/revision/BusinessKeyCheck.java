package dev.eventreceipts.core.revision;

import dev.eventreceipts.core.contract.BusinessKeyChange;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.schema.InvalidContractException;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.springframework.stereotype.Component;

/**
 * Demands a higher result version for a {@link BusinessKeyChange}, so that nobody makes one by accident, and refuses a
 * field of the key that keeps its name but reads another pointer. Startup, a reload of the files and {@code POST
 * /contracts/check} all ask this class.
 */
@Component
class BusinessKeyCheck implements LocalContractRegistry.HistoryCheck {

    private static final String PROBLEM = "%s %s, so a copy of an earlier event would be delivered again."
            + " Undo the change or, if it is intended, write %s.";

    private static final String MOVED =
            "%s reads %s of its business key from another place, so an event could be skipped"
                    + " as the copy of an unrelated one. If the value has only moved, name both places, with %s. If it is another"
                    + " value, give the field a new name, and write %s.";

    private final RevisionTable revisions;

    BusinessKeyCheck(RevisionTable revisions) {
        this.revisions = revisions;
    }

    @Override
    public void check(Collection<Declaration> declarations) {
        Map<String, History> histories = revisions.readAll();
        for (Declaration declaration : declarations) {
            Optional.ofNullable(histories.get(declaration.contract().id()))
                    .flatMap(history -> findProblem(declaration, history))
                    .ifPresent(problem -> {
                        throw new InvalidContractException(declaration.origin(), problem);
                    });
        }
    }

    /**
     * Explains why a contract must not become active; empty if it may. A contract that was active before always may, so
     * that a rollback works, and an old instance can restart during a rollout.
     */
    Optional<String> findProblem(Declaration declaration, History history) {
        if (history.findFirstWithHash(declaration.hash()).isPresent()) {
            return Optional.empty();
        }
        // An ended consumer counts too, because its receipts are still there when its id is declared again.
        return history.findLastContract().flatMap(this::read).flatMap(last -> findProblem(declaration, last, history));
    }

    private Optional<String> findProblem(Declaration declaration, ConsumerContract last, History history) {
        ConsumerContract contract = declaration.contract();
        String nextVersion = Declaration.formatResultVersion(last.resultVersion() + 1L, declaration.isListener());
        String bothPointers = declaration.isListener() ? "@At({\"<new>\", \"<old>\"})" : "pointer and other-pointers";
        // The stored keys outlive a revision with another key or mode.
        return history.revisions().reversed().stream()
                .filter(revision -> contract.skipsCopies() && !revision.isEnd())
                .flatMap(revision -> read(revision).stream())
                .filter(earlier -> Objects.equals(earlier.order(), contract.order()))
                .findFirst()
                .flatMap(earlier -> BusinessKeyChange.findMovedField(earlier, contract))
                .map(field -> MOVED.formatted(contract.id(), field, bothPointers, nextVersion))
                .or(() -> BusinessKeyChange.find(last, contract)
                        .filter(_ -> contract.resultVersion() <= last.resultVersion())
                        .map(change -> PROBLEM.formatted(contract.id(), change, nextVersion)));
    }

    private Optional<ConsumerContract> read(Revision revision) {
        try {
            return Optional.of(revisions.readContract(revision));
        } catch (InvalidContractException _) { // A contract that this instance cannot read must stay replaceable.
            return Optional.empty();
        }
    }
}

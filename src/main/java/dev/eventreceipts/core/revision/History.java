package dev.eventreceipts.core.revision;

import dev.eventreceipts.core.contract.ContractYaml;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * All stored versions ({@link Revision}s) of one consumer's contract.
 *
 * @param revisions oldest first; empty if the consumer has never existed
 */
public record History(String consumer, List<Revision> revisions) {

    /** The version of the contract that applies now; empty if the consumer has ended or has never existed. */
    public Optional<Revision> active() {
        return revisions.stream().reduce((earlier, later) -> later).filter(last -> !last.isEnd());
    }

    /** When the consumer last got another target; empty if that has not happened after the given time. */
    public Optional<Instant> findChangeOfTarget(Instant after) {
        for (int i = revisions.size() - 1; i > 0 && revisions.get(i).at().isAfter(after); i--) {
            String former = ContractYaml.readTarget(revisions.get(i - 1).text());
            if (!former.equals(ContractYaml.readTarget(revisions.get(i).text()))) {
                return Optional.of(revisions.get(i).at());
            }
        }
        return Optional.empty();
    }

    /**
     * Finds the first {@link Revision} that stored the contract with this hash. Its number shows which of two contracts
     * is newer, even if the older one is deployed again.
     *
     * @param declaration see {@link Declaration#hash}
     */
    public Optional<Revision> findFirst(String declaration) {
        return revisions.stream()
                .filter(revision -> !revision.isEnd())
                .filter(revision -> revision.source().declaration().equals(declaration))
                .findFirst();
    }
}

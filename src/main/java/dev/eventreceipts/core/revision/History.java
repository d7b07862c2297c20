package dev.eventreceipts.core.revision;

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
        return last().filter(last -> !last.isEnd());
    }

    Optional<Revision> last() {
        return revisions.reversed().stream().findFirst();
    }

    /** The active revision or, if the consumer has ended, the one that was active last. */
    Optional<Revision> findLastContract() {
        return revisions.reversed().stream().filter(last -> !last.isEnd()).findFirst();
    }

    /** The file, method or setting that has declared the consumer last. */
    String lastOrigin() {
        return findLastContract().map(revision -> revision.source().origin()).orElse("");
    }

    /**
     * Finds the first {@link Revision} that stored the contract with this hash. Its number shows which of two contracts
     * is newer, even if the older one is deployed again.
     *
     * @param hash see {@link Declaration#hash}
     */
    public Optional<Revision> findFirstWithHash(String hash) {
        return revisions.stream()
                .filter(revision -> !revision.isEnd())
                .filter(revision -> revision.source().declaration().equals(hash))
                .findFirst();
    }

    /** Whether the contract of one revision was first declared before that of another. */
    boolean isOlder(Revision one, Revision other) {
        return findFirstWithHash(one.source().declaration())
                .flatMap(first ->
                        findFirstWithHash(other.source().declaration()).filter(each -> each.number() > first.number()))
                .isPresent();
    }
}

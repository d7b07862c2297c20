package dev.eventreceipts.core.revision;

import java.util.List;
import java.util.Optional;

/**
 * The revisions of one consumer.
 *
 * @param revisions oldest first; empty if the consumer has never existed
 */
public record History(String consumer, List<Revision> revisions) {

    /** Empty if the consumer does not exist now. */
    public Optional<Revision> active() {
        return revisions.stream().reduce((earlier, later) -> later).filter(last -> !last.isEnd());
    }

    /**
     * The first revision with this declaration. Its number shows which of two declarations is newer, even if the older
     * one is deployed again.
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

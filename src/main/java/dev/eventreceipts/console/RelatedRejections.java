package dev.eventreceipts.console;

import dev.eventreceipts.core.rejection.Rejection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The rejections of one content for one consumer. The reason is part of a rejection's id, so a retry after a change of
 * the contract is stored as a further rejection. An event's page treats them as one.
 */
record RelatedRejections(List<List<Rejection>> groups) {

    /** The other rejections of the same content for the same consumer. */
    List<Rejection> of(Rejection rejection) {
        return groups.stream()
                .filter(group -> group.stream().anyMatch(each -> each.id().equals(rejection.id())))
                .flatMap(List::stream)
                .filter(each -> !each.id().equals(rejection.id()))
                .toList();
    }

    /** Finds the open rejection that has taken the place of a dismissed one. */
    Optional<Rejection> findReopened(Rejection rejection) {
        return of(rejection).stream()
                .filter(each -> rejection.isDismissed() && each.isOpen())
                .max(Comparator.comparing(Rejection::lastSeenAt));
    }
}

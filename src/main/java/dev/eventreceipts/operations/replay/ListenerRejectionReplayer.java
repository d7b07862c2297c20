package dev.eventreceipts.operations.replay;

import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.rejection.LaterTypePolicy;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.rejection.RejectionQueries;
import dev.eventreceipts.core.rejection.RejectionRepository;
import dev.eventreceipts.core.rejection.Resolution;
import dev.eventreceipts.core.revision.Revision;
import dev.eventreceipts.operations.replay.Bookmark.PageResult;
import dev.eventreceipts.support.audit.AuditItemTable;
import dev.eventreceipts.support.audit.AuditLog;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.query.Conditions;
import dev.eventreceipts.support.query.Search;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.data.jpa.domain.Specification;
import org.springframework.stereotype.Component;

/**
 * Replays the open rejections of listeners that now accept their events. Only {@link DeploymentReplay} calls this, on
 * one thread at a time.
 *
 * <p>Several instances may do this at the same time. Each goes oldest first and locks a page before it replays it, so
 * every event is recorded once, in the order of arrival.
 */
@Component
class ListenerRejectionReplayer {

    private static final Logger log = LoggerFactory.getLogger(ListenerRejectionReplayer.class);

    private final RejectionRepository rejections;
    private final RejectionQueries rejectionQueries;
    private final Replayer replayer;
    private final AuditLog audit;
    private final AuditItemTable auditItems;
    private final Database database;
    private final LaterTypePolicy laterTypes;

    private Bookmark bookmark = new Bookmark();

    /** The id of each listener's audit entry. A listener gets one entry per scan, however many events are replayed. */
    private final Map<String, UUID> auditEntries = new HashMap<>();

    /** The rejections whose replay has thrown an exception in this scan. */
    private final Set<UUID> failed = new HashSet<>();

    ListenerRejectionReplayer(
            RejectionRepository rejections,
            RejectionQueries rejectionQueries,
            Replayer replayer,
            AuditLog audit,
            AuditItemTable auditItems,
            Database database,
            LaterTypePolicy laterTypes) {
        this.laterTypes = laterTypes;
        this.rejections = rejections;
        this.rejectionQueries = rejectionQueries;
        this.replayer = replayer;
        this.audit = audit;
        this.auditItems = auditItems;
        this.database = database;
    }

    /** Begins a new scan at the oldest rejection. */
    void startOver() {
        bookmark = new Bookmark();
        auditEntries.clear();
        failed.clear();
    }

    /**
     * Replays the next open rejections whose events these listeners now accept. It continues where the previous call
     * has stopped, for a few seconds at most.
     */
    void replayThoseAccepted(List<ConsumerContract> listeners, Instant now) {
        bookmark.processNext(searchOpenRejections(listeners), this::replayPage, now);
    }

    private Search<Rejection> searchOpenRejections(List<ConsumerContract> listeners) {
        List<String> ids = listeners.stream().map(ConsumerContract::id).toList();
        return rejections
                .search()
                .where(Conditions.equal("resolution", Resolution.OPEN))
                .where((row, _, _) -> row.get("consumer").in(ids))
                .where(Specification.not(Conditions.equal("reason", Reason.IDENTITY_CONFLICT.code())))
                .inSlices(rejectionQueries.slices())
                .withPayloads("input");
    }

    private PageResult replayPage(List<Rejection> page) {
        try {
            replayInOneTransaction(page);
            return PageResult.DONE;
        } catch (RuntimeException | Error e) { // An event may overflow the stack.
            log.debug("The replay of a page has failed", e);
            return page.size() > 1 ? replayOneByOne(page) : retryOnceThenSkip(page.getFirst(), e);
        }
    }

    private PageResult replayOneByOne(List<Rejection> page) {
        for (Rejection rejection : page) {
            if (replayPage(List.of(rejection)) == PageResult.RETRY_LATER) {
                return PageResult.RETRY_LATER;
            }
        }
        return PageResult.DONE;
    }

    /**
     * Handles a failed replay. After the first failure, which the database may have caused, the scan stops at this
     * rejection to preserve the order, and retries it in the next run. After a second failure, the scan skips it.
     */
    private PageResult retryOnceThenSkip(Rejection rejection, Throwable failure) {
        boolean isFirstFailure = failed.add(rejection.id());
        if (isFirstFailure) {
            return PageResult.RETRY_LATER;
        }
        log.warn(
                "The replay of the rejection {} keeps failing with {}. It is retried within an hour",
                rejection.id(),
                failure.getClass().getSimpleName()); // The exception's message may quote an event.
        return PageResult.DONE;
    }

    private void replayInOneTransaction(List<Rejection> page) {
        Map<String, UUID> committedEntries = database.inWriteTransaction(() -> {
            List<Rejection> replayed = replayer.replayIfAccepted(page.stream()
                    .filter(rejection -> !laterTypes.mayBeCopies(rejection.toCause()))
                    .toList());
            return addToAuditLog(replayed);
        });
        // An entry is remembered only after the commit, because a rollback removes it.
        committedEntries.forEach((listener, entry) -> {
            if (auditEntries.put(listener, entry) == null) {
                log.info("The listener {} now accepts stored events. They are being replayed, oldest first", listener);
            }
        });
    }

    /** Adds the rejections to their listeners' audit entries. Returns the existing entries and the new ones. */
    private Map<String, UUID> addToAuditLog(List<Rejection> replayed) {
        Map<String, UUID> entries = new HashMap<>(auditEntries);
        replayed.stream()
                .collect(Collectors.groupingBy(
                        rejection -> Objects.requireNonNull(rejection.consumer()),
                        Collectors.mapping(Rejection::id, Collectors.toList())))
                .forEach((listener, ids) ->
                        auditItems.add(entries.computeIfAbsent(listener, this::addAuditEntry), Replayer.paths(ids)));
        return entries;
    }

    private UUID addAuditEntry(String listener) {
        String reason = "the listener %s now accepts stored events".formatted(listener);
        return audit.add(Revision.DEPLOYMENT, "replay-start", "/consumers/" + listener, reason, "running");
    }
}

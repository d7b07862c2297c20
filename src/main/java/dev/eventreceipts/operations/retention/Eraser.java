package dev.eventreceipts.operations.retention;

import dev.eventreceipts.core.cloudevent.CloudEventReader;
import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.EventSummary;
import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.core.cloudevent.ReadResult;
import dev.eventreceipts.core.ledger.LedgerErasure;
import dev.eventreceipts.core.ledger.LedgerErasure.StoredEvent;
import dev.eventreceipts.core.ledger.LedgerQueries;
import dev.eventreceipts.core.ledger.LedgerRetention;
import dev.eventreceipts.core.ledger.LedgerRetention.OldReceipt;
import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.rejection.RejectionRepository;
import dev.eventreceipts.core.rejection.RejectionRetention;
import dev.eventreceipts.core.rejection.RejectionStore;
import dev.eventreceipts.core.rejection.Resolution;
import dev.eventreceipts.operations.retention.ErasureView.Counts;
import dev.eventreceipts.outbound.outbox.MessageRetention;
import dev.eventreceipts.outbound.outbox.PauseRetention;
import dev.eventreceipts.support.audit.AuditRetention;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.database.FreeTexts;
import dev.eventreceipts.support.host.Deadline;
import dev.eventreceipts.support.job.JobRetention;
import dev.eventreceipts.support.query.CappedCount;
import dev.eventreceipts.support.query.Conditions;
import dev.eventreceipts.support.query.Paging;
import jakarta.persistence.EntityManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;
import org.springframework.util.function.SingletonSupplier;

/** Searches the tables for personal data, a few rows at a time, and removes what it has found. */
@Component
class Eraser {

    /** The key from which the search of a table starts, because tables are read in descending order of their keys. */
    static final UUID HIGHEST_KEY = new UUID(-1, -1);

    /** How many undelivered rows are searched between two looks at the deadline. */
    private static final int LARGE_ROWS = 25;

    private static final int SMALL_ROWS = 1_000;
    private static final int MAX_EXAMPLES = 10;

    /**
     * The tables, in the order of the search. Events come before rejections: once an event is erased, no replay can
     * copy it into a rejection. A job's cursor contains the ordinal, so the order must not change, and an older
     * instance must know each ordinal. {@link #AUDIT_LOG} therefore includes the pauses, and {@link #JOBS} the
     * incidents, which quote the pauses.
     */
    enum Table {
        EVENTS,
        REJECTIONS,
        RESPONSES,
        AUDIT_LOG,
        JOBS
    }

    /** The rows that the searches have found for erasure. Payloads are not kept in memory. */
    static final class Findings {

        private final Criterion criterion;

        /** The matching events, by their primary keys. */
        private final Map<UUID, EventSummary> events = new LinkedHashMap<>();

        private final Set<OldReceipt> receipts = new HashSet<>();
        private final Map<UUID, Resolution> rejections = new LinkedHashMap<>();

        /**
         * The {@link Ids#identity} (derived from source and id) of each matching event in the rejections that were
         * found.
         */
        private final Set<UUID> rejected = new HashSet<>();

        /**
         * The ids to store as tombstones, so that a redelivery of an erased event is still recognized as a duplicate.
         * See {@link LedgerErasure#addTombstones}.
         */
        private final Set<UUID> tombstones = new HashSet<>();

        private final List<Runnable> redactions = new ArrayList<>();

        Findings(Criterion criterion) {
            this.criterion = criterion;
        }

        int size() {
            return events.size() + rejections.size() + redactions.size();
        }

        List<EventSummary> examples() {
            return events.values().stream().limit(MAX_EXAMPLES).toList();
        }
    }

    private final LedgerQueries ledgerQueries;
    private final LedgerErasure ledgerErasure;
    private final LedgerRetention ledgerRetention;
    private final RejectionRepository rejections;
    private final RejectionRetention rejectionRetention;
    private final MessageRetention messageRetention;
    private final RejectionStore rejectionStore;
    private final List<FreeTexts> auditLogAndPauses;
    private final List<FreeTexts> jobsAndIncidents;
    private final CloudEventReader reader;
    private final ProducerRegistry producers;
    private final DatabaseClock clock;
    private final EntityManager entities;

    Eraser(
            LedgerQueries ledgerQueries,
            LedgerErasure ledgerErasure,
            LedgerRetention ledgerRetention,
            RejectionRepository rejections,
            RejectionRetention rejectionRetention,
            MessageRetention messageRetention,
            AuditRetention auditRetention,
            JobRetention jobRetention,
            PauseRetention pauseRetention,
            IncidentTexts incidentTexts,
            RejectionStore rejectionStore,
            CloudEventReader reader,
            ProducerRegistry producers,
            DatabaseClock clock,
            EntityManager entities) {
        this.ledgerQueries = ledgerQueries;
        this.ledgerErasure = ledgerErasure;
        this.ledgerRetention = ledgerRetention;
        this.rejections = rejections;
        this.rejectionRetention = rejectionRetention;
        this.messageRetention = messageRetention;
        this.rejectionStore = rejectionStore;
        this.auditLogAndPauses = List.of(auditRetention, pauseRetention);
        this.jobsAndIncidents = List.of(jobRetention, incidentTexts);
        this.reader = reader;
        this.producers = producers;
        this.clock = clock;
        this.entities = entities;
    }

    /**
     * Searches one table in descending order from a key, until the time is up or there are enough findings. The time is
     * checked after each row, so at least one row is searched. Changes nothing.
     *
     * @return the key from which to continue; null at the end of the table
     */
    @Nullable
    UUID search(Table table, UUID before, Findings found, Duration time, int enough) {
        // The time starts after the first row. Otherwise a slow query, or the half second in which Hibernate loads its
        // query parser, would end the search at that row.
        Supplier<Deadline> deadline = SingletonSupplier.of(() -> Deadline.after(time));
        Criterion criterion = found.criterion;
        UUID key = before;
        do {
            key = switch (table) {
                case EVENTS -> searchEvents(key, found, deadline);
                case REJECTIONS -> searchRejections(key, found, deadline);
                case RESPONSES ->
                    criterion.text() != null && criterion.coversAllSources()
                            ? searchTexts(List.of(messageRetention), criterion.text()::isIn, key, found, deadline)
                            : null;
                case AUDIT_LOG ->
                    criterion.coversAllSources()
                            ? searchTexts(auditLogAndPauses, criterion::isIn, key, found, deadline)
                            : null;
                case JOBS ->
                    criterion.coversAllSources()
                            ? searchTexts(jobsAndIncidents, criterion::isIn, key, found, deadline)
                            : null;
            };
        } while (key != null && found.size() < enough && !deadline.get().hasPassed());
        return key;
    }

    /**
     * Searches the rows that have not reached their consumer yet, however old they are: the events of unfinished
     * messages, and open rejections. Erasing such a row means that its event is never processed. Changes nothing.
     *
     * @return false if there are too many to search them all, or if the time is up
     */
    boolean searchUndelivered(Table table, Findings found, Duration time) {
        List<UUID> ids = switch (table) {
            case EVENTS -> messageRetention.findUnfinished(CappedCount.LIMIT);
            case REJECTIONS -> rejectionRetention.findOpenIds(CappedCount.LIMIT);
            default -> List.of();
        };
        Deadline deadline = Deadline.after(time);
        for (int start = 0; start < ids.size(); start += LARGE_ROWS) {
            List<UUID> some = ids.subList(start, Math.min(ids.size(), start + LARGE_ROWS));
            if (table == Table.EVENTS) {
                searchRows(findReceipts(some), () -> deadline, receipt -> addIfMatching(receipt, found));
            } else {
                searchRows(some, () -> deadline, id -> addRejection(id, found));
            }
            if (deadline.hasPassed()) {
                return false;
            }
        }
        return ids.size() < CappedCount.LIMIT;
    }

    /** Tells what {@link #erase} would return. */
    Counts count(Findings found) {
        return new Counts(
                found.events.size(),
                messageRetention.countUnfinished(
                        found.receipts.stream().map(OldReceipt::id).toList()),
                found.rejections.size(),
                found.rejections.values().stream()
                        .filter(Resolution.OPEN::equals)
                        .count(),
                found.redactions.size());
    }

    /** Removes the findings in the caller's transaction. */
    Counts erase(Findings found) {
        // A replay can copy a rejection to a key that the search has passed, even while this step waits for its lock.
        Set<UUID> searched = new HashSet<>(found.rejections.keySet());
        addRejectionsOfSameEvents(found, searched);
        int open = rejectionRetention.remove(found.rejections.keySet());
        open += rejectionRetention.removeWithoutWaiting(addRejectionsOfSameEvents(found, searched));
        // Look up the rejected events again, because a replay may have recorded them since the search of the events.
        Set<UUID> withOtherContent = addEventsAbout(found.rejected, found);
        // No tombstone for an id that a corrected event, or another person's event, still uses.
        found.rejected.stream()
                .filter(identity -> !withOtherContent.contains(Ids.lowest(identity)))
                .forEach(found.tombstones::add);
        List<UUID> receipts = ledgerRetention.eraseData(List.copyOf(found.receipts));
        int undelivered = messageRetention.dismissUnfinished(receipts);
        messageRetention.removeAttempts(receipts);
        ledgerErasure.addTombstones(found.tombstones, clock.instant());
        found.redactions.forEach(Runnable::run);
        return new Counts(found.events.size(), undelivered, found.rejections.size(), open, found.redactions.size());
    }

    private @Nullable UUID searchEvents(UUID before, Findings found, Supplier<Deadline> deadline) {
        Criterion criterion = found.criterion;
        if (criterion.source() != null && criterion.id() != null) {
            addEventsAbout(List.of(Ids.lowest(criterion.source(), criterion.id())), found);
            return null;
        }
        List<StoredEvent> rows = criterion.subject() != null
                ? ledgerErasure.findEventsOfSubjectBefore(criterion.subject(), before, Paging.MAX_LIMIT)
                : ledgerErasure.findEventsBefore(before);
        List<UUID> matching = new ArrayList<>();
        int searched = searchRows(rows, deadline, event -> {
            if (criterion.matches(event)) {
                add(event, found);
                matching.add(event.contentId());
            }
        });
        addEventsAbout(matching, found);
        return rows.isEmpty() ? null : rows.get(searched - 1).eventKey();
    }

    /**
     * Looks up events by their source and id, and adds the rows that match the criterion to the findings, with their
     * receipts. One source and id can have several rows, because consumers may have recorded different contents.
     *
     * @param ids for each event, any id that is derived from its source and id
     * @return the {@link Ids#lowest(UUID) lowest} ids of those events that have a row that does not match
     */
    private Set<UUID> addEventsAbout(Collection<UUID> ids, Findings found) {
        List<OldReceipt> receipts = findReceipts(ids);
        receipts.forEach(receipt -> addIfMatching(receipt, found));
        return receipts.stream()
                .filter(receipt -> !found.receipts.contains(receipt))
                .map(receipt -> Ids.lowest(receipt.id()))
                .collect(Collectors.toSet());
    }

    private List<OldReceipt> findReceipts(Collection<UUID> ids) {
        return ids.isEmpty() ? List.of() : ledgerRetention.findByIds(ledgerQueries.findReceiptIds(ids));
    }

    private void addIfMatching(OldReceipt receipt, Findings found) {
        if (!found.events.containsKey(receipt.eventKey())) {
            ledgerErasure.findEvent(receipt.eventKey()).stream()
                    .filter(found.criterion::matches)
                    .forEach(event -> add(event, found));
        }
        if (found.events.containsKey(receipt.eventKey())) {
            found.receipts.add(receipt);
        }
    }

    private static void add(StoredEvent event, Findings found) {
        found.events.put(event.eventKey(), event.summary().abbreviated());
        found.tombstones.add(event.contentId());
        found.tombstones.add(Ids.identity(event.source(), event.eventId()));
    }

    /**
     * Searches the next page of rejections. An erasure reads every rejection, because no index covers the events inside
     * a batch. That is affordable, because the total size of the stored rejections is limited.
     */
    private @Nullable UUID searchRejections(UUID before, Findings found, Supplier<Deadline> deadline) {
        List<UUID> ids = rejectionRetention.findIdsBefore(before, Paging.MAX_LIMIT);
        if (ids.isEmpty()) {
            return null;
        }
        Map<UUID, Rejection> page = new HashMap<>();
        for (Rejection rejection : rejections.findBy(
                Conditions.<Rejection>idIn(ids), query -> query.project("input").all())) {
            entities.detach(rejection); // Otherwise, the step's transaction would keep all inputs in memory.
            page.put(rejection.id(), rejection);
        }
        int searched = searchRows(
                ids,
                deadline,
                id -> Optional.ofNullable(page.get(id)).ifPresent(rejection -> addRejection(rejection, found)));
        return ids.get(searched - 1);
    }

    /**
     * Searches the other rejections of the rejected events that were found, and returns those that match.
     *
     * @param searched the rejections to skip, to which this method adds the ones that it searches
     */
    private List<UUID> addRejectionsOfSameEvents(Findings found, Set<UUID> searched) {
        List<UUID> matching = new ArrayList<>();
        for (UUID id : found.rejected.isEmpty() ? List.<UUID>of() : rejectionStore.findIdsOfEvents(found.rejected)) {
            if (searched.add(id)) {
                addRejection(id, found);
                if (found.rejections.containsKey(id)) {
                    matching.add(id);
                }
            }
        }
        return matching;
    }

    private void addRejection(UUID id, Findings found) {
        rejections.findById(id).ifPresent(rejection -> {
            entities.detach(rejection);
            addRejection(rejection, found);
        });
    }

    private void addRejection(Rejection rejection, Findings found) {
        boolean matches =
                found.criterion.newMatcher(rejection.delivery()).test(rejection.delivery(), rejection.event());
        List<Delivery> batch = rejection.isValidEvent() ? List.of() : reader.splitBatch(rejection.delivery());
        if (matches && batch.isEmpty()) {
            addRejected(rejection, reader.read(rejection.delivery()), rejection.event(), found);
        }
        BiPredicate<Delivery, EventSummary> itemMatcher = found.criterion.newMatcher(rejection.delivery());
        for (Delivery item : batch) {
            ReadResult read = reader.read(item);
            EventSummary event = read instanceof ReadResult.Invalid invalid
                    ? invalid.event()
                    : read.events().getFirst().event().summary();
            if (itemMatcher.test(item, event)) {
                addRejected(rejection, read, event, found);
                matches = true;
            }
        }
        if (matches || rejection.receipts().stream().anyMatch(found.criterion::namesEventOf)) {
            found.rejections.put(rejection.id(), rejection.resolution());
            found.tombstones.add(rejection.id());
        }
    }

    private void addRejected(Rejection rejection, ReadResult read, EventSummary event, Findings found) {
        // Skip an invalid event whose source the producer may not use. Otherwise a producer could cause tombstones that
        // turn another producer's future events into duplicates.
        if (!rejection.isValidEvent() && !producers.maySend(rejection.producer(), event.source())) {
            return;
        }
        read.events().forEach(item -> found.tombstones.add(Ids.contentId(item.event())));
        if (event.source() != null && event.id() != null) {
            found.rejected.add(Ids.identity(event.source(), event.id()));
        }
    }

    private record TextOfTable(FreeTexts table, FreeTexts.Text row) {

        UUID id() {
            return row.id();
        }
    }

    /** Searches the next rows of several tables as if they were one, so that they can share a cursor. */
    private static @Nullable UUID searchTexts(
            List<FreeTexts> tables,
            Predicate<String> matches,
            UUID before,
            Findings found,
            Supplier<Deadline> deadline) {
        List<TextOfTable> rows = tables.stream()
                .flatMap(table ->
                        table.findTextsBefore(before, SMALL_ROWS).stream().map(row -> new TextOfTable(table, row)))
                .sorted(Comparator.comparing(TextOfTable::id, FreeTexts.Text.HIGHEST_KEY_FIRST))
                .limit(SMALL_ROWS)
                .toList();
        // Skip the targets' responses to events that have been found. An erasure removes those responses together with
        // their events, so a preview must not count them again.
        Set<UUID> erased = found.receipts.stream().map(OldReceipt::id).collect(Collectors.toSet());
        int searched = searchRows(rows, deadline, each -> {
            FreeTexts.Text row = each.row();
            if (row.text() != null && !erased.contains(row.id()) && matches.test(row.text())) {
                found.redactions.add(() -> each.table().redact(row, found.criterion::redact));
            }
        });
        return searched == rows.size() && searched < SMALL_ROWS
                ? null
                : rows.get(searched - 1).id();
    }

    /**
     * Searches rows in their order, and checks the deadline after each, because a single row can take a second.
     *
     * @return how many rows were searched
     */
    private static <T> int searchRows(List<T> rows, Supplier<Deadline> deadline, Consumer<T> search) {
        int searched = 0;
        for (T row : rows) {
            search.accept(row);
            searched++;
            if (deadline.get().hasPassed()) {
                break;
            }
        }
        return searched;
    }
}

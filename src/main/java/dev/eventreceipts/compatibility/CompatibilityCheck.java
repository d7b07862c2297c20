package dev.eventreceipts.compatibility;

import dev.eventreceipts.cloudevent.CloudEventReader;
import dev.eventreceipts.cloudevent.Reason;
import dev.eventreceipts.contract.ConsumerContract;
import dev.eventreceipts.contract.ContractRegistry;
import dev.eventreceipts.contract.Contracts;
import dev.eventreceipts.ledger.Receipts;
import dev.eventreceipts.ledger.RecordedEvent;
import dev.eventreceipts.ledger.Rejection;
import dev.eventreceipts.ledger.Rejections;
import dev.eventreceipts.ledger.StoredReceipt;
import dev.eventreceipts.traffic.Traffic;
import dev.eventreceipts.web.Conditions;
import dev.eventreceipts.web.Links;
import dev.eventreceipts.web.Page;
import dev.eventreceipts.web.Paging;
import dev.eventreceipts.web.Position;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.data.jpa.domain.Specification;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/**
 * Tries a contract on recorded events and open rejections: on all of them, or on a sample of each kind. Writes nothing.
 */
@Component
public class CompatibilityCheck {

    private static final int MAX_TYPES = 1_000;
    private static final int MAX_REJECTIONS = 1_000;

    private static final int PAGE = Paging.ROWS_IN_MEMORY;

    private static final Executor READER = new SimpleAsyncTaskExecutor("contract-check-");

    private final ContractRegistry contracts;
    private final CloudEventReader reader;
    private final Receipts receipts;
    private final Rejections rejections;
    private final Traffic traffic;
    private final JdbcClient jdbc;

    CompatibilityCheck(
            ContractRegistry contracts,
            CloudEventReader reader,
            Receipts receipts,
            Rejections rejections,
            Traffic traffic,
            JdbcClient jdbc) {
        this.contracts = contracts;
        this.reader = reader;
        this.receipts = receipts;
        this.rejections = rejections;
        this.traffic = traffic;
        this.jdbc = jdbc;
    }

    /** Reports what the candidate would change. */
    public CompatibilityReport check(ConsumerContract candidate, Filter filter) {
        Contracts inForce = contracts.current();
        ConsumerContract current = inForce.find(candidate.id()).orElse(null);
        Comparison comparison = new Comparison(candidate, current);
        addRecorded(filter, comparison);
        addRejections(filter.rejections().and(solvableBy(current)), inForce.with(candidate), comparison);
        return comparison.report();
    }

    private void addRecorded(Filter filter, Comparison comparison) {
        var kinds = new Traffic.Filter(
                null, null, filter.source, filter.type, filter.schemaVersion, filter.from, filter.to);
        List<Traffic.Row> rows = traffic.flushAndFind(kinds).stream()
                .filter(row -> row.kind().isOverflow()
                        || comparison.isConcerned(row.kind().type()))
                .toList();
        Position end = Position.END.before(filter.to);
        Instant from = Objects.requireNonNullElse(filter.from, Instant.EPOCH);
        // Starts where retention has stopped: older events have no data, and would waste the sample.
        Instant kept = jdbc.sql("select recorded_at from event_receipts_retention")
                .query(OffsetDateTime.class)
                .single()
                .toInstant();
        if (kept.isAfter(from)) {
            if (rows.stream().anyMatch(row -> hasReceipts(row, filter.from, end.before(kept)))) {
                comparison.markIncomplete();
            }
            from = kept;
        }
        Sampler sampler = new Sampler(traffic, from, end);
        List<UUID> ids = sampler.choose(rows, comparison);
        Set<Long> tried = new HashSet<>(); // several consumers record one event
        CompletableFuture<List<StoredReceipt>> ahead = readPage(ids, 0);
        for (int i = 0; i < ids.size(); i += PAGE) {
            CompletableFuture<List<StoredReceipt>> read = ahead;
            ahead = readPage(ids, i + PAGE);
            List<StoredReceipt> page = read.join().stream()
                    .filter(filter::matches)
                    .sorted(Comparator.comparing(receipt -> -sampler.weightOf(receipt)))
                    .toList();
            for (StoredReceipt receipt : page) {
                RecordedEvent event = receipt.event();
                if (event.dataRemoved()) {
                    comparison.markIncomplete();
                } else if (tried.add(event.contentHash())) {
                    String href = event.summary().hasLongIdentity()
                            ? receipt.href()
                            : Links.toEvent(event.source(), event.eventId());
                    comparison.addAccepted(event.toCloudEvent(), href, sampler.weightOf(receipt));
                }
            }
        }
    }

    private boolean hasReceipts(Traffic.Row row, @Nullable Instant from, Position end) {
        return row.first().isBefore(end.time())
                && !traffic.newest(row, from, end, 1).isEmpty();
    }

    private void addRejections(Specification<Rejection> solvable, Contracts next, Comparison comparison) {
        Specification<Rejection> open = solvable.and(ofConcernedTypes(comparison));
        String cursor = null;
        for (int i = 0; i == 0 || (cursor != null && i < MAX_REJECTIONS); i += PAGE) {
            Page<Rejection> page = new Paging(PAGE, cursor).newestFirst(rejections, open, "firstSeenAt", "input");
            page.items().forEach(each -> comparison.addRefused(each.read(reader, next), each.href()));
            cursor = page.next();
        }
        if (cursor != null) {
            comparison.markIncomplete();
        }
    }

    /** Samples lie at random places on the disk, so the next page is read meanwhile. */
    private CompletableFuture<List<StoredReceipt>> readPage(List<UUID> ids, int start) {
        List<UUID> page = ids.stream().skip(start).limit(PAGE).toList();
        return page.isEmpty()
                ? CompletableFuture.completedFuture(List.of())
                : CompletableFuture.supplyAsync(() -> receipts.findWithDataByIdIn(page), READER);
    }

    /** Reports what a contract would say about refused inputs, such as those that a replay would process. */
    public CompatibilityReport check(ConsumerContract candidate, Stream<Rejection> refused) {
        Contracts next = contracts.current().with(candidate);
        Comparison comparison = new Comparison(candidate, null);
        refused.forEach(rejection -> comparison.addRefused(rejection.read(reader, next), rejection.href()));
        return comparison.report();
    }

    /** Rejections of other types would use up the limit. A list can use an index, and a contract's patterns cannot. */
    private Specification<Rejection> ofConcernedTypes(Comparison comparison) {
        var refusedTypes = jdbc.sql(
                        "select distinct type from event_receipts_rejection where resolution = 'open' and type is not null limit ?")
                .param(MAX_TYPES)
                .query((row, number) -> row.getString(1));
        List<String> types = refusedTypes.list();
        List<String> concerned = types.stream().filter(comparison::isConcerned).toList();
        return (rejection, query, criteria) ->
                types.size() == MAX_TYPES ? null : rejection.get("type").in(concerned);
    }

    /** Open rejections by this consumer, and of events that reach none. A new consumer may replace any other. */
    private static Specification<Rejection> solvableBy(@Nullable ConsumerContract current) {
        Specification<Rejection> ofNone = Conditions.equal("consumer", "");
        return Specification.allOf(
                Conditions.equal("resolution", "open"),
                (rejection, query, criteria) ->
                        criteria.notEqual(rejection.get("reason"), Reason.IDENTITY_CONFLICT.code()),
                current == null ? Specification.unrestricted() : ofNone.or(Conditions.equal("consumer", current.id())));
    }

    /**
     * Which events to try a contract on.
     *
     * @param from recorded or first refused at this time or later
     * @param to recorded or first refused before this time
     */
    public record Filter(
            @Nullable String source,
            @Nullable String type,
            @Nullable String schemaVersion,
            @Nullable Instant from,
            @Nullable Instant to) {

        private boolean matches(StoredReceipt receipt) {
            return (source == null || source.equals(receipt.event().source()))
                    && (type == null || type.equals(receipt.event().type()))
                    && (schemaVersion == null || schemaVersion.equals(Long.toString(receipt.schemaVersion())))
                    && (from == null || !receipt.recordedAt().isBefore(from))
                    && (to == null || receipt.recordedAt().isBefore(to));
        }

        private Specification<Rejection> rejections() {
            return Specification.allOf(
                    Rejection.hasSource(source),
                    Conditions.equal("type", type),
                    Conditions.equal("schemaVersion", schemaVersion),
                    Conditions.between("firstSeenAt", from, to));
        }
    }
}

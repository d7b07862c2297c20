package dev.eventreceipts.operations.compatibility;

import dev.eventreceipts.core.cloudevent.CloudEventReader;
import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.ContractYaml;
import dev.eventreceipts.core.contract.Contracts;
import dev.eventreceipts.core.ledger.LedgerQueries;
import dev.eventreceipts.core.ledger.LedgerRetention;
import dev.eventreceipts.core.ledger.ReceiptRepository;
import dev.eventreceipts.core.ledger.RecordedEvent;
import dev.eventreceipts.core.ledger.StoredReceipt;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.rejection.RejectionQueries;
import dev.eventreceipts.core.rejection.RejectionRepository;
import dev.eventreceipts.core.rejection.Resolution;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.core.revision.Declaration;
import dev.eventreceipts.core.revision.History;
import dev.eventreceipts.core.revision.SubmittedContracts;
import dev.eventreceipts.core.traffic.ReceiptKind;
import dev.eventreceipts.core.traffic.Traffic;
import dev.eventreceipts.operations.compatibility.CompatibilityReport.Result;
import dev.eventreceipts.support.host.Deadline;
import dev.eventreceipts.support.query.Conditions;
import dev.eventreceipts.support.query.Position;
import dev.eventreceipts.support.query.Search;
import dev.eventreceipts.support.query.TextFilter;
import dev.eventreceipts.support.web.Links;
import dev.eventreceipts.support.web.ProblemType;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.data.domain.Limit;
import org.springframework.data.jpa.domain.Specification;
import org.springframework.stereotype.Component;

/**
 * Tries a candidate contract on recorded events and open rejections, or on a sample if there are many. Changes nothing.
 */
@Component
class CompatibilityCheck {

    private static final Limit MAX_TYPES = Limit.of(1_000);
    private static final int MAX_REJECTIONS = 1_000;

    private static final ScopedValue<Deadline> DEADLINE = ScopedValue.newInstance();

    private final ContractRegistry contracts;
    private final CloudEventReader reader;
    private final ReceiptRepository receipts;
    private final RejectionRepository rejections;
    private final RejectionQueries rejectionQueries;
    private final Traffic traffic;
    private final LedgerQueries ledgerQueries;
    private final LedgerRetention ledgerRetention;

    CompatibilityCheck(
            ContractRegistry contracts,
            CloudEventReader reader,
            ReceiptRepository receipts,
            RejectionRepository rejections,
            RejectionQueries rejectionQueries,
            Traffic traffic,
            LedgerQueries ledgerQueries,
            LedgerRetention ledgerRetention) {
        this.contracts = contracts;
        this.reader = reader;
        this.receipts = receipts;
        this.rejections = rejections;
        this.rejectionQueries = rejectionQueries;
        this.traffic = traffic;
        this.ledgerQueries = ledgerQueries;
        this.ledgerRetention = ledgerRetention;
    }

    /** Runs a check, and ends it with 413 before the first event after the time limit. Its client may have left. */
    static CompatibilityReport within(Duration limit, Supplier<CompatibilityReport> check) {
        return ScopedValue.where(DEADLINE, Deadline.after(limit)).call(check::get);
    }

    private static void requireTime() {
        ProblemType.REQUEST_TOO_LARGE.throwIf(
                DEADLINE.isBound() && DEADLINE.get().hasPassed(),
                "The check has no result, because it did not end within a minute. Narrow it with the parameters from and type.");
    }

    /**
     * Reports what one contract file would change.
     *
     * @param removable the consumers that may lose their target
     */
    CompatibilityReport checkFile(Declaration file, Filter filter, Set<String> removable) {
        ConsumerContract candidate = file.contract();
        Contracts active = contracts.freshIfAvailable();
        // A file that describes a listener cannot be deployed, so it needs no deliver-to.
        boolean mayRemoveTarget = removable.contains(candidate.id())
                || contracts.findListener(candidate.id()).isPresent();
        CompatibilityReport report = compare(file, active, filter, mayRemoveTarget);
        List<String> sentences =
                new ArrayList<>(describeSharedTargets(new Contracts(List.of(candidate)), active, List.of()));
        sentences.add(report.summary());
        if (!candidate.schemas().isEmpty()) {
            sentences.add(
                    "The check used the deployed schemas. To check changed schemas, send the directory as a zip file.");
        }
        return report.withSummary(String.join(" ", sentences));
    }

    /**
     * Reports what the contracts of a directory would change if they replaced this instance's contract files and, if
     * the directory has an export, its listeners.
     *
     * @param removable the consumers that may lose their contract or their target
     */
    CompatibilityReport checkDirectory(SubmittedContracts submitted, Filter filter, Set<String> removable) {
        Contracts candidates = submitted.contracts();
        Contracts active =
                submitted.coversListeners() ? withoutCode(contracts.freshIfAvailable()) : contracts.freshIfAvailable();
        List<String> removed = new ArrayList<>(contracts.findConsumersThatNeedFiles());
        List<String> unchecked = new ArrayList<>();
        for (String id : findOmittedListeners(candidates)) {
            // A listener that only other instances have may belong to another application.
            boolean isRemoved =
                    submitted.coversListeners() && contracts.findOwnListener(id).isPresent();
            (isRemoved ? removed : unchecked).add(id);
        }
        removed.removeIf(id -> candidates.find(id).isPresent());
        List<String> sentences = new ArrayList<>(describeSharedTargets(candidates, active, removed));
        List<String> unchanged = new ArrayList<>();
        CompatibilityReport sum = null;
        for (Declaration declaration : submitted.declarations()) {
            ConsumerContract candidate = declaration.contract();
            if (active.all().contains(candidate)) {
                unchanged.add(candidate.id());
            } else {
                CompatibilityReport report = compare(declaration, active, filter, removable.contains(candidate.id()));
                sentences.add(candidate.id() + ": " + report.summary());
                sum = sum == null ? report : sum.plus(report);
            }
        }
        sum = Objects.requireNonNullElse(sum, CompatibilityReport.withoutEvents(Result.COMPATIBLE));
        for (String id : removed) {
            sentences.add("%s: The consumer would be removed, because no %s has its id."
                    .formatted(id, submitted.coversListeners() ? "listener or file" : "file"));
            if (!removable.contains(id)) {
                sentences.add(Comparison.adviseAllowRemoval(id));
                sum = sum.plus(CompatibilityReport.withoutEvents(Result.BREAKING));
            }
        }
        if (!unchanged.isEmpty()) {
            sentences.add("Unchanged: " + String.join(", ", unchanged) + ".");
        }
        if (!unchecked.isEmpty()) {
            sentences.add("Listeners that were not checked: %s. To check them, export them with ContractExporter."
                    .formatted(String.join(", ", unchecked)));
        }
        if (submitted.declarations().stream().anyMatch(Declaration::isListener)) {
            sentences.add("The check runs no code of a listener, and does not see the components of nested records.");
        }
        return sum.withSummary(String.join(" ", sentences));
    }

    /** The ids of the listeners that a running instance declares, and that are not among the candidates. */
    private List<String> findOmittedListeners(Contracts candidates) {
        return contracts.listeners().stream()
                .map(listener -> listener.declaration().contract().id())
                .filter(id -> candidates.find(id).isEmpty()
                        && contracts.findRemoval(id).isEmpty())
                .toList();
    }

    /**
     * Replaces each listener with its contract as it is exported. Otherwise only the active side would run its code,
     * which drops the unread members of nested objects, and the same values would seem to differ.
     */
    private Contracts withoutCode(Contracts active) {
        return new Contracts(active.all().stream()
                .map(contract -> contracts.findListener(contract.id()).isPresent()
                        ? ContractYaml.readListener(contract.toYaml())
                        : contract)
                .toList());
    }

    /** Returns the warnings about shared targets that the log would print when the candidates are deployed. */
    private List<String> describeSharedTargets(Contracts candidates, Contracts active, List<String> removed) {
        List<ConsumerContract> declared = active.all().stream()
                .filter(contract -> contracts.findRemoval(contract.id()).isEmpty())
                .toList();
        List<ConsumerContract> deployed = new ArrayList<>(declared);
        deployed.removeIf(contract -> removed.contains(contract.id())
                || candidates.find(contract.id()).isPresent());
        deployed.addAll(candidates.all());
        return new Contracts(deployed).describeNewSharedTargets(new Contracts(declared));
    }

    private CompatibilityReport compare(
            Declaration candidate, Contracts active, Filter filter, boolean mayRemoveTarget) {
        ConsumerContract current = active.find(candidate.contract().id()).orElse(null);
        Comparison comparison = new Comparison(candidate.contract(), current);
        if (mayRemoveTarget) {
            comparison.allowRemovalOfTarget();
        }
        if (candidate.isListener()) {
            comparison.markAsListener();
        }
        History history = contracts.history(candidate.contract().id());
        if (history.findFirstWithHash(candidate.hash()).isPresent()) {
            comparison.markAsRollback();
        }
        contracts.findBusinessKeyProblem(candidate).ifPresent(comparison::markAsRefused);
        addRecorded(filter, comparison);
        addRejections(filter.rejections().and(solvableBy(current)), comparison);
        return comparison.report();
    }

    private void addRecorded(Filter filter, Comparison comparison) {
        var kinds = new Traffic.Filter(
                null, null, filter.source, filter.type, filter.schemaVersion, filter.from, filter.to);
        List<Traffic.Row> rows = traffic.flushAndFind(kinds).stream()
                .filter(row -> row.kind().isOverflow()
                        || comparison.isRelevant(row.kind().type(), row.kind().producer()))
                .toList();
        Position end = Position.END.before(filter.to);
        Instant from = Objects.requireNonNullElse(filter.from, Instant.EPOCH);
        // Events whose data has expired cannot be tried, so they must not use up the sample.
        Instant oldestData = ledgerRetention.dataRemovedUntil();
        if (oldestData.isAfter(from)) {
            if (rows.stream().anyMatch(row -> hasReceipts(row, filter.from, end.before(oldestData)))) {
                comparison.markIncomplete();
            }
            from = oldestData;
        }
        LocalDate firstMonth = ReceiptKind.periodOf(from);
        List<Traffic.Row> withData = rows.stream()
                .filter(row -> !row.kind().period().isBefore(firstMonth))
                .toList();
        Sampler.Choice choice = new Sampler(traffic, ledgerQueries, from, end).choose(withData);
        if (!choice.isComplete()) {
            comparison.markAsSampleOf(Traffic.countEvents(withData));
        }
        addReceipts(choice.receipts(), filter, comparison);
    }

    /** Tries each event once, however many consumers have a receipt for it. */
    private void addReceipts(List<UUID> ids, Filter filter, Comparison comparison) {
        Set<Long> tried = new HashSet<>();
        for (int start = 0; start < ids.size(); start += Search.PAYLOADS_MEASURED) {
            List<UUID> some = ids.subList(start, Math.min(ids.size(), start + Search.PAYLOADS_MEASURED));
            Search<StoredReceipt> search = receipts.search().among(some).withPayloads("event.content");
            search.stream().filter(filter::matches).forEach(receipt -> {
                requireTime();
                RecordedEvent event = receipt.event();
                if (event.dataRemoved()) {
                    comparison.markIncomplete();
                } else if (tried.add(event.contentHash())) {
                    comparison.addAccepted(
                            reader.withStrayVersion(event.toValidEvent(), event.producer()),
                            event.producer(),
                            linkTo(receipt));
                }
            });
        }
    }

    private static String linkTo(StoredReceipt receipt) {
        RecordedEvent event = receipt.event();
        return event.summary().hasLongIdentity() ? receipt.href() : Links.toEvent(event.source(), event.eventId());
    }

    private boolean hasReceipts(Traffic.Row row, @Nullable Instant from, Position end) {
        return row.first().isBefore(end.time())
                && !ledgerQueries.findNewestOfKind(row.id(), from, end, 1).isEmpty();
    }

    private void addRejections(Specification<Rejection> solvable, Comparison comparison) {
        Iterator<Rejection> newestFirst =
                rejections.search().where(solvable).where(ofRelevantTypes(comparison)).withPayloads("input").stream()
                        .iterator();
        for (int tried = 0; tried < MAX_REJECTIONS && newestFirst.hasNext(); tried++) {
            requireTime();
            Rejection rejection = newestFirst.next();
            comparison.addRejected(reader.read(rejection.delivery()), rejection.producer(), rejection.href());
        }
        if (newestFirst.hasNext()) {
            comparison.markRejectionsIncomplete();
        }
    }

    /**
     * Matches the rejections of the types that the current or the candidate contract subscribes to, so that other
     * rejections do not use up the limit. The query lists the types, because no index serves a contract's patterns.
     */
    private Specification<Rejection> ofRelevantTypes(Comparison comparison) {
        List<String> types = rejectionQueries.findOpenTypes(MAX_TYPES);
        List<String> relevant = types.stream().filter(comparison::isRelevant).toList();
        return (rejection, _, _) ->
                types.size() == MAX_TYPES.max() ? null : rejection.get("type").in(relevant);
    }

    /**
     * The open rejections that a change of this consumer could resolve: its own, and those that reached no consumer. A
     * new consumer may replace any other, so all open rejections count for it.
     */
    private static Specification<Rejection> solvableBy(@Nullable ConsumerContract current) {
        Specification<Rejection> withoutConsumer = Conditions.equal("consumer", "");
        return Specification.allOf(
                Conditions.equal("resolution", Resolution.OPEN),
                (rejection, _, criteria) -> criteria.notEqual(rejection.get("reason"), Reason.IDENTITY_CONFLICT.code()),
                current == null
                        ? Specification.unrestricted()
                        : withoutConsumer.or(Conditions.equal("consumer", current.id())));
    }

    /**
     * Which events to try a contract on.
     *
     * @param type the event's type, or a prefix such as {@code invoice.*}; write {@code \*} for a type that itself ends
     *     in an asterisk
     * @param schemaVersion the schema version that the event names
     * @param from recorded or first rejected at this time or later
     * @param to recorded or first rejected before this time
     */
    public record Filter(
            @Nullable String source,
            @Nullable String type,
            @Nullable String schemaVersion,
            @Nullable Instant from,
            @Nullable Instant to) {

        private boolean matches(StoredReceipt receipt) {
            return (source == null || source.equals(receipt.event().source()))
                    && TextFilter.parse(type).matches(receipt.event().type())
                    && (schemaVersion == null
                            || schemaVersion.equals(receipt.version())
                            || schemaVersion.equals(Long.toString(receipt.schemaVersion())))
                    && (from == null || !receipt.recordedAt().isBefore(from))
                    && (to == null || receipt.recordedAt().isBefore(to));
        }

        private Specification<Rejection> rejections() {
            return Specification.allOf(
                    Rejection.hasSource(source),
                    TextFilter.parse(type).toCondition("type"),
                    Conditions.equal("schemaVersion", schemaVersion),
                    Conditions.between("firstSeenAt", from, to));
        }
    }
}

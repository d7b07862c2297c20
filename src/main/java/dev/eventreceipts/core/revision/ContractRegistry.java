package dev.eventreceipts.core.revision;

import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.ContractYaml;
import dev.eventreceipts.core.contract.Contracts;
import dev.eventreceipts.core.schema.InvalidContractException;
import dev.eventreceipts.core.schema.ParsingBudget;
import dev.eventreceipts.core.schema.SchemaFiles;
import dev.eventreceipts.support.database.DatabaseUnavailableException;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.springframework.stereotype.Component;

/** The active contracts, which are the same on all instances. Other packages get them as snapshots. */
@Component
public class ContractRegistry {

    /**
     * A consumer counts as the successor of another only if it began to get their common events within this time of the
     * other's end. See {@link #findPredecessors}.
     */
    private static final Duration MAX_HANDOVER = Duration.ofDays(1);

    private final LocalContractRegistry localContracts;
    private final FileContractSource files;
    private final ForwardContractSource forwarding;
    private final RevisionCoordinator coordinator;
    private final RevisionWriter revisionWriter;
    private final InstanceTable instances;
    private final BusinessKeyCheck businessKeys;

    ContractRegistry(
            LocalContractRegistry localContracts,
            FileContractSource files,
            ForwardContractSource forwarding,
            RevisionCoordinator coordinator,
            RevisionWriter revisionWriter,
            InstanceTable instances,
            BusinessKeyCheck businessKeys) {
        this.localContracts = localContracts;
        this.files = files;
        this.forwarding = forwarding;
        this.coordinator = coordinator;
        this.revisionWriter = revisionWriter;
        this.instances = instances;
        this.businessKeys = businessKeys;
    }

    /**
     * The active contracts, guaranteed to be up to date. Use this method to validate events that will be recorded.
     *
     * @throws DatabaseUnavailableException if this instance cannot reach the database, so that its snapshot may be
     *     outdated
     * @throws ProblemException with 503 if this instance is not ready yet, and declares a contract that is not active
     */
    public Contracts fresh() {
        return coordinator.fresh().snapshot;
    }

    /** The active contracts; if the database is unavailable, those that were loaded last. */
    public Contracts freshIfAvailable() {
        return coordinator.freshIfAvailable().snapshot;
    }

    /** The contracts that were loaded last, without a query. They may be outdated. */
    public Contracts lastLoaded() {
        return coordinator.lastLoaded().snapshot;
    }

    /** The active contract of a consumer, with its text; empty if there is no such consumer. */
    public Optional<Declaration> findDeclaration(String consumer) {
        return Optional.ofNullable(coordinator.freshIfAvailable().declarations.get(consumer));
    }

    /** All stored versions of a consumer's contract, even if the consumer no longer exists. */
    public History history(String consumer) {
        return coordinator.freshIfAvailable().history(consumer);
    }

    /**
     * Returns when each version of each contract was active, each consumer's oldest version first. This never queries
     * the database. The result is at least as new as any snapshot that the caller has.
     */
    public List<RevisionPeriod> periods() {
        return coordinator.lastLoaded().periods;
    }

    /**
     * When the consumer's ordering keys have last changed; empty if they never have. This never queries the database.
     */
    public Optional<Instant> findLastKeyChange(String consumer) {
        return Optional.ofNullable(coordinator.lastLoaded().lastKeyChanges.get(consumer));
    }

    /** The periods in which a subscription of the consumer was interrupted, in no particular order. */
    public List<SubscriptionGap> findGaps(String consumer) {
        return findGaps().stream()
                .filter(gap -> gap.consumer().equals(consumer))
                .toList();
    }

    /** The gaps of all consumers, including consumers that no longer exist. */
    public List<SubscriptionGap> findGaps() {
        return coordinator.freshIfAvailable().gaps;
    }

    /**
     * Finds the consumers that this consumer may have replaced under a new id: those that stopped getting some of its
     * events at about the time when it began to get them. This never queries the database.
     */
    public List<String> findPredecessors(String consumer, Instant now) {
        ActiveRevisions known = coordinator.lastLoaded();
        // During a rollout, the replaced consumer is still active and would not be found. An instance that declares the
        // new consumer therefore looks at its own contracts instead of the active ones.
        Contracts present =
                localContracts.declarations().containsKey(consumer) ? localContracts.current() : known.snapshot;
        ConsumerContract contract = present.find(consumer).orElse(null);
        if (contract == null) {
            return List.of();
        }
        return known.periods.stream()
                .filter(period -> period.sharesEventsWith(contract)
                        && present.find(period.consumer())
                                .filter(contract::sharesEventsWith)
                                .isEmpty())
                .filter(period -> isHandover(
                        period, known.findStartOfOverlap(consumer, period).orElse(now), now))
                .map(RevisionPeriod::consumer)
                .distinct()
                .filter(other -> !known.history(other)
                        .revisions()
                        .getFirst()
                        .source()
                        .origin()
                        .equals(Declaration.SAMPLE))
                .toList();
    }

    private static boolean isHandover(RevisionPeriod old, Instant startOfNew, Instant now) {
        Instant end = old.to().isAfter(now) ? now : old.to();
        return Duration.between(startOfNew, end).abs().compareTo(MAX_HANDOVER) < 0;
    }

    /** The active listeners, including those that only other instances have. */
    public List<DeployedListener> listeners() {
        return coordinator.freshIfAvailable().listeners;
    }

    /** One of the {@link #listeners}; empty if the consumer is not a listener. */
    public Optional<Declaration> findListener(String consumer) {
        return listeners().stream()
                .map(DeployedListener::declaration)
                .filter(listener -> listener.contract().id().equals(consumer))
                .findFirst();
    }

    /**
     * Whether this instance may lease the consumer's messages. No instance may do so once the consumer is marked as
     * undeclared, because its contract may have got another id, which sends the same events. A listener's messages are
     * left to the instances that have its active code.
     */
    public boolean mayLeaseFor(String consumer) {
        return findRemoval(consumer).isEmpty() && !hasOtherListener(consumer);
    }

    /**
     * Whether this instance declares the consumer as a listener, but the active contract is a different one, for
     * example that of a newer release.
     */
    private boolean hasOtherListener(String consumer) {
        return findOwnListener(consumer)
                .filter(declared ->
                        findListener(consumer).filter(declared::equals).isEmpty())
                .isPresent();
    }

    /** The listener with this id whose code this instance has, whether its contract is the active one or not. */
    public Optional<Declaration> findOwnListener(String id) {
        return Optional.ofNullable(localContracts.declarations().get(id)).filter(Declaration::isListener);
    }

    /** When the consumer ends or has ended; empty if a running instance declares it, or if it has never existed. */
    public Optional<Removal> findRemoval(String consumer) {
        return revisionWriter.findRemoval(history(consumer));
    }

    /** The text of a contract as its author wrote it. If the contract is no longer active, its text is generated. */
    public String text(ConsumerContract contract) {
        return findDeclaration(contract.id())
                .filter(declaration -> declaration.contract().equals(contract))
                .map(Declaration::text)
                .orElseGet(contract::toYaml);
    }

    /** Where this instance's own contracts come from, for the log and the console. */
    public String origin() {
        return localContracts.origin();
    }

    /** Whether the program still uses its sample contract, because no other is configured. */
    public boolean isSample() {
        return localContracts.declarations().values().stream()
                .anyMatch(declaration -> declaration.origin().equals(Declaration.SAMPLE));
    }

    /** Why the last change of this instance's files has not taken effect; empty if it has. */
    public Optional<String> problem() {
        return localContracts.problem();
    }

    /**
     * Activates changed contract files now, instead of within two seconds, because a person who asks for a replay has
     * often just saved one. Call it outside a transaction: it may wait for the other instances.
     */
    public void reload() {
        coordinator.reloadNow();
    }

    /**
     * Reads a contract that is submitted for a check. It may refer to whatever the active contract refers to, the
     * schemas in this instance's directory, and the targets and producers of any running instance.
     *
     * @throws InvalidContractException if it is invalid
     * @throws ProblemException with 413 if it exceeds the {@link ParsingBudget}
     */
    public ConsumerContract parse(String text) {
        var yaml = new ContractYaml("", text);
        Map<String, String> schemas = freshIfAvailable()
                .find(yaml.id())
                .map(ConsumerContract::schemas)
                .orElse(Map.of());
        return withinBudget(budget -> parse(yaml, files.schemas().with(schemas, budget)));
    }

    /**
     * Reads a directory of contracts that is submitted for a check as a zip file. Unlike {@link #parse(String)}, this
     * method uses none of the deployed schemas. The listeners of a {@link ContractExport} are their own targets, and
     * may name producers that come with their release.
     *
     * @throws InvalidContractException if the archive or one of its contracts is invalid
     * @throws ProblemException with 413 if the archive unpacks to too many bytes or entries, or exceeds the
     *     {@link ParsingBudget}
     */
    public SubmittedContracts parseArchive(byte[] zip) {
        return withinBudget(budget -> parseArchive(DirectoryArchive.read(zip, budget), budget));
    }

    private static <T> T withinBudget(Function<ParsingBudget, T> parser) {
        var budget = new ParsingBudget();
        try {
            return parser.apply(budget);
        } finally {
            // A search for an $id skips the files that fail, so neither its result nor its error would be reliable.
            budget.findProblem().ifPresent(problem -> {
                throw new ProblemException(ProblemType.REQUEST_TOO_LARGE, problem);
            });
        }
    }

    private SubmittedContracts parseArchive(DirectoryArchive.Unpacked archive, ParsingBudget budget) {
        DirectoryContent content = archive.content();
        ContractExport export = archive.export();
        List<Declaration> declarations = new ArrayList<>(export == null ? List.of() : export.readListeners(budget));
        Set<String> producers = instances.findProducers();
        for (Declaration listener : declarations) {
            if (listener.contract().lacksFrom(producers)) {
                throw new InvalidContractException(
                        ContractExport.FILE_NAME,
                        "%s has no from, so its startup would fail with the producers %s. Name those that it trusts"
                                .formatted(listener.origin(), producers));
            }
        }
        if (content.hasContracts()) {
            declarations.addAll(content.declarations(yaml -> parse(yaml, content.schemas())));
        }
        var submitted = new SubmittedContracts(declarations, export != null);
        localContracts.checkSubmitted(submitted);
        return submitted;
    }

    /** This instance's listeners and contract files, for a check by the instances that are deployed. */
    public ContractExport export() {
        return ContractExport.of(localContracts.listeners(), isSample() ? List.of() : files.declarations());
    }

    /** Explains why a deployment would refuse a contract because of its business key; empty if it would not. */
    public Optional<String> findBusinessKeyProblem(Declaration candidate) {
        return businessKeys.findProblem(candidate, history(candidate.contract().id()));
    }

    /** The ids of the consumers that this instance would no longer declare if their contract files were deleted. */
    public List<String> findConsumersThatNeedFiles() {
        return localContracts.declarations().values().stream()
                .filter(declaration ->
                        !declaration.isListener() && !declaration.origin().equals(Declaration.SAMPLE))
                .map(declaration -> declaration.contract().id())
                .filter(id -> !forwarding.isForwardingConsumer(id))
                .toList();
    }

    private ConsumerContract parse(ContractYaml yaml, SchemaFiles schemas) {
        ConsumerContract contract = yaml.read(schemas);
        Optional<ConsumerContract> active = freshIfAvailable().find(contract.id());
        Set<String> targets = instances.findTargets();
        Set<String> producers = instances.findProducers();
        active.map(ConsumerContract::deliverTo).ifPresent(targets::add);
        active.map(ConsumerContract::from).ifPresent(producers::addAll);
        yaml.requireChecksOfOlderVersions(contract);
        yaml.requireSchemasOfData(contract, files.producers()::mayIncludeProvider);
        yaml.requireProducers(contract, producers);
        if (contract.deliverTo() != null && !targets.contains(contract.deliverTo())) {
            String rule = "must be the name of a target in event-receipts.targets, or of an EventHandler bean: ";
            throw yaml.invalid("/deliver-to", rule + targets);
        }
        return contract;
    }
}

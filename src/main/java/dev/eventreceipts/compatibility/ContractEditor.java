package dev.eventreceipts.compatibility;

import dev.eventreceipts.audit.AuditEntry;
import dev.eventreceipts.audit.AuditLog;
import dev.eventreceipts.contract.ConsumerContract;
import dev.eventreceipts.contract.ContractFiles;
import dev.eventreceipts.contract.ContractProperties;
import dev.eventreceipts.contract.ContractRegistry;
import dev.eventreceipts.contract.Declaration;
import dev.eventreceipts.contract.InvalidContractException;
import dev.eventreceipts.host.Host;
import dev.eventreceipts.web.OperatorTexts;
import dev.eventreceipts.web.ProblemException;
import dev.eventreceipts.web.ProblemType;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.springframework.data.domain.Limit;
import org.springframework.stereotype.Component;

/** Reads contracts that operators write, and puts them in force. */
@Component
public class ContractEditor {

    /** The id becomes the name of a file, and a key in the audit log. */
    private static final int MAX_ID_LENGTH = 200;

    private static final String CHANGED_MEANWHILE = """
            Nothing was changed, because the contract of %s is not the one that you have read. Read the contract in \
            force, and make your change in it.""";

    private final ContractRegistry contracts;
    private final ContractFiles files;
    private final ListenerRevisions listeners;
    private final AuditLog audit;
    private final ContractProperties properties;
    private final Host host;

    ContractEditor(
            ContractRegistry contracts,
            ContractFiles files,
            ListenerRevisions listeners,
            AuditLog audit,
            ContractProperties properties,
            Host host) {
        this.contracts = contracts;
        this.files = files;
        this.listeners = listeners;
        this.audit = audit;
        this.properties = properties;
        this.host = host;
    }

    /**
     * Whether operators can change a consumer's contract. Changes of listeners are in the database, so they always can.
     */
    public boolean isEditable(String consumer) {
        return contracts.findListener(consumer).isPresent() || writesFiles();
    }

    private boolean writesFiles() {
        String database = host.context().getEnvironment().getProperty("spring.datasource.url", "");
        return !files.isPackaged()
                && Objects.requireNonNullElse(properties.contractsEditable(), database.startsWith("jdbc:h2:"));
    }

    /**
     * Reads a contract. That of a listener keeps the listener's record, so it judges events as the listener would.
     *
     * @throws ProblemException with 400 if the text is not a contract, or changes more of a listener than its versions
     */
    public ConsumerContract parse(String yaml) {
        try {
            ConsumerContract contract = files.parse(yaml);
            OperatorTexts.checkAllTexts("The contract", contract);
            return contracts
                    .findListener(contract.id())
                    .map(listener -> ListenerRevisions.change(listener, contract))
                    .orElse(contract);
        } catch (InvalidContractException e) {
            throw invalid(e);
        }
    }

    /**
     * The condition for a change in a form: the consumer is new, or its contract is still the one that the form showed.
     *
     * @param shown see {@link Declaration#revision}
     */
    public static Predicate<Optional<String>> unchangedSince(String shown) {
        return revision -> revision.map(shown::equals).orElse(true);
    }

    /**
     * Puts a contract in force: that of a listener as a revision in the database, any other as its file.
     *
     * @param mayReplace takes the {@link Declaration#revision} of the consumer's contract; empty if it has none
     * @param reason for the audit log
     * @throws ProblemException with 400 if the contract is invalid, 412 if {@code mayReplace} is false, and 403 if this
     *     receiver does not write contract files, or cannot
     */
    public synchronized ConsumerContract apply(
            String yaml, Predicate<Optional<String>> mayReplace, String operator, String reason) {
        if (writesFiles()) {
            reloadFiles(); // a person or another receiver may just have written the file, or a schema
        }
        Declaration listener = contracts.findListener(parse(yaml).id()).orElse(null);
        return listener == null
                ? applyToFile(yaml, mayReplace, operator, reason)
                : applyToListener(listener, yaml, mayReplace, operator, reason);
    }

    private ConsumerContract applyToListener(
            Declaration listener, String yaml, Predicate<Optional<String>> mayReplace, String operator, String reason) {
        listeners.reload(); // an operator may just have changed it on another receiver
        ConsumerContract contract = parse(yaml);
        Declaration inForce = contracts.findDeclaration(contract.id()).orElseThrow();
        if (!lines(inForce.text()).equals(lines(yaml))) {
            String text = contract.equals(listener.contract()) ? listener.text() : yaml;
            boolean isApplied = mayReplace.test(Optional.of(inForce.revision()))
                    && listeners.apply(listener, inForce.text(), text, operator, reason);
            ProblemType.CONTRACT_CHANGED.throwIf(!isApplied, CHANGED_MEANWHILE.formatted(contract.id()));
        }
        return contract;
    }

    /**
     * A file cannot be part of a transaction, so the audit entry is committed first: there is no change without one. If
     * the change fails after that, a second entry says so.
     */
    private ConsumerContract applyToFile(
            String yaml, Predicate<Optional<String>> mayReplace, String operator, String reason) {
        ProblemType.FORBIDDEN.throwIf(
                !writesFiles(), "This receiver does not write contract files (event-receipts.contracts-editable).");
        ConsumerContract contract = parse(yaml);
        if (findApplied(yaml).isPresent()) { // saving it again would replace the previous version
            return contract;
        }
        Optional<String> revision = contracts.findDeclaration(contract.id()).map(Declaration::revision);
        ProblemType.INVALID_CONTRACT.throwIf(
                revision.isEmpty() && contract.id().length() > MAX_ID_LENGTH,
                "id must have at most " + MAX_ID_LENGTH + " characters.");
        ProblemType.CONTRACT_CHANGED.throwIf(!mayReplace.test(revision), CHANGED_MEANWHILE.formatted(contract.id()));
        save(contract, yaml, operator, reason);
        reloadFiles();
        return contract;
    }

    private void reloadFiles() {
        contracts.reloadIf(files::refreshNow);
    }

    /** The text that the last change has replaced; empty if there is none. */
    public Optional<String> previousText(ConsumerContract contract) {
        return contracts
                .findListener(contract.id())
                .map(listeners::previousText)
                .orElseGet(() -> files.previousText(contract));
    }

    private void save(ConsumerContract contract, String yaml, String operator, String reason) {
        String target = "/consumers/" + contract.id();
        AtomicBoolean isAudited = new AtomicBoolean();
        try {
            files.save(contract, yaml, () -> {
                audit.add(operator, "apply-contract", target, reason, "in force");
                isAudited.set(true);
            });
        } catch (InvalidContractException e) {
            throw invalid(e);
        } catch (IOException e) {
            if (isAudited.get()) {
                audit.add(operator, "apply-contract", target, reason, "not in force: the file could not be written");
            }
            throw new ProblemException(
                    ProblemType.FORBIDDEN, "This receiver cannot write the contract file: " + e.getMessage());
        }
    }

    /** Who applied the contract last, if this text is in force. */
    public Optional<AuditEntry> findApplied(String yaml) {
        return contracts.current().find(parse(yaml).id()).stream()
                .filter(inForce -> contracts.problem().isEmpty()
                        && lines(contracts.text(inForce)).equals(lines(yaml)))
                .flatMap(same ->
                        audit.findByTargetInOrderByAtDesc(List.of("/consumers/" + same.id()), Limit.of(1)).stream())
                .findFirst();
    }

    private static List<String> lines(String text) {
        return text.strip().lines().toList();
    }

    private static ProblemException invalid(InvalidContractException e) {
        return new ProblemException(ProblemType.INVALID_CONTRACT, String.valueOf(e.getMessage()));
    }
}

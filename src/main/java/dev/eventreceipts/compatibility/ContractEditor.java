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

    private final ContractRegistry contracts;
    private final ContractFiles files;
    private final AuditLog audit;
    private final ContractProperties properties;
    private final Host host;

    ContractEditor(
            ContractRegistry contracts, ContractFiles files, AuditLog audit, ContractProperties properties, Host host) {
        this.contracts = contracts;
        this.files = files;
        this.audit = audit;
        this.properties = properties;
        this.host = host;
    }

    public boolean isEditable() {
        String database = host.context().getEnvironment().getProperty("spring.datasource.url", "");
        return !files.isPackaged()
                && Objects.requireNonNullElse(properties.contractsEditable(), database.startsWith("jdbc:h2:"));
    }

    /** @throws ProblemException with 400 if the text is not a contract */
    public ConsumerContract parse(String yaml) {
        try {
            ConsumerContract contract = files.parse(yaml);
            OperatorTexts.checkAllTexts("The contract", contract);
            return contract;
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
     * Writes the file of a contract, which is then in force. A file cannot be part of a transaction, so the audit entry
     * is committed first: there is no change without one. If the change fails after that, a second entry says so.
     *
     * @param mayReplace takes the {@link Declaration#revision} of the consumer's contract; empty if it has none
     * @param reason for the audit log
     * @throws ProblemException with 400 if the contract is invalid, 412 if {@code mayReplace} is false, and 403 if this
     *     receiver does not write contract files, or cannot
     */
    public synchronized ConsumerContract apply(
            String yaml, Predicate<Optional<String>> mayReplace, String operator, String reason) {
        ProblemType.FORBIDDEN.throwIf(
                !isEditable(), "This receiver does not write contract files (event-receipts.contracts-editable).");
        reloadFiles(); // a person or another receiver may just have written the file
        ConsumerContract contract = parse(yaml);
        if (findApplied(yaml).isPresent()) { // saving it again would replace the previous version
            return contract;
        }
        Optional<String> revision = contracts.findDeclaration(contract.id()).map(Declaration::revision);
        ProblemType.INVALID_CONTRACT.throwIf(
                revision.isEmpty() && contract.id().length() > MAX_ID_LENGTH,
                "id must have at most " + MAX_ID_LENGTH + " characters.");
        ProblemType.CONTRACT_CHANGED.throwIf(
                !mayReplace.test(revision),
                "Nothing was changed, because the contract of " + contract.id() + " is not the one that you have read."
                        + " Read the contract in force, and make your change in it.");
        save(contract, yaml, operator, reason);
        reloadFiles();
        return contract;
    }

    private void reloadFiles() {
        contracts.reloadIf(files::refreshNow);
    }

    /** The text that the last change has replaced; empty if there is none. */
    public Optional<String> previousText(ConsumerContract contract) {
        return files.previousText(contract);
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

package dev.eventreceipts.compatibility;

import dev.eventreceipts.audit.AuditEntry;
import dev.eventreceipts.audit.AuditLog;
import dev.eventreceipts.contract.ConsumerContract;
import dev.eventreceipts.contract.ContractFiles;
import dev.eventreceipts.contract.InvalidContractException;
import dev.eventreceipts.host.Host;
import dev.eventreceipts.web.ProblemException;
import dev.eventreceipts.web.ProblemType;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.data.domain.Limit;
import org.springframework.stereotype.Component;

/** Reads contracts that operators write, and puts them in force. */
@Component
public record ContractEditor(ContractFiles contracts, AuditLog audit, Properties properties, Host host) {

    /**
     * Who may change contracts.
     *
     * @param contractsEditable whether the console and {@code PUT /consumers/{id}} write contract files. By default
     *     only with the embedded database; several receivers must share the directory
     */
    @ConfigurationProperties("receiver")
    record Properties(@Nullable Boolean contractsEditable) {}

    public boolean isEditable() {
        String database = host.context().getEnvironment().getProperty("spring.datasource.url", "");
        return !contracts.isPackaged()
                && Objects.requireNonNullElse(properties.contractsEditable, database.startsWith("jdbc:h2:"));
    }

    /** @throws ProblemException with 400 if the text is not a contract */
    public ConsumerContract parse(String yaml) {
        try {
            return contracts.parse(yaml);
        } catch (InvalidContractException e) {
            throw invalid(e);
        }
    }

    /**
     * Writes the file of a contract, which is then in force.
     *
     * @param reason for the audit log
     * @throws ProblemException with 400 if the contract is invalid, and 403 if this receiver does not write contract
     *     files, or cannot
     */
    public synchronized ConsumerContract apply(String yaml, String operator, String reason) {
        ProblemType.FORBIDDEN.throwIf(
                !isEditable(), "This receiver does not write contract files (receiver.contracts-editable).");
        ConsumerContract contract = parse(yaml);
        if (findApplied(yaml).isPresent()) { // saving it again would replace the previous version
            return contract;
        }
        try {
            contracts.save(contract, yaml);
        } catch (InvalidContractException e) {
            throw invalid(e);
        } catch (IOException e) {
            throw new ProblemException(
                    ProblemType.FORBIDDEN, "This receiver cannot write the contract file: " + e.getMessage());
        }
        audit.add(operator, "apply-contract", "/consumers/" + contract.id(), reason, "in force");
        return contract;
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

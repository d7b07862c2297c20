package dev.eventreceipts.core.revision;

import dev.eventreceipts.core.contract.Contracts;
import dev.eventreceipts.core.schema.InvalidContractException;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.dao.DataAccessException;
import org.springframework.stereotype.Component;
import org.springframework.transaction.TransactionException;

/**
 * Holds the contracts that this instance declares, from all its {@link ContractSource}s. A change takes effect as a
 * whole, or not at all if any contract is invalid.
 */
@Component
class LocalContractRegistry implements MeterBinder, SmartInitializingSingleton {

    /** Compares declarations with the stored revisions. */
    interface HistoryCheck {

        /** @throws InvalidContractException if one of the contracts must not become active */
        void check(Collection<Declaration> declarations);
    }

    private static final Logger log = LoggerFactory.getLogger(LocalContractRegistry.class);

    private final List<ContractSource> sources;
    private final List<DeclarationCheck> checks;
    private final HistoryCheck historyCheck;

    private volatile Map<String, Declaration> declarations = Map.of();
    private volatile String origin = "";
    private volatile @Nullable String problem;
    private volatile boolean isReloadDue;

    /** @throws InvalidContractException if a contract is invalid, so that startup fails */
    LocalContractRegistry(
            List<ContractSource> sources, List<DeclarationCheck> checks, List<HistoryCheck> historyChecks) {
        this.sources = sources;
        this.checks = checks;
        this.historyCheck = declared -> historyChecks.forEach(check -> check.check(declared));
        read(_ -> {}); // The tables may not exist yet.
    }

    /** Runs the check early, so that startup fails before the application's runners can change anything. */
    @Override
    public void afterSingletonsInstantiated() {
        checkAgainstHistory();
    }

    /** @throws InvalidContractException if a contract must not follow its stored revisions */
    void checkAgainstHistory() {
        historyCheck.check(declarations.values());
    }

    /** The declarations of this instance, by consumer id. */
    Map<String, Declaration> declarations() {
        return declarations;
    }

    List<Declaration> listeners() {
        return declarations.values().stream().filter(Declaration::isListener).toList();
    }

    /** The {@link Declaration#hash} of each consumer. */
    Map<String, String> hashes() {
        return declarations.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, entry -> entry.getValue().hash()));
    }

    Contracts current() {
        return Declaration.toContracts(declarations.values());
    }

    /** The sources that declare at least one contract, for the log and the console. */
    String origin() {
        return origin;
    }

    /** Why the last change of the contracts has not taken effect; empty if it has. */
    Optional<String> problem() {
        return Optional.ofNullable(problem);
    }

    void reloadIfChanged() {
        for (ContractSource source : sources) {
            if (source.refresh()) {
                isReloadDue = true;
            }
        }
        if (!isReloadDue) {
            return;
        }
        try {
            Contracts before = current();
            read(historyCheck);
            problem = null;
            log.info("Contracts reloaded from {}: {}", origin, current().describeChangesSince(before));
        } catch (InvalidContractException e) {
            problem = e.getMessage();
            log.warn("The previous contracts stay active, because the new ones are invalid: {}", problem);
        } catch (DataAccessException | TransactionException e) {
            log.debug("The changed contracts cannot be compared with the stored ones; retrying in 1 s", e);
            return;
        }
        isReloadDue = false;
    }

    private void read(HistoryCheck lastCheck) {
        Map<String, Declaration> byId = new LinkedHashMap<>();
        StringJoiner origins = new StringJoiner(" and ").setEmptyValue("no listener and no file");
        for (ContractSource source : sources) {
            List<Declaration> declared = source.declarations();
            if (!declared.isEmpty()) {
                origins.add(source.origin());
            }
            for (Declaration declaration : declared) {
                check(declaration, byId.put(declaration.contract().id(), declaration));
            }
        }
        lastCheck.check(byId.values());
        declarations = byId;
        origin = origins.toString();
    }

    /** @throws InvalidContractException if this instance would refuse the contracts because of its other sources */
    void checkSubmitted(SubmittedContracts submitted) {
        Map<String, Declaration> byId = new HashMap<>();
        if (!submitted.coversListeners()) {
            listeners().forEach(listener -> byId.put(listener.contract().id(), listener));
        }
        for (Declaration declaration : submitted.declarations()) {
            check(declaration, byId.put(declaration.contract().id(), declaration));
        }
    }

    private void check(Declaration declaration, @Nullable Declaration sameId) {
        checks.forEach(check -> check.checkCompatible(declaration));
        if (sameId != null) {
            throw new InvalidContractException(
                    declaration.origin(),
                    "the id %s is already used in %s"
                            .formatted(declaration.contract().id(), sameId.origin()));
        }
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("event_receipts.contracts.invalid", () -> problem == null ? 0 : 1)
                .description("1 if a changed contract is invalid, so that the previous contracts stay active")
                .register(registry);
    }
}

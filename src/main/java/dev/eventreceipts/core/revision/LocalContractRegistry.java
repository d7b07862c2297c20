package dev.eventreceipts.core.revision;

import dev.eventreceipts.core.contract.Contracts;
import dev.eventreceipts.core.schema.InvalidContractException;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

/**
 * Holds the contracts that this instance declares, from all its {@link ContractSource}s. A change takes effect as a
 * whole, or not at all if any contract is invalid.
 */
@Component
class LocalContractRegistry implements MeterBinder {

    private static final Logger log = LoggerFactory.getLogger(LocalContractRegistry.class);

    private final List<ContractSource> sources;

    private volatile Map<String, Declaration> declarations = Map.of();
    private volatile String origin = "";
    private volatile @Nullable String problem;

    /** @throws InvalidContractException if a contract is invalid, so that startup fails */
    LocalContractRegistry(List<ContractSource> sources) {
        this.sources = sources;
        read();
    }

    /** The declarations of this instance, by consumer id. */
    Map<String, Declaration> declarations() {
        return declarations;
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
        boolean hasChanged = false;
        for (ContractSource source : sources) {
            hasChanged |= source.refresh();
        }
        if (!hasChanged) {
            return;
        }
        try {
            Contracts before = current();
            read();
            problem = null;
            log.info("Contracts reloaded from {}: {}", origin, current().describeChangesSince(before));
        } catch (InvalidContractException e) {
            problem = e.getMessage();
            log.warn("The previous contracts stay active, because the new ones are invalid: {}", problem);
        }
    }

    private void read() {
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
        declarations = byId;
        origin = origins.toString();
    }

    /** @throws InvalidContractException if this instance would refuse a contract file because of its other sources */
    void checkFile(Declaration file) {
        Declaration sameId = declarations.get(file.contract().id());
        check(file, sameId != null && sameId.isListener() ? sameId : null);
    }

    private void check(Declaration declaration, @Nullable Declaration sameId) {
        sources.forEach(source -> source.checkCompatible(declaration));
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

package dev.eventreceipts.contract;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * The contracts in force. They come from all {@link ContractSource}s, and the rest of the receiver sees them only as
 * snapshots. A change takes effect as a whole, or not at all if any contract is invalid.
 */
@Component
public class ContractRegistry implements MeterBinder {

    private static final Logger log = LoggerFactory.getLogger(ContractRegistry.class);

    /**
     * @param declarations by the id of their consumer
     * @param origin the sources that declare any
     */
    private record InForce(Contracts snapshot, Map<String, Declaration> declarations, String origin) {

        InForce(Map<String, Declaration> declarations, String origin) {
            this(
                    new Contracts(declarations.values().stream()
                            .map(Declaration::contract)
                            .toList()),
                    declarations,
                    origin);
        }

        InForce with(List<Declaration> changes) {
            Map<String, Declaration> changed = new LinkedHashMap<>(declarations);
            changes.forEach(change -> changed.put(change.contract().id(), change));
            return new InForce(changed, origin);
        }
    }

    private final List<ContractSource> sources;

    private final List<Declaration> listeners;

    /** What operators have made of listeners' contracts. */
    private List<Declaration> changes = List.of();

    private volatile InForce inForce;
    private volatile @Nullable String problem;

    /** @throws InvalidContractException if a contract is invalid, which stops the start */
    ContractRegistry(List<ContractSource> sources) {
        this.sources = sources;
        this.inForce = read(sources);
        this.listeners = inForce.declarations().values().stream()
                .filter(Declaration::isListener)
                .toList();
    }

    /** The snapshot in force. */
    public Contracts current() {
        return inForce.snapshot();
    }

    /** The contract in force for a consumer, with its text; empty if there is no such consumer. */
    public Optional<Declaration> findDeclaration(String consumer) {
        return Optional.ofNullable(inForce.declarations().get(consumer));
    }

    /** The listeners as their methods declare them, without operators' changes. */
    public List<Declaration> listeners() {
        return listeners;
    }

    /** One of the {@link #listeners}; empty if the consumer is no listener. */
    public Optional<Declaration> findListener(String consumer) {
        return listeners.stream()
                .filter(listener -> listener.contract().id().equals(consumer))
                .findFirst();
    }

    /** Puts operators' changes of listeners in force. The other listeners have their own contracts again. */
    public synchronized void putOnTop(List<Declaration> changed) {
        if (!changed.equals(changes)) {
            InForce next = inForce.with(listeners).with(changed);
            log.info("Operators' changes of listeners are in force: {}", describeChanges(current(), next.snapshot()));
            changes = changed;
            inForce = next;
        }
    }

    /** The text of a contract as its author wrote it. One that is no longer in force is written out anew. */
    public String text(ConsumerContract contract) {
        return declarationOf(contract).text();
    }

    /** See {@link Declaration#revision}. */
    public String revision(ConsumerContract contract) {
        return declarationOf(contract).revision();
    }

    private Declaration declarationOf(ConsumerContract contract) {
        return findDeclaration(contract.id())
                .filter(declaration -> declaration.contract().equals(contract))
                .orElseGet(() -> new Declaration(contract, contract.toYaml(), "an earlier snapshot"));
    }

    /** Where the contracts come from, for people. */
    public String origin() {
        return inForce.origin();
    }

    /** Whether the program still has its sample contract, because it has not got any other. */
    public boolean isSample() {
        return inForce.declarations().values().stream()
                .anyMatch(declaration -> declaration.origin().equals(Declaration.SAMPLE));
    }

    /** Why the last change has not taken effect; empty if it has. */
    public Optional<String> problem() {
        return Optional.ofNullable(problem);
    }

    @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.SECONDS)
    synchronized void reloadIfChanged() {
        boolean hasChanged = false;
        for (ContractSource source : sources) {
            hasChanged |= source.refresh();
        }
        if (hasChanged) {
            reload();
        }
    }

    /**
     * Lets a source look for changes, and puts them in force before it returns. If they are invalid, they become the
     * {@link #problem}.
     *
     * @param refresh returns whether the source has changed
     */
    public synchronized void reloadIf(BooleanSupplier refresh) {
        if (refresh.getAsBoolean()) {
            reload();
        }
    }

    private void reload() {
        try {
            InForce next = read(sources).with(changes);
            log.info("Contracts reloaded from {}: {}", next.origin(), describeChanges(current(), next.snapshot()));
            inForce = next;
            problem = null;
        } catch (InvalidContractException e) {
            problem = e.getMessage();
            log.warn("The contracts in force stay as they are, because the new ones are invalid: {}", problem);
        }
    }

    private static InForce read(List<ContractSource> sources) {
        Map<String, Declaration> declarations = new LinkedHashMap<>();
        StringJoiner origin = new StringJoiner(" and ").setEmptyValue("no listener and no file");
        for (ContractSource source : sources) {
            List<Declaration> declared = source.declarations();
            if (!declared.isEmpty()) {
                origin.add(source.origin());
            }
            for (Declaration declaration : declared) {
                String id = declaration.contract().id();
                Declaration other = declarations.put(id, declaration);
                if (other != null) {
                    throw new InvalidContractException(
                            declaration.origin(), "the id %s is already used in %s".formatted(id, other.origin()));
                }
            }
        }
        return new InForce(declarations, origin.toString());
    }

    private static String describeChanges(Contracts before, Contracts after) {
        StringJoiner changes = new StringJoiner(", ").setEmptyValue("no contract differs");
        for (ConsumerContract contract : after.all()) {
            if (!before.all().contains(contract)) {
                changes.add(contract.id() + (before.find(contract.id()).isEmpty() ? " added" : " changed"));
            }
        }
        for (ConsumerContract contract : before.all()) {
            if (after.find(contract.id()).isEmpty()) {
                changes.add(contract.id() + " removed");
            }
        }
        return changes.toString();
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("event_receipts.contracts.invalid", () -> problem == null ? 0 : 1)
                .description("1 if a changed contract is invalid, so that the previous contracts stay in force")
                .register(registry);
    }
}

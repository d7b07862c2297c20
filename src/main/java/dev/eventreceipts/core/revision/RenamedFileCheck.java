package dev.eventreceipts.core.revision;

import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.ContractYaml;
import dev.eventreceipts.core.schema.InvalidContractException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.stereotype.Component;

/**
 * Does for contract files what {@link ListenerIdCheck} does for listeners. It refuses a new id that sends the events of
 * a vanished contract to the same target, because that id has no receipts by which to recognize a retry.
 */
@Component
class RenamedFileCheck implements LocalContractRegistry.HistoryCheck {

    private static final String PROBLEM =
            "%1$s is new, and sends the same events to the same target as %2$s, whose contract is gone."
                    + " A producer's retry would be delivered twice. If you have renamed the consumer, change its id back to %2$s;"
                    + " the file can keep its new name. If %1$s does different work, pause %2$s first, or set event-receipts.removed-listeners=%2$s.";

    private final RevisionTable revisions;
    private final ObjectProvider<PausedConsumers> pauses;
    private final List<String> removed;

    /** @param pauses is a provider, because that bean needs the contracts */
    RenamedFileCheck(RevisionTable revisions, ObjectProvider<PausedConsumers> pauses, ContractProperties properties) {
        this.revisions = revisions;
        this.pauses = pauses;
        this.removed = properties.removedListeners();
    }

    @Override
    public void check(Collection<Declaration> declarations) {
        Map<String, History> histories = revisions.readAll();
        Set<String> accountedFor = new HashSet<>(removed);
        declarations.forEach(each -> accountedFor.add(each.contract().id()));
        for (Declaration declaration : declarations) {
            ConsumerContract added = declaration.contract();
            String target = added.deliverTo();
            if (declaration.isListener() || target == null || histories.containsKey(added.id())) {
                continue;
            }
            histories.values().stream()
                    .flatMap(history -> history.active().stream())
                    .filter(old ->
                            !accountedFor.contains(old.consumer()) && ContractYaml.deliversTo(old.text(), target))
                    .map(old -> ContractYaml.readRejectingAll(old.text()))
                    .filter(added::sharesEventsWith)
                    .filter(old -> !pauses.getObject().findPaused().contains(old.id()))
                    .findFirst()
                    .ifPresent(old -> {
                        throw new InvalidContractException(
                                declaration.origin(), PROBLEM.formatted(added.id(), old.id()));
                    });
        }
    }
}

package dev.eventreceipts.operations.message;

import dev.eventreceipts.core.contract.Contracts;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.core.revision.InstanceTable;
import dev.eventreceipts.core.revision.Removal;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * Finds the consumers whose messages must wait, because they have no target or no running instance has their target or
 * their contract.
 */
@Component
class MissingTargetFinder {

    private static final Logger log = LoggerFactory.getLogger(MissingTargetFinder.class);

    private final ContractRegistry contracts;
    private final InstanceTable instances;

    /** The missing targets that have been logged, so that each is logged once. */
    private Set<MissingTarget> reported = Set.of();

    MissingTargetFinder(ContractRegistry contracts, InstanceTable instances) {
        this.contracts = contracts;
        this.instances = instances;
    }

    /** Returns an entry for each of these consumers whose messages cannot be sent. */
    Map<String, MissingTarget> findAmong(Collection<String> consumers) {
        Contracts active = contracts.freshIfAvailable();
        Set<String> available = instances.findTargets();
        Map<String, MissingTarget> missing = new HashMap<>();
        for (String consumer : consumers) {
            String target = active.findTarget(consumer).orElse(null);
            Removal removal = contracts.findRemoval(consumer).orElse(null);
            if (target == null || !available.contains(target) || removal != null) {
                missing.put(consumer, new MissingTarget(consumer, target, removal));
            }
        }
        return missing;
    }

    /**
     * Warns about a misspelt {@code deliver-to} or a removed contract before the first event, with which an incident
     * would open.
     */
    @Scheduled(fixedDelay = 3, timeUnit = TimeUnit.SECONDS)
    void reportMissingTargets() {
        List<String> withTarget = contracts.freshIfAvailable().consumersWithTarget();
        Set<MissingTarget> missing = Set.copyOf(findAmong(withTarget).values());
        for (MissingTarget target : missing) {
            if (!reported.contains(target)) {
                log.warn(
                        "Events of the consumer {} cannot be delivered: {}. {}",
                        target.consumer(),
                        target.cause(),
                        target.fix());
            }
        }
        reported = missing;
    }
}

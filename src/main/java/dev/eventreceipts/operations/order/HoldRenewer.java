package dev.eventreceipts.operations.order;

import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.ledger.LedgerQueries;
import dev.eventreceipts.core.ledger.LedgerQueries.Recording;
import dev.eventreceipts.core.rejection.OpenRejectionTable;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.rejection.RejectionRepository;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.inbound.delivery.ValidationService;
import dev.eventreceipts.outbound.outbox.ArrivalKeeper;
import dev.eventreceipts.support.query.Conditions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.springframework.stereotype.Component;

/** Lets a consumer's open rejections hold the keys that its active contract reads. */
@Component
class HoldRenewer {

    private final RejectionRepository rejections;
    private final OpenRejectionTable openRejections;
    private final ValidationService validation;
    private final ContractRegistry contracts;
    private final LedgerQueries ledgerQueries;
    private final ArrivalKeeper arrivalKeeper;

    HoldRenewer(
            RejectionRepository rejections,
            OpenRejectionTable openRejections,
            ValidationService validation,
            ContractRegistry contracts,
            LedgerQueries ledgerQueries,
            ArrivalKeeper arrivalKeeper) {
        this.rejections = rejections;
        this.openRejections = openRejections;
        this.validation = validation;
        this.contracts = contracts;
        this.ledgerQueries = ledgerQueries;
        this.arrivalKeeper = arrivalKeeper;
    }

    /** Renews the holds of some of the consumer's rejections, in the caller's write transaction. */
    void renew(String consumer, List<UUID> ids) {
        // The lock comes first, so that the job of an earlier revision cannot overwrite the keys of a later one.
        List<UUID> open = openRejections.lockOpenByIds(ids);
        contracts
                .fresh()
                .find(consumer)
                .filter(contract -> contract.order() != null && !contract.skipsCopies())
                .ifPresent(contract -> {
                    if (contract.isStrict()) {
                        arrivalKeeper.renewHolds(readKeys(open, contract));
                    } else {
                        arrivalKeeper.endHolds(open);
                    }
                });
    }

    private Map<Rejection, UUID> readKeys(List<UUID> ids, ConsumerContract contract) {
        Map<UUID, List<Recording>> recordings = ledgerQueries.findRecordings(ids);
        Map<Rejection, UUID> keys = new HashMap<>();
        for (Rejection rejection : rejections.findBy(
                Conditions.<Rejection>idIn(ids), query -> query.project("input").all())) {
            // If the event was recorded before this input was rejected, its message has the arrival.
            if (recordings.getOrDefault(Ids.lowest(rejection.id()), List.of()).stream()
                    .filter(recording -> recording.consumer().equals(contract.id()))
                    .anyMatch(recording -> !recording.follows(contract.id(), rejection.firstSeenAt()))) {
                continue;
            }
            validation.validate(rejection).events().stream()
                    .filter(item -> contract.subscribesToOrAwaits(item.event().type(), rejection.producer()))
                    .flatMap(item -> contract.findKeyIdOfRejected(item.event()).stream())
                    .forEach(key -> keys.put(rejection, key));
        }
        return keys;
    }
}

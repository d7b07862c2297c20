package dev.eventreceipts.ledger;

import dev.eventreceipts.cloudevent.Reason;
import dev.eventreceipts.contract.ContractRegistry;
import dev.eventreceipts.ledger.Outcome.Refusal;
import dev.eventreceipts.security.SecurityProperties;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/**
 * Providers send types that no consumer takes. These events are no incident, and are kept only while there is space.
 * The promise allows that, because it is about the consumers that take an event's type.
 */
@Component
public class UnwantedTypes {

    private final SecurityProperties security;
    private final ContractRegistry contracts;

    UnwantedTypes(SecurityProperties security, ContractRegistry contracts) {
        this.security = security;
        this.contracts = contracts;
    }

    /** Whether an event that has just been refused is unwanted. */
    public boolean contains(Refusal refusal, @Nullable String producer) {
        return isUntaken(refusal.violations().get(0).reason(), refusal.consumer(), producer);
    }

    /** Whether kept events are unwanted. Once a consumer takes their type, they wait for a replay like any others. */
    public boolean contains(RejectionCause cause) {
        String type = Objects.toString(cause.type(), "");
        return isUntaken(cause.reason(), cause.consumer(), cause.producer())
                && !contracts.current().isTaken(type, cause.producer());
    }

    private boolean isUntaken(String reason, @Nullable String consumer, @Nullable String producer) {
        return consumer == null && reason.equals(Reason.TYPE_NOT_IN_CONTRACT.code()) && security.isProvider(producer);
    }
}

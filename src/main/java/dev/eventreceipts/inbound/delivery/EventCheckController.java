package dev.eventreceipts.inbound.delivery;

import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.contract.Contracts;
import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.inbound.delivery.BodyReader.Body;
import dev.eventreceipts.inbound.delivery.ProducerAuthentication.PendingSender;
import dev.eventreceipts.inbound.delivery.ValidationService.Envelopes;
import dev.eventreceipts.support.security.AccessRules;
import io.swagger.v3.oas.annotations.Hidden;
import jakarta.servlet.http.HttpServletRequest;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/**
 * Tells a producer's build whether every consumer would accept an event. A check has the credentials, modes and limits
 * of a delivery, and runs both steps of the {@link ValidationService}. It stops before the ledger, so it stores
 * nothing, and cannot see duplicates or identity conflicts.
 */
@Hidden // deliveries.yaml describes this operation.
@RestController
class EventCheckController {

    private static final String PATH = "/events/check";

    private final ProducerAuthentication authentication;
    private final BodyReader bodies;
    private final ContractRegistry contracts;
    private final ProducerRegistry producers;
    private final ValidationService validation;
    private final RateLimiter rateLimits;
    private final ReceiptBudget budget;

    EventCheckController(
            ProducerAuthentication authentication,
            BodyReader bodies,
            ProducerRegistry producers,
            ContractRegistry contracts,
            ValidationService validation,
            RateLimiter rateLimits,
            ReceiptBudget budget) {
        this.producers = producers;
        this.authentication = authentication;
        this.bodies = bodies;
        this.contracts = contracts;
        this.validation = validation;
        this.rateLimits = rateLimits;
        this.budget = budget;
    }

    /** Whether a request is a check, which must not appear among the deliveries in metrics, traffic or incidents. */
    static boolean isCheck(HttpServletRequest request) {
        return AccessRules.path(request).equals(PATH);
    }

    @PostMapping(PATH)
    ResponseEntity<Object> checkEvent(HttpServletRequest request) {
        PendingSender sender = authentication.checkHeaders(request);
        try (Body body = bodies.read(request)) {
            String producer = sender.verify(body.bytes());
            body.admit();
            return check(DeliveryController.toDelivery(producers, producer, request, body.bytes()));
        }
    }

    private ResponseEntity<Object> check(Delivery delivery) {
        Contracts snapshot = contracts.fresh();
        Envelopes envelopes = validation.checkEnvelopesWithoutSplitting(delivery);
        rateLimits.consumeForCheck(delivery.producer(), envelopes.countEvents());
        ReceiptBudget.Account account = budget.openForRequest(ReceiptBudget.SHORT_WAIT);
        Verdicts verdicts = validation.checkContracts(envelopes);
        var slices = new CandidateSlicer(verdicts);
        account.expect(verdicts.events().size(), slices.estimateWeight(snapshot));
        var response = new EventCheckResponseFactory();
        while (slices.hasNext()) {
            response.add(slices.next(snapshot, account::add));
        }
        account.keepOnlyResults();
        return envelopes.batch() ? response.respondToBatch() : response.respond();
    }
}

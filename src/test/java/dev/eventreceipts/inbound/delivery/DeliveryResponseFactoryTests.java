package dev.eventreceipts.inbound.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.core.cloudevent.DeliveryState;
import dev.eventreceipts.core.cloudevent.EventSummary;
import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.ledger.RecordingResult;
import dev.eventreceipts.core.rejection.RejectionDetails;
import dev.eventreceipts.support.web.ProblemType;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class DeliveryResponseFactoryTests {

    @ParameterizedTest
    @EnumSource
    void rejectionGetsTheClientErrorStatusOfItsReason(Reason reason) {
        var violations = List.of(new Violation(reason, "id", "The event is wrong."));
        var rejection = new RejectionDetails(DeliveryState.REJECTED, null, violations, null);
        var result = new RecordingResult(new EventSummary(null, null, null, null), List.of(), List.of(rejection));

        var response = DeliveryResponseFactory.respond(DeliveryService.Result.ofSingleEvent(result));

        assertThat(response.getStatusCode().value())
                .isBetween(400, 422)
                .isEqualTo(ProblemType.valueOf(reason.name()).status());
    }
}

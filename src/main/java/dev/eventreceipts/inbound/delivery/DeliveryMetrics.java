package dev.eventreceipts.inbound.delivery;

import dev.eventreceipts.core.cloudevent.DeliveryState;
import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.ledger.RecordingResult;
import dev.eventreceipts.core.rejection.RejectionDetails;
import dev.eventreceipts.support.database.DatabaseUnavailableException;
import dev.eventreceipts.support.web.ProblemType;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/**
 * Counts deliveries in {@code event_receipts.deliveries}, by {@code producer}, {@code consumer}, {@code state} and
 * {@code reason}.
 *
 * <p>An event counts once for each consumer that subscribes to its type, and once for {@code consumer="none"} where
 * there is none or the event is invalid. An invalid batch counts once. Replays do not count. Alert on
 * {@code state="unavailable"} (producers must send again: check the database) and on
 * {@code state="contract-update-required"} (a contract does not accept what producers send).
 */
@Component
class DeliveryMetrics {

    private static final String NONE = "none";
    private static final String PRODUCER = DeliveryMetrics.class.getName() + ".producer";

    private final MeterRegistry registry;

    DeliveryMetrics(MeterRegistry registry) {
        this.registry = registry;
    }

    /**
     * Names the producer in all metrics of this request, as soon as its URL, token or signature identifies one.
     *
     * @param producer a configured name, and never text from the request, because each value creates time series
     */
    static void setProducer(HttpServletRequest request, @Nullable String producer) {
        request.setAttribute(PRODUCER, producer);
    }

    static String producerOf(HttpServletRequest request) {
        return Objects.toString(request.getAttribute(PRODUCER), NONE);
    }

    void count(@Nullable String producer, RecordingResult result) {
        if (result.receipts().isEmpty() && result.rejections().isEmpty()) { // A rejected event that was erased.
            count(producer, NONE, result.state().text(), NONE);
        }
        for (RecordingResult.Entry entry : result.receipts()) {
            DeliveryState state =
                    entry.duplicate() ? DeliveryState.DUPLICATE_OR_REPLAY_SUPPRESSED : DeliveryState.EFFECT_RECORDED;
            boolean isFiltered = !entry.duplicate() && entry.receipt().filteredBy() != null;
            count(producer, entry.receipt().consumer(), state.text(), isFiltered ? "filtered" : NONE);
        }
        for (RejectionDetails rejection : result.rejections()) {
            // The tag omits the attribute's or field's name, because a producer could create unlimited tag values.
            Reason reason = rejection.violations().getFirst().reason();
            count(
                    producer,
                    rejection.consumer(),
                    rejection.state().text(),
                    reason.name().toLowerCase(Locale.ROOT).replace('_', '-'));
        }
    }

    /** Counts an event that could not be recorded and must be sent again. */
    void countUnavailable(@Nullable String producer, List<Verdict> verdicts, DatabaseUnavailableException failure) {
        String reason = (failure.isOverloaded() ? ProblemType.OVERLOADED : ProblemType.LEDGER_UNAVAILABLE).code();
        if (verdicts.isEmpty()) {
            count(producer, NONE, "unavailable", reason);
        }
        verdicts.forEach(verdict -> count(producer, verdict.consumer(), "unavailable", reason));
    }

    /**
     * Counts a request that has failed through no fault of its sender before its events were read, unless it is a
     * check.
     */
    void countUnavailable(HttpServletRequest request, String producer, ProblemType problem) {
        if (!EventCheckController.isCheck(request)) {
            count(producer, NONE, "unavailable", problem.code());
        }
    }

    private void count(@Nullable String producer, @Nullable String consumer, String state, String reason) {
        Counter.builder("event_receipts.deliveries")
                .description("Delivered events, once for each consumer, with the state and the reason of the response")
                .tag("producer", producer == null ? NONE : producer)
                .tags("consumer", consumer == null ? NONE : consumer, "state", state, "reason", reason)
                .register(registry)
                .increment();
    }
}

package dev.eventreceipts.test;

import dev.eventreceipts.NonRetryableEventException;
import dev.eventreceipts.RateLimitedException;
import dev.eventreceipts.RetryLaterException;
import dev.eventreceipts.test.ConsumerOutcome.Kind;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.assertj.core.api.AbstractAssert;

/**
 * AssertJ assertions for a {@link DeliveryResult}. A failed assertion reports what happened instead, and has the
 * listener's exception as its cause.
 *
 * <p>Wherever a method expects the id of a listener, you can also pass the id of any contract that has a target. If a
 * request contains several events, an assertion applies to all events that reach the listener.
 */
public final class DeliveryAssert extends AbstractAssert<DeliveryAssert, DeliveryResult> {

    DeliveryAssert(DeliveryResult result) {
        super(result, DeliveryAssert.class);
    }

    /**
     * Verifies that each of the listeners was called and that its transaction was committed. For a URL or a topic, it
     * verifies that the message was accepted, or was held back because this is a test.
     *
     * @param listener the listener's id
     * @param others the ids of further listeners
     * @return this assertion
     */
    public DeliveryAssert isDeliveredTo(String listener, String... others) {
        expect(listener, Kind.DELIVERED, "", _ -> true);
        List.of(others).forEach(this::isDeliveredTo);
        return this;
    }

    /**
     * Verifies that all consumers had already recorded the event, so that no listener was called.
     *
     * @return this assertion
     */
    public DeliveryAssert isDuplicate() {
        return expect(actual.outcomes(), outcome -> outcome.kind() == Kind.DUPLICATE, "is a duplicate");
    }

    /**
     * Verifies that the listener was not called because the event does not meet its {@code when} conditions.
     *
     * @param listener the listener's id
     * @return this assertion
     */
    public DeliveryAssert isFilteredBy(String listener) {
        return expect(listener, Kind.FILTERED, "", _ -> true);
    }

    /**
     * Verifies that the listener was not called because it has already handled another event with the same key: a newer
     * one with {@code EventOrder.LATEST}, or one of the same type with {@code EventOrder.ONCE}.
     *
     * @param listener the listener's id
     * @return this assertion
     */
    public DeliveryAssert isSupersededFor(String listener) {
        return expect(listener, Kind.SUPERSEDED, "", _ -> true);
    }

    /**
     * Verifies that the listener was not called because the event does not match its record or its versions. The event
     * is stored as a rejection.
     *
     * @param listener the listener's id
     * @param reason a substring of the rejection's reason or detail, such as the name of a record component
     * @return this assertion
     */
    public DeliveryAssert isRejectedBy(String listener, String reason) {
        return expectReason(listener, Kind.REJECTED_BY_CONTRACT, reason);
    }

    /**
     * Verifies that a provider's webhook was only stored, because no consumer subscribes to its type.
     *
     * @return this assertion
     */
    public DeliveryAssert isUnhandled() {
        return expect(actual.outcomes(), outcome -> outcome.kind() == Kind.UNHANDLED, "is unhandled");
    }

    /**
     * Verifies that the listener threw a {@link NonRetryableEventException} or has used up its {@code maxAttempts}, so
     * that the event is marked as failed and is not retried.
     *
     * @param listener the listener's id
     * @param reason a substring of the exception's message
     * @return this assertion
     */
    public DeliveryAssert hasFailedIn(String listener, String reason) {
        return expectReason(listener, Kind.FAILED, reason);
    }

    /**
     * Verifies that the listener threw an exception after which the event is retried. The first retry follows after
     * about a second, or when you call {@link DeliveryResult#nextAttempt()}. For a postponed event, use
     * {@link #isPostponedBy}.
     *
     * @param listener the listener's id
     * @param exception the exception's class, or a superclass
     * @return this assertion
     */
    public DeliveryAssert isRetryingIn(String listener, Class<? extends Throwable> exception) {
        return expect(
                listener,
                Kind.RETRYING,
                " with " + exception.getName(),
                outcome -> exception.isInstance(outcome.failure()));
    }

    /**
     * Verifies that the listener threw a {@link RetryLaterException} or a {@link RateLimitedException}.
     *
     * @param listener the listener's id
     * @return this assertion
     */
    public DeliveryAssert isPostponedBy(String listener) {
        return expect(listener, Kind.POSTPONED, "", _ -> true);
    }

    private DeliveryAssert expectReason(String listener, Kind kind, String reason) {
        return expect(
                listener,
                kind,
                " because of \"" + reason + "\"",
                outcome -> outcome.reason().contains(reason));
    }

    private DeliveryAssert expect(String listener, Kind kind, String detail, Predicate<ConsumerOutcome> hasDetail) {
        List<ConsumerOutcome> ofListener = actual.outcomes().stream()
                .filter(outcome -> listener.equals(outcome.consumer()))
                .toList();
        return expect(
                ofListener,
                outcome -> outcome.kind() == kind && hasDetail.test(outcome),
                kind.describe(listener) + detail);
    }

    private DeliveryAssert expect(
            List<ConsumerOutcome> outcomes, Predicate<ConsumerOutcome> isExpected, String expectation) {
        if (!outcomes.isEmpty() && outcomes.stream().allMatch(isExpected)) {
            return this;
        }
        String instead = outcomes.isEmpty() ? "it has not reached that consumer" : "the outcome was";
        AssertionError error = failure("Expected that the event %s, but %s:%n%s", expectation, instead, actual);
        outcomes.stream()
                .map(ConsumerOutcome::failure)
                .filter(Objects::nonNull)
                .findFirst()
                .ifPresent(error::initCause);
        throw error;
    }
}

package dev.eventreceipts.test;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.AssertProvider;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The outcome of a request that a {@link WebhookTester} has sent. Pass it to AssertJ's {@code assertThat} to get a
 * {@link DeliveryAssert}.
 */
public final class DeliveryResult implements AssertProvider<DeliveryAssert> {

    private static final String TRANSACTION_HINT = "This test is @Transactional. A listener has a transaction of its"
            + " own: it does not see the test's uncommitted rows, and waits for their locks.";

    private final TestedReceiver receiver;
    private final TestedReceiver.Request request;
    private final String hint;
    private final boolean wasInTransaction = TransactionSynchronizationManager.isActualTransactionActive();
    private final List<ConsumerOutcome> outcomes;

    private DeliveryResult(
            TestedReceiver receiver, TestedReceiver.Request request, String hint, List<ConsumerOutcome> outcomes) {
        this.receiver = receiver;
        this.request = request;
        this.hint = hint;
        this.outcomes = outcomes;
    }

    /** @param hint a likely mistake in the request, for the message of a failed assertion; may be empty */
    static DeliveryResult send(TestedReceiver receiver, TestedReceiver.Request request, String hint) {
        return new DeliveryResult(receiver, request, hint, Exchange.run(receiver, request));
    }

    /**
     * Sends the same request again with the same delivery id, as a provider does when it has not received a response.
     *
     * @return the outcome of the second request
     */
    public DeliveryResult redeliver() {
        return send(receiver, request, hint);
    }

    List<ConsumerOutcome> outcomes() {
        return outcomes;
    }

    /** Called by AssertJ. In Java tests, write {@code assertThat(result)} instead. */
    @Override
    public DeliveryAssert assertThat() {
        return new DeliveryAssert(this);
    }

    /** Describes the outcome, with one line per event and consumer. */
    @Override
    public String toString() {
        Stream<String> lines = outcomes.isEmpty()
                ? Stream.of("The request has no events.")
                : outcomes.stream().map(ConsumerOutcome::toString);
        return Stream.concat(lines, Stream.of(hint, wasInTransaction ? TRANSACTION_HINT : ""))
                .filter(line -> !line.isEmpty())
                .collect(Collectors.joining("\n"));
    }
}

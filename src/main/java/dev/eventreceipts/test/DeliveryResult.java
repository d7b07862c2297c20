package dev.eventreceipts.test;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.AssertProvider;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** What has become of a request that a {@link WebhookTester} has sent. Pass it to AssertJ's {@code assertThat}. */
public final class DeliveryResult implements AssertProvider<DeliveryAssert> {

    private static final String TRANSACTION_HINT = "This test is @Transactional. A listener has a transaction of its"
            + " own: it does not see the test's uncommitted rows, and waits for their locks.";

    private final TestedReceiver receiver;
    private final TestedReceiver.Request request;
    private final String hint;
    private final boolean wasInTransaction = TransactionSynchronizationManager.isActualTransactionActive();
    private final List<Fate> fates;

    private DeliveryResult(TestedReceiver receiver, TestedReceiver.Request request, String hint, List<Fate> fates) {
        this.receiver = receiver;
        this.request = request;
        this.hint = hint;
        this.fates = fates;
    }

    /** @param hint a likely mistake in the request, for the message of a failed assertion; may be empty */
    static DeliveryResult send(TestedReceiver receiver, TestedReceiver.Request request, String hint) {
        return new DeliveryResult(receiver, request, hint, Exchange.run(receiver, request));
    }

    /** Sends the same request again, with the same delivery id, as a provider does when it has got no answer. */
    public DeliveryResult sendAgain() {
        return send(receiver, request, hint);
    }

    List<Fate> fates() {
        return fates;
    }

    /** Use AssertJ's {@code assertThat(result)} instead. */
    @Override
    public DeliveryAssert assertThat() {
        return new DeliveryAssert(this);
    }

    /** One line for each event and consumer. */
    @Override
    public String toString() {
        Stream<String> lines = fates.isEmpty()
                ? Stream.of("The request has no events.")
                : fates.stream().map(Fate::toString);
        return Stream.concat(lines, Stream.of(hint, wasInTransaction ? TRANSACTION_HINT : ""))
                .filter(line -> !line.isEmpty())
                .collect(Collectors.joining("\n"));
    }
}

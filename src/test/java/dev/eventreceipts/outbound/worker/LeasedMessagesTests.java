package dev.eventreceipts.outbound.worker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.outbound.outbox.OutboxMessage;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The queue can hold the messages of several leases, because a quick listener's is refilled early. */
class LeasedMessagesTests {

    private Instant now = Instant.EPOCH;
    private final LeasedMessages messages = new LeasedMessages(() -> now);

    private static final class EmptyMessage extends OutboxMessage {

        @Override
        public long length() {
            return 0;
        }

        @Override
        public boolean mayJoinBatch() {
            return true;
        }
    }

    @Test
    void leaseThatWasUnderWayWhenTheCircuitBreakerOpenedIsNotSent() {
        Instant plannedAt = now;
        now = now.plusMillis(1);
        messages.revokeReady();
        List<OutboxMessage> late = List.of(new EmptyMessage());

        messages.addReady(late, plannedAt);

        assertThat(messages.takeBatch(1)).isEmpty();
        assertThat(messages.drainUnsent()).isEqualTo(late);
    }

    @Test
    void probeIsSentAfterTheCircuitBreakerHasOpened() {
        messages.revokeReady();
        now = now.plusSeconds(1);
        List<OutboxMessage> probe = List.of(new EmptyMessage());

        messages.addReady(probe, now);

        assertThat(messages.takeBatch(1)).isEqualTo(probe);
    }

    @Test
    void refillDoesNotExtendTheWaitOfEarlierMessages() {
        messages.addReady(List.of(new EmptyMessage()), now);
        now = now.plusMillis(900);
        messages.addReady(List.of(new EmptyMessage()), now);

        now = now.plusMillis(200);

        assertThat(messages.takeBatch(1)).isEmpty();
        assertThat(messages.drainUnsent()).hasSize(2);
    }

    @Test
    void stopEndsTheSendingOfAllLeases() {
        messages.addReady(List.of(new EmptyMessage()), now);
        messages.close();
        messages.addReady(List.of(new EmptyMessage()), now);

        assertThat(messages.wantsMore()).isFalse();
        assertThat(messages.takeBatch(1)).isEmpty();
        assertThat(messages.drainUnsent()).hasSize(2);
    }
}

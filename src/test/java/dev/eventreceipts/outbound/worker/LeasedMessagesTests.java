package dev.eventreceipts.outbound.worker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.outbound.outbox.OutboxMessage;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The queue can hold the messages of several leases, because a quick listener's is refilled early. */
class LeasedMessagesTests {

    private Instant now = Instant.EPOCH;
    private final LeasedMessages leasedMessages = new LeasedMessages(() -> now);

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
        leasedMessages.revokeReady();
        List<OutboxMessage> late = List.of(new EmptyMessage());

        leasedMessages.addReady(late, plannedAt);

        assertThat(leasedMessages.takeBatch(1)).isEmpty();
        assertThat(leasedMessages.drainUnsent()).isEqualTo(late);
    }

    @Test
    void probeIsSentAfterTheCircuitBreakerHasOpened() {
        leasedMessages.revokeReady();
        now = now.plusSeconds(1);
        List<OutboxMessage> probe = List.of(new EmptyMessage());

        leasedMessages.addReady(probe, now);

        assertThat(leasedMessages.takeBatch(1)).isEqualTo(probe);
    }

    @Test
    void refillDoesNotExtendTheWaitOfEarlierMessages() {
        leasedMessages.addReady(List.of(new EmptyMessage()), now);
        now = now.plusMillis(900);
        leasedMessages.addReady(List.of(new EmptyMessage()), now);

        now = now.plusMillis(200);

        assertThat(leasedMessages.takeBatch(1)).isEmpty();
        assertThat(leasedMessages.drainUnsent()).hasSize(2);
    }

    @Test
    void stopEndsTheSendingOfAllLeases() {
        leasedMessages.addReady(List.of(new EmptyMessage()), now);
        leasedMessages.close();
        leasedMessages.addReady(List.of(new EmptyMessage()), now);

        assertThat(leasedMessages.wantsMore()).isFalse();
        assertThat(leasedMessages.takeBatch(1)).isEmpty();
        assertThat(leasedMessages.drainUnsent()).hasSize(2);
    }
}

package dev.eventreceipts.outbound.worker;

import static dev.eventreceipts.outbound.attempt.AttemptResult.Availability.AVAILABLE;
import static dev.eventreceipts.outbound.attempt.AttemptResult.Availability.UNAVAILABLE;
import static dev.eventreceipts.outbound.outbox.LeaseQuota.Queue.NEW;
import static dev.eventreceipts.outbound.outbox.LeaseQuota.Queue.RETRIES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.outbound.attempt.AttemptResult.Availability;
import dev.eventreceipts.outbound.outbox.LeaseQuota;
import dev.eventreceipts.outbound.outbox.LeaseQuota.Queue;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The planner together with its circuit breaker. */
class LeasePlannerTests {

    private Instant now = Instant.parse("2026-10-21T07:26:00Z");
    private final CircuitBreaker breaker = new CircuitBreaker("billing", () -> now);
    private final LeasePlanner planner = new LeasePlanner(16, 1, breaker);

    private final List<UUID> started = new ArrayList<>();

    private List<LeaseQuota> planLease() {
        return planner.planLease(
                16 - (int) started.stream().filter(planner::isSending).count());
    }

    private UUID start(Queue queue) {
        UUID message = UUID.randomUUID();
        planner.attemptStarted(message, queue);
        started.add(message);
        return message;
    }

    private void attempt(int messages, Availability availability) {
        for (int i = 0; i < messages; i++) {
            planner.attemptEnded(start(NEW), availability);
        }
    }

    @Test
    void holdAllowsNoProbeAndOutlastsASuccessAndAShorterHold() {
        attempt(5, UNAVAILABLE);
        planner.holdFor(Duration.ofSeconds(600));
        planner.holdFor(Duration.ofSeconds(1));

        assertThat(probesWithin(599, NEW)).isEmpty();
        attempt(1, Availability.AVAILABLE);
        assertThat(planLease()).isEmpty();
        now = now.plusSeconds(1);
        assertThat(planLease()).isNotEmpty();
    }

    /** Lets time pass while the target stays down, and returns the seconds at which it got a message of this queue. */
    private List<Integer> probesWithin(int seconds, Queue queue) {
        List<Integer> probes = new ArrayList<>();
        for (int second = 1; second <= seconds; second++) {
            now = now.plusSeconds(1);
            for (LeaseQuota quota : planLease()) {
                assertThat(quota.limit()).isOne();
                planner.attemptEnded(start(quota.queue()), UNAVAILABLE);
                if (quota.queue() == queue) {
                    probes.add(second);
                }
            }
        }
        return probes;
    }

    @Test
    void quickHandlerGetsMessagesInAdvanceUntilItIsSlowOnce() {
        planner.handlerEnded(true);
        assertThat(planner.countWanted(1, 0, 0)).isEqualTo(2);
        Collections.nCopies(100, true).forEach(planner::handlerEnded);
        assertThat(planner.countWanted(1, 0, 0)).isEqualTo(16);

        planner.handlerEnded(false);

        assertThat(planner.countWanted(1, 0, 0)).isOne();
    }

    /** That limit is how many calls can still follow a pause. */
    @ParameterizedTest
    @CsvSource({"0, 4, 0, 60", "1, 3, 30, 31", "1, 3, 31, 0", "4, 0, 0, 64"})
    void halfEmptyQueueIsRefilledToSixteenMessagesForEachSlot(int freeSlots, int busySlots, int ready, int wanted) {
        Collections.nCopies(100, true).forEach(planner::handlerEnded);

        assertThat(planner.countWanted(freeSlots, busySlots, ready)).isEqualTo(wanted);
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "4, 200"})
    void nothingIsLeasedAheadWithAConcurrencyOfOneOrForAList(int concurrency, int batchSize) {
        var limited = new LeasePlanner(concurrency, batchSize, breaker);
        Collections.nCopies(100, true).forEach(limited::handlerEnded);

        assertThat(limited.countWanted(0, concurrency, 0)).isZero();
        assertThat(limited.countWanted(1, concurrency - 1, 1)).isZero();
        assertThat(limited.countWanted(1, concurrency - 1, 0)).isEqualTo(batchSize);
    }

    @Test
    void newMessagesGoFirstAndRetriesGetEveryFourthTurn() {
        assertThat(Stream.generate(() -> planLease().get(0).queue()).limit(8))
                .containsExactly(NEW, NEW, NEW, RETRIES, NEW, NEW, NEW, RETRIES);
    }

    @Test
    void targetGetsNoMoreMessagesThanItHasSlots() {
        List<UUID> sending = Stream.generate(() -> start(NEW)).limit(16).toList();
        assertThat(planLease()).isEmpty();

        planner.attemptEnded(sending.get(0), AVAILABLE);

        assertThat(planLease()).containsExactly(new LeaseQuota(NEW, 1), new LeaseQuota(RETRIES, 1));
    }

    @Test
    void retriesThatHangLeaveHalfOfTheSlotsToNewMessages() {
        assertThat(planLease()).containsExactly(new LeaseQuota(NEW, 16), new LeaseQuota(RETRIES, 8));

        for (int i = 0; i < 8; i++) {
            start(RETRIES);
        }

        assertThat(Stream.generate(this::planLease).limit(4)).containsOnly(List.of(new LeaseQuota(NEW, 8)));
    }

    @Test
    void confirmedRetriesEarnAllSlotsButOneUntilAnAttemptFails() {
        planner.countResult(NEW, true);
        planner.countResult(RETRIES, true);
        assertThat(planLease()).contains(new LeaseQuota(RETRIES, 9));
        Collections.nCopies(100, RETRIES).forEach(queue -> planner.countResult(queue, true));
        assertThat(planLease()).contains(new LeaseQuota(RETRIES, 15));

        planner.countResult(NEW, false);

        assertThat(planLease()).contains(new LeaseQuota(RETRIES, 8));
    }

    @Test
    void quickHandlerGetsRetriesInAdvanceToo() {
        for (int i = 0; i < 300; i++) {
            planner.countResult(RETRIES, true);
            planner.handlerEnded(true);
        }

        assertThat(planner.planLease(16 * 16)).contains(new LeaseQuota(RETRIES, 15 * 16));
    }

    @Test
    void targetWithOneSlotStillGetsRetries() {
        assertThat(new LeasePlanner(1, 1, breaker).planLease(1)).contains(new LeaseQuota(RETRIES, 1));
    }

    @Test
    void fiveUnavailableMessagesInARowOpenTheBreaker() {
        attempt(4, UNAVAILABLE);
        assertThat(breaker.isOpen()).isFalse();

        attempt(1, UNAVAILABLE);

        assertThat(breaker.isOpen()).isTrue();
        assertThat(planLease()).isEmpty();
    }

    @Test
    void anyAnswerBetweenFailuresLeavesTheBreakerClosed() {
        attempt(4, UNAVAILABLE);
        attempt(1, AVAILABLE);
        attempt(4, UNAVAILABLE);

        assertThat(breaker.isOpen()).isFalse();
    }

    @Test
    void oneMessageThatKeepsFailingLeavesTheBreakerClosed() {
        UUID message = UUID.randomUUID();
        for (int i = 0; i < 10; i++) {
            planner.attemptStarted(message, RETRIES);
            planner.attemptEnded(message, UNAVAILABLE);
        }

        assertThat(breaker.isOpen()).isFalse();
    }

    @Test
    void openBreakerProbesWithANewMessageAfterOneFiveAndThenEveryThirtySeconds() {
        attempt(5, UNAVAILABLE);

        assertThat(probesWithin(100, NEW)).containsExactly(1, 6, 36, 66, 96);
    }

    @Test
    void openBreakerProbesWithARetryEveryFiveSeconds() {
        attempt(5, UNAVAILABLE);

        assertThat(probesWithin(20, RETRIES)).containsExactly(5, 10, 15, 20);
    }

    @Test
    void probeStaysDueUntilThereIsAMessage() {
        attempt(5, UNAVAILABLE);
        now = now.plusSeconds(1);

        assertThat(Stream.generate(this::planLease).limit(3)).containsOnly(List.of(new LeaseQuota(NEW, 1)));
    }

    @ParameterizedTest
    @EnumSource
    void answerToAnyProbeClosesTheBreaker(Queue queue) {
        attempt(5, UNAVAILABLE);

        planner.attemptEnded(start(queue), AVAILABLE);

        assertThat(breaker.isOpen()).isFalse();
        assertThat(planLease()).contains(new LeaseQuota(NEW, 16));
    }

    @Test
    void reopenedBreakerBeginsWithShortDelaysAgain() {
        attempt(5, UNAVAILABLE);
        probesWithin(40, NEW);
        attempt(1, AVAILABLE);

        attempt(5, UNAVAILABLE);

        assertThat(probesWithin(10, NEW)).containsExactly(1, 6);
    }

    @Test
    void operatorNeedNotWaitForTheNextProbe() {
        attempt(5, UNAVAILABLE);
        probesWithin(10, NEW);
        assertThat(planLease()).isEmpty();

        breaker.probeNow();

        assertThat(planLease()).containsExactly(new LeaseQuota(NEW, 1));
    }
}

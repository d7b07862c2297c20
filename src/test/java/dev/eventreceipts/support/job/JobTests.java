package dev.eventreceipts.support.job;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.support.query.Portion;
import dev.eventreceipts.support.query.Position;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class JobTests {

    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final String CURSOR = new Position(START).toString();

    @Test
    void nextStepContinuesAtTheCursorWhenTheRateAllowsIt() {
        Job job = newJob(2);

        job.advance(stepOfOneItem(), List.of("done"), START);

        assertThat(job.nextPortion(Job.MAX_STEP).cursor()).isEqualTo(CURSOR);
        assertThat(job.isDue(START.plusMillis(499))).isFalse();
        assertThat(job.isDue(START.plusMillis(500))).isTrue();
    }

    @Test
    void lastStepFinishesTheJob() {
        Job job = newJob(Job.MAX_RATE);

        job.advance(stepOfOneItem(), List.of("done"), START);
        job.advance(new Step(List.of(), null, List::of), List.of(), START);

        assertThat(job.state()).isEqualTo(Job.State.FINISHED);
        assertThat(job.results()).isEqualTo(Map.of("done", 1L));
    }

    @Test
    void failureInTheLastStepIsNotHiddenByItsEnd() {
        Job job = newJob(Job.MAX_RATE);

        job.fail("No space.", START);
        job.advance(new Step(List.of(), null, List::of), List.of(), START);

        assertThat(job.state()).isEqualTo(Job.State.FAILED);
    }

    @Test
    void itemIsSkippedAfterItHasFailedTwiceByItself() {
        Job job = newJob(Job.MAX_RATE);
        List<Integer> sizes = new ArrayList<>();

        while (!job.skipsNextItem()) {
            sizes.add(job.nextPortion(Job.MAX_STEP).size());
            job.countFailedStep(START);
        }

        assertThat(sizes).containsExactly(1_000, 100, 50, 25, 12, 6, 3, 1, 1);
        assertThat(job.hasEnded()).isFalse();
    }

    @Test
    void jobFailsIfItKeepsSkippingItems() {
        Job job = newJob(Job.MAX_RATE);
        for (int item = 0; item < 100; item++) {
            job.advance(stepOfOneItem(), List.of(Job.SKIPPED), START);
        }

        job.countFailedStep(START);

        assertThat(job.state()).isEqualTo(Job.State.FAILED);
    }

    private static Step stepOfOneItem() {
        return new Step(List.of(UUID.randomUUID()), CURSOR, List::of);
    }

    private static Job newJob(int rate) {
        return new Job(new JobRequest<>(new AnyKind(), "everything", "ada", null), 0, rate, START);
    }

    private static class AnyKind implements JobKind<String> {

        @Override
        public String name() {
            return "any";
        }

        @Override
        public Step findNextStep(Job job, String selection, Portion portion) {
            return stepOfOneItem();
        }
    }
}

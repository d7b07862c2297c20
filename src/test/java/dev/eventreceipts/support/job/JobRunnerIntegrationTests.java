package dev.eventreceipts.support.job;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.support.query.Portion;
import dev.eventreceipts.support.query.Position;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class JobRunnerIntegrationTests {

    /** A job that never ends, and notes its steps. */
    private record Endless(String name, boolean stopsAConsumer, List<String> steps) implements JobKind<String> {

        @Override
        public Step findNextStep(Job job, String selection, Portion portion) {
            steps.add(selection);
            return new Step(List.of(), Position.BEGINNING.toString(), List::of);
        }
    }

    @Test
    void jobThatStopsAConsumerGetsAStepBeforeEachOtherJob() {
        List<String> steps = new CopyOnWriteArrayList<>();
        var ordinary = new Endless("ordinary", false, steps);
        var stopping = new Endless("stopping", true, steps);
        try (var receiver = RunningReceiver.start(PostgresServer.newDatabase())) {
            receiver.cancelTasksOf(JobRunner.class);
            receiver.addBean("ordinary", ordinary);
            receiver.addBean("stopping", stopping);
            receiver.bean(JobRunner.class).afterSingletonsInstantiated();
            JobService jobs = receiver.bean(JobService.class);
            for (String name : List.of("a", "b", "c")) {
                jobs.enqueue(new JobRequest<>(ordinary, name, "ada", null), 0, Job.MAX_RATE);
            }
            jobs.enqueue(new JobRequest<>(stopping, "renewal", "ada", null), 0, Job.MAX_RATE);

            receiver.runTasksOf(JobRunner.class);

            assertThat(steps).containsExactly("renewal", "a", "renewal", "b", "renewal", "c", "renewal");
        }
    }
}

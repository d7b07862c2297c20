package dev.eventreceipts.replay;

import dev.eventreceipts.compatibility.ListenerRevisions;
import dev.eventreceipts.database.DatabaseClock;
import dev.eventreceipts.delivery.DeliveryService;
import dev.eventreceipts.job.Job;
import dev.eventreceipts.job.JobKind;
import dev.eventreceipts.job.Step;
import dev.eventreceipts.ledger.OpenRejections;
import dev.eventreceipts.ledger.Rejection;
import dev.eventreceipts.ledger.Rejections;
import dev.eventreceipts.query.RejectionFilter;
import dev.eventreceipts.web.Paging;
import dev.eventreceipts.web.Position;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import org.springframework.stereotype.Component;

/**
 * The steps of a replay that {@link DeploymentReplay} has started. The job lists its rejections, all of which the new
 * listeners accept. So an old receiver in a rollout notices that it refuses the next one, and leaves it to the others.
 */
@Component
class DeploymentSteps implements JobKind<DeploymentSteps.Accepted> {

    /** After a rollback, no receiver accepts the events. If one does later, it starts another job. */
    private static final Duration WAIT_FOR_NEW_RECEIVER = Duration.ofMinutes(1);

    /**
     * The kept events that listeners accept now.
     *
     * @param rejections oldest first
     */
    record Accepted(List<String> listeners, List<UUID> rejections) {}

    private final Rejections rejections;
    private final OpenRejections openRejections;
    private final DryRuns dryRuns;
    private final Replayer replayer;
    private final ListenerRevisions listeners;
    private final DatabaseClock clock;

    DeploymentSteps(
            Rejections rejections,
            OpenRejections openRejections,
            DryRuns dryRuns,
            Replayer replayer,
            ListenerRevisions listeners,
            DatabaseClock clock) {
        this.rejections = rejections;
        this.openRejections = openRejections;
        this.dryRuns = dryRuns;
        this.replayer = replayer;
        this.listeners = listeners;
        this.clock = clock;
    }

    @Override
    public String name() {
        return "deployment";
    }

    @Override
    public Class<Accepted> selectionType() {
        return Accepted.class;
    }

    @Override
    public Step findNextStep(Job job, Accepted selection, Paging paging) {
        List<UUID> all = selection.rejections();
        int start = paging.cursor() == null
                ? 0
                : all.indexOf(Position.parse(paging.cursor()).id());
        int end = Math.min(all.size(), start + Math.min(paging.size(), DryRuns.INPUTS_AT_ONCE));
        List<UUID> ids = all.subList(start, end);
        List<StoredInput> inputs = readOpen(ids);
        if (inputs.stream().anyMatch(input -> input.validEvents().isEmpty())) {
            if (job.createdAt().plus(WAIT_FOR_NEW_RECEIVER).isBefore(clock.instant())) {
                job.fail("A receiver with older listeners refuses the events. They stay kept.", clock.instant());
            }
            return new Step(List.of(), cursorAt(all.get(start)), List::of);
        }
        return new Step(ids, end == all.size() ? null : cursorAt(all.get(end)), () -> replay(inputs));
    }

    private static String cursorAt(UUID rejection) {
        return new Position(Instant.EPOCH, rejection).toString();
    }

    /** Locks and reads those rejections that are still open, in the given order. */
    private List<StoredInput> readOpen(List<UUID> ids) {
        List<Rejection> inOrder = rejections.findByIdInOrderById(ids).stream()
                .sorted(Comparator.comparing(rejection -> ids.indexOf(rejection.id())))
                .toList();
        return dryRuns.readForListeners(openRejections.lockOpen(inOrder), listeners.deployed());
    }

    private List<String> replay(List<StoredInput> inputs) {
        return replayer.replayForListeners(inputs, listeners.deployed()).stream()
                .map(DeliveryService.Result::summary)
                .toList();
    }

    /** The job as operators see it among the other replays. */
    ReplayJob toReplay(Job job) {
        String names = String.join(", ", job.selection(this).listeners());
        return ReplayJob.from(job, Selection.ofRejections(RejectionFilter.byConsumer(names)));
    }
}

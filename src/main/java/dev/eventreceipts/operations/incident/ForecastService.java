package dev.eventreceipts.operations.incident;

import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.rejection.RejectionCause;
import dev.eventreceipts.core.rejection.RejectionQueries;
import dev.eventreceipts.core.rejection.RejectionRepository;
import dev.eventreceipts.inbound.delivery.DeliveryService.Result;
import dev.eventreceipts.operations.incident.Forecast.Prediction;
import dev.eventreceipts.operations.replay.DryRun;
import dev.eventreceipts.operations.replay.DryRunService;
import dev.eventreceipts.support.host.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Service;

/**
 * Tells what is wrong with rejected inputs <em>now</em>. A rejection stores the reason that applied when its input
 * arrived, and contracts and settings change afterwards. Whatever explains an open rejection asks this service.
 */
@Service
public class ForecastService {

    private static final int MAX_REJECTIONS = 1_000;

    /** A forecast ends once it has read inputs of this size. Only one page of them is in memory at a time. */
    private static final long MAX_BYTES = 20_000_000;

    private static final Duration TIME_LIMIT = Duration.ofSeconds(5);

    /** Shorter than {@link #TIME_LIMIT}, because the check for incidents waits for the result. */
    private static final Duration TIME_LIMIT_OF_CHECK = Duration.ofSeconds(2);

    private final RejectionRepository rejections;
    private final RejectionQueries rejectionQueries;
    private final DryRunService dryRuns;

    ForecastService(RejectionRepository rejections, RejectionQueries rejectionQueries, DryRunService dryRuns) {
        this.rejections = rejections;
        this.rejectionQueries = rejectionQueries;
        this.dryRuns = dryRuns;
    }

    /**
     * Predicts the replay of an incident's rejections, or of a sample if they are many or large. Writes nothing.
     *
     * @param count about how many open rejections the causes have
     * @param included a rejection that a sample must contain
     */
    public Forecast forecast(List<RejectionCause> causes, long count, @Nullable UUID included) {
        return examine(sample(causes, count, included), TIME_LIMIT, _ -> true);
    }

    /**
     * What has replaced the stored reason of all rejections of an incident.
     *
     * @param awaitsReplay whether a replay would close some of the rejections
     * @param reasons why the others would stay open, the most frequent first
     */
    record Change(boolean awaitsReplay, List<String> reasons) {

        static final Change NONE = new Change(false, List.of());

        boolean isNone() {
            return equals(NONE);
        }

        /** The most frequent reason, if all rejections would stay open; otherwise null. */
        @Nullable
        String presentReason() {
            return awaitsReplay || reasons.isEmpty() ? null : reasons.getFirst();
        }
    }

    /** Returns {@link Change#NONE} if the stored reason still applies to one of the incident's rejections. */
    Change findChange(List<RejectionCause> causes, long count) {
        String stored = causes.getFirst().reason();
        Predicate<Prediction> hasChanged = each -> !each.staysOpen() || !stored.equals(each.reason());
        // One rejection usually settles the question, and saves drawing a sample.
        List<UUID> oldest =
                rejectionQueries.findFirstOpen(causes.getFirst()).stream().toList();
        if (!examine(oldest, TIME_LIMIT_OF_CHECK, hasChanged).predictions().stream()
                .allMatch(hasChanged)) {
            return Change.NONE;
        }
        Forecast forecast = examine(sample(causes, count, null), TIME_LIMIT_OF_CHECK, hasChanged);
        if (!forecast.predictions().stream().allMatch(hasChanged)) {
            return Change.NONE;
        }
        List<Prediction> open =
                forecast.predictions().stream().filter(Prediction::staysOpen).toList();
        return new Change(
                open.size() < forecast.size(),
                List.copyOf(new Forecast(open, forecast.isSample()).reasons().keySet()));
    }

    /**
     * Finds why a rejection would stay open after a replay; empty if its cause is gone.
     *
     * @param rejection loaded with its input
     */
    public Optional<Violation> findViolation(Rejection rejection) {
        return findViolation(dryRuns.tryReplay(List.of(rejection)).getFirst());
    }

    /**
     * No contract repairs an identity conflict, and an input that was too large is not stored whole. These two
     * therefore keep their stored violations.
     */
    private static Optional<Violation> findViolation(DryRun run) {
        Rejection rejection = run.rejection();
        boolean keepsViolation =
                rejection.reasonType().isConflict() || rejection.reasonType().isTooLarge();
        return run.findOwnViolation().map(present -> keepsViolation ? rejection.firstViolation() : present);
    }

    /** Has one id more than a forecast examines if the causes have further rejections. */
    private List<UUID> sample(List<RejectionCause> causes, long count, @Nullable UUID included) {
        List<UUID> ids = rejectionQueries.sampleOpen(causes, count, MAX_REJECTIONS + 1);
        return Stream.concat(Stream.ofNullable(included), ids.stream())
                .distinct()
                .toList();
    }

    /** Examines the rejections until it reaches a limit, or a prediction fails the condition. */
    private Forecast examine(List<UUID> ids, Duration timeLimit, Predicate<Prediction> condition) {
        Deadline deadline = Deadline.after(timeLimit);
        List<Prediction> predictions = new ArrayList<>();
        long bytes = 0;
        int end = Math.min(ids.size(), MAX_REJECTIONS);
        for (int next = 0; next < end; ) {
            // The first one is read alone, because a limit may end the forecast within any group.
            int size = next == 0 ? 1 : Math.min(DryRunService.INPUTS_AT_ONCE, end - next);
            Iterator<List<Rejection>> pages = rejections
                    .searchWithInputs(ids.subList(next, next + size))
                    .pages()
                    .iterator();
            next += size;
            while (pages.hasNext()) {
                boolean isEnough = bytes >= MAX_BYTES
                        || (deadline.hasPassed() && !predictions.isEmpty())
                        || !predictions.stream().allMatch(condition);
                if (isEnough) {
                    return new Forecast(predictions, true);
                }
                List<Rejection> open =
                        pages.next().stream().filter(Rejection::isOpen).toList();
                dryRuns.tryReplay(open, run -> predictions.add(toPrediction(run)));
                bytes += open.stream().mapToLong(Rejection::payloadBytes).sum();
            }
        }
        return new Forecast(predictions, end < ids.size());
    }

    private static Prediction toPrediction(DryRun run) {
        Rejection rejection = run.rejection();
        Result result = run.result();
        Optional<Violation> violation = findViolation(run);
        return new Prediction(
                rejection.id(),
                rejection.firstSeenAt(),
                rejection.event().abbreviated(),
                run.isFixed(),
                violation.isPresent(),
                result.isFiltered(),
                run.isOvertaken(),
                result.isAccepted() ? null : violation.map(Violation::code).orElseGet(result::summary),
                run.findAbsentFields());
    }
}

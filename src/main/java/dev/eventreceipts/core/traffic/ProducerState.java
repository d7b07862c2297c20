package dev.eventreceipts.core.traffic;

import dev.eventreceipts.core.detection.IncidentKind;
import dev.eventreceipts.support.database.SqlValues;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;

/**
 * What all instances know about the requests of a producer: a row of the producer table.
 *
 * @param lastEventAt the start of 1970 if no event has come
 * @param failures the requests with wrong credentials since the last event
 * @param gap the deliveries that were turned away for other reasons, and that nobody has declared as redelivered
 */
record ProducerState(
        String name,
        Instant createdAt,
        Instant lastEventAt,
        Duration expectEvery,
        Instant expectedUntil,
        Requests failures,
        Mismatch mismatch,
        Dropped gap) {

    private static final int FAILURES_UNTIL_WRONG = 3;
    private static final Duration TIME_UNTIL_WRONG = Duration.ofMinutes(1);

    /**
     * Requests with wrong credentials that have not opened an incident are forgotten when a valid request arrives this
     * long after the last of them. Before that, a rolling restart may still be changing the secret.
     */
    private static final Duration TIME_UNTIL_RIGHT = Duration.ofHours(1);

    /**
     * A series of requests with wrong credentials. A valid request does not end it, because instances have different
     * secrets during a rolling restart.
     *
     * @param after the time of the last event before the series. A killed instance loses the failures that it has not
     *     written yet, so there may have been failures between this time and the first known one
     * @param isConfirmed whether {@link ProducerState#isSecretWrong} has been true during the series. The series then
     *     lasts until its incident is closed
     */
    record Mismatch(Requests requests, Instant after, boolean isConfirmed) {

        static final Mismatch NONE = new Mismatch(Requests.NONE, Instant.EPOCH, false);
    }

    /**
     * Deliveries that were not stored.
     *
     * @param causes the name of each {@link GapCause} that has occurred, including those of a later release
     */
    record Dropped(Requests requests, Set<String> causes) {

        static final Dropped NONE = new Dropped(Requests.NONE, Set.of());

        Dropped plus(Dropped other) {
            return new Dropped(
                    requests.plus(other.requests),
                    Stream.concat(causes.stream(), other.causes.stream()).collect(Collectors.toSet()));
        }

        boolean has(GapCause cause) {
            return causes.contains(cause.name());
        }

        String causesAsText() {
            return String.join(",", causes);
        }

        private static Dropped read(ResultSet row) throws SQLException {
            Set<String> names = StringUtils.commaDelimitedListToSet(row.getString("gap_causes"));
            return new Dropped(Requests.read(row, "gap"), names);
        }
    }

    /** A number of requests, and the times of the first and the last one. */
    record Requests(long count, Instant first, Instant last) {

        static final Requests NONE = new Requests(0, Instant.EPOCH, Instant.EPOCH);

        static Requests one(Instant time) {
            return new Requests(1, time, time);
        }

        Requests plus(Requests other) {
            if (count == 0 || other.count == 0) {
                return other.count == 0 ? this : other;
            }
            return new Requests(
                    count + other.count,
                    first.isBefore(other.first) ? first : other.first,
                    last.isAfter(other.last) ? last : other.last);
        }

        private static Requests read(ResultSet row, String name) throws SQLException {
            return new Requests(
                    row.getLong(name + "_count"),
                    SqlValues.readInstant(row, name + "_from"),
                    SqlValues.readInstant(row, name + "_until"));
        }
    }

    static ProducerState read(ResultSet row, int number) throws SQLException {
        return new ProducerState(
                row.getString("name"),
                SqlValues.readInstant(row, "created_at"),
                SqlValues.readInstant(row, "last_event_at"),
                Duration.ofSeconds(row.getLong("expect_every_seconds")),
                SqlValues.readInstant(row, "expected_until"),
                Requests.read(row, "failure"),
                new Mismatch(
                        Requests.read(row, "mismatch"),
                        SqlValues.readInstant(row, "mismatch_after"),
                        row.getBoolean("mismatch_confirmed")),
                Dropped.read(row));
    }

    /** The time of the last event; without one, when monitoring began. */
    Instant silentSince() {
        return lastEventAt.isAfter(Instant.EPOCH) ? lastEventAt : createdAt;
    }

    /**
     * Whether at least three requests have failed authentication since the last event, spread over a minute or more.
     * That excludes scanners, whose requests come in a burst or between valid ones.
     */
    boolean isSecretWrong() {
        return failures.count >= FAILURES_UNTIL_WRONG
                && !failures.first.plus(TIME_UNTIL_WRONG).isAfter(failures.last);
    }

    /** Whether the secret is or was wrong, and nobody has said since that no events are missing. */
    boolean hasSecretIncident() {
        return mismatch.isConfirmed || isSecretWrong();
    }

    /**
     * Adds requests with wrong credentials. Instances report them up to a second late, so they may be older than the
     * last valid delivery. In that case they are added to the {@link Mismatch} but not to {@code failures}, because
     * they do not show that the secret is wrong now.
     */
    ProducerState withFailures(Requests more) {
        Instant after = mismatch.requests.count == 0 ? silentSince() : mismatch.after;
        return with(
                lastEventAt,
                more.last.isAfter(lastEventAt) ? failures.plus(more) : failures,
                new Mismatch(mismatch.requests.plus(more), after, mismatch.isConfirmed),
                gap);
    }

    ProducerState withEvent(@Nullable Instant time) {
        if (time == null || !time.isAfter(lastEventAt)) {
            return this;
        }
        boolean wasHarmless = !hasSecretIncident()
                && mismatch.requests.last.plus(TIME_UNTIL_RIGHT).isBefore(time);
        return with(
                time,
                time.isBefore(failures.first) ? failures : new Requests(0, Instant.EPOCH, failures.last),
                wasHarmless ? Mismatch.NONE : new Mismatch(mismatch.requests, mismatch.after, hasSecretIncident()),
                gap);
    }

    ProducerState withDropped(Dropped dropped) {
        return with(lastEventAt, failures, mismatch, gap.plus(dropped));
    }

    List<Gap> gaps() {
        List<Gap> gaps = new ArrayList<>();
        if (hasSecretIncident()) {
            Requests wrong = mismatch.requests;
            gaps.add(new Gap(IncidentKind.SECRET_MISMATCH, name, wrong.first, wrong.last, wrong.count));
        }
        Requests dropped = gap.requests;
        if (dropped.count > 0) {
            gaps.add(new Gap(IncidentKind.EVENTS_MISSING, name, dropped.first, dropped.last, dropped.count));
        }
        return gaps;
    }

    ProducerState without(Gap closed) {
        return closed.kind() == IncidentKind.SECRET_MISMATCH
                ? with(lastEventAt, new Requests(0, Instant.EPOCH, failures.last), Mismatch.NONE, gap)
                : with(lastEventAt, failures, mismatch, Dropped.NONE);
    }

    private ProducerState with(Instant lastEventAt, Requests failures, Mismatch mismatch, Dropped gap) {
        return new ProducerState(name, createdAt, lastEventAt, expectEvery, expectedUntil, failures, mismatch, gap);
    }
}

package dev.eventreceipts.simulation;

import dev.eventreceipts.EventOrder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What one consumer's target may get. The workers run beside the steps, so the model learns of each permission before
 * it is requested, and compares two arrivals only if one was answered before the other was sent. Callers synchronize on
 * it.
 */
final class OrderModel {

    final String consumer;

    /** This consumer has all types and filters, and its target must not get an event again after an unknown outcome. */
    final boolean isInsurance;

    private final Consumer<String> violations;
    private final List<Order> revisions = new ArrayList<>();
    private final Map<String, Fate> fates = new LinkedHashMap<>();
    private int activeAtLastCheck = 1;
    /** Like that, but it stands still while a commit is delayed, whose round may have skipped under a former mode. */
    private int activeAtLastCommit = 1;

    boolean isCommitDelayed;
    private long clock;

    /** A message, or an open rejection with the state {@code rejected} and the key that it holds. */
    record Row(
            UUID id,
            String event,
            String state,
            @Nullable UUID key,
            @Nullable String mode) {

        boolean isUnfinished() {
            return !Set.of("confirmed", "dismissed", "superseded").contains(state);
        }
    }

    /** The consumer's rows at one moment. */
    record Stored(int revision, boolean isRenewing, List<Row> rows) {}

    /** What has happened to an event. */
    static final class Fate {

        final Scan scan;
        private final int firstRevision;
        private final long sentAt;
        private final Set<String> effects = new HashSet<>();
        private long answeredAt = Long.MAX_VALUE;
        private long correctedAt;
        private int calls;
        private boolean isRunning;
        private boolean isOutcomeUnknown;
        private boolean isSkipped;

        /** A key in which a newer event has been delivered, and which this one may therefore keep. */
        private @Nullable UUID keptKey;

        /** Whether it was ever dismissed or erased, so that nothing needs to wait for it. */
        boolean isReleased;

        boolean isErased;
        int retries;
        int resends;

        private Fate(Scan scan, int firstRevision, long sentAt) {
            this.scan = scan;
            this.firstRevision = firstRevision;
            this.sentAt = sentAt;
        }
    }

    OrderModel(String consumer, boolean isInsurance, Consumer<String> violations) {
        this.consumer = consumer;
        this.isInsurance = isInsurance;
        this.violations = violations;
    }

    /** Returns the number of the new revision. */
    int declare(Order order) {
        revisions.add(order);
        return revisions.size();
    }

    Order order() {
        return revisions.getLast();
    }

    Fate fateOf(String event) {
        return fates.get(event);
    }

    void sending(List<Scan> scans) {
        clock++;
        for (Scan scan : scans) {
            fates.putIfAbsent(scan.id(), new Fate(scan, activeAtLastCheck, clock));
            fateOf(scan.id()).correctedAt = Long.MAX_VALUE;
        }
    }

    void answered(List<Scan> scans) {
        clock++;
        for (Scan scan : scans) {
            Fate fate = fateOf(scan.id());
            fate.answeredAt = Math.min(fate.answeredAt, clock);
            fate.correctedAt = clock;
        }
    }

    /** Checks a call at the moment when it reaches the target. */
    void begin(String event, String idempotencyKey, boolean isMarked, Stored stored) {
        Fate fate = fateOf(event);
        check(stored);
        require(isWanted(fate), "got %s, which it filters", event);
        require(!fate.isRunning, "got %s during its earlier attempt", event);
        boolean isRepeat = fate.effects.contains(idempotencyKey);
        require(!isRepeat || fate.isOutcomeUnknown || fate.isReleased, "got %s again after its answer", event);
        require(isRepeat || fate.effects.size() <= fate.resends, "got %s with a new idempotency key", event);
        if (isInsurance && fate.isOutcomeUnknown) {
            require(fate.retries-- > 0, "got the uncertain %s again without a decision", event);
        }
        require(
                !isMarked || fates.values().stream().anyMatch(other -> mayOvertake(other, fate)),
                "got %s as overtaken, but nothing newer has run",
                event);
        Order order = revisions.get(stored.revision - 1);
        List<Row> messages = stored.rows.stream()
                .filter(row -> !row.state.equals("rejected") && hasKeyOf(order, row))
                .toList();
        // A call during a renewal was leased under the former contract.
        if (!stored.isRenewing && messages.stream().anyMatch(row -> row.event.equals(event))) {
            stored.rows.stream()
                    .filter(row -> !row.event.equals(event) && order.hasSameKey(fateOf(row.event).scan, fate.scan))
                    .filter(row -> row.state.equals("rejected") || messages.contains(row))
                    .forEach(row -> checkTurn(order, fate, isMarked, row));
        }
        fate.calls++;
        fate.isRunning = true;
    }

    private void checkTurn(Order order, Fate fate, boolean isMarked, Row row) {
        Fate other = fateOf(row.event);
        require(!other.isRunning || other.isErased, "got %s while %s was running", fate.scan, other.scan);
        if (order.skipsCopies()) {
            boolean isRequested = fate.resends > 0 || fate.isSkipped;
            require(isRequested || !row.state.equals("confirmed"), "got %s, a copy of %s", fate.scan, other.scan);
            return;
        }
        if (row.state.equals("confirmed") && isOlder(order, fate, other)) {
            require(isMarked, "got %s after %s without a mark", fate.scan, other.scan);
        }
        if (order.isStrict() && row.isUnfinished() && mustBeAwaited(order, other, row)) {
            require(!isOlder(order, other, fate), "got %s before %s, which is %s", fate.scan, other.scan, row.state);
        }
    }

    void end(String event, String idempotencyKey, boolean hasEffect, boolean isOutcomeUnknown) {
        Fate fate = fateOf(event);
        fate.isRunning = false;
        fate.isOutcomeUnknown = isOutcomeUnknown || (fate.isOutcomeUnknown && !hasEffect && !isInsurance);
        if (hasEffect) {
            fate.effects.add(idempotencyKey);
        }
    }

    /** Checks the keys, the holds and the skipped events. */
    void check(Stored stored) {
        Order order = revisions.get(stored.revision - 1);
        for (Row row : stored.rows) {
            Fate fate = fateOf(row.event);
            if (row.key != null && stored.rows.stream().anyMatch(other -> isNewerInKey(other, row))) {
                fate.keptKey = row.key;
            }
            if (row.state.equals("superseded") && !fate.isSkipped) {
                fate.isSkipped = true;
                checkSkipped(fate, row);
            }
            if (!stored.isRenewing && row.isUnfinished() && order.mode() != null && !hasMetOnce(fate)) {
                boolean mayDiffer = row.state.equals("rejected")
                        ? !order.isStrict()
                                || (row.key == null && !mustBeAwaited(order, fate, row))
                                || isRecorded(row, stored)
                        : fate.isErased || (row.key != null && row.key.equals(fate.keptKey));
                require(mayDiffer || hasKeyOf(order, row), "has not given %s the key %s: %s", fate.scan, order, row);
            }
        }
        activeAtLastCheck = stored.revision;
        activeAtLastCommit = isCommitDelayed ? activeAtLastCommit : stored.revision;
    }

    private void checkSkipped(Fate fate, Row row) {
        if ("ONCE".equals(row.mode)) {
            require(hasMetOnce(fate), "has skipped %s as a copy", fate.scan);
            return;
        }
        require(
                revisionsSince(activeAtLastCommit).anyMatch(order -> order.mode() == EventOrder.LATEST),
                "has skipped %s, although its mode is not LATEST",
                fate.scan);
        require(
                fates.values().stream().anyMatch(other -> mayOvertake(other, fate)),
                "has skipped %s, but nothing newer has run",
                fate.scan);
    }

    /** Call it when nothing is left to deliver. */
    void checkNothingIsLost() {
        for (Fate fate : fates.values()) {
            boolean isExcused = !isWanted(fate) || fate.isReleased || fate.isSkipped || mayBeMissed(fate);
            require(isExcused || !fate.effects.isEmpty(), "has never got %s", fate.scan);
        }
    }

    private static boolean isRecorded(Row rejection, Stored stored) {
        return stored.rows.stream().anyMatch(row -> row.event.equals(rejection.event) && !row.state.equals("rejected"));
    }

    private boolean isWanted(Fate fate) {
        return isInsurance ? fate.scan.isInsured() : !fate.scan.isCopy();
    }

    /** Only strict order waits for a later type. */
    private boolean mayBeMissed(Fate fate) {
        return !isInsurance
                && fate.scan.isVersionInType()
                && !revisionsSince(fate.firstRevision).allMatch(Order::isStrict);
    }

    private boolean hasKeyOf(Order order, Row row) {
        return order.mode() != null
                && order.keyOf(consumer, fateOf(row.event).scan).equals(row.key);
    }

    /** A change to or from the mode once moves no events. */
    private boolean hasMetOnce(Fate fate) {
        return revisionsSince(fate.firstRevision).anyMatch(Order::skipsCopies);
    }

    /** A rejection holds nothing if a later event of its key has run under a former contract. */
    private boolean mustBeAwaited(Order order, Fate fate, Row row) {
        return isWanted(fate)
                && !fate.isReleased
                && fate.effects.isEmpty()
                && !hasMetOnce(fate)
                && (row.key != null || fates.values().stream().noneMatch(other -> mayOvertake(order, other, fate)));
    }

    private boolean isNewerInKey(Row delivered, Row row) {
        return delivered.state.equals("confirmed")
                && Objects.equals(delivered.key, row.key)
                && mayOvertake(fateOf(delivered.event), fateOf(row.event));
    }

    private boolean mayOvertake(Fate newer, Fate fate) {
        return revisionsSince(fate.firstRevision).anyMatch(order -> mayOvertake(order, newer, fate));
    }

    private boolean mayOvertake(Order order, Fate newer, Fate fate) {
        return newer != fate
                && newer.calls > 0
                && order.hasSameKey(newer.scan, fate.scan)
                && !isOlder(order, newer, fate);
    }

    /** Whether the first event is certainly older. Only unbroken strict order keeps the place of a corrected event. */
    private boolean isOlder(Order order, Fate first, Fate second) {
        if (!order.isStrict()) {
            return order.isByCounter()
                    ? first.scan.counter() < second.scan.counter()
                    : first.scan.second() < second.scan.second();
        }
        long latest =
                revisionsSince(first.firstRevision).allMatch(Order::isStrict) ? first.answeredAt : first.correctedAt;
        boolean isEarlierInBatch = first.sentAt == second.sentAt
                && latest == first.answeredAt
                && first.scan.number() < second.scan.number();
        return isEarlierInBatch || latest < second.sentAt;
    }

    private Stream<Order> revisionsSince(int number) {
        return revisions.stream().skip(number - 1L);
    }

    private void require(boolean condition, String violation, Object... values) {
        if (!condition) {
            violations.accept(consumer + " " + violation.formatted(values));
        }
    }
}

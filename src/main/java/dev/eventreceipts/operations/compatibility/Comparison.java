package dev.eventreceipts.operations.compatibility;

import dev.eventreceipts.core.cloudevent.ReadResult;
import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.contract.AcceptedVersion;
import dev.eventreceipts.core.contract.AvroSchema;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.ContractPart;
import dev.eventreceipts.core.contract.Field;
import dev.eventreceipts.core.contract.Ordering;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.revision.Declaration;
import dev.eventreceipts.core.schema.JsonValues;
import dev.eventreceipts.operations.compatibility.CompatibilityReport.Events;
import dev.eventreceipts.operations.compatibility.CompatibilityReport.Result;
import dev.eventreceipts.operations.compatibility.CompatibilityReport.Sample;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Compares a candidate contract with the current one of the same consumer, event by event. */
final class Comparison {

    private final ConsumerContract candidate;
    private final @Nullable ConsumerContract current;

    private final Events newlyAccepted = new Events();
    private final Events stillRejected = new Events();
    private final Events newlyRejected = new Events();
    private final Events readDifferently = new Events();
    private final CopyCounter currentCopies = new CopyCounter();
    private final CopyCounter candidateCopies = new CopyCounter();
    private long newlyAcceptedButFiltered;
    private long onlySkippedDifferently;
    private long stillAccepted;
    private long sampledFrom;
    private boolean complete = true;
    private boolean hasAllRejections = true;
    private boolean mayRemoveTarget;
    private boolean isListener;
    private boolean isRollback;
    private @Nullable String refusal;

    /**
     * How many events reach the consumer today: the current contract accepts them, and they meet its {@code when}
     * condition.
     */
    private long reaching;

    /**
     * How many events that reach the consumer today would no longer reach it or its target with the candidate contract,
     * by reason, such as "would be filtered".
     */
    private final Map<String, Long> lost = new TreeMap<>();

    /** The opposite of {@link #lost}, with reasons such as "are filtered today". It is empty for a new consumer. */
    private final Map<String, Long> gained = new TreeMap<>();

    /**
     * How many recorded events the candidate contract would reject that do not reach the consumer today, because it
     * does not subscribe to them or its {@code when} condition skips them.
     */
    private long othersRejected;

    /** @param current null for a new consumer */
    Comparison(ConsumerContract candidate, @Nullable ConsumerContract current) {
        this.candidate = candidate;
        this.current = current;
    }

    private static List<String> names(ContractPart part) {
        return part.reads().stream().map(Field::name).toList();
    }

    /**
     * Adds an event that some consumer has recorded. The event is ignored if the current contract would reject it,
     * because such events are counted as rejections if a producer still sends them.
     *
     * @param producer null if no producers are configured
     * @param href the link to the event in the REST API
     */
    void addAccepted(ValidEvent event, @Nullable String producer, String href) {
        Verdict now = current != null && current.subscribesTo(event.type(), producer) ? current.verdict(event) : null;
        if (!isRelevant(event.type(), producer) || now instanceof Verdict.Rejected) {
            return;
        }
        String read = now instanceof Verdict.Accepted accepted && !accepted.isFiltered() ? accepted.projection() : null;
        Verdict then = verdictOfCandidate(event, producer);
        boolean isCopyNow = currentCopies.add(event, now);
        boolean isCopyThen = candidateCopies.add(event, then);
        countGain(now, then);
        Sample sample = sample(event, href, read, then);
        boolean isSubscribed = candidate.subscribesTo(event.type(), producer);
        if (read != null) {
            reaching++;
            findLoss(then, isSubscribed).ifPresent(loss -> lost.merge(loss, 1L, Long::sum));
        } else if (isSubscribed && isRejectedByCandidate(sample)) {
            othersRejected++;
        }
        if (isRejectedByCandidate(sample)) {
            // The event counts as newly rejected even if only other consumers accept it now, because the producer gets
            // an error response as soon as one consumer rejects the event.
            newlyRejected.add(sample);
        } else if (now != null && isFiltered(now) != isFiltered(then)) {
            readDifferently.add(sample);
        } else if (read != null && !readsSameValues(event, read, sample)) {
            readDifferently.add(sample);
        } else if (read != null && changesOnce() && isCopyNow != isCopyThen) {
            readDifferently.add(sample);
            onlySkippedDifferently++;
        } else {
            stillAccepted++;
        }
    }

    private static boolean isFiltered(Verdict verdict) {
        return verdict instanceof Verdict.Accepted accepted && accepted.isFiltered();
    }

    /** Whether the order changes to, from or within the mode {@code once}. */
    private boolean changesOnce() {
        return current == null
                ? candidate.skipsCopies()
                : (current.skipsCopies() || candidate.skipsCopies())
                        && !Objects.equals(current.order(), candidate.order());
    }

    /** @param now the current contract's acceptance; null if that contract does not subscribe to the event */
    private void countGain(@Nullable Verdict now, Verdict then) {
        if (current == null || then instanceof Verdict.Rejected || isFiltered(then)) {
            return;
        }
        if (now == null) {
            gained.merge("are not subscribed to today", 1L, Long::sum);
        } else if (isFiltered(now)) {
            gained.merge("are filtered today", 1L, Long::sum);
        } else if (current.deliverTo() == null && candidate.deliverTo() != null) {
            gained.merge("go nowhere today", 1L, Long::sum);
        }
    }

    private Optional<String> findLoss(Verdict then, boolean isSubscribed) {
        if (!(then instanceof Verdict.Accepted accepted)) {
            return Optional.of(isSubscribed ? "would be rejected" : "would not be subscribed to");
        }
        if (accepted.isFiltered()) {
            return Optional.of("would be filtered");
        }
        String target = candidate.deliverTo();
        return Optional.ofNullable(Objects.requireNonNull(current).deliverTo())
                .filter(before -> !before.equals(target))
                .map(_ -> target == null ? "would go nowhere" : "would go to " + target);
    }

    /**
     * Describes for the report which of the events that are accepted today would be rejected, or would no longer reach
     * the consumer or its target; empty if there are none.
     */
    private Optional<String> describeLoss() {
        List<String> sentences = new ArrayList<>();
        if (current != null && !lost.isEmpty()) {
            sentences.add(String.format(
                    Locale.US,
                    "%,d of %,d events that are accepted today would no longer reach %s: %s.",
                    sum(lost),
                    reaching,
                    destinationOf(current),
                    list(lost)));
        }
        if (othersRejected > 0) {
            sentences.add(String.format(
                    Locale.US,
                    "%s would reject %,d events that are accepted today%s.",
                    candidate.id(),
                    othersRejected,
                    current == null ? "" : ", although it filters them or does not subscribe to them"));
        }
        return sentences.isEmpty() ? Optional.empty() : Optional.of(String.join(" ", sentences));
    }

    /** Describes which further events would reach the consumer or its target, with a leading space; empty if none. */
    private String describeGain() {
        if (gained.isEmpty()) {
            return "";
        }
        return String.format(
                Locale.US,
                " %,d more events would reach %s: %s. Those that have arrived before the deployment reach it only if you"
                        + " replay their period.",
                sum(gained),
                destinationOf(candidate),
                list(gained));
    }

    private static String destinationOf(ConsumerContract contract) {
        return Objects.requireNonNullElse(contract.deliverTo(), contract.id());
    }

    private static long sum(Map<String, Long> countsByReason) {
        return countsByReason.values().stream().mapToLong(Long::longValue).sum();
    }

    private static String list(Map<String, Long> countsByReason) {
        return countsByReason.entrySet().stream()
                .map(entry -> String.format(Locale.US, "%,d %s", entry.getValue(), entry.getKey()))
                .collect(Collectors.joining(", "));
    }

    /**
     * Returns the sentence for the report that says that only some accepted events were tried, with a leading space;
     * empty if all were tried.
     */
    private String describeSample() {
        long tried = countAccepted();
        if (sampledFrom > tried) {
            return String.format(Locale.US, " The check tried %,d of about %,d accepted events.", tried, sampledFrom);
        }
        return complete ? "" : " Some older events were not tried.";
    }

    private long countAccepted() {
        return newlyRejected.count() + readDifferently.count() + stillAccepted;
    }

    /**
     * Tries the candidate contract on the events of a rejected input, and counts each as newly accepted or still
     * rejected.
     *
     * @param input the input, read with the current settings. No contract can make an invalid one acceptable
     * @param producer null if no producers are configured
     * @param href the link to the event in the REST API
     */
    void addRejected(ReadResult input, @Nullable String producer, String href) {
        for (ReadResult.Item item : input.events()) {
            if (isRelevant(item.event().type(), producer)) {
                Verdict verdict = verdictOfCandidate(item.event(), producer);
                Sample sample = sample(item.event(), href, null, verdict);
                (isRejectedByCandidate(sample) ? stillRejected : newlyAccepted).add(sample);
                if (isFiltered(verdict)) {
                    newlyAcceptedButFiltered++;
                }
                if (current != null && !current.subscribesTo(item.event().type(), producer)) {
                    countGain(null, verdict);
                }
            }
        }
    }

    /** Notes that the accepted events are only a sample, taken from approximately this many events. */
    void markAsSampleOf(long events) {
        sampledFrom = events;
        markIncomplete();
    }

    /** Notes that it is not a breaking change if the candidate has no {@code deliver-to}. */
    void allowRemovalOfTarget() {
        mayRemoveTarget = true;
    }

    /** Notes that the candidate is a listener, so that advice uses the syntax of its annotation. */
    void markAsListener() {
        isListener = true;
    }

    /** Notes that the candidate was active before, so that it may return to its business key. */
    void markAsRollback() {
        isRollback = true;
    }

    /** Notes that a deployment would refuse the candidate without a higher result version, whatever the events are. */
    void markAsRefused(String reason) {
        refusal = reason;
    }

    static String adviseAllowRemoval(String consumer) {
        return "If that is intended, add the parameter allowRemoval=" + consumer + ".";
    }

    /** Notes that only the newest rejections are tried. */
    void markRejectionsIncomplete() {
        hasAllRejections = false;
    }

    /** Notes that some accepted events are not tried. */
    void markIncomplete() {
        complete = false;
    }

    /** Whether the current contract or the candidate subscribes to the type from any producer. */
    boolean isRelevant(String type) {
        return candidate.subscribesTo(type) || current != null && current.subscribesTo(type);
    }

    boolean isRelevant(String type, @Nullable String producer) {
        return candidate.subscribesTo(type, producer) || current != null && current.subscribesTo(type, producer);
    }

    private Verdict verdictOfCandidate(ValidEvent event, @Nullable String producer) {
        if (candidate.subscribesTo(event.type(), producer)) {
            return candidate.verdict(event);
        }
        String detail = "%s does not subscribe to this type%s."
                .formatted(candidate.id(), candidate.subscribesTo(event.type()) ? " from this producer" : "");
        return new Verdict.Rejected(candidate.id(), List.of(new Violation(Reason.TYPE_NOT_IN_CONTRACT, detail)));
    }

    private boolean readsSameValues(ValidEvent event, String currentProjection, Sample sample) {
        boolean readsAllFields =
                current == null || names(candidate.partFor(event)).containsAll(names(current.partFor(event)));
        return readsAllFields && JsonValues.sameContent(currentProjection, Objects.requireNonNull(sample.then()));
    }

    private static boolean isRejectedByCandidate(Sample sample) {
        return sample.violations() != null;
    }

    private static Sample sample(ValidEvent event, String href, @Nullable String now, Verdict then) {
        return switch (then) {
            case Verdict.Accepted accepted -> new Sample(event.summary(), href, now, accepted.projection(), null);
            case Verdict.Rejected rejected -> new Sample(event.summary(), href, now, null, rejected.violations());
        };
    }

    CompatibilityReport report() {
        long rejected = newlyAccepted.count() + stillRejected.count();
        long accepted = countAccepted();
        boolean hasAll = complete && hasAllRejections;
        Result verdict = hasAll ? Result.COMPATIBLE : Result.NO_DIFFERENCE_IN_SAMPLE;
        if (refusal != null
                || removesTargetWithoutPermission()
                || newlyRejected.count() > 0
                || needsHigherResultVersion()) {
            verdict = Result.BREAKING;
        } else if (rejected + accepted == 0) {
            verdict = Result.UNTESTED;
        } else if (stillRejected.count() > 0) {
            verdict = Result.STILL_REJECTS;
        }
        String summary = rejected == 0
                ? ""
                : String.format(
                        Locale.US,
                        "Of %,d rejected events, %s and %s. ",
                        rejected,
                        newlyAccepted.describe("would be accepted"),
                        stillRejected.describe("would still be rejected"));
        summary += String.format(
                Locale.US,
                "Of %,d accepted events, %s and %s.",
                accepted,
                newlyRejected.describe("would be rejected"),
                readDifferently.describe("would be read differently"));
        if (newlyAcceptedButFiltered > 0) {
            summary += String.format(
                    Locale.US,
                    " Of the rejected events that would be accepted, %,d would be filtered.",
                    newlyAcceptedButFiltered);
        }
        long known = Math.max(accepted, sampledFrom);
        summary += describeLoss().map(loss -> " " + loss).orElse("") + describeGain() + describeSample();
        if (!hasAllRejections) {
            summary += " Older rejections were not tried.";
        }
        return new CompatibilityReport(
                verdict,
                summary
                        + describeConsumer()
                        + describeOrder()
                        + describeCopies()
                        + changesOfMeaning()
                        + adviseResultVersion(),
                newlyAccepted,
                stillRejected,
                newlyRejected,
                readDifferently,
                stillAccepted,
                known,
                accepted,
                hasAll);
    }

    private boolean needsHigherResultVersion() {
        long allowed = isRollback ? onlySkippedDifferently : 0;
        return readDifferently.count() > allowed
                && current != null
                && candidate.resultVersion() <= current.resultVersion();
    }

    /** Names the result version to write, unless it would not help because events would be rejected. */
    private String adviseResultVersion() {
        if (refusal != null) {
            return " " + refusal;
        }
        if (!needsHigherResultVersion() || newlyRejected.count() > 0) {
            return "";
        }
        long next = Objects.requireNonNull(current).resultVersion() + 1L;
        return " If these differences are intended, write " + Declaration.formatResultVersion(next, isListener) + ".";
    }

    private boolean removesTargetWithoutPermission() {
        return !mayRemoveTarget && current != null && current.deliverTo() != null && candidate.deliverTo() == null;
    }

    /** Describes the changes to the consumer itself: whether it is new, and its target. */
    private String describeConsumer() {
        String text = current == null ? " " + candidate.id() + " is a new consumer." : "";
        boolean hadNoTarget = current != null && current.deliverTo() == null;
        if (candidate.deliverTo() == null && (!hadNoTarget || newlyAccepted.count() > 0)) {
            text += " The contract has no deliver-to, so its events are recorded and go nowhere.";
        }
        if (removesTargetWithoutPermission()) {
            text += " " + adviseAllowRemoval(candidate.id());
        }
        return text;
    }

    private String describeOrder() {
        if (current == null || Objects.equals(current.order(), candidate.order())) {
            return "";
        }
        String text =
                " The order changes from %s to %s.".formatted(describe(current.order()), describe(candidate.order()));
        return changesOnce() && refusal == null
                ? text
                        + " After the change, earlier events do not count for the mode once, so a copy of a delivered event would be delivered again."
                : text;
    }

    /** Says how many copies each contract skips. A changed pointer or filter can change that under the same order. */
    private String describeCopies() {
        if (!changesOnce() && currentCopies.count() == candidateCopies.count()) {
            return "";
        }
        String text =
                " Of the accepted events, %s would be skipped as copies".formatted(format(candidate, candidateCopies));
        return current == null
                ? text + "."
                : text + ", against %s with the active contract.".formatted(format(current, currentCopies));
    }

    /** A sample may have only one of two events with the same key, so it gives a lower bound. */
    private String format(ConsumerContract contract, CopyCounter copies) {
        return String.format(Locale.US, complete || !contract.skipsCopies() ? "%,d" : "at least %,d", copies.count());
    }

    private static String describe(@Nullable Ordering order) {
        if (order == null) {
            return "none";
        }
        String text = order.mode() + " by the key " + String.join(", ", order.key())
                + (order.scope() == null ? "" : " across all sources");
        return order.by() == null ? text : text + " (sorted by " + order.by() + ")";
    }

    /**
     * Describes how each Avro schema differs from that of the current contract or, for a new version, from the previous
     * version.
     */
    private String changesOfMeaning() {
        return candidate.types().stream()
                .flatMap(type -> findChangesOfMeaning(type).stream())
                .distinct()
                .collect(Collectors.joining());
    }

    private List<String> findChangesOfMeaning(String type) {
        List<AcceptedVersion> today = current == null ? List.of() : current.acceptedVersions(type);
        List<AcceptedVersion> versions = candidate.acceptedVersions(type);
        List<String> changes = new ArrayList<>();
        for (AcceptedVersion version : versions) {
            AvroSchema before = avro(today, version.version(), version.version())
                    .or(() -> avro(versions, Long.MIN_VALUE, version.version() - 1))
                    .orElse(version.avro());
            if (version.avro() != null && before != null) {
                version.avro()
                        .changesOfMeaning(before)
                        .forEach(change -> changes.add(" In version %s, %s.".formatted(version.version(), change)));
            }
        }
        return changes;
    }

    /** The Avro schema of the highest version in a range. */
    private static Optional<AvroSchema> avro(List<AcceptedVersion> versions, long from, long to) {
        return versions.stream()
                .filter(version -> version.avro() != null && version.version() >= from && version.version() <= to)
                .max(Comparator.comparingLong(AcceptedVersion::version))
                .map(AcceptedVersion::avro);
    }
}

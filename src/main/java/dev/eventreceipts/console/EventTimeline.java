package dev.eventreceipts.console;

import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.ledger.RecordedEvent;
import dev.eventreceipts.core.ledger.StoredReceipt;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.operations.search.EventHistoryService.History;
import dev.eventreceipts.outbound.outbox.OutboxMessage;
import dev.eventreceipts.support.audit.AuditItemTable;
import dev.eventreceipts.support.audit.AuditItemTable.Action;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;
import org.springframework.util.StringUtils;

/** Tells what happened to an event, and what operators did about it. */
@Component
class EventTimeline {

    private static final Set<String> CLOSING_ACTIONS = Set.of("dismiss", "record-as-new");

    private static final Set<String> REPLAY_ACTIONS = Set.of("replay", "replay-start");

    private static final String REOPENED = "The producer's retry has reopened the rejection";

    private static final String REPLAYED = "replayed it";

    /** The timeline's text for each action in the audit log; {@code %s} is the consumer. */
    private static final Map<String, String> ACTIONS = Map.of(
            "replay", REPLAYED,
            "replay-start", REPLAYED,
            "dismiss", "dismissed the rejection",
            "record-as-new", "recorded the rejected webhook as a new event",
            "retry-message", "retried it for %s",
            "resend-message", "resent it to %s",
            "confirm-message", "confirmed that it has arrived at %s",
            "dismiss-message", "dismissed it for %s");

    private final AuditItemTable auditItems;
    private final ContractRegistry contracts;

    EventTimeline(AuditItemTable auditItems, ContractRegistry contracts) {
        this.auditItems = auditItems;
        this.contracts = contracts;
    }

    /**
     * One line in the history of an event.
     *
     * @param style the CSS class
     * @param who the bold start of the line, such as a consumer, an operator or "3 attempts"
     * @param note details, shown in small print
     * @param link the page with the details, relative to the context path
     */
    record Step(
            Instant at,
            String style,
            String who,
            String text,
            @Nullable String note,
            @Nullable String link) {

        Step(Instant at, String style, String who, String text, @Nullable String note) {
            this(at, style, who, text, note, null);
        }
    }

    /**
     * Returns the steps in chronological order. Steps with the same time keep the order in which they are added.
     *
     * @param current the open rejections whose stored reason still applies. Only they keep their advice
     */
    List<Step> build(History history, List<OutboxMessage> sent, RelatedRejections related, Set<UUID> current) {
        List<StoredReceipt> receipts = history.receipts().stream()
                .sorted(Comparator.comparing(StoredReceipt::consumer))
                .toList();
        Map<String, String> namesByPath = new HashMap<>();
        sent.forEach(message -> namesByPath.put("/messages/" + message.id(), message.consumer()));
        receipts.forEach(receipt -> namesByPath.put("/receipts/" + receipt.id(), receipt.consumer()));
        history.rejections().forEach(rejection -> namesByPath.put(pathOf(rejection), nameOf(rejection)));
        List<Action> actions = auditItems.find(List.copyOf(namesByPath.keySet()));
        String producer = Stream.concat(
                        history.rejections().stream().flatMap(rejection -> Stream.ofNullable(rejection.producer())),
                        receipts.stream().flatMap(receipt -> Stream.ofNullable(receipt.producer())))
                .reduce("The producer", (_, later) -> later);
        Instant first = Collections.min(Stream.concat(
                        history.rejections().stream().map(Rejection::firstSeenAt),
                        history.events().stream().map(RecordedEvent::arrivedAt))
                .toList());

        List<Step> steps = new ArrayList<>();
        steps.add(new Step(first, "sent", producer, "sent it", null));
        for (Rejection rejection : history.rejections()) {
            String why = current.contains(rejection.id())
                    ? rejection.firstViolation().detail()
                    : describePastReason(rejection);
            steps.addAll(describeRejection(rejection, history, why, related.of(rejection), actions));
        }
        receipts.forEach(receipt -> steps.add(describeReceipt(receipt)));
        describeDuplicates(receipts, producer).ifPresent(steps::add);
        sent.forEach(message -> steps.addAll(describeMessage(message)));
        Map<String, Rejection> byPath =
                history.rejections().stream().collect(Collectors.toMap(EventTimeline::pathOf, rejection -> rejection));
        Map<Step, Instant> sortTimes = new HashMap<>();
        for (Action action : actions) {
            String text =
                    ACTIONS.getOrDefault(action.action(), action.action()).formatted(namesByPath.get(action.target()));
            Rejection dismissed = action.action().equals("dismiss") ? byPath.get(action.target()) : null;
            if (dismissed != null && repeatsDismissal(action, dismissed, related.of(dismissed), actions)) {
                continue;
            }
            if (dismissed != null && dismissed.consumer() != null) {
                text += " for " + dismissed.consumer();
            }
            String reason = action.reason() == null ? null : "“" + action.reason() + "”";
            Step step = new Step(action.at(), "action", action.operator(), text, reason);
            steps.add(step);
            if (REPLAY_ACTIONS.contains(action.action())) {
                // Sorts a replay before its result, although the database's clock may be a second ahead.
                sortTimes.put(step, Collections.max(List.of(action.at().minusSeconds(1), first)));
            }
        }
        history.rejections().stream()
                .filter(rejection -> rejection.count() > 1)
                .forEach(rejection -> steps.add(describeRetries(rejection, history, actions)));
        steps.sort(Comparator.comparing(step -> sortTimes.getOrDefault(step, step.at)));
        return steps;
    }

    /** Whether one press of Dismiss has also left an earlier entry in the audit log, for a related rejection. */
    private static boolean repeatsDismissal(
            Action action, Rejection dismissed, List<Rejection> related, List<Action> actions) {
        return findDismissals(related, actions.subList(actions.indexOf(action) + 1, actions.size()))
                .filter(earlier -> earlier.operator().equals(action.operator())
                        && Objects.equals(earlier.reason(), action.reason()))
                .anyMatch(earlier -> earlier.at().isAfter(dismissed.firstSeenAt())
                        && earlier.at().plusSeconds(1).isAfter(action.at()));
    }

    private static Stream<Action> findDismissals(List<Rejection> rejections, List<Action> actions) {
        List<String> paths = rejections.stream().map(EventTimeline::pathOf).toList();
        return actions.stream().filter(action -> action.action().equals("dismiss") && paths.contains(action.target()));
    }

    /** The stored detail is in the present tense, and may give advice that has been followed since. */
    private static String describePastReason(Rejection rejection) {
        String name = Reason.nameIn(rejection.reason());
        String text = switch (rejection.reasonType()) {
            case SCHEMA_VERSION_NOT_ACCEPTED ->
                rejection.schemaVersion() == null
                        ? "An event without a schema version was not accepted"
                        : "Schema version " + rejection.schemaVersion() + " was not accepted";
            case TYPE_NOT_IN_CONTRACT -> "There was no subscription to its type";
            case DATASCHEMA_MISMATCH -> "Its dataschema was not accepted";
            case MISSING_DATA_FIELD -> "The field " + name + " was missing";
            case MISSING_KEY -> "The ordering key " + name + " was missing";
            case INVALID_DATA_FIELD -> "The value of " + name + " was not accepted";
            case DATA_VIOLATES_SCHEMA -> "Its data did not match the schema";
            case IDENTITY_CONFLICT -> "Its id was already recorded with different content";
            case MISSING_SCHEMA_VERSION -> "The schema version was missing";
            case MISSING_ATTRIBUTE -> "The attribute " + name + " was missing";
            case INVALID_ATTRIBUTE -> "The attribute " + name + " was invalid";
            case INVALID_ATTRIBUTE_NAME -> "An attribute had an invalid name";
            case SOURCE_OUTSIDE_BOUNDARY -> "Its source was outside the boundary";
            case SOURCE_NOT_ALLOWED -> "Its source was not allowed";
            case UNSUPPORTED_CONTEXT_VERSION -> "Its CloudEvents version was not supported";
            case UNSUPPORTED_CONTENT_TYPE -> "Its media type was not supported";
            case UNSUPPORTED_CONTENT_ENCODING -> "Its content encoding was not supported";
            case MALFORMED_EVENT -> "It could not be parsed";
            case EVENT_TOO_LARGE -> "It was too large to be stored";
        };
        return text + " (" + rejection.reason() + ").";
    }

    private List<Step> describeRejection(
            Rejection rejection, History history, String why, List<Rejection> related, List<Action> actions) {
        Instant arrivedAt = rejection.firstSeenAt();
        boolean isRepeated =
                related.stream().anyMatch(other -> other.firstSeenAt().isBefore(arrivedAt));
        boolean hasReopened =
                findDismissals(related, actions).anyMatch(action -> action.at().isBefore(arrivedAt));
        String who = nameOf(rejection);
        String what = history.isLaterDelivery(rejection) ? "another delivery with the same id" : "it";
        String text = (rejection.isUnhandled() ? "stored " : "rejected ") + what + (isRepeated ? " again" : "");
        String detail = hasReopened ? REOPENED + ". " + why : why;
        String style = styleOf(rejection);
        Step rejected = new Step(findTimeOf(rejection), style, who, text, detail, "/console" + pathOf(rejection));
        Instant triedAt = rejection.lastTriedAt();
        String tried = rejection.isOvertaken() ? "left it out of the automatic replay" : "rejected it again";
        return triedAt == null
                ? List.of(rejected)
                : List.of(rejected, new Step(triedAt, style, who, tried, rejection.lastTryReason()));
    }

    /**
     * Describes the further deliveries of a rejected input, at the time of the last one. The line begins with the
     * consumer, because the same deliveries may be duplicates for another consumer.
     *
     * <p>Nothing stores that a rejection was reopened. But an operator can close only an open rejection, so a retry has
     * undone every closing that is no longer in effect.
     *
     * @param actions newest first
     */
    private static Step describeRetries(Rejection rejection, History history, List<Action> actions) {
        List<Instant> undoneClosings = actions.stream()
                .filter(action ->
                        action.target().equals(pathOf(rejection)) && CLOSING_ACTIONS.contains(action.action()))
                .skip(rejection.isDismissed() || rejection.isRecordedAsNew() ? 1 : 0)
                .map(Action::at)
                .toList();
        Instant at = rejection.lastSeenAt();
        String style = "sent";
        String note = rejection.reason();
        if (!undoneClosings.isEmpty()) {
            at = Collections.max(List.of(at, undoneClosings.getFirst())); // The two clocks may differ by a second.
            style = styleOf(rejection);
            note = undoneClosings.size() == 1
                    ? REOPENED
                    : "The producer's retries have reopened the rejection %d times".formatted(undoneClosings.size());
        } else if (rejection.isRecordedAsNew() && rejection.wasSeenAfterClosing()) {
            note = "The rejection stays closed, because this delivery is recorded as a new event";
        }
        String text = (rejection.isUnhandled() ? "received " : "rejected ")
                + (history.isLaterDelivery(rejection) ? "that delivery " : "it ")
                + describeRepeats(rejection.count() - 1);
        return new Step(at, style, nameOf(rejection), text, note, "/console" + pathOf(rejection));
    }

    /**
     * Describes the duplicates at the time of the last one. Each consumer counts them, so the highest count is used.
     */
    private static Optional<Step> describeDuplicates(List<StoredReceipt> receipts, String producer) {
        List<StoredReceipt> duplicated =
                receipts.stream().filter(receipt -> receipt.duplicates() > 0).toList();
        long count =
                duplicated.stream().mapToLong(StoredReceipt::duplicates).max().orElse(0);
        String consumers = TextFormatter.list(
                duplicated.stream().map(StoredReceipt::consumer).toList());
        String difference = duplicated.stream().anyMatch(StoredReceipt::inputDiffered)
                ? "A duplicate differed from the recorded event in values that may change in a retry, and its content was not stored. "
                : "";
        String note = difference + "Duplicates have no effect on " + consumers + ".";
        return duplicated.stream()
                .flatMap(receipt -> Stream.ofNullable(receipt.lastDuplicateAt()))
                .max(Comparator.naturalOrder())
                .map(at -> new Step(at, "sent", producer, "sent it " + describeRepeats(count), note));
    }

    private static List<Step> describeMessage(OutboxMessage message) {
        List<Step> steps =
                new ArrayList<>(AttemptTimeline.of(message, message.receipt().recordedAt()));
        if (message.dismissedByErasure()) {
            String text = "dismissed it for " + message.consumer();
            String note = "It is not sent again. If an attempt had begun, it may have been delivered";
            steps.add(new Step(message.changedAt(), "sent", "An erasure", text, note, "/console/erasures"));
        }
        return steps;
    }

    /**
     * Returns a time at which the consumer has rejected the input. A rejection from a replay keeps the event's arrival
     * as {@code firstSeenAt}, which orders replays, and may be before the consumer subscribed. If an input was rejected
     * only once, {@code lastSeenAt} is the time of that rejection in either case.
     */
    private Instant findTimeOf(Rejection rejection) {
        String type = Objects.toString(rejection.event().type(), "");
        boolean hadSubscribed = rejection.consumer() == null
                || contracts.periods().stream()
                        .filter(period -> period.consumer().equals(rejection.consumer()))
                        .filter(period -> period.subscribesTo(type, rejection.producer()))
                        .anyMatch(period -> !period.from().isAfter(rejection.firstSeenAt()));
        return rejection.count() > 1 && hadSubscribed ? rejection.firstSeenAt() : rejection.lastSeenAt();
    }

    private static Step describeReceipt(StoredReceipt receipt) {
        String note = "Receipt %s, schema version %s, result version %s"
                .formatted(receipt.id(), StringUtils.truncate(receipt.version()), receipt.resultVersion());
        if (receipt.filteredBy() == null) {
            return new Step(receipt.recordedAt(), "accepted", receipt.consumer(), "accepted it", note);
        }
        String text = "filtered it, because it does not match " + receipt.filteredBy();
        return new Step(receipt.recordedAt(), "sent", receipt.consumer(), text, note);
    }

    private static String describeRepeats(long count) {
        return count == 1 ? "once more" : TextFormatter.quantity(count, "more time");
    }

    private static String styleOf(Rejection rejection) {
        boolean needsRepair = rejection.isOpen() && !rejection.isUnhandled();
        return needsRepair ? "rejected" : "sent";
    }

    private static String nameOf(Rejection rejection) {
        return Objects.requireNonNullElse(rejection.consumer(), "The receiver");
    }

    private static String pathOf(Rejection rejection) {
        return "/rejections/" + rejection.id();
    }
}

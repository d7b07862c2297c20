package dev.eventreceipts.console;

import dev.eventreceipts.core.cloudevent.EventSummary;
import dev.eventreceipts.core.cloudevent.RecordPosition;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.ledger.EventOutcome;
import dev.eventreceipts.core.ledger.StoredReceipt;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.schema.JsonValues;
import dev.eventreceipts.operations.message.DecisionService;
import dev.eventreceipts.operations.search.EventHistoryService.History;
import dev.eventreceipts.operations.search.EventRow;
import dev.eventreceipts.outbound.attempt.MessageState;
import dev.eventreceipts.outbound.outbox.OutboxMessage;
import dev.eventreceipts.outbound.outbox.OutboxMessage.PastAttempt;
import dev.eventreceipts.outbound.outbox.OutcomeCounts;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;

/**
 * What the page of an event shows, and which buttons it offers to an administrator.
 *
 * @param opened the rejection that the operator has opened; null on the page of a receipt
 * @param outcomes one for each consumer, and one without a consumer if validation has rejected the event. The headline
 *     names the first
 * @param origins the rejections whose input an operator has recorded as this event
 * @param seenAt the database's time before the messages were read
 */
record EventPageModel(
        History history,
        @Nullable Rejection opened,
        Content content,
        List<EventRow> outcomes,
        List<ShownMessage> messages,
        List<RejectedContent> rejectedContents,
        List<Rejection> origins,
        List<EventTimeline.Step> timeline,
        Instant seenAt) {

    /** The page shows at most this many of the values in a receipt. */
    private static final int MAX_VALUES = 40;

    /** The attributes of the content that the page shows. Other events may have the same source and id. */
    public EventSummary event() {
        return content.attributes().abbreviated();
    }

    public String headline() {
        if (opened != null && opened.isRecordedAsNew()) {
            return "Recorded as a new event for " + opened.consumer();
        }
        EventRow row = outcomes.getFirst();
        String consumer = Objects.requireNonNullElse(row.consumer(), "the receiver");
        return switch (row.outcome()) {
            case FAILED -> "Failed in " + consumer;
            case UNCERTAIN -> "Uncertain whether it arrived at " + consumer;
            case REJECTED -> "Rejected by " + consumer;
            case RETRYING -> "Retrying in " + consumer;
            case PENDING -> "Pending for " + consumer;
            case DISMISSED -> "Dismissed for " + consumer;
            case DELIVERED -> "Delivered to " + consumer;
            case SUPERSEDED -> "Superseded by another event for " + consumer;
            case RECORDED -> "Recorded for " + consumer;
            case FILTERED -> "Filtered by " + consumer;
            case UNHANDLED -> "No consumer subscribed to this type when it arrived";
        };
    }

    /** When the page reloads the outcomes and the timeline; null if no message is on its way. */
    public @Nullable String refreshTrigger() {
        List<ShownMessage> onTheWay =
                messages.stream().filter(ShownMessage::isOnTheWay).toList();
        Instant nextAttemptAt = onTheWay.stream()
                .filter(shown -> shown.canSend && !shown.isPaused)
                .map(ShownMessage::message)
                .map(message -> message.state() == MessageState.PENDING
                        ? Objects.requireNonNullElse(message.dueAt(), seenAt)
                        : seenAt)
                .min(Instant::compareTo)
                .orElse(null);
        return onTheWay.isEmpty() ? null : RefreshTrigger.after(nextAttemptAt, seenAt);
    }

    /** Whether the opened rejection's last replay still says something about the next one. */
    public boolean showsLastTry() {
        return opened != null
                && opened.isOpen()
                && opened.lastTryReason() != null
                && (opened.isOvertaken()
                        || rejectedContents.stream()
                                .flatMap(content -> content.rejections.stream())
                                .noneMatch(open ->
                                        open.isCauseGone && open.rejection.id().equals(opened.id())));
    }

    /** The page of the opened rejection's incident. */
    public String incidentPath() {
        Rejection shown = Objects.requireNonNull(opened);
        return new IncidentCause(
                        shown.reason(), shown.consumer(), shown.event().type(), shown.schemaVersion(), shown.producer())
                .path("");
    }

    /** The name of the producer, or else the event's source. */
    public String sender() {
        return Stream.of(outcomes.getFirst().producer(), event().source())
                .filter(StringUtils::hasLength)
                .findFirst()
                .orElse("an unknown source");
    }

    public List<EventRow> outcomesByConsumer() {
        return outcomes.stream().sorted(EventRow.BY_CONSUMER).toList();
    }

    /** On the page of an open rejection, a second Dismiss button could be mistaken for the rejection's. */
    public boolean offersDecisionAbout(ShownMessage shown) {
        return !shown.message.outcome().isDelivered() && (opened == null || !opened.isOpen());
    }

    /**
     * Names the last result, which the message keeps when its attempts are removed. Without a result, the heading names
     * only the outcome, because attempts may have failed before an operator's retry.
     */
    public String headingOf(ShownMessage shown) {
        OutboxMessage message = shown.message;
        Optional<String> result =
                message.findLastFailure().map(PastAttempt::result).or(() -> Optional.ofNullable(message.result()));
        String outcome = message.outcome().toString();
        return messages.size() > 1
                ? message.consumer() + ", " + outcome
                        + result.map(text -> ": " + text).orElse("")
                : result.orElse(StringUtils.capitalize(outcome));
    }

    public DecisionButtons buttonsFor(ShownMessage shown) {
        OutboxMessage message = shown.message;
        boolean isMain = shown.equals(messages.getFirst());
        // With the order once, a failed event that has had its effect must be confirmed, or its copy would run.
        boolean mayConfirm = shown.isPaused || (shown.skipsCopies && message.outcome() == EventOutcome.FAILED);
        return new DecisionButtons(
                message.outcome().toString(),
                "",
                message.id(),
                shown.canSend,
                mayConfirm,
                isMain,
                shown.skipsCopies,
                seenAt);
    }

    /**
     * Returns the values in each consumer's receipt, by consumer and field name. Consumers without values are left out.
     */
    public Map<String, Map<String, String>> receiptValues() {
        Map<String, Map<String, String>> byConsumer = new TreeMap<>();
        for (StoredReceipt receipt : history.receipts()) {
            Map<String, String> values = JsonValues.previewMembers(receipt.projection(), MAX_VALUES);
            values.replaceAll((_, json) -> StringUtils.truncate(json, 300));
            if (!values.isEmpty()) {
                byConsumer.put(receipt.consumer(), values);
            }
        }
        return byConsumer;
    }

    /** Whether a later attempt may have read the event with another contract than the receipt's. */
    public boolean maySendOtherValuesTo(String consumer) {
        return messages.stream()
                .map(ShownMessage::message)
                .filter(message -> message.consumer().equals(consumer))
                .anyMatch(message -> message.isResent() || message.attempts() > 1);
    }

    public boolean hasAttributes() {
        EventSummary event = content.attributes();
        return Stream.of(event.id(), event.source(), event.type(), event.subject())
                .anyMatch(Objects::nonNull);
    }

    public boolean mayErase() {
        return content.hasPayload() && hasWholeIdentity();
    }

    public boolean linksToJson() {
        return hasWholeIdentity() && TextFormatter.fitInLink(event().source(), event().id());
    }

    /** Whether the page has the event's source and id, and neither is abbreviated. */
    private boolean hasWholeIdentity() {
        EventSummary event = content.attributes();
        return event.source() != null && event.id() != null && !event.hasLongIdentity();
    }

    /**
     * The recorded event, or the rejected input.
     *
     * @param payload as HTML; empty if there is none, or it has been removed
     * @param event null if the input is not one valid event
     * @param downloadId the receipt by which the event can be downloaded; null if it cannot
     * @param resource the receipt or the rejection in the REST API, if its event can be sent again
     * @param fitsOneFile whether a file for curl can certainly carry the body
     * @param position null unless the input is a rejected Kafka record
     */
    record Content(
            EventSummary attributes,
            String payload,
            @Nullable ValidEvent event,
            @Nullable UUID downloadId,
            @Nullable String resource,
            boolean fitsOneFile,
            @Nullable RecordPosition position) {

        public boolean hasPayload() {
            return StringUtils.hasText(payload);
        }
    }

    /**
     * One of the event's outbox messages.
     *
     * @param destination the listener method, URL or topic to which the message is sent
     * @param canSend whether the event still has its data, and the consumer has a target
     * @param skipsCopies whether the consumer's active contract has the order {@code once}
     * @param deliveredInstead the message of which this one is a skipped copy; null if none is found
     * @param heldBy the rejection for which it waits; null if there is none
     */
    record ShownMessage(
            OutboxMessage message,
            String destination,
            boolean canSend,
            boolean isPaused,
            boolean skipsCopies,
            @Nullable OutboxMessage deliveredInstead,
            @Nullable UUID heldBy) {

        /** Explains why the message has not been sent, unless it waits for the time of its next attempt. */
        public @Nullable String describeState() {
            String paused = "It waits, because " + message.consumer() + " is paused.";
            return switch (message.state()) {
                case WAITING -> isPaused ? paused : "Another event with the same key goes first.";
                case PENDING -> isPaused ? paused : null;
                case SENDING -> "An attempt is running.";
                case SUPERSEDED ->
                    message.isSkippedCopy()
                            ? "It was not sent, because an event with the same type and key had been delivered."
                            : "It was not sent, because a newer event with the same key had been delivered.";
                case FAILED, UNCERTAIN, CONFIRMED, DISMISSED ->
                    canSend
                            ? "It is not retried unless an administrator decides so."
                            : "It cannot be retried, because its data has been removed or its consumer has no target.";
            };
        }

        public @Nullable String retryWarning() {
            if (canSend && message.isSkippedCopy()) {
                return "Retry sends this event too. If it is a copy of the delivered event, that repeats the effect.";
            }
            return canSend && message.mayHaveArrived() ? DecisionService.RETRY_WARNING : null;
        }

        public boolean lacksFailedAttempts() {
            return message.failures() > 0 && message.history().isEmpty();
        }

        public boolean isUnfinished() {
            return OutcomeCounts.UNFINISHED.contains(message.outcome());
        }

        private boolean isOnTheWay() {
            return message.outcome() == EventOutcome.PENDING || message.outcome() == EventOutcome.RETRYING;
        }

        /** Whether a message that was dismissed or superseded can still be retried. */
        public boolean mayReopen() {
            return canSend && !isUnfinished();
        }

        public boolean mayResend() {
            return canSend && message.outcome().isDelivered();
        }
    }

    /**
     * One of the event's open rejections.
     *
     * @param why what is wrong with the input now; the stored violation if that cause is gone
     * @param isLaterDelivery whether the input came when the event was already recorded
     * @param value the value at fault, such as "time was 2026-12-24 18:36"; null if there is none
     * @param isProvidersConflict whether a provider has used the id of a recorded event for other content
     */
    record OpenRejection(
            Rejection rejection,
            Violation why,
            boolean isCauseGone,
            boolean isLaterDelivery,
            @Nullable String value,
            boolean isProvidersConflict,
            boolean mayReplay) {

        boolean hasStoredReason() {
            return !isCauseGone && why.code().equals(rejection.reason());
        }
    }

    /**
     * One content of the event, with the open rejection of each consumer that does not accept it.
     *
     * @param isOpened whether the page shows this content
     * @param conflicts how it differs from what these consumers have recorded under the same id
     */
    record RejectedContent(
            List<OpenRejection> rejections, boolean isOpened, List<PayloadComparison.Conflict> conflicts) {

        public UUID id() {
            return rejections.getFirst().rejection.id();
        }

        public String heading() {
            if (rejections.getFirst().rejection.isUnhandled()) {
                return "It is stored in case a consumer subscribes later";
            }
            String names = consumers().isEmpty() ? "the receiver" : consumers();
            if (isOpened && isLaterDelivery()) {
                return "This later delivery with the same id was rejected by " + names;
            }
            return !isOpened && isBesideRecordedEvent()
                    ? "Another delivery with the same id was rejected by " + names
                    : "Why %s rejected it".formatted(names);
        }

        public boolean isBesideRecordedEvent() {
            return isLaterDelivery() || !conflicts.isEmpty();
        }

        /** The rejections to explain. Consumers that give the same explanation share one. */
        public List<OpenRejection> reasons() {
            Map<Violation, OpenRejection> byViolation = new LinkedHashMap<>();
            rejections.forEach(open -> byViolation.putIfAbsent(open.why, open));
            return List.copyOf(byViolation.values());
        }

        public boolean isProvidersConflict() {
            return rejections.stream().anyMatch(OpenRejection::isProvidersConflict);
        }

        /**
         * The rejections whose replay can help. Each needs its own, because a replay skips the other consumers here.
         */
        public List<OpenRejection> replayable() {
            return rejections.stream().filter(OpenRejection::mayReplay).toList();
        }

        /** The text of a button that concerns only one consumer, such as "Dismiss for billing". */
        public String label(String action, OpenRejection open) {
            String consumer = open.rejection.consumer();
            return consumer == null ? action : action + " for " + consumer;
        }

        private boolean isLaterDelivery() {
            return rejections.stream().anyMatch(OpenRejection::isLaterDelivery);
        }

        private String consumers() {
            return TextFormatter.list(rejections.stream()
                    .flatMap(open -> Stream.ofNullable(open.rejection.consumer()))
                    .distinct()
                    .toList());
        }
    }
}

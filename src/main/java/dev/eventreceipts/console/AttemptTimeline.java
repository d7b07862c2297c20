package dev.eventreceipts.console;

import dev.eventreceipts.console.EventTimeline.Step;
import dev.eventreceipts.outbound.attempt.Failures;
import dev.eventreceipts.outbound.attempt.MessageState;
import dev.eventreceipts.outbound.outbox.OutboxMessage;
import dev.eventreceipts.outbound.outbox.OutboxMessage.PastAttempt;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;

/** Turns the attempts of a message into steps of its event's timeline. Equal failures in a row become one step. */
final class AttemptTimeline {

    private static final Pattern WORD = Pattern.compile("[\\w.:+-]++");

    private AttemptTimeline() {}

    /** Returns the steps, oldest first. No step is dated before the receipt, even if the clocks of instances differ. */
    static List<Step> of(OutboxMessage message, Instant recordedAt) {
        List<Step> steps = new ArrayList<>();
        boolean isRepaired = MessageState.FINISHED.contains(message.state());
        List<PastAttempt> newestFirst = message.history();
        for (List<PastAttempt> run : groupEqualFailures(newestFirst)) {
            PastAttempt newest = run.getFirst();
            isRepaired |= newest.delivered();
            Instant at = Collections.max(List.of(newest.at(), recordedAt));
            String millis = newest.millis() == null ? "" : String.format(Locale.US, " (%,d ms)", newest.millis());
            boolean namesTarget = newest.target() != null && message.mayHaveArrived();
            String target = namesTarget ? ", at the target " + newest.target() : "";
            String text = "%s%s: %s%s".formatted(message.consumer(), target, newest.result(), millis);
            String firstLine =
                    Failures.toOneLine(newest.answer().lines().findFirst().orElse(""));
            String note = firstLine.isEmpty() ? null : firstLine;
            if (newest.delivered()) {
                steps.addFirst(new Step(at, "delivered", "Delivered", "to " + text, note));
            } else {
                String style = isRepaired || newest.wasPostponed() ? "sent" : "rejected";
                String verb = newest.wasPostponed() ? "postponed in " : "failed in ";
                steps.addFirst(new Step(at, style, describeCount(run, newestFirst), verb + text, note));
            }
        }
        return steps;
    }

    /** A run that reaches the end of a full history may have had more attempts. */
    private static String describeCount(List<PastAttempt> run, List<PastAttempt> history) {
        boolean mayBeMore = history.size() == OutboxMessage.MAX_HISTORY && run.contains(history.getLast());
        return (mayBeMore ? "At least " : "") + TextFormatter.quantity(run.size(), "attempt");
    }

    private static List<List<PastAttempt>> groupEqualFailures(List<PastAttempt> attempts) {
        List<List<PastAttempt>> runs = new ArrayList<>();
        for (int i = 0; i < attempts.size(); i++) {
            if (i == 0 || !areEqualFailures(attempts.get(i - 1), attempts.get(i))) {
                runs.add(new ArrayList<>());
            }
            runs.getLast().add(attempts.get(i));
        }
        return runs;
    }

    /**
     * Whether two attempts have failed in the same way. Only the beginning of an earlier response is stored, so a
     * truncated response equals every response with the same beginning.
     */
    private static boolean areEqualFailures(PastAttempt newer, PastAttempt older) {
        if (newer.delivered()
                || older.delivered()
                || !newer.result().equals(older.result())
                || !Objects.equals(newer.target(), older.target())) {
            return false;
        }
        String first = withoutNumbers(newer.answer());
        String second = withoutNumbers(older.answer());
        return older.answer().endsWith(Failures.CUT_MARK)
                ? first.startsWith(second) || second.startsWith(first)
                : first.equals(second);
    }

    /**
     * Removes the words with digits, such as times and request ids, which differ between responses that say the same.
     * If the response was truncated, its last word is removed too, because it may be incomplete: a digit is appended to
     * it.
     */
    private static String withoutNumbers(String answer) {
        String wholeWords = answer.endsWith(Failures.CUT_MARK)
                ? answer.substring(0, answer.length() - Failures.CUT_MARK.length()) + "0"
                : answer;
        return WORD.matcher(wholeWords)
                .replaceAll(word -> word.group().chars().anyMatch(Character::isDigit) ? "" : "$0");
    }
}

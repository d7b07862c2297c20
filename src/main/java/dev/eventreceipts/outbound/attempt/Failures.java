package dev.eventreceipts.outbound.attempt;

import java.lang.reflect.UndeclaredThrowableException;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads exceptions, and shortens the texts of errors for the database and the log. */
public final class Failures {

    /** The most characters of a target's response body or of an exception that are stored. */
    public static final int MAX_ANSWER = 4_096;

    /** The most characters of a response body or exception that are logged, or kept for an older attempt. */
    public static final int MAX_SHORT_ANSWER = 200;

    /** Replaces the part of a text that is not stored. */
    public static final String CUT_MARK = " […]";

    /** Limits how many causes of an exception are followed, because they may form a cycle. */
    private static final int MAX_CAUSES = 100;

    private static final Pattern CONTROL_CHARACTER = Pattern.compile("\\p{Cntrl}");

    private Failures() {}

    /** Cuts a long answer in the middle, because an error often names its cause only at the end. */
    static String limitAnswer(String answer) {
        if (answer.length() <= MAX_ANSWER) {
            return answer;
        }
        int start = answer.length() - MAX_ANSWER / 3;
        String end = " " + answer.substring(Character.isLowSurrogate(answer.charAt(start)) ? start + 1 : start);
        return cut(answer, MAX_ANSWER - end.length()) + end;
    }

    /** Shortens a text for the log, and replaces control characters so that the text cannot forge a log line. */
    public static String toOneLine(String text) {
        return CONTROL_CHARACTER.matcher(cut(text, MAX_SHORT_ANSWER)).replaceAll(" ");
    }

    /** Limits a text to a number of characters, and marks where it is cut. */
    public static String cut(String text, int maxLength) {
        if (text.length() <= maxLength) {
            return text;
        }
        int end = maxLength - CUT_MARK.length();
        return text.substring(0, Character.isLowSurrogate(text.charAt(end)) ? end - 1 : end) + CUT_MARK;
    }

    public static Throwable findRootCause(Throwable failure) {
        return withCauses(failure).reduce(failure, (_, inner) -> inner);
    }

    /**
     * Returns what a handler has thrown. Its exception is wrapped once for its thread, and once more if it is checked.
     */
    public static Throwable unwrap(Throwable failure) {
        boolean isWrapper = failure instanceof ExecutionException || failure instanceof UndeclaredThrowableException;
        Throwable cause = failure.getCause();
        return isWrapper && cause != null ? unwrap(cause) : failure;
    }

    /** The exception and its causes, from the outermost to the root. */
    public static Stream<Throwable> withCauses(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES);
    }
}

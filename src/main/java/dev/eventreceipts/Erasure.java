package dev.eventreceipts;

import com.fasterxml.jackson.annotation.JsonValue;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.Assert;

/**
 * A background job that erases personal data, and its progress. It does not reveal the value that was searched for.
 *
 * @param id the id for {@link EventReceipts#findErasure}
 * @param state whether the erasure is running, or how it has ended
 * @param failure the cause of the failure; null unless the erasure has failed
 * @param counts what has been erased so far
 * @param operator who started the erasure; {@code application} for {@link EventReceipts#erase}
 * @param reason the reason that was given, with {@code [erased]} in place of the value that was searched for
 * @param createdAt when the erasure was requested
 * @param endedAt when the erasure ended; null while it is running
 */
public record Erasure(
        UUID id,
        State state,
        @Nullable String failure,
        Counts counts,
        String operator,
        String reason,
        Instant createdAt,
        @Nullable Instant endedAt) {

    /**
     * The state of an erasure. All states but {@link #RUNNING} are final. Data that has been erased is never restored.
     */
    public enum State {
        /** The erasure has not ended yet. */
        RUNNING,
        /** All matching data has been erased. */
        FINISHED,
        /** An operator stopped the erasure before it was finished. */
        CANCELLED,
        /** The erasure ended with an error; see {@link Erasure#failure()}. */
        FAILED;

        /** The name in lower case, as in the REST API. */
        @JsonValue
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * Selects the events to erase: by subject, by source and id, or by a search string. Create it with
     * {@link #bySubject}, {@link #byEvent} or {@link #byText}, and limit it with {@link #inSource}; the components that
     * are not used are null.
     *
     * @param subject the events' {@code subject}
     * @param source the events' {@code source}; null for all sources
     * @param id the event's {@code id}
     * @param text a string that the events contain
     */
    public record Scope(
            @Nullable String subject,
            @Nullable String source,
            @Nullable String id,
            @Nullable String text) {

        /**
         * Validates the scope.
         *
         * @throws IllegalArgumentException unless exactly one of the three criteria is given
         */
        public Scope {
            long named = Stream.of(subject, id, text).filter(Objects::nonNull).count();
            Assert.isTrue(
                    named == 1 && (id == null || source != null),
                    "Name either a subject, or the source and the id of an event, or a text.");
            Assert.isTrue(
                    Stream.of(subject, source, id).noneMatch(""::equals), "subject, source and id must not be empty.");
            Assert.isTrue(
                    text == null || (text.strip().length() >= 4 && text.length() <= 1_000),
                    "text must have 4 to 1,000 characters.");
        }

        /**
         * Selects all events with a subject.
         *
         * @param subject the events' {@code subject}, compared exactly
         * @return the scope
         */
        public static Scope bySubject(String subject) {
            return new Scope(subject, null, null, null);
        }

        /**
         * Selects one event.
         *
         * @param source the event's {@code source}, compared exactly
         * @param id the event's {@code id}, compared exactly
         * @return the scope
         */
        public static Scope byEvent(String source, String id) {
            return new Scope(null, source, id, null);
        }

        /**
         * Selects all events whose data, subject or extensions contain a string.
         *
         * @param text 4 to 1,000 characters, compared case-insensitively
         * @return the scope
         */
        public static Scope byText(String text) {
            return new Scope(null, null, null, text);
        }

        /**
         * Limits this scope to one source. Always do so if the subject or the string comes from an event, because its
         * sender could otherwise erase the events of other producers and tenants. Text that belongs to no source, such
         * as the reasons in the audit log, is then not redacted.
         *
         * @param source the events' {@code source}, compared exactly, such as {@link Receipt#source()}
         * @return the limited scope
         */
        public Scope inSource(String source) {
            return new Scope(subject, Objects.requireNonNull(source, "source"), id, text);
        }

        /** Omits the values, so that they do not appear in logs. */
        @Override
        public String toString() {
            return "Erasure.Scope";
        }
    }

    /**
     * What an erasure removes.
     *
     * @param events recorded events whose data is erased
     * @param undeliveredMessages outbox messages of these events that are dismissed, and therefore never delivered
     * @param rejections rejected inputs that are deleted
     * @param openRejections how many of these rejections were open, and could still have been replayed
     * @param quotes other occurrences of the string that are redacted: in targets' responses to other events, in
     *     reasons in the audit log, and in jobs
     */
    public record Counts(long events, long undeliveredMessages, long rejections, long openRejections, long quotes) {}

    /**
     * What an erasure would remove now.
     *
     * @param counts what the search has found
     * @param complete false if the search reached its time limit of about a second, so that the counts of events,
     *     rejections and quotes are lower bounds
     * @param undeliveredComplete whether the counts of undelivered messages and open rejections are totals. Their
     *     search has no time limit, and stops only after 100,000 unfinished messages or open rejections
     * @param examples up to ten of the recorded events
     */
    public record Preview(Counts counts, boolean complete, boolean undeliveredComplete, List<Example> examples) {}

    /**
     * An event that an erasure would remove. Each attribute is truncated to 1,000 characters.
     *
     * @param source the event's {@code source}
     * @param id the event's {@code id}
     * @param type the event's {@code type}
     * @param subject the event's {@code subject}
     */
    public record Example(
            @Nullable String source,
            @Nullable String id,
            @Nullable String type,
            @Nullable String subject) {}
}

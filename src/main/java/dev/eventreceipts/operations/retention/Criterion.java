package dev.eventreceipts.operations.retention;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.eventreceipts.Erasure;
import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.EventSummary;
import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.core.ledger.LedgerErasure.StoredEvent;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What an erasure searches for: a subject, an event's source and id, or a search string. The erasure's job stores the
 * criterion until the job ends. A search string is stored only as a hash. A subject and an id are stored as plain text,
 * because they are needed to look up their events in indexes.
 */
record Criterion(
        @Nullable String subject,
        @Nullable String source,
        @Nullable String id,
        @Nullable SearchText text) {

    static Criterion from(Erasure.Scope scope) {
        String text = scope.text();
        return new Criterion(scope.subject(), scope.source(), scope.id(), text == null ? null : SearchText.from(text));
    }

    /**
     * Whether the erasure is not limited to one source. Only such an erasure also searches free text that belongs to no
     * source, such as the audit log.
     */
    boolean coversAllSources() {
        return source == null;
    }

    boolean matches(StoredEvent event) {
        if (source != null && !source.equals(event.source())) {
            return false;
        }
        return text == null
                ? names(event.summary())
                : text.isIn(event.subject())
                        || text.isIn(event.extensions())
                        || text.isIn(event.data())
                        || text.isIn(event.recordKey())
                        || isInHeader(text, event.request());
    }

    /**
     * Whether a rejected input, or one event of a rejected batch, matches. If its attributes could not be read, a
     * subject, a source or an id matches wherever it appears in quotes.
     */
    boolean matches(Delivery input, EventSummary event) {
        if (source != null && !(event.source() == null ? isQuoted(source, input) : source.equals(event.source()))) {
            return false;
        }
        if (text != null) {
            return text.isIn(input.body()) || input.textsOutsideBody().anyMatch(value -> isInHeader(text, value));
        }
        if (event.source() != null || event.id() != null || event.subject() != null) {
            return names(event);
        }
        return isQuoted(subject != null ? subject : id, input);
    }

    /**
     * Whether this criterion names the source and id of the receipt's event. An erasure uses this to find the
     * rejections that the receipt has resolved, even if their inputs have another event id.
     */
    boolean namesEventOf(UUID receipt) {
        return source != null && id != null && Ids.lowest(source, id).equals(Ids.lowest(receipt));
    }

    /**
     * Searches a header both as text and as raw bytes, because the server decodes a header as one character per byte,
     * even if the header is UTF-8.
     */
    private static boolean isInHeader(SearchText text, @Nullable String value) {
        return value != null && (text.isIn(value) || text.isIn(value.getBytes(ISO_8859_1)));
    }

    boolean isIn(String freeText) {
        return text != null ? text.isIn(freeText) : asWord().matcher(freeText).find();
    }

    String redact(String freeText) {
        return text != null ? text.redact(freeText) : asWord().matcher(freeText).replaceAll(SearchText.ERASED);
    }

    private boolean names(EventSummary event) {
        return subject != null ? subject.equals(event.subject()) : Objects.equals(id, event.id());
    }

    private static boolean isQuoted(@Nullable String value, Delivery input) {
        return SearchText.from('"' + value + '"').isIn(input.body());
    }

    private Pattern asWord() {
        String value = Objects.requireNonNull(subject != null ? subject : id);
        return Pattern.compile("(?<!\\w)" + Pattern.quote(value) + "(?!\\w)");
    }
}

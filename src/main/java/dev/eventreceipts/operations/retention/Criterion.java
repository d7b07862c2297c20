package dev.eventreceipts.operations.retention;

import dev.eventreceipts.Erasure;
import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.EventSummary;
import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.core.ledger.LedgerErasure.StoredEvent;
import java.util.Objects;
import java.util.UUID;
import java.util.function.BiPredicate;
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
        String request = event.request();
        return text == null
                ? names(event.summary())
                : text.isIn(event.subject())
                        || text.isIn(event.extensions())
                        || text.isIn(event.datacontenttype())
                        || text.isIn(event.tracestate())
                        || text.isIn(event.data())
                        || text.isIn(event.recordKey())
                        || (request != null && text.isInHeader(request, new LimitedInflater(request.length())));
    }

    /**
     * Returns a test of whether a rejected input, or one event of a rejected batch, matches. If its attributes could
     * not be read, a subject, a source or an id matches wherever it appears in quotes.
     *
     * @param stored the rejection's whole input. All events that one test gets share its limit for decompression
     */
    BiPredicate<Delivery, EventSummary> newMatcher(Delivery stored) {
        var forSource = new LimitedInflater(stored.size());
        var inflater = new LimitedInflater(stored.size());
        return (input, event) -> isInSource(input, event, forSource) && matches(input, event, inflater);
    }

    private boolean isInSource(Delivery input, EventSummary event, LimitedInflater inflater) {
        return source == null
                || (event.source() == null ? isQuoted(source, input, inflater) : source.equals(event.source()));
    }

    private boolean matches(Delivery input, EventSummary event, LimitedInflater inflater) {
        if (text != null) {
            return text.isIn(input.body(), inflater)
                    || input.textsOutsideBody().anyMatch(value -> text.isInHeader(value, inflater));
        }
        if (event.source() != null || event.id() != null || event.subject() != null) {
            return names(event);
        }
        return isQuoted(subject != null ? subject : id, input, inflater);
    }

    /**
     * Whether this criterion names the source and id of the receipt's event. An erasure uses this to find the
     * rejections that the receipt has resolved, even if their inputs have another event id.
     */
    boolean namesEventOf(UUID receipt) {
        return source != null && id != null && Ids.lowest(source, id).equals(Ids.lowest(receipt));
    }

    boolean isIn(String freeText) {
        return text != null
                ? text.isIn(freeText) || !text.redactUnquoted(freeText).equals(freeText)
                : asWord().matcher(freeText).find();
    }

    String redact(String freeText) {
        return text != null
                ? text.redactUnquoted(text.redact(freeText))
                : asWord().matcher(freeText).replaceAll(SearchText.ERASED);
    }

    private boolean names(EventSummary event) {
        return subject != null ? subject.equals(event.subject()) : Objects.equals(id, event.id());
    }

    private static boolean isQuoted(@Nullable String value, Delivery input, LimitedInflater inflater) {
        return SearchText.from('"' + value + '"').isIn(input.body(), inflater);
    }

    private Pattern asWord() {
        String value = Objects.requireNonNull(subject != null ? subject : id);
        return Pattern.compile("(?<!\\w)" + Pattern.quote(value) + "(?!\\w)");
    }
}

package dev.eventreceipts.core.provider;

import dev.eventreceipts.core.provider.Reference.Kind;
import dev.eventreceipts.core.provider.Template.Placeholder;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Makes sure that signed text splits into its values in one way only. A signature of {@code {id}.{time}.{body}} stays
 * valid if the beginning of the body moves into the id, and the rest of the body is then another event (Standard
 * Webhooks 1.0.0, "Signature scheme"). So only one value, the free text, may contain the separators.
 */
final class SignedText {

    /** The punctuation of JSON and forms. A value that touches the body without a separator must not contain it. */
    private static final Pattern PART_OF_BODY = Pattern.compile("[{}\\[\\]\"&]");

    /**
     * The characters that can end a timestamp. A body that follows one directly must not begin with them: a time in
     * milliseconds stays valid as seconds if its last three digits move into the body.
     */
    private static final Pattern END_OF_TIME = Pattern.compile("[0-9Zz.+-]");

    private static final Template URL = Template.valueOf("{url}");
    private static final Template BODY = Template.valueOf("{body}");

    private SignedText() {}

    /**
     * Finds a value in the signed text that an attacker could have changed without breaking the signature. Either text
     * may have moved into it from the adjacent value, or it is a JSON object or array, which is not signed.
     *
     * @return its placeholder; null if there is none
     */
    static @Nullable String ambiguousPlaceholder(SignatureScheme scheme, IncomingWebhook request) {
        Template content = scheme.content();
        List<Placeholder> values = content.placeholders();
        int free = values.stream().map(Placeholder::text).toList().indexOf(scheme.freeText());
        free = free < 0 ? values.size() - 1 : free;
        for (int i = 0; i < values.size(); i++) {
            Placeholder value = values.get(i);
            boolean touchesBody = i + 1 < values.size()
                    && values.get(i + 1).is(Kind.BODY)
                    && content.textBefore(i + 1).isEmpty();
            boolean isAmbiguous;
            if (value.is(Kind.URL)) {
                isAmbiguous = touchesBody && mayShareQuery(request);
            } else if (i == free) {
                isAmbiguous = false;
            } else if (isTimestamp(scheme, value)) {
                isAmbiguous = touchesBody && continuesTime(request);
            } else { // The value must not contain the separator on the side that faces the free-text placeholder.
                String text = ByteStrings.decode(Objects.toString(value.fill(request::value), ""));
                isAmbiguous = contains(text, content.textBefore(i < free ? i + 1 : i));
            }
            if (isAmbiguous || isContainer(value, request)) {
                return value.text();
            }
        }
        return null;
    }

    private static boolean isTimestamp(SignatureScheme scheme, Placeholder value) {
        return scheme.timestamp() != null
                && value.text().equals(scheme.timestamp().toString());
    }

    /**
     * Whether a placeholder points to a JSON object or array. Such a value is signed as an empty string, so anybody
     * could change its content.
     */
    private static boolean isContainer(Placeholder value, IncomingWebhook request) {
        return Reference.pointers(value.alternatives())
                .anyMatch(pointer -> request.json().at(pointer).isContainer());
    }

    /**
     * Whether text could have moved between the URL's query, which the sender chooses, and the body that follows it.
     * The end of the query is certain only if the body begins with a bracket and the URL contains none.
     */
    private static boolean mayShareQuery(IncomingWebhook request) {
        String url = Objects.toString(request.text(URL), "");
        String body = Objects.toString(request.text(BODY), "");
        boolean endsAtBracket =
                (body.startsWith("{") || body.startsWith("[")) && !url.contains("{") && !url.contains("[");
        return (url.contains("?") || body.startsWith("?")) && !endsAtBracket;
    }

    private static boolean continuesTime(IncomingWebhook request) {
        return END_OF_TIME.matcher(Objects.toString(request.text(BODY), "")).lookingAt();
    }

    private static boolean contains(String value, String separator) {
        return separator.isEmpty() ? PART_OF_BODY.matcher(value).find() : value.contains(separator);
    }
}

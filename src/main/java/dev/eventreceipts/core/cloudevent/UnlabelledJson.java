package dev.eventreceipts.core.cloudevent;

import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * JSON whose media type says nothing about its format. Dapr labels a raw payload {@code application/octet-stream}, and
 * its outbox says {@code text/plain}. Such data is stored and hashed as bytes, and parsed only to read its fields. An
 * instance keeps the tree of one event, so that all consumers share it.
 */
public final class UnlabelledJson {

    private static final Set<String> MEDIA_TYPES = Set.of("application/octet-stream", "text/plain");

    private static final Pattern OTHER_CHARSET = Pattern.compile("(?i);\\s*charset=(?!\"?(utf-8|us-ascii)\\b)");

    private @Nullable JsonNode tree;

    /** Whether the event's data may be such JSON. */
    public static boolean mayBeIn(ValidEvent event) {
        return event.json().isMissingNode()
                && event.data() != null
                && event.datacontenttype() != null
                && !OTHER_CHARSET.matcher(event.datacontenttype()).find()
                && MEDIA_TYPES.contains(Objects.toString(AttributeSyntax.parseMediaType(event.datacontenttype())));
    }

    /** The event's data as JSON, labelled or not; a missing node if it is neither. */
    public static JsonNode read(ValidEvent event) {
        return mayBeIn(event) ? event.unlabelled().parseOnce(Objects.requireNonNull(event.data())) : event.json();
    }

    private synchronized JsonNode parseOnce(byte[] data) {
        if (tree == null) {
            tree = Objects.requireNonNullElse(StrictJson.parseCloudEvent(data), MissingNode.getInstance());
        }
        return tree;
    }

    /** The tree follows from the data, so it tells no two events apart. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof UnlabelledJson;
    }

    @Override
    public int hashCode() {
        return 0;
    }
}

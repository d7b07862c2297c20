package dev.eventreceipts.support.web;

import jakarta.servlet.http.HttpServletRequest;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;
import org.springframework.web.util.UriUtils;

/** Links that a client can follow, also under a context path and behind a proxy that adds a prefix. */
public final class Links {

    /** The name of the attribute of a request that has the receiver's path after the application's context path. */
    public static final String RECEIVER_PATH = Links.class.getName() + ".receiverPath";

    private Links() {}

    /**
     * The path with the prefix of the current request.
     *
     * @param path starts with a slash
     */
    public static String to(String path) {
        return RequestContextHolder.getRequestAttributes() instanceof ServletRequestAttributes attributes
                ? attributes.getRequest().getContextPath() + path
                : path;
    }

    /** Like {@link #to}, for a client that reaches the application directly. */
    public static String withoutProxy(String path) {
        HttpServletRequest request =
                ((ServletRequestAttributes) RequestContextHolder.currentRequestAttributes()).getRequest();
        return request.getServletContext().getContextPath() + request.getAttribute(RECEIVER_PATH) + path;
    }

    /** Leaves out null values. Colons stay as they are, so that times stay readable. */
    public static String toQuery(Map<String, ? extends @Nullable Object> parameters) {
        return parameters.entrySet().stream()
                .filter(entry -> entry.getValue() != null)
                .map(entry -> entry.getKey() + "="
                        + UriUtils.encode(String.valueOf(entry.getValue()), StandardCharsets.UTF_8)
                                .replace("%3A", ":"))
                .collect(Collectors.joining("&"));
    }

    /** The URL of everything about one event. */
    public static String toEvent(String source, String id) {
        return to("/event-history?source=" + UriUtils.encode(source, StandardCharsets.UTF_8) + "&id="
                + UriUtils.encode(id, StandardCharsets.UTF_8));
    }
}

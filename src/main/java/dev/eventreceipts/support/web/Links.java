package dev.eventreceipts.support.web;

import java.nio.charset.StandardCharsets;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;
import org.springframework.web.util.UriUtils;

/** Links that a client can follow, also under a context path and behind a proxy that adds a prefix. */
public final class Links {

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

    /** The URL of everything about one event. */
    public static String toEvent(String source, String id) {
        return to("/event-history?source=" + UriUtils.encode(source, StandardCharsets.UTF_8) + "&id="
                + UriUtils.encode(id, StandardCharsets.UTF_8));
    }
}

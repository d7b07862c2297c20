package dev.eventreceipts.support.host;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.Assert;

/**
 * The receiver's path in the application, and which of its parts are enabled.
 *
 * @param enabled whether the application starts the receiver
 * @param path the prefix of all the receiver's URLs; empty in the standalone program
 * @param console whether the console is enabled. The default is {@code true} if the application has Thymeleaf
 * @param apiDescription whether the OpenAPI description is served. The default is {@code true} if the application has
 *     springdoc
 * @param connectInTests whether a test may reach all configured URLs and topics, and not only the addresses that it
 *     sets itself
 */
@ConfigurationProperties("event-receipts")
public record HostProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue("/event-receipts") String path,
        @Nullable Boolean console,
        @Nullable Boolean apiDescription,
        @DefaultValue("false") boolean connectInTests) {

    public HostProperties {
        Dependency.THYMELEAF.requireIf(Boolean.TRUE.equals(console), "console");
        path = path.replaceFirst("/$", "");
        Assert.isTrue(path.matches("(/[\\w.~-]+)*"), "path must be empty or a path, such as /event-receipts");
    }
}

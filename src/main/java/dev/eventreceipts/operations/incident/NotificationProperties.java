package dev.eventreceipts.operations.incident;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.util.Assert;

/**
 * The link in notifications about incidents.
 *
 * @param consoleUrl the URL at which operators open the console, such as {@code https://receipts.example/console}
 */
@ConfigurationProperties("event-receipts")
public record NotificationProperties(@Nullable String consoleUrl) {

    public NotificationProperties {
        Assert.isTrue(
                consoleUrl == null || consoleUrl.matches("https?://\\S+"),
                "event-receipts.console-url must be a URL, such as https://receipts.example/console");
    }
}

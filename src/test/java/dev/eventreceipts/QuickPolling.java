package dev.eventreceipts;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Makes {@code await()} look at once, and then at growing intervals. By default it begins with a pause of 100 ms, and
 * the tests wait hundreds of times. JUnit finds this class in {@code META-INF/services}.
 */
public final class QuickPolling implements BeforeAllCallback {

    @Override
    public void beforeAll(ExtensionContext context) {
        Awaitility.setDefaultPollInterval((polls, previous) -> Duration.ofMillis(Math.min(10L * polls, 100)));
    }
}

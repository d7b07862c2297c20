package dev.eventreceipts.operations.replay;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings for automatic replays.
 *
 * @param replayOnDeployment whether rejected events are replayed automatically once a deployed listener accepts them;
 *     in tests, this is off unless you set it
 */
@ConfigurationProperties("event-receipts")
public record ReplayProperties(@DefaultValue("true") boolean replayOnDeployment) {}

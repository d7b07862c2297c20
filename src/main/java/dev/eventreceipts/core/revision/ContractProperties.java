package dev.eventreceipts.core.revision;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.Assert;

/**
 * Where the contracts are, and how long they outlive the instances that declare them.
 *
 * @param contracts the directory with one YAML file for each consumer, which may begin with {@code classpath:}. The
 *     default is {@code contracts}, or the sample contract in the standalone program if that directory does not exist
 * @param keepUndeclaredConsumers how long a consumer collects events, without sending them, if no running instance
 *     declares it. The default is {@code 10m}, and {@code 0s} with the embedded database and in tests
 * @param instanceTimeout how long an instance counts as running after its last heartbeat; at least 3s
 * @param removedListeners the ids of the listeners and contract files that this release has removed. Startup then does
 *     not mistake a new listener of the same events for one of them
 */
@ConfigurationProperties("event-receipts")
public record ContractProperties(
        @Nullable String contracts,
        @Nullable Duration keepUndeclaredConsumers,
        @DefaultValue("10s") Duration instanceTimeout,
        @DefaultValue List<String> removedListeners) {

    public ContractProperties {
        Assert.isTrue(instanceTimeout.toSeconds() >= 3, "instance-timeout must be at least 3s");
    }
}

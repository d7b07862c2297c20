package dev.eventreceipts.contract;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * Where the contracts are, and who may change them.
 *
 * @param contracts the directory with one YAML file for each consumer; may begin with classpath:. Without this setting
 *     it is the directory "contracts" where the receiver starts. If there is none, the standalone program has a sample
 *     contract, and an application has no contract
 * @param contractsEditable whether the console and {@code PUT /consumers/{id}} write contract files. By default only
 *     with the embedded database; several receivers must share the directory
 */
@ConfigurationProperties("event-receipts")
public record ContractProperties(
        @Nullable String contracts, @Nullable Boolean contractsEditable) {}

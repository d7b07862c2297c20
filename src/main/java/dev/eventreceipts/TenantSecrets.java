package dev.eventreceipts;

import java.util.List;

/**
 * Finds the secrets of customers who bring their own accounts at a provider. Declare it as a Spring bean, and set
 * {@code event-receipts.producers.<name>.tenants=true}. Each customer gives the provider the address
 * {@code /webhooks/<producer>/<tenant>}.
 *
 * <p>Several threads call it at the same time, for each request and before that is verified. So it must be fast, and
 * strangers choose its argument.
 */
@FunctionalInterface
public interface TenantSecrets {

    /**
     * Finds what a tenant's webhooks may be signed with. If this throws, the provider gets 503 and can try again.
     *
     * @param producer its name in {@code event-receipts.producers}
     * @param tenant up to 100 ASCII letters, digits, dots, hyphens and underscores. Compare it exactly: each spelling
     *     is a source of its own
     * @return the valid secrets or public keys, written as in {@code secrets}; empty for an unknown tenant
     */
    List<String> findSecrets(String producer, String tenant);
}

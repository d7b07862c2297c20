package dev.eventreceipts.core.producer;

import dev.eventreceipts.TenantSecrets;
import dev.eventreceipts.support.host.Buckets;
import dev.eventreceipts.support.host.Host;
import dev.eventreceipts.support.host.InvalidSetupException;
import dev.eventreceipts.support.security.AuthenticationMetrics;
import io.github.bucket4j.Bucket;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.stereotype.Component;
import org.springframework.util.Assert;

/**
 * Finds the secrets of a provider: its own in the configuration, and those of its tenants in the application's
 * {@link TenantSecrets} bean. Nothing is cached, so a tenant's secret is invalid as soon as the application removes it.
 */
@Component
public class ProviderSecretResolver {

    /**
     * Thrown if the application's {@link TenantSecrets} bean fails. The bean's exception is logged, and is not attached
     * as the cause.
     */
    public static final class UnavailableException extends RuntimeException {

        private static final long serialVersionUID = 1L;

        private UnavailableException() {
            super("The application cannot look up the secrets now.");
        }
    }

    /** Matches valid tenant names, which need no encoding in a URL or a source. */
    private static final Pattern TENANT_NAME = Pattern.compile("\\w[\\w.-]{0,99}");

    private static final Logger log = LoggerFactory.getLogger(ProviderSecretResolver.class);

    /** Resolved on first use, because the bean may depend on the receiver. */
    private final ObjectProvider<TenantSecrets> tenantSecrets;

    private final MeterRegistry metrics;

    private final Bucket loggedFailures = oncePerMinute();
    private final Bucket loggedInvalidSecrets = oncePerMinute();

    ProviderSecretResolver(ProducerRegistry producers, Host host, MeterRegistry metrics) {
        this.tenantSecrets = host.context().getBeanProvider(TenantSecrets.class);
        this.metrics = metrics;
        for (Provider provider : producers.providers()) {
            if (provider.hasTenants() && host.context().getBeanNamesForType(TenantSecrets.class).length != 1) {
                throw new InvalidSetupException("event-receipts.producers." + provider.name()
                        + ".tenants needs exactly one bean of the type TenantSecrets in your application");
            }
        }
    }

    /**
     * Returns the valid secrets of a provider or of one of its tenants. Call this method outside a transaction, because
     * it may call the application.
     *
     * @param tenant null for the provider's own secrets
     * @return empty if the tenant is unknown, or has no valid secret
     * @throws UnavailableException if the application's bean fails
     */
    public List<String> find(Provider provider, @Nullable String tenant) {
        if (tenant == null) {
            return provider.secrets();
        }
        if (!provider.hasTenants() || !TENANT_NAME.matcher(tenant).matches()) {
            return List.of();
        }
        try {
            List<String> secrets = Objects.requireNonNullElse(
                    tenantSecrets.getObject().findSecrets(provider.name(), tenant), List.of());
            return secrets.stream()
                    .map(secret -> Objects.toString(secret, "").strip())
                    .filter(secret -> isValid(provider, tenant, secret))
                    .toList();
        } catch (Exception e) { // A bean in Kotlin may throw a checked exception.
            AuthenticationMetrics.countFailure(metrics, provider.name(), "secrets-unavailable");
            if (loggedFailures.tryConsume(1)) {
                log.error("TenantSecrets fails for {}/{}, so its webhooks are answered 503", provider, tenant, e);
            }
            throw new UnavailableException();
        }
    }

    /**
     * Whether a tenant's secret passes the same checks as a configured secret. An invalid secret is logged and ignored,
     * and the tenant's other secrets remain valid.
     */
    private boolean isValid(Provider provider, String tenant, String secret) {
        try {
            Assert.hasLength(secret, "the secret is null or empty");
            provider.definition().checkSettings(List.of(secret), provider.url());
            return true;
        } catch (IllegalArgumentException e) {
            if (loggedInvalidSecrets.tryConsume(1)) {
                log.warn(
                        "A secret that TenantSecrets returns for {}/{} is ignored, so webhooks that are signed with it are answered 401: {}",
                        provider,
                        tenant,
                        e.getMessage());
            }
            return false;
        }
    }

    /** Creates a rate limit for log entries, so that unauthenticated requests cannot flood the log. */
    private static Bucket oncePerMinute() {
        return Buckets.refilledGradually(1, 1);
    }
}

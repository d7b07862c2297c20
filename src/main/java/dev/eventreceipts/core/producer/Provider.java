package dev.eventreceipts.core.producer;

import dev.eventreceipts.core.provider.ProviderDefinition;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A producer such as Stripe, which sends webhooks in its own format to {@code /webhooks/<name>}. In all methods, the
 * tenant {@code null} stands for the provider's own URL.
 *
 * @param secrets the secrets for the provider's own URL. {@link ProviderSecretResolver} also finds those of tenants
 * @param path a second path for its webhooks, which need not be below {@code event-receipts.path}
 */
public record Provider(
        String name,
        List<String> sources,
        HttpAccess access,
        @Nullable Duration expectEvery,
        ProviderDefinition definition,
        List<String> secrets,
        @Nullable String path,
        @Nullable String url,
        @Nullable String verifyToken,
        @Nullable String forwardTo,
        boolean hasTenants,
        boolean isInProcess)
        implements Producer {

    /** A provider's default source is this prefix, followed by its name. */
    public static final String SOURCE_PREFIX = "urn:webhook:";

    /** Matches the end of a URL's path, with its trailing slash if it has one. */
    private static final Pattern END_OF_PATH = Pattern.compile("/?(?=\\?|$)");

    @Override
    public boolean maySend(String source) {
        return Producer.super.maySend(source) || findTenant(source).isPresent();
    }

    @Override
    public boolean hasCredentials() {
        return access.needsToken() || !secrets.isEmpty() || hasTenants;
    }

    /** The {@code source} of a tenant's events. */
    public String sourceOf(@Nullable String tenant) {
        return tenant == null ? sources.getFirst() : sources.getFirst() + "/" + tenant;
    }

    /** The tenant that a source belongs to; empty for the provider's own source, and for those of other producers. */
    public Optional<String> findTenant(String source) {
        String prefix = sourceOf("");
        return source.startsWith(prefix) ? Optional.of(source.substring(prefix.length())) : Optional.empty();
    }

    /** The URL that the provider includes in its signature, if any. A tenant's name is appended to the path. */
    public @Nullable String urlOf(@Nullable String tenant) {
        return url == null || tenant == null
                ? url
                : END_OF_PATH.matcher(url).replaceFirst(Matcher.quoteReplacement("/" + tenant));
    }

    /** The URL to which a tenant's webhooks are forwarded; null without {@code forward-to}. */
    public @Nullable String forwardUrlOf(@Nullable String tenant) {
        return forwardTo == null ? null : forwardTo.replace("{tenant}", Objects.toString(tenant, ""));
    }

    /** Omits the secrets. */
    @Override
    public String toString() {
        return name;
    }
}

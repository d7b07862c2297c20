package dev.eventreceipts.inbound.delivery;

import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.core.producer.Provider;
import dev.eventreceipts.support.host.Host;
import dev.eventreceipts.support.host.HostProperties;
import dev.eventreceipts.support.host.InvalidSetupException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;
import org.springframework.web.servlet.HandlerMapping;
import org.springframework.web.servlet.handler.AbstractUrlHandlerMapping;
import org.springframework.web.servlet.mvc.method.RequestMappingInfoHandlerMapping;

/**
 * The paths to which providers send their webhooks. A provider's own {@code path} is an alias of
 * {@code /webhooks/<name>}, so the same controller and the same limits apply to both. Like the application's mappings,
 * it is relative to the context path and the servlet path.
 */
@Component
public class WebhookPaths {

    private final List<Provider> withOwnPath;
    private final String receiverPath;
    private final Host host;

    WebhookPaths(ProducerRegistry producers, HostProperties properties, Host host) {
        this.withOwnPath = producers.providers().stream()
                .filter(provider -> provider.path() != null)
                .toList();
        this.receiverPath = properties.path();
        this.host = host;
    }

    /**
     * The URL to register at a provider.
     *
     * @param receiverUrl ends in {@code event-receipts.path}
     * @param tenant null for the provider's own URL
     */
    public String urlOf(Provider provider, String receiverUrl, @Nullable String tenant) {
        String url = provider.path() == null
                ? receiverUrl + standardPath(provider)
                : receiverUrl.substring(0, receiverUrl.length() - receiverPath.length()) + provider.path();
        return tenant == null ? url : url + "/" + tenant;
    }

    /** Like {@link #urlOf}, with a placeholder for the tenant if the provider has tenants. */
    public String describeUrl(Provider provider, String receiverUrl) {
        return urlOf(provider, receiverUrl, provider.hasTenants() ? "<tenant>" : null);
    }

    /**
     * Translates a provider's custom {@code path} to its standard path below {@code event-receipts.path}, for example
     * {@code /api/stripe} to {@code /webhooks/stripe}. Returns null for all other paths.
     */
    public @Nullable String resolveAlias(String path) {
        for (Provider provider : withOwnPath) {
            if (owns(provider, path)) {
                return standardPath(provider) + path.substring(ownPath(provider).length());
            }
        }
        return null;
    }

    /**
     * Whether the path is the provider's own path, or that of one of its tenants. Other paths below it, such as
     * {@code /api/stripe/checkout}, still belong to the application.
     */
    private static boolean owns(Provider provider, String path) {
        String own = ownPath(provider);
        return path.startsWith(own)
                && path.substring(own.length()).matches(provider.hasTenants() ? "(/[^/]+)?/?" : "/?");
    }

    /**
     * Fails startup if a provider's path would take requests away from something else. A more general pattern, such as
     * {@code /api/**}, is no clash, because Spring MVC prefers the exact path too.
     *
     * @param receiverRoots the paths below which the receiver answers all requests
     */
    public void requireNoClash(List<String> receiverRoots) {
        for (Provider provider : withOwnPath) {
            for (String root : receiverRoots) {
                if (owns(provider, root) || ownPath(provider).startsWith(root + "/")) {
                    throw clash(
                            provider,
                            "the receiver's own addresses below " + root,
                            "Choose another path, or move the receiver's addresses with event-receipts.path.");
                }
            }
            for (Provider other : withOwnPath) {
                if (!other.equals(provider) && owns(provider, ownPath(other))) {
                    throw clash(
                            provider,
                            "the path %s of the producer %s".formatted(other.path(), other),
                            "Give each producer a path of its own. One producer may have several secrets.");
                }
            }
            host.context()
                    .getBeansOfType(HandlerMapping.class)
                    .values()
                    .forEach(mapping -> requireUnmapped(provider, mapping));
        }
    }

    private static void requireUnmapped(Provider provider, HandlerMapping mappings) {
        if (mappings instanceof RequestMappingInfoHandlerMapping methods) {
            methods.getHandlerMethods()
                    .forEach((mapping, method) ->
                            mapping.getPatternValues().forEach(pattern -> requireUnmapped(provider, pattern, method)));
        } else if (mappings instanceof AbstractUrlHandlerMapping urls) {
            urls.getHandlerMap().forEach((pattern, handler) -> requireUnmapped(provider, pattern, handler));
        }
    }

    private static void requireUnmapped(Provider provider, String pattern, Object handler) {
        if (owns(provider, pattern)) {
            throw clash(
                    provider,
                    "the application's mapping %s of %s, which would get no more requests".formatted(pattern, handler),
                    "Remove that mapping, or choose another path for it or for the producer.");
        }
    }

    private static InvalidSetupException clash(Provider provider, String other, String fix) {
        return new InvalidSetupException(
                "event-receipts.producers.%s.path is %s%s, and clashes with %s."
                        .formatted(
                                provider,
                                provider.path(),
                                provider.hasTenants() ? " with tenants below it" : "",
                                other),
                fix);
    }

    private static String ownPath(Provider provider) {
        return Objects.requireNonNull(provider.path());
    }

    private static String standardPath(Provider provider) {
        return "/webhooks/" + provider.name();
    }
}

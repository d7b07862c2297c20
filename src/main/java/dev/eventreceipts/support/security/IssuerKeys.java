package dev.eventreceipts.support.security;

import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.jwk.source.JWKSourceBuilder;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jose.util.DefaultResourceRetriever;
import com.nimbusds.jose.util.Resource;
import com.nimbusds.jose.util.ResourceRetriever;
import dev.eventreceipts.support.web.LogLimit;
import java.io.IOException;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.text.ParseException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.log.LogFormatUtils;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The public keys of an OpenID issuer. They are downloaded on first use and when a token names an unknown key. The last
 * downloaded keys remain in use while the issuer is unreachable.
 */
final class IssuerKeys implements JWKSource<SecurityContext> {

    private static final Logger log = LoggerFactory.getLogger(IssuerKeys.class);

    private static final int TIMEOUT_MILLIS = 2_000;

    /** At most two downloads happen in this interval, because anybody can send a token that names an unknown key. */
    private static final int RELOAD_MILLIS = 5_000;

    private final ResourceRetriever http = new DefaultResourceRetriever(TIMEOUT_MILLIS, TIMEOUT_MILLIS, 1 << 20);
    private final LogLimit logLimit = new LogLimit();
    private final JWKSource<SecurityContext> cache;

    /** The cache hides a failure by returning the keys that it had before. */
    private volatile boolean hasLastDownloadFailed;

    IssuerKeys(String issuer) throws MalformedURLException {
        this.cache = JWKSourceBuilder.create(configurationOf(issuer).toURL(), this::download)
                .refreshAheadCache(false)
                .rateLimited(RELOAD_MILLIS)
                .outageTolerantForever()
                .build();
    }

    /** The URL of the issuer's configuration (OpenID Connect Discovery 1.0 section 4). */
    static URI configurationOf(String issuer) {
        return URI.create(issuer.replaceFirst("/?$", "/.well-known/openid-configuration"));
    }

    /**
     * Returns the keys that fit a token. An empty list means that the issuer has no such key.
     *
     * @throws KeySourceException if no known key fits, and the issuer cannot be asked now whether it has a new one
     */
    @Override
    public List<JWK> get(JWKSelector selector, @Nullable SecurityContext context) throws KeySourceException {
        List<JWK> found = cache.get(selector, context);
        if (found.isEmpty() && hasLastDownloadFailed) {
            throw new KeySourceException("The issuer may have a new key");
        }
        return found;
    }

    boolean hasLastDownloadFailed() {
        return hasLastDownloadFailed;
    }

    /** Reads the URL of the keys from the issuer's configuration, and downloads them. */
    private Resource download(URL configuration) throws IOException {
        try {
            JsonNode settings = JsonMapper.shared()
                    .readTree(http.retrieveResource(configuration).getContent());
            Resource keys = http.retrieveResource(
                    URI.create(settings.path("jwks_uri").asString()).toURL());
            JWKSet.parse(keys.getContent()); // Fails if the issuer sends a maintenance page instead.
            hasLastDownloadFailed = false;
            return keys;
        } catch (IOException | ParseException | RuntimeException e) {
            hasLastDownloadFailed = true;
            if (logLimit.tryAcquire()) {
                log.warn(
                        "The keys of the token issuer at {} cannot be loaded, so requests whose key is not yet known get 503: {}",
                        configuration,
                        LogFormatUtils.formatValue(e, 300, true));
            }
            throw new IOException(e);
        }
    }
}

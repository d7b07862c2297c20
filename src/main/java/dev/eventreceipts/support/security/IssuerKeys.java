package dev.eventreceipts.support.security;

import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.jwk.source.JWKSourceBuilder;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jose.util.DefaultResourceRetriever;
import com.nimbusds.jose.util.Resource;
import com.nimbusds.jose.util.ResourceRetriever;
import java.io.IOException;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The public keys of an OpenID issuer. They are downloaded on first use and when a token names an unknown key. The last
 * downloaded keys remain in use while the issuer is unreachable.
 */
final class IssuerKeys implements JWKSource<SecurityContext> {

    private static final int TIMEOUT_MILLIS = 2_000;

    /** At most two downloads happen in this interval, because anybody can send a token that names an unknown key. */
    private static final int RELOAD_MILLIS = 5_000;

    private final ResourceRetriever http = new DefaultResourceRetriever(TIMEOUT_MILLIS, TIMEOUT_MILLIS, 1 << 20);
    private final JWKSource<SecurityContext> cache;

    /** Whether the last download has succeeded. The cache hides a failure by returning the keys that it had before. */
    private volatile boolean isUpToDate = true;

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
        if (found.isEmpty() && !isUpToDate) {
            throw new KeySourceException("The issuer may have a new key");
        }
        return found;
    }

    /** Reads the URL of the keys from the issuer's configuration, and downloads them. */
    private Resource download(URL configuration) throws IOException {
        isUpToDate = false;
        try {
            String keysUrl =
                    parse(http.retrieveResource(configuration)).path("jwks_uri").asString();
            Resource keys = http.retrieveResource(URI.create(keysUrl).toURL());
            isUpToDate = parse(keys).has("keys");
            return keys;
        } catch (JacksonException | IllegalArgumentException e) { // The issuer may send a maintenance page.
            throw new IOException(e);
        }
    }

    private static JsonNode parse(Resource response) {
        return JsonMapper.shared().readTree(response.getContent());
    }
}

package dev.eventreceipts.support.host;

import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

/** The optional dependencies, which an application adds only for the features that it uses. */
public enum Dependency {
    HTTP_CLIENT("httpclient5", "org.apache.hc.client5.http.classic.HttpClient"),
    KAFKA("spring-boot-starter-kafka", "org.springframework.kafka.core.ProducerFactory"),
    OAUTH2_CLIENT("spring-security-oauth2-client", "org.springframework.security.oauth2.client.OAuth2AuthorizedClient"),
    OAUTH2_RESOURCE_SERVER(
            "spring-security-oauth2-resource-server",
            "org.springframework.security.oauth2.server.resource.BearerTokenError"),
    THYMELEAF("org.thymeleaf:thymeleaf-spring6", "org.thymeleaf.spring6.SpringTemplateEngine");

    private final String artifact;
    private final String type;

    Dependency(String artifact, String type) {
        this.artifact = artifact;
        this.type = type;
    }

    /** @param key the setting that needs this dependency, with which the exception's message begins */
    public void require(String key) {
        Assert.isTrue(ClassUtils.isPresent(type, null), key + " needs the dependency " + artifact);
    }

    public void requireIf(boolean isSet, String key) {
        if (isSet) {
            require(key);
        }
    }
}

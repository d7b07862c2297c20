package com.acme;

import dev.eventreceipts.EventInterceptor;
import dev.eventreceipts.WebhookListener;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import java.util.Objects;
import org.hibernate.annotations.TenantId;
import org.hibernate.cfg.MultiTenancySettings;
import org.hibernate.context.spi.CurrentTenantIdentifierResolver;
import org.springframework.boot.hibernate.autoconfigure.HibernatePropertiesCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.stereotype.Service;

/** Stores each returned article under the tenant that its event names. */
@Service
class Returns {

    private final EntityManager entities;

    Returns(EntityManager entities) {
        this.entities = entities;
    }

    record Returned(String article) {}

    @WebhookListener(
            id = "store-returns",
            from = "warehouse",
            type = "com.acme.goods.returned",
            timeout = "${shop.returns.timeout}",
            concurrency = "2")
    void store(Returned returned) {
        ReturnedArticle row = new ReturnedArticle();
        row.article = returned.article();
        entities.persist(row);
    }

    @Entity(name = "returned_article")
    static class ReturnedArticle {

        @Id
        String article;

        @TenantId
        String tenant;
    }

    @Configuration(proxyBeanMethods = false)
    static class Tenants {

        private static final ThreadLocal<String> CURRENT_TENANT = new ThreadLocal<>();

        @Profile("!batches") // An interceptor needs a transaction for each event.
        @Bean
        EventInterceptor tenantOfEvent() {
            return (receipt, event, transaction) -> {
                if ("warehouse".equals(receipt.producer())) {
                    CURRENT_TENANT.set((String) event.getExtension("tenant"));
                }
                transaction.run();
            };
        }

        @Bean
        HibernatePropertiesCustomizer tenantResolver() {
            var resolver = new CurrentTenantIdentifierResolver<String>() {
                @Override
                public String resolveCurrentTenantIdentifier() {
                    return Objects.requireNonNullElse(CURRENT_TENANT.get(), "default");
                }

                @Override
                public boolean validateExistingCurrentSessions() {
                    return false;
                }
            };
            return properties -> properties.put(MultiTenancySettings.MULTI_TENANT_IDENTIFIER_RESOLVER, resolver);
        }
    }
}

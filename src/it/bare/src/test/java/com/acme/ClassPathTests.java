package com.acme;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.Parcel;
import dev.eventreceipts.support.database.JsonColumnMapper;
import io.github.bucket4j.Bucket;
import jakarta.persistence.EntityManager;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.hibernate.autoconfigure.HibernatePropertiesCustomizer;
import org.springframework.boot.persistence.autoconfigure.EntityScan;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.webmvc.test.autoconfigure.AutoConfigureMockMvc;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.transaction.annotation.Transactional;

/** The library's dependencies and the application's own do not disturb each other. */
@SpringBootTest("spring.jpa.hibernate.ddl-auto=create")
@AutoConfigureMockMvc
@Import(ClassPathTests.Entities.class)
class ClassPathTests {

    @EntityScan(basePackageClasses = Parcel.class)
    static class Entities {

        /** The Hibernate of Spring Boot 4.0 does not know Jackson 3, so it needs a mapper even without the library. */
        @Bean
        @ConditionalOnMissingClass("org.hibernate.type.format.jackson.Jackson3JsonFormatMapper")
        HibernatePropertiesCustomizer jsonMapperOfHibernate() {
            return settings -> settings.put("hibernate.type.json_format_mapper", new JsonColumnMapper());
        }
    }

    @Test
    @Transactional
    void jsonColumnStoresAnInstant(@Autowired EntityManager entities) {
        Parcel parcel = new Parcel();
        parcel.tracking = new Parcel.Tracking(Instant.parse("2026-01-02T03:04:05Z"));

        entities.persist(parcel);
        entities.flush();
        entities.clear();

        assertThat(entities.find(Parcel.class, parcel.id).tracking).isEqualTo(parcel.tracking);
    }

    @Test
    void passwordIsCheckedWithTheOlderBucket4jOfTheApplication(@Autowired MockMvcTester mvc) {
        assertThat(Bucket.class.getResource("Bucket.class")).asString().contains("bucket4j-core-8.1.0");

        assertThat(mvc.get().uri("/event-receipts/receipts").header("Authorization", "Basic YTpi"))
                .hasStatus(401);
    }
}

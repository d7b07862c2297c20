package dev.eventreceipts.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.OverridingClassLoader;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Spring Boot's DevTools loads the library once, and the application's classes in a new class loader for each start.
 * DevTools disables itself under JUnit, so this test does the same by hand.
 */
@Tag("slow")
@Tag("slowest")
class RestartIntegrationTests {

    private static final String SHOP = "dev.eventreceipts.autoconfigure.RestartedShop";

    @Test
    void applicationInAClassLoaderOfItsOwnDeliversBeforeAndAfterARestart() throws Exception {
        String database = PostgresServer.newDatabase();
        for (int start = 0; start < 2; start++) {
            ClassLoader loader = new OverridingClassLoader(getClass().getClassLoader()) {
                @Override
                protected boolean isEligibleForOverriding(String className) {
                    return className.startsWith(SHOP);
                }
            };
            try (var application = start(loader, database)) {
                int port = application.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
                ReceiverClient receiver = new ReceiverClient(port).below("/event-receipts");

                assertThat(receiver.binary(ReceiverClient.newId(), ReceiverClient.data(1, "paid"))
                                .status())
                        .isEqualTo(201);

                await().untilAsserted(() -> assertThat(application
                                .getBean(JdbcTemplate.class)
                                .queryForList(
                                        "select thread_loader from shipped where record_loader = ?",
                                        String.class,
                                        loader.toString()))
                        .containsExactly(loader.toString()));
                assertThat(receiver.get("/console").status()).isEqualTo(200);
            }
            await().untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet())
                    .filteredOn(thread -> loader.equals(thread.getContextClassLoader()))
                    .extracting(Thread::getName)
                    .noneMatch(name -> name.matches("(event-receipts|outbox|ledger).*")));
        }
    }

    private static ConfigurableApplicationContext start(ClassLoader loader, String database) throws Exception {
        var main = new FutureTask<>(() -> new SpringApplicationBuilder(loader.loadClass(SHOP))
                .properties("spring.config.name=none", "server.port=0", "logging.level.root=warn")
                .properties("spring.datasource.url=" + database, "spring.jpa.open-in-view=false")
                .properties("spring.jpa.properties.jakarta.persistence.validation.mode=none")
                .properties("event-receipts.trust-localhost=true")
                .run());
        Thread thread = new Thread(main, "restartedMain");
        thread.setContextClassLoader(loader);
        thread.start();
        return main.get();
    }
}

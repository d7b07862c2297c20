package dev.eventreceipts.core.producer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.eventreceipts.TenantSecrets;
import dev.eventreceipts.support.host.Host;
import dev.eventreceipts.support.host.InvalidSetupException;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.support.GenericApplicationContext;

@ExtendWith(OutputCaptureExtension.class)
class ProviderSecretResolverTests {

    @Test
    void invalidSecretsOfATenantAreIgnoredWithOneWarning(CapturedOutput log) {
        ProducerRegistry producers = TestProducers.of("stripe.tenants=true");
        try (var application = new GenericApplicationContext()) {
            TenantSecrets bean = (producer, tenant) -> Arrays.asList("whsec_7Hq", "whsec_", "x", "made-up-secret\n");
            application.registerBean(TenantSecrets.class, () -> bean);
            application.refresh();
            var secrets = new ProviderSecretResolver(producers, new Host(application), new SimpleMeterRegistry());

            assertThat(secrets.find(producers.providers().get(0), "acme")).containsExactly("made-up-secret");
            assertThat(log.getAll())
                    .containsOnlyOnce("stripe/acme")
                    .contains("easy to guess")
                    .doesNotContain("7Hq");
        }
    }

    @Test
    void tenantsWithoutTheBeanFailStartup() {
        ProducerRegistry producers = TestProducers.of("stripe.tenants=true");

        try (var application = new GenericApplicationContext()) {
            application.refresh();

            assertThatExceptionOfType(InvalidSetupException.class)
                    .isThrownBy(() ->
                            new ProviderSecretResolver(producers, new Host(application), new SimpleMeterRegistry()))
                    .withMessageContaining("producers.stripe.tenants needs exactly one bean of the type TenantSecrets");
        }
    }
}

package dev.eventreceipts.core.producer;

import dev.eventreceipts.autoconfigure.SettingsBinder;
import java.util.stream.Stream;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.mock.env.MockEnvironment;

/** Creates {@link ProducerRegistry} without a Spring context. */
public final class TestProducers {

    private TestProducers() {}

    /** @param settings below {@code event-receipts.producers}, such as {@code stripe.secrets=whsec_…} */
    public static ProducerRegistry of(String... settings) {
        var environment = new MockEnvironment();
        TestPropertyValues.of(Stream.of(settings).map(setting -> "event-receipts.producers." + setting))
                .applyTo(environment);
        return new ProducerRegistry(new SettingsBinder(environment).get(ProducerProperties.class));
    }
}

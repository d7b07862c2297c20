package dev.eventreceipts.core.provider;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.eventreceipts.core.provider.ProviderFile.Example;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

/** A forged request causes little work. The work is counted in allocated bytes, which do not depend on the load. */
class UnverifiedWorkTests {

    private static final Set<String> PARSED_FIRST = Set.of("adyen", "mailgun", "twilio");

    /** One example of each provider. */
    static Stream<Example> examples() {
        Set<String> seen = new HashSet<>();
        return KnownProvidersTests.webhooks().filter(example -> seen.add(example.provider()));
    }

    static Stream<Example> examplesOfProvidersThatSignBytes() {
        return examples().filter(example -> !PARSED_FIRST.contains(example.provider()));
    }

    /** The bodies of these providers have a lower size limit. */
    @Test
    void onlySignaturesInOrOfFieldsNeedAParsedBody() {
        assertThat(ProviderDefinition.knownProviders())
                .filteredOn(name -> ProviderDefinition.valueOf(name).parsesBeforeVerifying())
                .hasSameElementsAs(PARSED_FIRST);
    }

    @ForEachProvider
    @MethodSource("examplesOfProvidersThatSignBytes")
    void largeBodyIsOnlyCopiedBeforeItIsVerified(Example example) {
        assertThat(allocatedPerByte(example, "[" + "{},".repeat(30_000) + "{}]"))
                .isLessThan(20);
    }

    @Test
    void oddItemsAreNotParsedOneByOneBeforeTheyAreVerified() throws IOException {
        Example adyen = examples()
                .filter(example -> example.provider().equals("adyen"))
                .findFirst()
                .orElseThrow();

        assertThat(allocatedPerByte(adyen, "{\"notificationItems\":[" + "NaN,".repeat(30_000) + "1]}"))
                .isLessThan(30);
    }

    /** The first run is not counted, because it loads classes. */
    private static long allocatedPerByte(Example example, String body) {
        ProviderDefinition webhook = ProviderDefinition.valueOf(example.provider());
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        List<String> secrets = List.of(example.secret());
        long before = 0;
        for (IncomingWebhook request : List.of(example.request(body), example.request(body))) {
            before = threads.getCurrentThreadAllocatedBytes();
            webhook.isPing(request);
            webhook.answerVerification("POST", request, secrets, null, Instant.EPOCH);
            webhook.verifier().verify(request, secrets, Instant.EPOCH);
        }
        return (threads.getCurrentThreadAllocatedBytes() - before) / body.length();
    }
}

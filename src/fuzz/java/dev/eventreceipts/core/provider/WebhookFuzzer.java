package dev.eventreceipts.core.provider;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.eventreceipts.Corpus;
import dev.eventreceipts.core.cloudevent.CloudEventReader;
import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.EventRules;
import dev.eventreceipts.core.cloudevent.Header;
import dev.eventreceipts.core.contract.EventFuzzer;
import dev.eventreceipts.core.provider.ProviderFile.Example;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.springframework.util.CollectionUtils;
import tools.jackson.core.JsonPointer;

/**
 * No request makes the definition of a known provider throw. Events are also read from requests with a wrong signature:
 * a provider could sign any of them.
 */
public final class WebhookFuzzer {

    private static final EventRules RULES = new EventRules(
            new EventRules.Boundary("all", List.of("*")),
            false,
            false,
            new EventRules.SchemaVersion(JsonPointer.compile("/v"), "schemaversion"));

    private static final List<Example> EXAMPLES = new ArrayList<>();
    private static final Map<String, ProviderDefinition> PROVIDERS = new HashMap<>();

    private WebhookFuzzer() {}

    /** The first byte of an input chooses the example, whose provider and secret apply. */
    public static void fuzzerInitialize() throws IOException {
        List<String> inputs = new ArrayList<>();
        for (Example example : ProviderFile.selectedExamples().toList()) {
            var input = new StringBuilder().append((char) EXAMPLES.size());
            input.append("-\nQuery: ").append(Objects.toString(example.query(), ""));
            example.headers().forEach((name, value) -> input.append("\n" + name + ": " + value));
            inputs.add(input + "\n\n" + new String(example.body().getBytes(UTF_8), ISO_8859_1));
            EXAMPLES.add(example);
            PROVIDERS.computeIfAbsent(example.provider(), ProviderDefinition::valueOf);
        }
        Corpus.seed("webhooks", inputs);
    }

    public static void fuzzerTestOneInput(byte[] input) {
        Example example = EXAMPLES.get(input.length == 0 ? 0 : Byte.toUnsignedInt(input[0]) % EXAMPLES.size());
        ProviderDefinition webhook = PROVIDERS.get(example.provider());
        Delivery sent = Corpus.toRequest(input);
        Function<String, String> headers = name -> CollectionUtils.firstElement(sent.headers(name));
        var request = new IncomingWebhook(headers, headers.apply("Query"), example.url(), sent.body());
        List<String> secrets = List.of(example.secret());
        Instant now = Instant.ofEpochSecond(example.now());

        webhook.answerVerification(Objects.toString(example.method(), "POST"), request, secrets, null, now);
        if (webhook.signature() != null) {
            webhook.verifier().verify(request, secrets, now);
        }
        var reader =
                new CloudEventReader(RULES, Map.of("provider", event -> webhook.attributes("urn:a", event)), Set.of());
        List<String> names = sent.headers().stream().map(Header::name).toList();
        for (Delivery event : webhook.splitter().toDeliveries("provider", request, names)) {
            EventFuzzer.process(event, reader.read(event));
        }
    }
}

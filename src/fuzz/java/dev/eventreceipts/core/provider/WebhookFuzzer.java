package dev.eventreceipts.core.provider;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.eventreceipts.Corpus;
import dev.eventreceipts.core.cloudevent.CloudEventReader;
import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.EventRules;
import dev.eventreceipts.core.cloudevent.Header;
import dev.eventreceipts.core.contract.EventFuzzer;
import dev.eventreceipts.core.provider.KnownProvidersTests.Sample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.springframework.util.CollectionUtils;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.json.JsonMapper;

/**
 * No request makes the definition of a known provider throw. Events are also read from requests with a wrong signature:
 * a provider could sign any of them.
 */
public final class WebhookFuzzer {

    private static final EventRules RULES = new EventRules(
            new EventRules.Boundary("all", List.of("*")),
            false,
            false,
            new EventRules.SchemaVersion(JsonPointer.compile("/v")));

    private static final List<Sample> SAMPLES = new ArrayList<>();
    private static final Map<String, ProviderDefinition> PROVIDERS = new HashMap<>();

    private WebhookFuzzer() {}

    /** The first byte of an input chooses the sample, whose provider and secret apply. */
    public static void fuzzerInitialize() throws IOException {
        List<String> inputs = new ArrayList<>();
        for (String line : Files.readAllLines(Path.of("src/test/resources/webhooks.jsonl"))) {
            Sample sample = JsonMapper.shared().readValue(line, Sample.class);
            var input = new StringBuilder().append((char) SAMPLES.size());
            input.append("-\nQuery: ").append(Objects.toString(sample.query(), ""));
            sample.headers().forEach((name, value) -> input.append("\n" + name + ": " + value));
            inputs.add(input + "\n\n" + new String(sample.body().getBytes(UTF_8), ISO_8859_1));
            SAMPLES.add(sample);
            PROVIDERS.computeIfAbsent(sample.provider(), ProviderDefinition::valueOf);
        }
        Corpus.seed("webhooks", inputs);
    }

    public static void fuzzerTestOneInput(byte[] input) {
        Sample sample = SAMPLES.get(input.length == 0 ? 0 : Byte.toUnsignedInt(input[0]) % SAMPLES.size());
        ProviderDefinition webhook = PROVIDERS.get(sample.provider());
        Delivery sent = Corpus.toRequest(input);
        Function<String, String> headers = name -> CollectionUtils.firstElement(sent.headers(name));
        var request = new IncomingWebhook(headers, headers.apply("Query"), sample.url(), sent.body());
        List<String> secrets = List.of(sample.secret());
        Instant now = Instant.ofEpochSecond(sample.now());

        webhook.answerVerification(Objects.toString(sample.method(), "POST"), request, secrets, null, now);
        if (webhook.signature() != null) {
            webhook.verifier().verify(request, secrets, now);
        }
        var reader = new CloudEventReader(RULES, Map.of("provider", event -> webhook.attributes("urn:a", event)));
        List<String> names = sent.headers().stream().map(Header::name).toList();
        for (Delivery event : webhook.splitter().toDeliveries("provider", request, names)) {
            EventFuzzer.process(event, reader.read(event));
        }
    }
}

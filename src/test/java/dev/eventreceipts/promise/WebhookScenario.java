package dev.eventreceipts.promise;

import static dev.eventreceipts.fixtures.AwaitDefaults.BEFORE_LEASE_EXPIRES;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import dev.eventreceipts.core.provider.IncomingWebhook;
import dev.eventreceipts.core.provider.OutgoingWebhook;
import dev.eventreceipts.core.provider.ProviderDefinition;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.WebServer;
import dev.eventreceipts.operations.retention.ManualRetention;
import dev.eventreceipts.outbound.listener.StripeEvents;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.security.crypto.bcrypt.BCrypt;

/**
 * The promise for a provider's webhooks behind {@code forward-to}. The provider sends duplicates, and gives different
 * events the same id. Each event must be booked by the service once, and once more for each resend, unless it is an
 * open rejection or an operator has dismissed or erased it. It may expire only if its type was unhandled when it
 * arrived.
 *
 * <p>An event is known by its marker, such as {@code sub_7_b}, which is in a field that no contract reads.
 */
final class WebhookScenario implements AutoCloseable {

    private static final ProviderDefinition STRIPE = ProviderDefinition.valueOf("stripe");
    private static final String SECRET = "made-up-secret";
    private static final Pattern MARKER = Pattern.compile("sub_(\\d+)_[ab]");
    private static final List<String> TYPES = List.of("invoice.paid", "invoice.voided");
    private static final String REASON = "{\"reason\":\"test\"}";

    private record Booking(String marker, String idempotencyKey, String body, boolean isSigned) {}

    private final List<Runnable> operations = List.of(
            this::changeContract,
            this::replayAll,
            this::recordAsNew,
            this::dismiss,
            this::resend,
            this::erase,
            this::expireUnhandled);

    private final WebServer service;
    private final List<Booking> bookings = new CopyOnWriteArrayList<>();
    private final Set<String> keysSeen = ConcurrentHashMap.newKeySet();

    private final Set<String> bodiesSent = new HashSet<>();
    private final Set<String> acknowledged = new HashSet<>();
    private final Set<String> mustNotExpire = new HashSet<>();
    private final Set<String> mayHaveExpired = new HashSet<>();
    private final Set<String> dismissed = new HashSet<>();
    private final Set<Integer> erased = new HashSet<>();
    private final Map<String, Integer> resends = new HashMap<>();

    private final ContractDirectory contracts = new ContractDirectory();
    private final Random random;
    private final RunningReceiver running;
    private final ReceiverClient operator;
    private int deliveries;
    private boolean subscribesToAll;

    /** Whether the second type never had a subscriber, or an operator has dismissed something since it lost it. */
    private boolean mayBeUnhandled = true;

    WebhookScenario(String database, Random random) throws IOException {
        this.random = random;
        service = new WebServer(this::book);
        writeContract(random.nextBoolean());
        running = RunningReceiver.start(
                database,
                "--event-receipts.contracts=" + contracts.path(),
                "--event-receipts.producers.stripe.secrets=" + SECRET,
                "--event-receipts.producers.stripe.forward-to=" + service.url(),
                "--event-receipts.operators.ada.role=admin",
                "--event-receipts.operators.ada.password=" + BCrypt.hashpw("secret", BCrypt.gensalt(4)));
        operator = running.client().asOperator("ada", "secret");
    }

    /** The service rejects some events at first, with 401, which is retried, or with 422, which needs an operator. */
    private void book(HttpExchange exchange) throws IOException {
        byte[] body = exchange.getRequestBody().readAllBytes();
        String key = exchange.getRequestHeaders().getFirst("Idempotency-Key");
        boolean rejects = keysSeen.add(key) && key.hashCode() % 4 == 0;
        if (!rejects) {
            var request = new IncomingWebhook(exchange.getRequestHeaders()::getFirst, null, null, body);
            String text = new String(body, UTF_8);
            boolean isSigned = STRIPE.verifier().verify(request, List.of(SECRET), Instant.now()) == null;
            bookings.add(new Booking(findMarker(text), key, text, isSigned));
        }
        int errorStatus = key.hashCode() % 16 == 0 ? 401 : 422;
        WebServer.answer(rejects ? errorStatus : 204).handle(exchange);
    }

    /** Delivers a few webhooks, does one random thing, and checks the promise. */
    void step() {
        for (int i = 0; i < 3; i++) {
            deliver();
        }
        finishMessages();
        operations.get(random.nextInt(operations.size())).run();
        finishMessages();
        check();
    }

    private void check() {
        List<String> open = findOpenRejections().stream()
                .map(href -> findMarker(operator.get(href).text()))
                .toList();
        for (String marker : acknowledged) {
            List<Booking> own =
                    bookings.stream().filter(each -> each.marker.equals(marker)).toList();
            if (own.isEmpty()) {
                assertThat(open.contains(marker)
                                || mayHaveExpired.contains(marker)
                                || dismissed.contains(marker)
                                || erased.contains(numberOf(marker)))
                        .as("%s is stored, has expired as unhandled, or an operator has decided about it", marker)
                        .isTrue();
            } else {
                assertThat(own.stream().map(Booking::idempotencyKey))
                        .as("bookings of " + marker)
                        .doesNotHaveDuplicates()
                        .hasSize(1 + resends.getOrDefault(marker, 0));
            }
        }
        assertThat(bookings).allMatch(booking -> booking.isSigned && bodiesSent.contains(booking.body));
    }

    private void deliver() {
        int number = deliveries++ / 3 + random.nextInt(3);
        String marker = "sub_%s_%s".formatted(number, random.nextInt(3) == 0 ? "b" : "a");
        String body = StripeEvents.invoice("in_" + number, StripeEvents.BASIL, marker)
                .replace("invoice.paid", TYPES.get(number % TYPES.size()))
                .replace("\"pending_webhooks\":1", "\"pending_webhooks\":" + random.nextInt(3));
        var request = new OutgoingWebhook(STRIPE, "https://hooks.example", Map.of(), body.getBytes(UTF_8));
        request.sign(STRIPE.keys().findSigningKey(SECRET).orElseThrow(), Instant.now());

        Response response = running.client().post("/webhooks/stripe", request.headers(), request.body());

        assertThat(response.status()).as(response.text()).isEqualTo(200);
        bodiesSent.add(body);
        acknowledged.add(marker);
        mayHaveExpired.remove(marker);
        if (number % TYPES.size() == 0 || !mayBeUnhandled) {
            mustNotExpire.add(marker);
        }
    }

    /** Subscribes to the second type, or ends that subscription. */
    private void changeContract() {
        writeContract(random.nextBoolean());
        ContractDirectory.reload(running.bean(ContractRegistry.class));
    }

    private void writeContract(boolean allTypes) {
        subscribesToAll = allTypes;
        mayBeUnhandled &= !allTypes;
        contracts.write("forward", """
                { id: forward-stripe, from: [stripe], types: ['%s'], versions: ['*'], reads: [], deliver-to: forward-stripe }
                """.formatted(allTypes ? "*" : TYPES.get(0)));
    }

    private void expireUnhandled() {
        ManualRetention.removeBatch(running, Instant.now().plus(Duration.ofDays(8)));
        acknowledged.stream().filter(marker -> !mustNotExpire.contains(marker)).forEach(mayHaveExpired::add);
    }

    private void replayAll() {
        String selection = random.nextBoolean() ? "\"rejections\":{}" : "\"events\":{\"consumer\":\"forward-stripe\"}";
        runJob("/replays", "{%s,\"rate\":10000}".formatted(selection));
    }

    /** The status is 400 if the rejection is no identity conflict. */
    private void recordAsNew() {
        pick(findOpenRejections()).ifPresent(href -> {
            Response response = operator.postJson(href + "/record-as-new", REASON);
            assertThat(response.status()).as(response.text()).isLessThan(500);
        });
    }

    private void dismiss() {
        pick(findOpenRejections()).ifPresent(href -> {
            dismissed.add(findMarker(operator.get(href).text()));
            operator.postJson(href + "/dismiss", REASON);
            mayBeUnhandled = !subscribesToAll;
        });
    }

    /** Until its first resend, the key of a message is its id. */
    private void resend() {
        List<Booking> candidates = bookings.stream()
                .filter(each -> !resends.containsKey(each.marker) && !erased.contains(numberOf(each.marker)))
                .toList();
        pick(candidates).ifPresent(booking -> {
            String path = "/messages/%s/resend".formatted(booking.idempotencyKey.replace("\"", ""));
            Response response = operator.postJson(path, "{\"reason\":\"repaired\",\"processAgain\":true}");
            assertThat(response.status()).as(response.text()).isEqualTo(200);
            resends.put(booking.marker, 1);
        });
    }

    private void erase() {
        int number = deliveries / 3;
        runJob("/erasures", """
                {"subject":"in_%s","reason":"asked"}""".formatted(number));
        if (acknowledged.stream().anyMatch(marker -> numberOf(marker) == number)) {
            erased.add(number);
        }
    }

    private void runJob(String path, String request) {
        Response started = operator.postJson(path, request);
        assertThat(started.status()).as(started.text()).isEqualTo(202);
        await().until(() -> operator.get(started.at("/href")).at("/state").equals("finished"));
    }

    /** Asks the table, because a list can miss a message that changes its state just then. */
    private void finishMessages() {
        String unfinished = "select receipt from event_receipts_outbox where state <> 'confirmed'";
        await().atMost(BEFORE_LEASE_EXPIRES).untilAsserted(() -> {
            operator.postJson("/messages/retry?consumer=forward-stripe&outcome=failed", REASON);
            assertThat(running.bean(JdbcTemplate.class).queryForList(unfinished))
                    .isEmpty();
        });
    }

    private List<String> findOpenRejections() {
        List<String> open = new ArrayList<>();
        operator.get("/rejections?resolution=open&limit=200")
                .items()
                .forEach(rejection -> open.add(rejection.at("/href").stringValue()));
        return open.stream().sorted().toList();
    }

    private static String findMarker(String text) {
        Matcher marker = MARKER.matcher(text);
        assertThat(marker.find()).as(text).isTrue();
        return marker.group();
    }

    private static int numberOf(String marker) {
        return Integer.parseInt(MARKER.matcher(marker).replaceFirst("$1"));
    }

    private <T> Optional<T> pick(List<T> choices) {
        return choices.isEmpty() ? Optional.empty() : Optional.of(choices.get(random.nextInt(choices.size())));
    }

    @Override
    public void close() {
        running.close();
        service.close();
    }
}

package dev.eventreceipts.promise;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.Receiver;
import dev.eventreceipts.Receiver.Response;
import dev.eventreceipts.RunningReceiver;
import dev.eventreceipts.contract.ContractDirectory;
import dev.eventreceipts.contract.ContractRegistry;
import dev.eventreceipts.promise.Model.Contract;
import dev.eventreceipts.promise.Model.Debt;
import dev.eventreceipts.promise.Model.Event;
import dev.eventreceipts.promise.Model.Rejection;
import dev.eventreceipts.replay.RejectionResolver;
import dev.eventreceipts.retention.ManualRetention;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import tools.jackson.databind.JsonNode;

/** The things that producers and operators do. Each is done to a real receiver and to the {@link Model}. */
final class Scenario implements AutoCloseable {

    private static final List<String> CONSUMERS = List.of("billing", "mail", "shipping");
    private static final List<String> TYPES = List.of("order.paid", "order.sent", "order.lost");
    private static final List<Integer> VERSIONS = List.of(1, 2, 3);
    private static final Map<String, String> JSON = Map.of("Content-Type", "application/json");

    /** With the object around it, this is as deep as data may be. It fits only into binary mode. */
    private static final String DEEPEST = "[".repeat(63) + "]".repeat(63);

    private record Operation(int weight, Runnable action) {}

    private final List<Operation> operations = List.of(
            new Operation(24, this::deliver),
            new Operation(8, this::deliverBatch),
            new Operation(3, this::deliverInvalidEvent),
            new Operation(6, this::deliverInvalidBatch),
            new Operation(16, this::changeContract),
            new Operation(22, this::replayRejection),
            new Operation(2, this::replayAllRejections),
            new Operation(3, this::replayEvents),
            new Operation(5, this::dismiss),
            new Operation(10, this::resolve),
            new Operation(1, this::removeOldData));

    private final Model model = new Model();
    private final ContractDirectory contracts = new ContractDirectory();
    private final List<String> history = new ArrayList<>();

    /** The ids of the events in each batch that was refused as a whole, by the address of its rejection. */
    private final Map<String, Set<String>> invalidBatches = new HashMap<>();

    private final String database;
    private final Random random;
    private RunningReceiver running;
    private Receiver receiver;
    private int defaultVersion = 1;
    private int deliveries;

    Scenario(String database, Random random) {
        this.database = database;
        this.random = random;
        // a directory without any contract is refused
        contracts.write("other", yaml("other", new Contract(Set.of("other"), Set.of(1))));
        start();
    }

    /** Does one random thing, and checks the promise. */
    void step() {
        int choice =
                random.nextInt(operations.stream().mapToInt(Operation::weight).sum());
        for (Operation operation : operations) {
            choice -= operation.weight;
            if (choice < 0) {
                operation.action.run();
                break;
            }
        }
        model.check(receipts(), openRejections());
    }

    /** Restarts the receiver with another default schema version. */
    void restart() {
        running.close();
        defaultVersion = 3 - defaultVersion;
        history.add("restart with default version " + defaultVersion);
        start();
    }

    String history() {
        return String.join("\n", history);
    }

    @Override
    public void close() {
        running.close();
    }

    /** The jobs that are steps here must not also run by themselves, or a seed would not repeat a run. */
    private void start() {
        running = RunningReceiver.start(
                database,
                "--event-receipts.contracts=" + contracts.path(),
                "--event-receipts.schema-version.default=" + defaultVersion);
        receiver = running.client();
        running.bean(ScheduledTaskHolder.class).getScheduledTasks().stream()
                .filter(task -> task.toString().matches(".*(RetentionJob|RejectionResolver).*"))
                .forEach(task -> task.cancel(false));
    }

    private void deliver() {
        Event event = randomEvent();
        history.add("deliver " + event);

        Response response = receiver.post("/events", headers(event), data(event));

        assertThat(response.status()).as(response.text()).isEqualTo(model.deliver(event));
    }

    private void deliverBatch() {
        List<Event> events = randomBatch();
        history.add("deliver the batch " + events);

        Response response = postBatch(events.stream().map(event -> json(event, "order")));

        assertThat(response.body().path("items"))
                .extracting(item -> item.path("status").intValue())
                .containsExactlyElementsOf(events.stream().map(model::deliver).toList());
    }

    private void deliverInvalidEvent() {
        Event event = randomEvent();
        history.add("deliver without a subject " + event);
        Map<String, String> headers = headers(event);
        headers.remove("ce-subject");

        assertThat(receiver.post("/events", headers, data(event)).reason()).isEqualTo("missing-subject");

        model.keepInvalid(event);
    }

    private void deliverInvalidBatch() {
        List<Event> events = randomBatch();
        Event invalid = pick(events);
        history.add("deliver the batch %s without a subject in %s".formatted(events, invalid));

        Response response = postBatch(events.stream().map(event -> json(event, event == invalid ? "" : "order")));

        assertThat(response.reason()).isEqualTo("missing-subject");
        invalidBatches.put(
                response.at("/rejection"), events.stream().map(Event::id).collect(Collectors.toSet()));
        events.forEach(model::keepInvalid);
    }

    private void changeContract() {
        String consumer = pick(CONSUMERS);
        if (random.nextInt(6) == 0) {
            history.add("remove " + consumer);
            model.contracts.remove(consumer);
            contracts.delete(consumer);
        } else {
            Contract contract = new Contract(pickSome(TYPES), pickSome(VERSIONS));
            history.add("give %s the %s".formatted(consumer, contract));
            model.contracts.put(consumer, contract);
            contracts.write(consumer, yaml(consumer, contract));
        }
        ContractDirectory.reload(running.bean(ContractRegistry.class));
    }

    private void replayRejection() {
        pickOpenRejection().ifPresent(rejection -> {
            history.add("replay " + rejection);

            Response response = receiver.post(rejection.href() + "/replay", JSON, "{}");

            assertThat(response.state()).as(response.text()).isNotEmpty();
            model.replay(rejection);
            model.learnFromReplay(receipts());
        });
    }

    private void replayAllRejections() {
        history.add("replay all rejections");
        List<Rejection> open = openRejections();

        runReplay("{\"rejections\":{},\"rate\":10000}");

        open.forEach(model::replay);
        model.learnFromReplay(receipts());
    }

    private void replayEvents() {
        String consumer = pick(CONSUMERS);
        if (model.contracts.containsKey(consumer)) {
            history.add("replay all events into " + consumer);
            Set<Debt> expected = model.replayEvents(consumer);

            runReplay("{\"events\":{\"consumer\":\"%s\"},\"rate\":10000}".formatted(consumer));

            assertThat(receipts().keySet()).containsAll(expected);
            model.learnFromReplay(receipts());
        }
    }

    private void runReplay(String request) {
        String replay = receiver.post("/replays", JSON, request).at("/href");
        await().atMost(Duration.ofMinutes(1))
                .until(() -> !receiver.get(replay).at("/state").equals("running"));
        assertThat(receiver.get(replay).at("/state")).isEqualTo("finished");
    }

    private void dismiss() {
        pickOpenRejection().ifPresent(rejection -> {
            history.add("dismiss " + rejection);

            receiver.post(rejection.href() + "/dismiss", JSON, "{\"reason\":\"not needed\"}");

            assertThat(receiver.get("/audit?target=" + rejection.href()).at("/items/0/outcome"))
                    .isEqualTo("dismissed");
            model.dismiss(rejection);
        });
    }

    private void resolve() {
        history.add("look for settled rejections");
        running.bean(RejectionResolver.class).run();
    }

    private void removeOldData() {
        boolean receiptsToo = random.nextBoolean();
        history.add(receiptsToo ? "retention removes data and receipts" : "retention removes data");
        ManualRetention.removeAll(running, receiptsToo);
        if (receiptsToo) {
            model.removeReceipts();
        } else {
            model.removeData();
        }
    }

    /** One of the latest few ids, so that duplicates, conflicts and corrections are frequent. */
    private Event randomEvent() {
        int number = deliveries++ / 4 + random.nextInt(6);
        int version = namesVersion(number) ? pick(VERSIONS) : defaultVersion;
        String status = random.nextInt(6) == 0 ? "changed" : "first";
        return new Event("event-" + number, TYPES.get(number % TYPES.size()), version, status);
    }

    private List<Event> randomBatch() {
        return Stream.generate(this::randomEvent)
                .filter(event -> !isDeep(number(event)))
                .limit(2 + random.nextInt(2))
                .toList();
    }

    private static int number(Event event) {
        return Integer.parseInt(event.id().substring("event-".length()));
    }

    private static boolean namesVersion(int number) {
        return number % 2 == 0;
    }

    private static boolean isDeep(int number) {
        return number % 5 == 0;
    }

    private static String data(Event event) {
        String version = namesVersion(number(event)) ? "\"schemaVersion\":%d,".formatted(event.version()) : "";
        String items = isDeep(number(event)) ? DEEPEST : "[]";
        return "{%s\"status\":\"%s\",\"items\":%s}".formatted(version, event.status(), items);
    }

    private static Map<String, String> headers(Event event) {
        Map<String, String> headers = Receiver.headers(event.id());
        headers.put("ce-type", event.type());
        headers.put("ce-subject", "order");
        return headers;
    }

    private static String json(Event event, String subject) {
        String template = """
                {"specversion":"1.0","id":"%s","source":"%s","type":"%s","subject":"%s","data":%s}""";
        return template.formatted(event.id(), Receiver.SOURCE, event.type(), subject, data(event));
    }

    private static String yaml(String consumer, Contract contract) {
        List<String> versions =
                contract.versions().stream().map("{ version: %d }"::formatted).toList();
        return """
                id: %s
                types: %s
                result-version: 1
                accepts: %s
                reads: [{ field: status, type: string }]
                """.formatted(consumer, contract.types(), versions);
    }

    private Response postBatch(Stream<String> events) {
        return receiver.post(
                "/events",
                Map.of("Content-Type", "application/cloudevents-batch+json"),
                events.collect(Collectors.joining(",", "[", "]")));
    }

    private Map<Debt, Event> receipts() {
        Map<Debt, Event> receipts = new HashMap<>();
        for (JsonNode receipt : readAll("/receipts?limit=200")) {
            Event event = new Event(
                    receipt.at("/event/id").stringValue(),
                    receipt.at("/event/type").stringValue(),
                    receipt.at("/inputSchemaVersion").intValue(),
                    receipt.at("/projection/status").stringValue());
            receipts.put(new Debt(event.id(), receipt.at("/consumer").stringValue()), event);
        }
        return receipts;
    }

    private List<Rejection> openRejections() {
        List<Rejection> open = new ArrayList<>();
        for (JsonNode rejection : readAll("/rejections?resolution=open&limit=200")) {
            String href = rejection.at("/href").stringValue();
            open.add(new Rejection(
                    href,
                    rejection.at("/consumer").asString(Model.NOBODY),
                    invalidBatches.getOrDefault(
                            href, Set.of(rejection.at("/event/id").stringValue())),
                    rejection.at("/event/type").stringValue(),
                    !rejection.at("/reason").stringValue().equals("missing-subject")));
        }
        return open;
    }

    private List<JsonNode> readAll(String path) {
        List<JsonNode> items = new ArrayList<>();
        Response page = receiver.get(path);
        page.body().required("items").forEach(items::add);
        while (!page.at("/next").isEmpty()) {
            page = receiver.get(path + "&cursor=" + page.at("/next"));
            page.body().required("items").forEach(items::add);
        }
        return items;
    }

    private Optional<Rejection> pickOpenRejection() {
        List<Rejection> open = openRejections();
        open.sort(Comparator.comparing(Rejection::href)); // the same order in each run
        return open.isEmpty() ? Optional.empty() : Optional.of(pick(open));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** One or two. */
    private <T> Set<T> pickSome(List<T> choices) {
        return new TreeSet<>(List.of(pick(choices), pick(choices)));
    }
}

package dev.eventreceipts.promise;

import static dev.eventreceipts.fixtures.AwaitDefaults.BEFORE_LEASE_EXPIRES;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.core.cloudevent.Fingerprint;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.operations.replay.RejectionResolver;
import dev.eventreceipts.operations.retention.ManualRetention;
import dev.eventreceipts.promise.Model.Contract;
import dev.eventreceipts.promise.Model.Debt;
import dev.eventreceipts.promise.Model.Event;
import dev.eventreceipts.promise.Model.Rejection;
import java.util.ArrayList;
import java.util.Collections;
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
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.security.crypto.bcrypt.BCrypt;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The things that producers and operators do. Each is done to a real receiver and to the {@link Model}. */
final class Scenario implements AutoCloseable {

    private static final List<String> CONSUMERS = List.of("billing", "bonus", "mail", "shipping");
    private static final List<String> TYPES = List.of("order.paid", "order.sent", "order.lost");
    private static final List<Integer> VERSIONS = List.of(1, 2, 3);
    private static final List<String> PRODUCERS = List.of("shop", "partner");
    private static final List<String> STATUSES = List.of("first", "changed");
    private static final List<String> AMOUNT_FIELDS = List.of("amount", "total");

    /** With the object around it, this is as deep as data may be. It fits only into binary mode. */
    private static final String DEEPEST = "[".repeat(63) + "]".repeat(63);

    private record Operation(int weight, Runnable action) {}

    private final List<Operation> operations = List.of(
            new Operation(16, this::deliver),
            new Operation(12, this::receive),
            new Operation(6, () -> repeat(8, this::deliver)),
            new Operation(8, this::deliverBatch),
            new Operation(3, this::deliverInvalidEvent),
            new Operation(6, this::deliverInvalidBatch),
            new Operation(5, this::deliverOtherAmountAfterFieldChange),
            new Operation(6, this::retryFilteredEventWithOtherAmount),
            new Operation(5, this::reuseRejectedIdForOtherType),
            new Operation(5, this::deliverCopies),
            new Operation(16, this::changeContract),
            new Operation(22, this::replayRejection),
            new Operation(2, this::replayAllRejections),
            new Operation(7, this::replayEvents),
            new Operation(5, this::dismiss),
            new Operation(3, this::erase),
            new Operation(10, this::resolve),
            new Operation(1, this::removeOldData));

    private final Model model = new Model();
    private final Target target = new Target();
    private final ContractDirectory contracts = new ContractDirectory();
    private final List<String> history = new ArrayList<>();

    /** The ids of the events in each batch that was rejected as a whole, by the address of its rejection. */
    private final Map<String, Set<String>> invalidBatches = new HashMap<>();

    private final String database;
    private final Random random;
    private RunningReceiver running;
    private ReceiverClient receiver;
    private int resultVersion = 1;
    private int deliveries;

    Scenario(String database, Random random) {
        this.database = database;
        this.random = random;
        // a directory without any contract is rejected
        contracts.write(
                "other",
                yaml("other", new Contract(Set.copyOf(PRODUCERS), Set.of("other"), null, Set.of("1"), null, false)));
        start();
        repeat(5, this::changeContract);
    }

    private static void repeat(int times, Runnable action) {
        for (int i = 0; i < times; i++) {
            action.run();
        }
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
        check();
    }

    private void check() {
        model.check(receipts(), filtered(), openRejections());
    }

    void restart() {
        finishMessages();
        running.close();
        history.add("restart");
        start();
    }

    /**
     * Lets the target answer until every message has ended, and checks what it has got. Asks the table, because a list
     * can miss a message that changes its state just then.
     */
    void finishMessages() {
        dismissRejectionsThatHoldKeys();
        history.add("the target answers");
        String unfinished =
                "select * from event_receipts_outbox where state not in ('confirmed', 'superseded', 'dismissed')";
        target.answerDuring(() -> await().atMost(BEFORE_LEASE_EXPIRES)
                .untilAsserted(() -> assertThat(running.bean(JdbcTemplate.class).queryForList(unfinished))
                        .as("unfinished messages")
                        .isEmpty()));
        Set<Debt> superseded = readAll("/messages?outcome=superseded&limit=200").stream()
                .map(Scenario::toDebt)
                .collect(Collectors.toSet());
        target.check(model.arrivals, superseded, model::typeOf);
        model.arrivals.clear();
    }

    String history() {
        return String.join("\n", history);
    }

    @Override
    public void close() {
        target.close();
        running.close();
    }

    /** The jobs that are steps here must not also run by themselves, or a seed would not repeat a run. */
    private void start() {
        List<String> settings = new ArrayList<>(List.of(
                "--event-receipts.contracts=" + contracts.path(),
                "--event-receipts.require-subject=true",
                "--event-receipts.operators.ada.role=admin",
                "--event-receipts.operators.ada.password=" + BCrypt.hashpw("secret", BCrypt.gensalt(4))));
        for (String producer : PRODUCERS) { // Its name is its token.
            String prefix = "--event-receipts.producers." + producer;
            settings.add(prefix + ".in-process=true");
            settings.add(prefix + ".sources=" + ReceiverClient.SOURCE);
            settings.add(prefix + ".tokens=" + Fingerprint.sha256(producer.getBytes(UTF_8)));
        }
        for (String consumer : CONSUMERS) {
            String prefix = "--event-receipts.targets." + consumer;
            settings.addAll(List.of(
                    prefix + ".url=" + target.urlOf(consumer), prefix + ".idempotent=true", prefix + ".timeout=5m"));
        }
        settings.add("--event-receipts.producers.partner.acknowledge-rejected=true");
        settings.add("--event-receipts.keep-undeclared-consumers=0s");
        running = RunningReceiver.start(database, settings.toArray(String[]::new));
        receiver = running.client().asOperator("ada", "secret");
        running.cancelTasksOf("RetentionJob");
        running.cancelTasksOf(RejectionResolver.class);
    }

    private void deliver() {
        deliver(randomEvent());
    }

    private void deliver(Event event) {
        history.add("deliver " + event);

        Response response = producerOf(event).post("/events", headers(event), data(event));

        int status = model.deliver(event);
        assertThat(response.status())
                .as(response.text())
                .isEqualTo(isAcknowledged(event) && status >= 400 ? 200 : status);
    }

    /** The application passes on a broker's message, which is sometimes invalid. */
    private void receive() {
        Event event = randomEvent();
        Map<String, String> headers = headers(event);
        if (random.nextInt(6) == 0) {
            history.add("receive without a subject " + event);
            headers.remove("ce-subject");
            model.storeInvalid(event);
        } else {
            history.add("receive " + event);
            model.deliver(event);
        }
        running.receipts()
                .receive(Model.producerOf(event.id()), headers, data(event).getBytes(UTF_8));
    }

    /** A contract gains or renames the field for the amount. Then a recorded id comes with another amount. */
    private void deliverOtherAmountAfterFieldChange() {
        List<String> consumers = model.contracts.keySet().stream()
                .filter(consumer -> !model.findReadEvents(consumer).isEmpty())
                .toList();
        if (consumers.isEmpty()) {
            return;
        }
        String consumer = pick(consumers);
        Event recorded = pick(model.findReadEvents(consumer));
        Contract contract = model.contracts.get(consumer);
        finishMessages();
        activate(consumer, contract.withAmountField(pickOther(AMOUNT_FIELDS, contract.amountField())));

        deliver(recorded);
        deliver(recorded.withOtherAmount());
    }

    /**
     * A consumer filters an event, which then comes again with another amount. That is a duplicate unless the consumer
     * reads the amount. Random contracts and events alone rarely produce such a retry.
     */
    private void retryFilteredEventWithOtherAmount() {
        Event event = randomEvent();
        String wantedStatus = pickOther(STATUSES, event.status());
        String amountField = random.nextInt(3) == 0 ? pick(AMOUNT_FIELDS) : null;
        finishMessages();
        activate(
                pick(CONSUMERS),
                new Contract(
                        Set.copyOf(PRODUCERS), Set.of(event.type()), wantedStatus, Set.of("*"), amountField, true));

        deliver(event);
        deliver(event.withOtherAmount());
    }

    /** An unrelated event has the id of a rejected one, and must not count as its correction. */
    private void reuseRejectedIdForOtherType() {
        pickOpenRejection().ifPresent(rejection -> {
            String id = Collections.min(rejection.ids());
            deliver(randomEvent(number(id), pickOther(TYPES, rejection.type())));
            check();
            resolve();
        });
    }

    /**
     * Sends each type three times with different ids, after subscribing the consumer in the mode {@code once} to some
     * of the types. Most of these events have the same key. Random contracts and events alone rarely produce such
     * copies.
     */
    private void deliverCopies() {
        finishMessages();
        activate("bonus", new Contract(Set.copyOf(PRODUCERS), pickSome(TYPES), null, Set.of("*"), null, true));
        int first = deliveries / 4 + 6;
        for (int number = first; number < first + 3 * TYPES.size(); number++) {
            deliver(randomEvent(number, TYPES.get(number % TYPES.size())));
        }
    }

    private void deliverBatch() {
        List<Event> events = randomBatch();
        history.add("deliver the batch " + events);

        Response response =
                postBatch(events.get(0), events.stream().map(event -> json(event, Target.keyOf(event.id()))));

        for (int i = 0; i < events.size(); i++) {
            assertThat(response.body().at("/items/" + i + "/status").intValue())
                    .isEqualTo(model.deliver(events.get(i)));
        }
    }

    private void deliverInvalidEvent() {
        Event event = randomEvent();
        history.add("deliver without a subject " + event);
        Map<String, String> headers = headers(event);
        headers.remove("ce-subject");

        assertThat(producerOf(event).post("/events", headers, data(event)).reason())
                .isEqualTo("missing-subject");

        model.storeInvalid(event);
    }

    private void deliverInvalidBatch() {
        List<Event> events = randomBatch();
        Event invalid = pick(events);
        history.add("deliver the batch %s without a subject in %s".formatted(events, invalid));

        Response response = postBatch(
                events.get(0),
                events.stream().map(event -> json(event, event == invalid ? "" : Target.keyOf(event.id()))));

        if (isAcknowledged(invalid)) { // Each event has its own outcome.
            if (response.status() != 200) {
                assertThat(events)
                        .as("only the rejection of an erased event is not stored, and so not acknowledged")
                        .anyMatch(event -> model.isErased(event.id()));
            }
            for (int i = 0; i < events.size(); i++) {
                JsonNode item = response.body().at("/items/" + i);
                if (events.get(i) == invalid) {
                    assertThat(item.path("reason").asString()).isEqualTo("missing-subject");
                    model.storeInvalid(invalid);
                } else {
                    assertThat(item.path("status").intValue()).isEqualTo(model.deliver(events.get(i)));
                }
            }
            return;
        }
        assertThat(response.reason()).isEqualTo("missing-subject");
        if (response.find("/rejection").isEmpty()) {
            assertThat(events).as("only an erased batch is not stored").anyMatch(event -> model.isErased(event.id()));
            return;
        }
        invalidBatches.put(
                response.at("/rejection"), events.stream().map(Event::id).collect(Collectors.toSet()));
        events.forEach(model::storeInvalid);
    }

    private void changeContract() {
        finishMessages();
        String consumer = pick(CONSUMERS);
        if (random.nextInt(6) == 0) {
            history.add("remove " + consumer);
            model.contracts.remove(consumer);
            contracts.delete(consumer);
            ContractDirectory.reload(running.bean(ContractRegistry.class));
        } else {
            Contract contract = new Contract(
                    random.nextInt(3) == 0 ? Set.of(pick(PRODUCERS)) : Set.copyOf(PRODUCERS),
                    pickSome(TYPES),
                    random.nextInt(3) == 0 ? pick(STATUSES) : null,
                    pickSome(List.of("1", "2", "3", "*")),
                    random.nextBoolean() ? pick(AMOUNT_FIELDS) : null,
                    random.nextInt(4) > 0);
            activate(consumer, contract);
        }
    }

    private void activate(String consumer, Contract contract) {
        history.add("give %s the %s".formatted(consumer, contract));
        model.contracts.put(consumer, contract);
        if (!contract.isOrdered() && "once".equals(Target.MODES.get(consumer))) {
            resultVersion++; // The consumer may be leaving the mode once.
        }
        contracts.write(consumer, yaml(consumer, contract) + "result-version: " + resultVersion);
        ContractDirectory.reload(running.bean(ContractRegistry.class));
    }

    private void replayRejection() {
        pickOpenRejection().ifPresent(rejection -> {
            history.add("replay " + rejection);

            Response response = receiver.postJson(rejection.href() + "/replay", "{}");

            assertThat(response.state()).as(response.text()).isNotEmpty();
            model.replay(rejection);
            model.learnFromReplay(receipts(), filtered());
        });
    }

    private void replayAllRejections() {
        history.add("replay all rejections");
        List<Rejection> open = openRejections();

        runJob("/replays", "{\"rejections\":{},\"rate\":10000}");

        open.forEach(model::replay);
        model.learnFromReplay(receipts(), filtered());
    }

    private void replayEvents() {
        String consumer = pick(CONSUMERS);
        if (model.contracts.containsKey(consumer)) {
            history.add("replay all events for " + consumer);
            Set<Debt> before = receipts().keySet();
            Set<Debt> deliverable = model.findDeliverable(consumer);
            Set<Debt> expected = model.replayEvents(consumer, openRejections());

            runJob("/replays", """
                    {"events":{"consumer":"%s"},"rate":10000}""".formatted(consumer));

            assertThat(receipts().keySet())
                    .containsAll(expected)
                    .as("no other consumer gets an event")
                    .allMatch(debt -> before.contains(debt) || debt.consumer().equals(consumer));
            assertThat(filtered()).noneMatch(deliverable::contains);
            model.learnFromReplay(receipts(), filtered());
        }
    }

    /** Returns the job's address once it has finished. */
    private String runJob(String path, String request) {
        String job = receiver.postJson(path, request).at("/href");
        await().until(() -> !receiver.get(job).at("/state").equals("running"));
        assertThat(receiver.get(job).at("/state")).isEqualTo("finished");
        return job;
    }

    /** Erases one of the latest events, which are the ones that are delivered again. */
    private void erase() {
        finishMessages();
        String id = randomEvent().id();
        List<Rejection> open = openRejections().stream()
                .filter(each -> each.ids().contains(id))
                .toList();
        if (open.isEmpty() && receiver.items("/receipts", id).isEmpty()) {
            return;
        }
        history.add("erase " + id);

        String erasure = runJob("/erasures", """
                {"source":"%s","id":"%s","reason":"asked"}""".formatted(ReceiverClient.SOURCE, id));

        assertThat(receiver.get("/audit?target=" + erasure).body().findValuesAsString("action"))
                .contains("erase");
        assertThat(receiver.get(erasure).body().at("/counts/openRejections").intValue())
                .isEqualTo(open.size());
        assertThat(receiver.items("/rejections", id)).isEmpty();
        model.erase(id, open);
    }

    private void dismiss() {
        pickOpenRejection().ifPresent(this::dismiss);
    }

    private void dismiss(Rejection rejection) {
        history.add("dismiss " + rejection);

        receiver.postJson(rejection.href() + "/dismiss", "{\"reason\":\"not needed\"}");

        assertThat(receiver.get("/audit?target=" + rejection.href()).at("/items/0/outcome"))
                .isEqualTo("dismissed");
        model.dismiss(rejection);
    }

    /** In strict order, no message can end while an earlier event of its key is rejected. */
    private void dismissRejectionsThatHoldKeys() {
        List<String> holding = running.bean(JdbcTemplate.class)
                .queryForList("select id from event_receipts_rejection where holds is not null", String.class);
        openRejections().stream()
                .filter(rejection -> holding.stream().anyMatch(rejection.href()::endsWith))
                .forEach(this::dismiss);
    }

    private void resolve() {
        history.add("look for settled rejections");
        List<Rejection> resolved = openRejections();

        running.bean(RejectionResolver.class).run();

        resolved.removeAll(openRejections());
        resolved.forEach(model::checkResolved);
    }

    private void removeOldData() {
        finishMessages();
        boolean receiptsToo = random.nextBoolean();
        history.add(receiptsToo ? "retention removes data and receipts" : "retention removes data");
        ManualRetention.removeAll(running, receiptsToo);
        if (receiptsToo) {
            model.removeReceipts();
            target.forgetConfirmed();
        } else {
            model.removeData();
        }
    }

    /** One of the latest few ids, so that duplicates, conflicts and corrections are frequent. */
    private Event randomEvent() {
        int number = deliveries++ / 4 + random.nextInt(6);
        return randomEvent(number, TYPES.get(number % TYPES.size()));
    }

    private Event randomEvent(int number, String type) {
        int version = namesVersion(number) ? pick(VERSIONS) : 1;
        String status = random.nextInt(6) == 0 ? "changed" : "first";
        int amount = random.nextInt(6) == 0 ? 9999 : 10;
        return new Event("event-" + number, type, version, status, amount);
    }

    private List<Event> randomBatch() {
        String producer = Model.producerOf(randomEvent().id());
        return Stream.generate(this::randomEvent)
                .filter(event -> Model.producerOf(event.id()).equals(producer))
                .filter(event -> !isDeep(number(event.id())))
                .limit(2 + random.nextInt(2))
                .toList();
    }

    private static int number(String id) {
        return Integer.parseInt(id.substring("event-".length()));
    }

    private static boolean namesVersion(int number) {
        return number % 2 == 0;
    }

    private static boolean isDeep(int number) {
        return number % 5 == 0;
    }

    private static String data(Event event) {
        String version = namesVersion(number(event.id())) ? "\"schemaVersion\":%d,".formatted(event.version()) : "";
        String items = isDeep(number(event.id())) ? DEEPEST : "[]";
        return """
                {%s"status":"%s","amount":%d,"items":%s}""".formatted(version, event.status(), event.amount(), items);
    }

    private static Map<String, String> headers(Event event) {
        Map<String, String> headers = EventBuilder.order()
                .id(event.id())
                .type(event.type())
                .subject(Target.keyOf(event.id()))
                .time(Target.timeOf(event.id()).toString())
                .headers();
        return headers;
    }

    private static String json(Event event, String subject) {
        String template = """
                {"specversion":"1.0","id":"%s","source":"%s","type":"%s","subject":"%s","time":"%s","data":%s}""";
        return template.formatted(
                event.id(), ReceiverClient.SOURCE, event.type(), subject, Target.timeOf(event.id()), data(event));
    }

    private static String yaml(String consumer, Contract contract) {
        List<String> versions =
                contract.versions().stream().map("'%s'"::formatted).toList();
        String when = contract.status() == null ? "" : "/status=" + contract.status();
        String amount = contract.amountField() == null
                ? ""
                : ", { field: %s, type: integer, pointer: /amount }".formatted(contract.amountField());
        String order = contract.isOrdered()
                ? "deliver-to: %s\norder: { key: subject, mode: %s }".formatted(consumer, Target.MODES.get(consumer))
                : "";
        return """
                id: %s
                from: %s
                types: %s
                when: [%s]
                versions: %s
                reads: [{ field: status, type: string }%s]
                %s
                """.formatted(consumer, contract.from(), contract.types(), when, versions, amount, order);
    }

    private static boolean isAcknowledged(Event event) {
        return Model.producerOf(event.id()).equals("partner");
    }

    private ReceiverClient producerOf(Event event) {
        return receiver.as("Bearer " + Model.producerOf(event.id()));
    }

    private Response postBatch(Event first, Stream<String> events) {
        return producerOf(first)
                .post(
                        "/events",
                        Map.of("Content-Type", "application/cloudevents-batch+json"),
                        events.collect(Collectors.joining(",", "[", "]")));
    }

    private Set<Debt> filtered() {
        return readAll("/receipts?filtered=true&limit=200").stream()
                .map(Scenario::toDebt)
                .collect(Collectors.toSet());
    }

    private static Debt toDebt(JsonNode receiptOrMessage) {
        return new Debt(
                receiptOrMessage.at("/event/id").stringValue(),
                receiptOrMessage.at("/consumer").stringValue());
    }

    /** A filtered event has the status that the condition does not name. */
    private String statusOf(Debt debt, JsonNode receipt) {
        if (!receipt.has("filteredBy")) {
            return model.statusOf(debt, receipt.at("/projection/status").stringValue(null));
        }
        return receipt.at("/filteredBy").stringValue().equals("/status=first") ? "changed" : "first";
    }

    /** By receipt id, for the events that still have their data. A projection may lack the amount. */
    private Map<String, Integer> readAmounts() {
        Map<String, Integer> amounts = new HashMap<>();
        String query = """
                select r.id, e.data from event_receipts_receipt r join event_receipts_event e on e.id = r.event
                where e.data is not null""";
        running.bean(JdbcTemplate.class).query(query, row -> {
            JsonNode data = JsonMapper.shared().readTree(row.getBytes("data"));
            amounts.put(row.getString("id"), data.required("amount").intValue());
        });
        return amounts;
    }

    private Map<Debt, Event> receipts() {
        Map<String, Integer> amounts = readAmounts();
        Map<Debt, Event> receipts = new HashMap<>();
        for (JsonNode receipt : readAll("/receipts?limit=200")) {
            Debt debt = toDebt(receipt);
            Integer amount = amounts.get(receipt.at("/id").stringValue());
            Event event = new Event(
                    debt.id(),
                    receipt.at("/event/type").stringValue(),
                    receipt.at("/inputSchemaVersion").intValue(),
                    statusOf(debt, receipt),
                    amount == null ? model.amountOf(debt) : amount);
            receipts.put(debt, event);
        }
        return receipts;
    }

    private List<Rejection> openRejections() {
        List<Rejection> open = new ArrayList<>();
        for (JsonNode rejection : readAll("/rejections?resolution=open&limit=200")) {
            String href = rejection.at("/href").stringValue();
            open.add(new Rejection(
                    href,
                    rejection.at("/consumer").asString(Model.NO_CONSUMER),
                    invalidBatches.getOrDefault(
                            href, Set.of(rejection.at("/event/id").stringValue())),
                    rejection.at("/event/type").stringValue(),
                    !rejection.at("/reason").stringValue().equals("missing-subject"),
                    rejection.at("/reason").stringValue().equals("identity-conflict")));
        }
        return open;
    }

    private List<JsonNode> readAll(String path) {
        List<JsonNode> items = new ArrayList<>();
        Response page = receiver.get(path);
        page.items().forEach(items::add);
        while (page.nextCursor().isPresent()) {
            page = receiver.get(path + "&cursor=" + page.at("/next"));
            page.items().forEach(items::add);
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

    private String pickOther(List<String> choices, @Nullable String excluded) {
        return pick(choices.stream().filter(choice -> !choice.equals(excluded)).toList());
    }

    /** One or two. */
    private <T> Set<T> pickSome(List<T> choices) {
        return new TreeSet<>(List.of(pick(choices), pick(choices)));
    }
}

package dev.eventreceipts.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import dev.eventreceipts.EventOrder;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.WebServer;
import dev.eventreceipts.simulation.Cluster.Commit;
import dev.eventreceipts.simulation.OrderModel.Fate;
import dev.eventreceipts.simulation.OrderModel.Row;
import dev.eventreceipts.simulation.OrderModel.Stored;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The steps of the simulation. Each tells the models what it does, and is noted for the report of a failure. */
final class Simulation implements AutoCloseable {

    /** What the target does in one attempt. After the planned ones, it succeeds. */
    enum Answer {
        SUCCEED,
        FAIL,
        REFUSE,
        /** The event has its effect, but the connection is closed without a response. */
        NONE,
        /** The call stays inside the target until {@link #releaseCalls}, and then gets the next answer. */
        STAY
    }

    private static final String DECISION = """
            {"reason": "simulation"%s}""";

    /** The messages that a worker has yet to act on, or whose key waits without a cause. */
    private static final String RESTLESS = """
            event_receipts_outbox m
            where consumer not in (select consumer from event_receipts_pause where paused or renewals > 0)
                and (check_at <= now() or (state = 'pending' and due_at <= now()) or (state = 'waiting'
                    and not exists (select from event_receipts_outbox h where h.head_of = m.ordering_key)
                    and not exists (select from event_receipts_rejection r where r.holds = m.ordering_key
                        and r.resolution = 'open' and r.arrived_at <= m.arrived_at)))
                or state = 'sending'""";

    /** The incidents that must explain why keys wait. */
    private static final String CAUSES = """
            select distinct consumer || ' ' || case
                when consumer in (select consumer from event_receipts_pause where paused) then 'consumer-paused'
                when exists (select from event_receipts_outbox h where h.head_of = m.ordering_key) then 'events-failing'
                else 'events-rejected' end
            from event_receipts_outbox m
            where state = 'waiting' and not exists (select from event_receipts_outbox h
                where h.head_of = m.ordering_key and (h.state not in ('failed', 'uncertain') or h.check_at is not null))""";

    private final List<String> steps = new CopyOnWriteArrayList<>();
    private final List<String> violations = new CopyOnWriteArrayList<>();

    final OrderModel tracking = new OrderModel("tracking", false, this::report);
    final OrderModel insurance = new OrderModel("insurance", true, this::report);
    final List<OrderModel> models = List.of(tracking, insurance);
    final Cluster cluster;

    private final Map<String, Queue<Answer>> answers = new ConcurrentHashMap<>();
    private final Map<OrderModel, Integer> newestVersions = new ConcurrentHashMap<>();
    private final AtomicInteger requests = new AtomicInteger();
    private final WebServer target = new WebServer(this::serve);
    private volatile CompletableFuture<Void> gate = new CompletableFuture<>();

    Simulation() throws IOException {
        cluster = new Cluster(target.url());
        models.forEach(model -> write(model, Order.byParcel(EventOrder.STRICT), 1));
        cluster.start();
    }

    /** Runs steps, delivers what is left, and fails with the steps if anything is wrong. */
    void run(String name, Runnable script) {
        try {
            script.run();
            drain();
            models.forEach(model -> tell(model, OrderModel::checkNothingIsLost));
            check();
        } catch (RuntimeException | AssertionError e) {
            String rows = models.stream()
                    .flatMap(model -> cluster.read(model.consumer).rows().stream()
                            .filter(Row::isUnfinished)
                            .map(row -> model.consumer + " " + row))
                    .collect(Collectors.joining("\n"));
            throw new AssertionError(
                    "%s: %s%nSteps:%n%s%nUnfinished:%n%s"
                            .formatted(name, e.getMessage(), String.join("\n", steps), rows),
                    e);
        }
    }

    private void report(String violation) {
        violations.add(violation);
        note("VIOLATION: %s", violation);
    }

    private void note(String step, Object... values) {
        steps.add(step.formatted(values));
    }

    private static void tell(OrderModel model, Consumer<OrderModel> news) {
        synchronized (model) {
            news.accept(model);
        }
    }

    void check() {
        models.forEach(this::read);
        assertThat(violations).isEmpty();
    }

    /** Reads and checks the consumer's rows. */
    Stored read(OrderModel model) {
        synchronized (model) {
            Stored stored = cluster.read(model.consumer);
            model.check(stored);
            return stored;
        }
    }

    // The target

    void plan(OrderModel model, Scan scan, List<Answer> planned) {
        note("%s will answer %s with %s", model.consumer, scan.id(), planned);
        answers.put(model.consumer + scan.id(), new ConcurrentLinkedQueue<>(planned));
    }

    private void serve(HttpExchange call) throws IOException {
        OrderModel model = call.getRequestURI().getPath().equals("/tracking") ? tracking : insurance;
        String event = call.getRequestHeaders().getFirst("ce-id");
        String key = call.getRequestHeaders().getFirst("Idempotency-Key");
        boolean isMarked = call.getRequestHeaders().containsKey("receipt-overtaken");
        CompletableFuture<Void> release = gate;
        tell(model, _ -> {
            note("    %s gets %s%s", model.consumer, event, isMarked ? " as overtaken" : "");
            model.begin(event, key, isMarked, cluster.read(model.consumer));
        });
        Answer next = nextAnswer(model, event);
        if (next == Answer.STAY) {
            release.join();
            next = nextAnswer(model, event);
        }
        Answer answer = next;
        boolean hasEffect = answer == Answer.SUCCEED || answer == Answer.NONE;
        tell(model, _ -> model.end(event, key, hasEffect, answer == Answer.NONE || answer == Answer.FAIL));
        if (answer == Answer.NONE) {
            throw new IOException("The server closes the connection");
        }
        WebServer.answer(hasEffect ? 200 : answer == Answer.FAIL ? 500 : 422).handle(call);
    }

    private Answer nextAnswer(OrderModel model, String event) {
        Queue<Answer> planned = answers.get(model.consumer + event);
        return planned == null || planned.isEmpty() ? Answer.SUCCEED : planned.remove();
    }

    void releaseCalls() {
        note("the target ends its calls");
        CompletableFuture<Void> closed = gate;
        gate = new CompletableFuture<>();
        closed.complete(null);
    }

    private void withoutStayingCalls(Runnable work) {
        note("the target ends its calls");
        gate.complete(null);
        work.run();
        gate = new CompletableFuture<>();
    }

    // Producers

    /** Sends one event or a batch, and repeats it after a 503, as a producer must. */
    void send(Scan... batch) {
        List<Scan> scans = List.of(batch);
        note("send %s", scans);
        models.forEach(model -> tell(model, _ -> model.sending(scans)));
        String type = batch.length == 1 ? "application/cloudevents+json" : "application/cloudevents-batch+json";
        String events = scans.stream().map(Scan::toJson).collect(Collectors.joining(","));
        Response response = await().pollInSameThread()
                .until(
                        () -> client().post(
                                        "/events",
                                        Map.of("Content-Type", type),
                                        batch.length == 1 ? events : "[" + events + "]"),
                        each -> each.status() != 503);
        assertThat(response.status()).as(response.text()).isIn(200, 201, 207, 422);
        models.forEach(model -> tell(model, _ -> model.answered(scans)));
    }

    // Releases

    int newestVersion(OrderModel model) {
        return newestVersions.get(model);
    }

    /** As the manual says, the backlog drains before a change to or from the mode once. */
    void deploy(OrderModel model, Order order, int newestVersion) {
        if (!order.equals(model.order())
                && (order.skipsCopies() || model.order().skipsCopies())) {
            drain();
        }
        note("deploy %s with %s and versions up to %s", model.consumer, order, newestVersion);
        cluster.activate(model.consumer, write(model, order, newestVersion));
        cluster.hurry();
    }

    void deploy(OrderModel model, Order order) {
        deploy(model, order, newestVersion(model));
    }

    private int write(OrderModel model, Order order, int newestVersion) {
        synchronized (model) {
            int revision = model.declare(order);
            newestVersions.merge(model, newestVersion, Math::max);
            cluster.contracts.write(model.consumer, """
                    id: %1$s
                    types: %6$s
                    versions: %2$s
                    result-version: %3$s
                    when: [%4$s]
                    reads: [{ field: parcel, type: string }, { field: truck, type: string }, { field: counter, type: integer }]
                    %5$s
                    deliver-to: %1$s
                    """.formatted(
                    model.consumer,
                    IntStream.rangeClosed(1, newestVersion(model)).boxed().toList(),
                    revision,
                    model.isInsurance ? "'/insured=true'" : "",
                    order.mode() == null ? "" : "order: " + order,
                    (model.isInsurance
                                    ? IntStream.concat(
                                            IntStream.range(1, 40),
                                            IntStream.range(Scan.FIRST_COPY, Scan.FIRST_COPY + 10))
                                    : IntStream.rangeClosed(1, newestVersion(model)))
                            .mapToObj(Scan::typeOf)
                            .toList()));
            return revision;
        }
    }

    void restart() {
        note("restart an instance");
        withoutStayingCalls(cluster::restartOne);
    }

    // Operators

    void pause(OrderModel model) {
        operate("/consumers/%s/pause".formatted(model.consumer), "");
    }

    void resume(OrderModel model) {
        operate("/consumers/%s/resume".formatted(model.consumer), "");
    }

    /** @param verb replay or dismiss for a rejection; retry, dismiss or resend for a message */
    void decide(OrderModel model, Row row, String verb) {
        note("%s %s, which is %s for %s", verb, row.event(), row.state(), model.consumer);
        tell(model, _ -> {
            Fate fate = model.fateOf(row.event());
            fate.isReleased |= verb.equals("dismiss");
            fate.retries += verb.equals("retry") || verb.equals("resend") ? 1 : 0;
            fate.resends += verb.equals("resend") ? 1 : 0;
        });
        String list = row.state().equals("rejected") ? "rejections" : "messages";
        operate("/%s/%s/%s".formatted(list, row.id(), verb), verb.equals("resend") ? ", \"processAgain\": true" : "");
    }

    void replayAll(OrderModel model) {
        operate("/replays", ", \"rejections\": {\"consumer\": \"%s\"}".formatted(model.consumer));
    }

    /** Answers each incident that asks about a type of copies. */
    void answerSendsBoth() {
        cluster.instances.getFirst().runTasksOf("IncidentWatcher");
        client().get("/incidents")
                .items()
                .valueStream()
                .filter(incident -> incident.path("detail").asString().matches("(?s).*scan.v\\d{4} .*sends-both.*"))
                .map(incident ->
                        "/incidents/%s/sends-both".formatted(incident.path("id").asString()))
                .forEach(path -> note(
                        "  POST %s: %s",
                        path, client().postJson(path, DECISION.formatted("")).status()));
    }

    void erase(Scan scan) {
        models.forEach(model -> tell(model, _ -> {
            model.fateOf(scan.id()).isErased = true;
            model.fateOf(scan.id()).isReleased = true;
        }));
        operate("/erasures", ", \"source\": \"%s\", \"id\": \"%s\"".formatted(scan.source(), scan.id()));
    }

    /** The receiver may refuse a decision, because a worker or a delayed commit has got there first. */
    private void operate(String path, String members) {
        Response response = client().postJson(path, DECISION.formatted(members));
        note("  POST %s%s: %s", path, members, response.status());
        assertThat(response.status()).as(response.text()).isIn(200, 201, 202, 404, 409, 422, 503);
    }

    ReceiverClient client() {
        return cluster.instances.get(requests.incrementAndGet() % 2).client();
    }

    // Overlaps and time

    /** Takes the second step while a commit that the first one causes is delayed. The first may cause none. */
    void overlap(Commit commit, Runnable first, Runnable second) {
        note("delay the next commit of a %s", commit);
        models.forEach(model -> tell(model, _ -> model.isCommitDelayed = true));
        cluster.delayNext(commit);
        var delayed = CompletableFuture.runAsync(first);
        try {
            await().until(() -> cluster.isDelaying() || delayed.isDone());
            second.run();
        } finally {
            cluster.endDelay();
        }
        delayed.join();
        await().until(() -> !cluster.isDelaying());
        models.forEach(model -> tell(model, _ -> model.isCommitDelayed = false));
        note("the delay has ended");
    }

    void letPass(Duration time) {
        note("let %s pass", time);
        cluster.letPass(time);
        cluster.hurry();
    }

    /**
     * Waits until only operators and backoffs are left to act, and checks that an incident explains each waiting key.
     */
    void rest() {
        withoutStayingCalls(() -> await().untilAsserted(() -> {
            cluster.hurry();
            cluster.resolveRejections();
            if (cluster.exists("event_receipts_pause where renewals > 0")
                    && cluster.exists("event_receipts_outbox where head_of is not null and check_at > now()")) {
                letPass(Duration.ofMinutes(6)); // The renewal waits for a call that has got no answer.
            }
            assertThat(cluster.exists("event_receipts_job where ended_at is null"))
                    .as("a job is running")
                    .isFalse();
            assertThat(cluster.jdbc.queryForList("select receipt from " + RESTLESS))
                    .as("messages without a cause to wait")
                    .isEmpty();
            List<String> causes = cluster.jdbc.queryForList(CAUSES, String.class);
            if (!causes.isEmpty()) {
                assertThat(findIncidents()).containsAll(causes);
            }
        }));
        check();
    }

    /** The open incidents, such as {@code tracking events-failing}. */
    List<String> findIncidents() {
        cluster.instances.getFirst().runTasksOf("IncidentWatcher");
        return client().get("/incidents")
                .items()
                .valueStream()
                .map(incident -> incident.path("subject").asString() + " "
                        + incident.path("kind").asString())
                .toList();
    }

    /** Does what a team would do to get every event delivered. */
    private void drain() {
        note("drain");
        answers.clear();
        int newest = Math.max(newestVersion(tracking), newestVersion(insurance)) + 1;
        for (OrderModel model : models) {
            deploy(model, model.order(), newest);
            resume(model);
        }
        await().pollInSameThread().atMost(Duration.ofMinutes(2)).until(() -> {
            rest();
            List<Row> unfinished = new ArrayList<>();
            for (OrderModel model : models) {
                for (Row row : read(model).rows()) {
                    switch (row.state()) {
                        case "rejected" -> {
                            boolean isCopy = model.fateOf(row.event()).scan.isCopy();
                            if (isCopy && model.order().isStrict()) {
                                answerSendsBoth();
                            } else {
                                decide(model, row, isCopy ? "dismiss" : "replay");
                            }
                        }
                        case "failed", "uncertain" ->
                            decide(model, row, model.fateOf(row.event()).isErased ? "dismiss" : "retry");
                        default -> {}
                    }
                    if (row.isUnfinished()) {
                        unfinished.add(row);
                    }
                }
            }
            if (!unfinished.isEmpty()) {
                letPass(Duration.ofHours(2));
            }
            return unfinished.isEmpty();
        });
    }

    @Override
    public void close() {
        gate.complete(null);
        cluster.close();
        target.close();
    }
}

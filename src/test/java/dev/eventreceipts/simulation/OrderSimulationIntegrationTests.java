package dev.eventreceipts.simulation;

import dev.eventreceipts.EventOrder;
import dev.eventreceipts.simulation.Cluster.Commit;
import dev.eventreceipts.simulation.OrderModel.Row;
import dev.eventreceipts.simulation.Simulation.Answer;
import dev.eventreceipts.support.host.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Takes random steps. {@code -Dorder.minutes} tries new seeds for that long, and {@code -Dorder.seed} repeats one. A
 * seed fixes the choices, but not the timing of the workers, so a failure may need several runs to return.
 */
@Tag("slow")
class OrderSimulationIntegrationTests {

    private static final int STEPS = 120;

    @TestFactory
    Stream<DynamicTest> targetsGetOnlyWhatTheirOrderAllows() {
        return seeds().mapToObj(seed -> DynamicTest.dynamicTest("seed " + seed, () -> simulate(seed)));
    }

    private static LongStream seeds() {
        Long seed = Long.getLong("order.seed");
        Long minutes = Long.getLong("order.minutes");
        if (minutes == null) {
            return seed == null ? LongStream.of(1, 2, 3) : LongStream.of(seed);
        }
        Deadline end = Deadline.after(Duration.ofMinutes(minutes));
        return new Random().longs(1_000, 1_000_000_000).takeWhile(_ -> !end.hasPassed());
    }

    private static void simulate(long seed) throws IOException {
        try (var simulation = new Simulation()) {
            var steps = new RandomSteps(simulation, seed);
            simulation.run(
                    "-Dorder.seed=" + seed, () -> IntStream.range(0, STEPS).forEach(_ -> steps.takeOne()));
        }
    }

    private static final class RandomSteps {

        private static final List<List<Answer>> TROUBLES = List.of(
                List.of(Answer.FAIL),
                List.of(Answer.REFUSE),
                List.of(Answer.REFUSE, Answer.FAIL),
                List.of(Answer.NONE),
                List.of(Answer.STAY),
                List.of(Answer.STAY, Answer.REFUSE),
                List.of(Answer.STAY, Answer.FAIL));

        private final Simulation simulation;
        private final Random seeds;
        private final List<Runnable> choices = new ArrayList<>();
        private final List<Scan> scans = new ArrayList<>();

        /** Each step has its own, so that its luck does not change the steps that follow. */
        private Random random;

        private OrderModel model;

        RandomSteps(Simulation simulation, long seed) {
            this.simulation = simulation;
            this.seeds = new Random(seed);
            add(24, () -> simulation.send(newScan()));
            add(12, () -> simulation.send(newScan(), newScan(), newScan(), newScan()));
            add(4, () -> anyScan().forEach(simulation::send));
            add(
                    6,
                    () -> anyRow("rejected").stream()
                            .map(this::scanOf)
                            .filter(scan -> !scan.isVersionInType())
                            .forEach(scan -> simulation.send(scan.inVersion(1))));
            add(3, this::sendInBothTypes);
            add(3, simulation::answerSendsBoth);
            add(6, () -> decide("replay", "rejected"));
            add(6, () -> decide("dismiss", "rejected", "failed", "uncertain", "waiting", "pending"));
            add(10, () -> decide("retry", "failed", "uncertain", "pending", "dismissed", "superseded"));
            add(4, () -> decide("resend", "confirmed"));
            add(2, () -> anyScan().forEach(simulation::erase));
            add(2, () -> simulation.replayAll(model));
            add(3, () -> simulation.pause(model));
            add(8, () -> simulation.resume(model));
            add(5, () -> simulation.deploy(model, model.order(), simulation.newestVersion(model) + 1));
            add(6, () -> simulation.deploy(model, anyOrder(/* mayBeOnce= */ true)));
            add(5, simulation::releaseCalls);
            add(5, this::letTimePass);
            add(5, simulation::rest);
            add(1, simulation::restart);
            add(6, this::changeOrderDuringACommit);
            add(2, this::changeOrderDuringACall);
            add(2, this::changeModeDuringAPause);
        }

        private void add(int weight, Runnable step) {
            choices.addAll(Collections.nCopies(weight, step));
        }

        void takeOne() {
            random = new Random(seeds.nextLong());
            model = any(simulation.models);
            any(choices).run();
            simulation.check();
        }

        private void changeOrderDuringACommit() {
            Commit commit = any(List.of(Commit.values()));
            Scan scan = commit == Commit.REJECTION
                    ? newScan(simulation.newestVersion(model) + 1, random.nextBoolean())
                    : newScan(1, false);
            List<Row> finished = anyRow("dismissed", "confirmed");
            Runnable first = commit == Commit.DECISION
                    ? () -> {
                        finished.forEach(row ->
                                simulation.decide(model, row, row.state().equals("dismissed") ? "retry" : "resend"));
                        simulation.send(scan);
                    }
                    : () -> simulation.send(scan);
            Order next = anyOrder(/* mayBeOnce= */ false);
            simulation.overlap(commit, first, () -> {
                if (!model.order().skipsCopies()) {
                    simulation.deploy(model, next);
                }
                simulation.send(newScan());
            });
        }

        private void changeOrderDuringACall() {
            Scan scan = newScan(1, false);
            simulation.plan(model, scan, List.of(Answer.STAY, any(List.of(Answer.REFUSE, Answer.FAIL))));
            simulation.send(scan);
            simulation.deploy(model, anyOrder(/* mayBeOnce= */ false));
            letTimePass();
            simulation.releaseCalls();
        }

        private void changeModeDuringAPause() {
            boolean isByTruck = random.nextBoolean();
            if (model.order().mode() != EventOrder.LATEST) {
                simulation.deploy(model, new Order(EventOrder.LATEST, isByTruck, false, false));
            }
            simulation.send(newScan(), newScan(), newScan(), newScan());
            simulation.rest();
            simulation.pause(model);
            simulation.send(newScan(), newScan(), newScan(), newScan());
            Order latest = model.order();
            simulation.deploy(
                    model, new Order(EventOrder.ONE_AT_A_TIME, latest.isByTruck(), false, latest.isByCounter()));
            simulation.check();
            simulation.resume(model);
        }

        private void letTimePass() {
            simulation.letPass(any(List.of(Duration.ofSeconds(75), Duration.ofMinutes(10), Duration.ofDays(2))));
        }

        private void decide(String verb, String... states) {
            anyRow(states).forEach(row -> simulation.decide(model, row, verb));
        }

        /** From time to time, the producer begins with another type of copies, about which nobody has been asked. */
        private void sendInBothTypes() {
            simulation.send(newScan(1, false), newScan(Scan.FIRST_COPY + scans.size() / 50, true));
        }

        private Scan newScan() {
            boolean isUnknown = random.nextInt(8) == 0;
            return newScan(isUnknown ? simulation.newestVersion(model) + 1 : 1, isUnknown && random.nextBoolean());
        }

        private Scan newScan(int version, boolean isVersionInType) {
            int number = scans.size() + 1;
            var scan = new Scan(
                    number,
                    random.nextInt(5) == 0 ? "urn:south" : "urn:north",
                    any(List.of("p1", "p2", "p3", "p4")),
                    any(List.of("t1", "t2")),
                    number + random.nextInt(12),
                    number + random.nextInt(12),
                    random.nextInt(3) > 0,
                    version,
                    isVersionInType);
            scans.add(scan);
            for (OrderModel each : simulation.models) {
                if (random.nextInt(6) == 0) {
                    simulation.plan(each, scan, any(TROUBLES));
                }
            }
            return scan;
        }

        private Order anyOrder(boolean mayBeOnce) {
            boolean isByTruck = random.nextBoolean();
            return switch (random.nextInt(mayBeOnce ? 12 : 11)) {
                case 0 -> Order.NONE;
                case 1, 2 -> new Order(EventOrder.ONE_AT_A_TIME, isByTruck, random.nextBoolean(), random.nextBoolean());
                case 3, 4 -> new Order(EventOrder.LATEST, isByTruck, false, random.nextBoolean());
                case 11 -> new Order(EventOrder.ONCE, isByTruck, false, false);
                default -> new Order(EventOrder.STRICT, isByTruck, random.nextBoolean(), false);
            };
        }

        private Scan scanOf(Row row) {
            return model.fateOf(row.event()).scan;
        }

        /** One of the last twenty; empty at the beginning. */
        private List<Scan> anyScan() {
            return atMostOne(scans.subList(Math.max(0, scans.size() - 20), scans.size()));
        }

        private List<Row> anyRow(String... states) {
            return atMostOne(simulation.read(model).rows().stream()
                    .filter(row -> List.of(states).contains(row.state()))
                    .toList());
        }

        private <T> List<T> atMostOne(List<T> items) {
            return items.isEmpty() ? List.of() : List.of(any(items));
        }

        private <T> T any(List<T> items) {
            return items.get(random.nextInt(items.size()));
        }
    }
}

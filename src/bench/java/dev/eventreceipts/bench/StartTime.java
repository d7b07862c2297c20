package dev.eventreceipts.bench;

import dev.eventreceipts.fixtures.PackagedReceiver;
import dev.eventreceipts.fixtures.ReceiverClient;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;

/** Seconds from {@code java -jar} to the first recorded event, beside the hand-written receiver. */
final class StartTime {

    private static final int ROUNDS = Integer.getInteger("bench.rounds", 9);

    private StartTime() {}

    public static void main(String[] args) throws Exception {
        System.setProperty("bench.flags", System.getProperty("bench.flags", "-Dnone"));
        List<double[]> receiver = new ArrayList<>();
        List<double[]> handwritten = new ArrayList<>();
        Path other = Databases.build("handwritten");
        try (Databases databases = new Databases()) {
            for (int round = 0; round <= ROUNDS; round++) {
                receiver.add(seconds(() -> databases.receiver("receiver")));
                handwritten.add(seconds(() -> databases.launch(other, "handwritten", Map.of())));
            }
        }
        receiver.remove(0); // creates the tables
        handwritten.remove(0);
        System.out.printf(
                "start to first event, medians: receiver %.2f s, hand-written %.2f s, ratio %.2f%n",
                Benchmark.median(receiver, 0),
                Benchmark.median(handwritten, 0),
                Benchmark.median(receiver, 0) / Benchmark.median(handwritten, 0));
    }

    private static double[] seconds(Callable<PackagedReceiver> launch) throws Exception {
        long start = System.nanoTime();
        try (PackagedReceiver receiver = launch.call()) {
            while (!isRecorded(receiver.client())) {
                LockSupport.parkNanos(2_000_000);
            }
            return new double[] {(System.nanoTime() - start) / 1e9};
        }
    }

    private static boolean isRecorded(ReceiverClient receiver) {
        try {
            return receiver.binary(ReceiverClient.newId(), ReceiverClient.data(1, "paid"))
                            .status()
                    == 201;
        } catch (UncheckedIOException e) {
            return false; // does not listen yet
        }
    }
}

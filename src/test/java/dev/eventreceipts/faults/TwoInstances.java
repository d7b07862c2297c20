package dev.eventreceipts.faults;

import dev.eventreceipts.fixtures.PackagedReceiver;
import dev.eventreceipts.fixtures.ReceiverClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReferenceArray;

/** Two instances that share a database. */
final class TwoInstances implements AutoCloseable {

    private final Path directory;
    private final Map<String, String> environment;
    private final PackagedReceiver[] processes = new PackagedReceiver[2];
    private final AtomicReferenceArray<ReceiverClient> clients = new AtomicReferenceArray<>(2);

    TwoInstances(Path directory, Map<String, String> environment) {
        this.directory = directory;
        this.environment = environment;
        start(0);
        start(1);
    }

    void start(int which) {
        start(which, directory);
    }

    /** Stops an instance, and starts one with the settings and contracts of a directory in its place. */
    void replace(int which, Path release) throws InterruptedException {
        avoid(which);
        processes[which].terminate();
        processes[which].exitCode();
        start(which, release);
    }

    private void start(int which, Path release) {
        processes[which] = PackagedReceiver.start(release, environment);
        clients.set(which, processes[which].client());
    }

    /** The instance for an attempt, round robin. */
    ReceiverClient next(int attempt) {
        return clients.get(Math.floorMod(attempt, 2));
    }

    PackagedReceiver process(int which) {
        return processes[which];
    }

    /** Sends all deliveries to the other instance, until this one is started again. */
    void avoid(int which) {
        clients.set(which, clients.get(1 - which));
    }

    /** Lets a frozen instance continue, and sends deliveries to it again. */
    void resume(int which) throws IOException {
        processes[which].resume();
        clients.set(which, processes[which].client());
    }

    @Override
    public void close() {
        for (PackagedReceiver process : processes) {
            process.close();
        }
    }
}

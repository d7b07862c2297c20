package dev.eventreceipts.core.revision;

import dev.eventreceipts.fixtures.Project;
import dev.eventreceipts.fixtures.RunningReceiver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.springframework.test.util.ReflectionTestUtils;

/** A directory of contract files, whose changes a receiver in this JVM applies at once. */
public final class ContractDirectory {

    private final Path path;

    public ContractDirectory() {
        try {
            path = Files.createTempDirectory(Project.file("target"), "contracts-");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** For the setting {@code event-receipts.contracts}. */
    public String path() {
        return path.toString();
    }

    /** Writes a contract file; call {@link #reload} when all are written. */
    public void write(String name, String yaml) {
        try {
            Files.writeString(path.resolve(name + ".yaml"), yaml);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void delete(String name) {
        try {
            Files.deleteIfExists(path.resolve(name + ".yaml"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Activates the files. */
    public static void reload(ContractRegistry contracts) {
        contracts.reload();
    }

    /** Makes an instance read the revisions again, after a test has changed their times. */
    public static void reloadRevisions(RunningReceiver receiver) {
        ReflectionTestUtils.setField(receiver.bean(RevisionCoordinator.class), "cachedVersion", "");
        reload(receiver.bean(ContractRegistry.class));
    }
}

package dev.eventreceipts;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PostgresServerTests {

    @Test
    void configuredDirectoryWithoutAServerIsRejected(@TempDir Path directory) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> PostgresServer.findPrograms(directory.toString()))
                .withMessageContainingAll("-Dpostgres.bin", directory.toString());
    }
}

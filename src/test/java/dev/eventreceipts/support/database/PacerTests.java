package dev.eventreceipts.support.database;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PacerTests {

    private final AtomicLong millis = new AtomicLong();
    private final Pacer pacer = new Pacer(() -> Instant.ofEpochMilli(millis.get()));

    @ParameterizedTest
    @CsvSource({"1 1 1, 200", "1 900 900, 900", "1 50 50 50, 10000", "50 50 50 1, 200", "900 900 900, 30000"})
    void onlyASearchThatStaysExpensiveBecomesRareAndItNeverStops(String durations, long interval) {
        long lastStart = 0;
        for (String duration : durations.split(" ", -1)) {
            lastStart = millis.get();
            pacer.run(() -> millis.addAndGet(Long.parseLong(duration)));
        }

        while (!pacer.isDue()) {
            millis.incrementAndGet();
        }

        assertThat(millis.get() - lastStart).isEqualTo(interval);
    }
}

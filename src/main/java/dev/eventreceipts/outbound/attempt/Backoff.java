package dev.eventreceipts.outbound.attempt;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.LongStream;

/**
 * How long a message waits between its attempts.
 *
 * @param delays after the first failure, the second, and so on. The last one repeats
 */
public record Backoff(List<Duration> delays) {

    public static final Backoff DEFAULT = new Backoff(LongStream.of(1, 5, 30, 120, 600, 1800, 3600)
            .mapToObj(Duration::ofSeconds)
            .toList());

    /**
     * Returns a delay with jitter, which spreads the retries of messages that have failed together.
     *
     * @param step from 1, for the delay after the first failure
     */
    Duration delay(int step) {
        long millis = delays.get(Math.min(step, delays.size()) - 1).toMillis();
        return Duration.ofMillis((long) (millis * ThreadLocalRandom.current().nextDouble(0.8, 1.2)));
    }
}

package dev.eventreceipts.traffic;

import static org.mockito.Mockito.mock;

import dev.eventreceipts.Receiver;
import dev.eventreceipts.cloudevent.ValidEvent;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.MetaDataAccessException;
import tools.jackson.databind.json.JsonMapper;

/** What it costs to find an event's shape and to count it in memory, in groups of 32. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(1)
@Warmup(time = 1)
@Measurement(time = 1)
public class CountingBenchmark {

    private static final int GROUP = 32;

    /** Only the first event of a kind needs the database. */
    private final JdbcTemplate writer = mock();

    private TrafficCounter counter;
    private final ValidEvent event = new ValidEvent(
            "id",
            "urn:checkout:orders",
            Receiver.TYPE,
            null,
            null,
            null,
            null,
            Map.of(),
            null,
            JsonMapper.shared().readTree(Receiver.data(1, "paid")),
            null,
            null);

    @Setup
    public void start() throws MetaDataAccessException {
        counter = new TrafficCounter(new DriverManagerDataSource("jdbc:h2:mem:"));
    }

    @Benchmark
    @OperationsPerInvocation(GROUP)
    public void count() {
        Instant now = Instant.now();
        List<Kind> kinds = new ArrayList<>();
        for (int i = 0; i < GROUP; i++) {
            kinds.add(new Kind(
                    Kind.periodOf(now), event.source(), event.type(), 1, null, "orders@1", Kind.shapeOf(event)));
        }
        Map<UUID, TrafficCounter.Tally> receipts = new HashMap<>();
        counter.register(writer, kinds, now)
                .forEach(tally ->
                        receipts.put(new UUID(ThreadLocalRandom.current().nextLong(), 0), tally));
        counter.count(receipts, new TrafficCounter.Minute(GROUP, 0, 0), now);
    }
}

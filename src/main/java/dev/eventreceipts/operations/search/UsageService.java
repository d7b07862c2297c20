package dev.eventreceipts.operations.search;

import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.rejection.RejectionQueries;
import dev.eventreceipts.core.rejection.RejectionQueries.SourceCount;
import dev.eventreceipts.core.traffic.ReceiptKind;
import dev.eventreceipts.core.traffic.Traffic;
import io.swagger.v3.oas.annotations.media.Schema;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Service;

/** Counts who sends what to a consumer. */
@Service
public class UsageService {

    /**
     * The most rows that show their own source; the rest are merged as "other sources". The limit applies separately to
     * recorded events and to rejected events.
     */
    private static final int MAX_ROWS = 1000;

    private final Traffic traffic;
    private final RejectionQueries rejections;

    UsageService(Traffic traffic, RejectionQueries rejections) {
        this.traffic = traffic;
        this.rejections = rejections;
    }

    /**
     * The events of one source in one schema version with the same result.
     *
     * @param schemaVersion the schema version that the events name; absent if they name none
     * @param reason why they were rejected; absent if they were recorded
     */
    @Schema(name = "ConsumerUsage")
    public record Usage(
            String source,
            @Nullable String schemaVersion,
            @Nullable String reason,
            long count,
            Instant firstSeenAt,
            Instant lastSeenAt) {

        private static Usage fromRecorded(Traffic.Row row) {
            ReceiptKind kind = row.kind();
            String source = kind.isOverflow() ? ReceiptKind.OTHER_SOURCES : kind.source();
            String version = kind.isOverflow() ? null : kind.version();
            return new Usage(source, version, null, row.events(), row.first(), row.last());
        }

        private static Usage fromRejected(SourceCount rejected) {
            return new Usage(
                    rejected.source(),
                    rejected.schemaVersion(),
                    rejected.reason(),
                    rejected.count(),
                    rejected.firstSeenAt(),
                    rejected.lastSeenAt());
        }

        private Usage withoutSource() {
            return new Usage(ReceiptKind.OTHER_SOURCES, schemaVersion, reason, count, firstSeenAt, lastSeenAt);
        }

        private Usage plus(Usage more) {
            Instant first = Collections.min(List.of(firstSeenAt, more.firstSeenAt));
            Instant last = Collections.max(List.of(lastSeenAt, more.lastSeenAt));
            return new Usage(source, schemaVersion, reason, count + more.count, first, last);
        }
    }

    /**
     * Counts a consumer's events by source, schema version and result. Returns the largest groups, sorted by source.
     *
     * @param source null for all sources
     */
    public List<Usage> find(ConsumerContract contract, @Nullable String source) {
        var ofConsumer = new Traffic.Filter(contract.id(), null, source, null, null, null, null);
        Stream<Usage> recorded = traffic.flushAndFind(ofConsumer).stream().map(Usage::fromRecorded);
        Stream<Usage> rejected = rejections.countBySource().stream()
                .filter(group -> isMeantFor(contract, group))
                .filter(group -> source == null || source.equals(group.source()))
                .map(Usage::fromRejected);
        return Stream.concat(addUp(recorded), addUp(rejected))
                .sorted(Comparator.comparing(Usage::source))
                .toList();
    }

    /**
     * Whether a group of rejections belongs in the consumer's usage. Besides its own rejections, this includes invalid
     * events of its types, which reach no consumer but show who sends the type. It excludes events that arrived before
     * the consumer subscribed, because the consumer did not reject them.
     */
    private static boolean isMeantFor(ConsumerContract contract, SourceCount group) {
        return group.consumer() == null
                ? !group.reason().equals(Reason.TYPE_NOT_IN_CONTRACT.code())
                        && contract.subscribesTo(group.type(), group.producer())
                : contract.id().equals(group.consumer());
    }

    /**
     * Adds up the counts by source, version and reason. Rare sources are merged into one instead of being dropped, so
     * that a large number of sources cannot hide an old version that is still in use.
     */
    private static Stream<Usage> addUp(Stream<Usage> parts) {
        List<Usage> all = sumLargestFirst(parts).toList();
        Stream<Usage> rare = all.stream().skip(MAX_ROWS).map(Usage::withoutSource);
        return sumLargestFirst(Stream.concat(all.stream().limit(MAX_ROWS), rare))
                .limit(2 * MAX_ROWS);
    }

    private static Stream<Usage> sumLargestFirst(Stream<Usage> parts) {
        Map<List<@Nullable String>, Usage> sums = new HashMap<>();
        parts.forEach(
                part -> sums.merge(Arrays.asList(part.source, part.schemaVersion, part.reason), part, Usage::plus));
        return sums.values().stream().sorted(Comparator.comparing(Usage::count).reversed());
    }
}

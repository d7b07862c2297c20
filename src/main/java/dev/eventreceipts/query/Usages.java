package dev.eventreceipts.query;

import dev.eventreceipts.ledger.RejectionQueries;
import dev.eventreceipts.ledger.RejectionQueries.SourceCount;
import dev.eventreceipts.traffic.Kind;
import dev.eventreceipts.traffic.Traffic;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.data.domain.Limit;
import org.springframework.stereotype.Service;

/** Counts who sends what to a consumer. */
@Service
public class Usages {

    /** Of recorded events, and as many of refused ones. */
    private static final Limit MAX_ROWS = Limit.of(1000);

    private final Traffic traffic;
    private final RejectionQueries rejections;

    Usages(Traffic traffic, RejectionQueries rejections) {
        this.traffic = traffic;
        this.rejections = rejections;
    }

    /**
     * The events of one source in one schema version with the same result.
     *
     * @param schemaVersion what the data name as their schema version; null if they name none
     * @param reason why they were refused; null if they were recorded
     */
    public record Usage(
            String source,
            @Nullable String schemaVersion,
            @Nullable String reason,
            long count,
            Instant firstSeenAt,
            Instant lastSeenAt) {

        private static Usage fromRecorded(Traffic.Row row) {
            Kind kind = row.kind();
            String source = kind.isOverflow() ? "(other sources)" : kind.source();
            String version = kind.isOverflow() ? null : kind.version();
            return new Usage(source, version, null, row.events(), row.first(), row.last());
        }

        private static Usage fromRefused(SourceCount refused) {
            return new Usage(
                    refused.source(),
                    refused.schemaVersion(),
                    refused.reason(),
                    refused.count(),
                    refused.firstSeenAt(),
                    refused.lastSeenAt());
        }

        private Usage plus(Usage more) {
            Instant first = Collections.min(List.of(firstSeenAt, more.firstSeenAt));
            Instant last = Collections.max(List.of(lastSeenAt, more.lastSeenAt));
            return new Usage(source, schemaVersion, reason, count + more.count, first, last);
        }
    }

    /**
     * The most frequent kinds of events, sorted by source.
     *
     * @param source null for all sources
     */
    public List<Usage> find(String consumer, @Nullable String source) {
        Stream<Usage> refused =
                rejections.countBySource(consumer, source, MAX_ROWS).stream().map(Usage::fromRefused);
        return Stream.concat(findRecorded(consumer, source), refused)
                .sorted(Comparator.comparing(Usage::source))
                .toList();
    }

    private Stream<Usage> findRecorded(String consumer, @Nullable String source) {
        Map<List<Object>, Usage> bySourceAndVersion = new HashMap<>();
        var ofConsumer = new Traffic.Filter(consumer, null, source, null, null, null, null);
        for (Traffic.Row row : traffic.flushAndFind(ofConsumer)) {
            Usage usage = Usage.fromRecorded(row);
            bySourceAndVersion.merge(List.of(usage.source(), row.kind().version()), usage, Usage::plus);
        }
        return bySourceAndVersion.values().stream()
                .sorted(Comparator.comparing(Usage::count).reversed())
                .limit(MAX_ROWS.max());
    }
}

package dev.eventreceipts.query;

import dev.eventreceipts.ledger.StoredReceipt;
import dev.eventreceipts.traffic.Kind;
import dev.eventreceipts.traffic.Traffic;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.data.domain.Limit;
import org.springframework.data.jpa.repository.Query;
import org.springframework.data.repository.Repository;

/** Counts who sends what to a consumer. */
public interface Usages extends Repository<StoredReceipt, UUID> {

    Limit MAX_ROWS = Limit.of(1000);

    /**
     * The events of one source in one schema version with the same result.
     *
     * @param schemaVersion what the data name as their schema version; null if they name none
     * @param reason why they were refused; null if they were recorded
     */
    record Usage(
            String source,
            @Nullable String schemaVersion,
            @Nullable String reason,
            long count,
            Instant firstSeenAt,
            Instant lastSeenAt) {

        private Usage plus(Usage more) {
            Instant first = Collections.min(List.of(firstSeenAt, more.firstSeenAt));
            Instant last = Collections.max(List.of(lastSeenAt, more.lastSeenAt));
            return new Usage(source, schemaVersion, reason, count + more.count, first, last);
        }
    }

    /**
     * The most frequent kinds of events, by source.
     *
     * @param source null for all sources
     */
    default List<Usage> find(Traffic traffic, String consumer, @Nullable String source) {
        Map<List<Object>, Usage> recorded = new HashMap<>();
        for (Traffic.Row row :
                traffic.flushAndFind(new Traffic.Filter(consumer, null, source, null, null, null, null))) {
            Kind kind = row.kind();
            String sender = kind.isOverflow() ? "(other sources)" : kind.source();
            String version = kind.isOverflow() ? null : Long.toString(kind.schemaVersion());
            Usage usage = new Usage(sender, version, null, row.events(), row.first(), row.last());
            recorded.merge(List.of(sender, kind.schemaVersion()), usage, Usage::plus);
        }
        Stream<Usage> mostFrequent = recorded.values().stream()
                .sorted(Comparator.comparing(Usage::count).reversed())
                .limit(MAX_ROWS.max());
        List<Usage> refused = countRefused(consumer, source, MAX_ROWS);
        return Stream.concat(mostFrequent, refused.stream())
                .sorted(Comparator.comparing(Usage::source))
                .toList();
    }

    /**
     * Counts in the index {@code rejection_by_cause}, and reads one row for each of the largest groups. Cuts long
     * sources.
     */
    @Query("""
            select new dev.eventreceipts.query.Usages$Usage(left(r.source, 1000), r.schemaVersion, r.reason, sum(c.inputs),
                min(c.firstAt), max(c.lastAt))
            from (select a.cause as cause, a.sourceHash as sourceHash, count(*) as inputs,
                    min(a.firstSeenAt) as firstAt, max(a.lastSeenAt) as lastAt
                from Rejection a group by a.cause, a.sourceHash order by count(*) desc limit 5000) c
            join Rejection r on r.id = (select s.id from Rejection s
                where s.firstSeenAt = c.firstAt and s.cause = c.cause and s.sourceHash = c.sourceHash
                order by s.id limit 1)
            where r.consumer = :consumer and r.source = coalesce(:source, r.source)
            group by left(r.source, 1000), r.schemaVersion, r.reason order by sum(c.inputs) desc""")
    List<Usage> countRefused(String consumer, @Nullable String source, Limit limit);
}

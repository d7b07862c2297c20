package dev.eventreceipts.query;

import dev.eventreceipts.cloudevent.Reason;
import dev.eventreceipts.security.ProducerAuthentication;
import dev.eventreceipts.security.SecurityProperties;
import dev.eventreceipts.web.ProblemType;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.data.domain.Limit;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Service;

/** Groups rejections by their cause. Counts in an index, and reads one row for each cause. */
@Service
public class Incidents {

    /** The trend has this many numbers, one for each five minutes. */
    private static final int TREND = 24;

    private static final int MAX_COMPARED = 20_000;

    /** Counting ranges of the index is faster than rounding each time. */
    private static final String TREND_COUNTS = IntStream.range(0, TREND)
            .mapToObj(part -> """
                    (select count(*) from event_receipts_rejection t where t.resolution in (:resolutions) and t.cause = c.cause
                        and t.first_seen_at >= :time%s and t.first_seen_at < :time%s)""".formatted(part, part + 1))
            .collect(Collectors.joining(", "));

    private final JdbcClient jdbc;
    private final SecurityProperties security;

    Incidents(JdbcClient jdbc, SecurityProperties security) {
        this.jdbc = jdbc;
        this.security = security;
    }

    /**
     * Open rejections with the same cause, or failed authentications.
     *
     * @param title the cause in a few words, such as {@code payments@1 does not accept schema version 3 from payfast}
     * @param fixedBy who can fix it: a {@code contract}, the {@code configuration} or the {@code producer}
     * @param consumer the consumer that refuses the events; null where they are invalid or no consumer takes their type
     * @param schemaVersion what the data name as their schema version; null where they name none
     * @param producer null where no producers are configured
     * @param count the number of different inputs
     * @param trend how many inputs came first in each five minutes of the last two hours, the oldest first; empty for
     *     failed authentications
     */
    public record Incident(
            String title,
            String fixedBy,
            @Nullable String consumer,
            String reason,
            @Nullable String type,
            @Nullable String schemaVersion,
            @Nullable String producer,
            long count,
            Instant firstSeenAt,
            Instant lastSeenAt,
            List<Long> trend) {

        private static Incident fromRow(ResultSet row, Incidents incidents) throws SQLException {
            String consumer = row.getString("consumer");
            String reason = row.getString("reason");
            String type = row.getString("type");
            String version = row.getString("schema_version");
            String producer = row.getString("producer");
            String title = title(consumer, reason, type, version) + (producer == null ? "" : " from " + producer);
            String fixedBy = incidents.fixedBy(reason, producer);
            long count = row.getLong("inputs");
            Instant first = row.getTimestamp("first_at").toInstant();
            Instant last = row.getTimestamp("last_at").toInstant();
            Object[] counts = (Object[]) row.getArray("trend").getArray();
            List<Long> trend = Stream.of(counts).map(Long.class::cast).toList();
            return new Incident(title, fixedBy, consumer, reason, type, version, producer, count, first, last, trend);
        }

        private static String title(
                @Nullable String consumer, String reason, @Nullable String type, @Nullable String schemaVersion) {
            String name = Reason.nameIn(reason);
            String events = type == null ? "events" : type;
            return switch (Reason.fromCode(reason)) {
                case SCHEMA_VERSION_NOT_ACCEPTED ->
                    consumer + " does not accept schema version " + (schemaVersion == null ? "none" : schemaVersion);
                case TYPE_NOT_IN_CONTRACT -> "No consumer takes " + events;
                case DATASCHEMA_MISMATCH -> consumer + " does not accept the dataschema of " + events;
                case MISSING_DATA_FIELD -> consumer + " finds no " + name + " in " + events;
                case INVALID_DATA_FIELD -> consumer + " does not accept " + name + " in " + events;
                case DATA_VIOLATES_SCHEMA -> consumer + " finds that its JSON Schema is violated by " + events;
                case IDENTITY_CONFLICT -> consumer + " has recorded other events with the ids of " + events;
                case MISSING_SCHEMA_VERSION -> "No schema version in " + events;
                case MISSING_ATTRIBUTE -> "No " + name + " in " + events;
                case INVALID_ATTRIBUTE -> "Invalid " + name + " in " + events;
                case SOURCE_OUTSIDE_BOUNDARY -> "A source outside the boundary in " + events;
                case EVENT_TOO_LARGE -> "event-receipts.max-event-size is too small for " + events;
                default -> ProblemType.valueOf(Reason.fromCode(reason).name()).title();
            };
        }

        private static Incident of(ProducerAuthentication.Failures failures) {
            String title = "Not authenticated: " + failures.detail();
            String reason = ProblemType.UNAUTHORIZED.code();
            Instant first = failures.firstSeenAt();
            Instant last = failures.lastSeenAt();
            return new Incident(
                    title, "producer", null, reason, null, null, null, failures.count(), first, last, List.of());
        }
    }

    /** Who can fix a refusal. The attributes of a provider's webhook come from its description. */
    public String fixedBy(String reason, @Nullable String producer) {
        return switch (Reason.fromCode(reason)) {
            case SCHEMA_VERSION_NOT_ACCEPTED, TYPE_NOT_IN_CONTRACT, DATASCHEMA_MISMATCH -> "contract";
            case SOURCE_OUTSIDE_BOUNDARY, EVENT_TOO_LARGE -> "configuration";
            case MISSING_ATTRIBUTE, INVALID_ATTRIBUTE, IDENTITY_CONFLICT ->
                isProvider(producer) ? "configuration" : "producer";
            default -> "producer";
        };
    }

    /** Whether a producer sends webhooks in its own form. */
    public boolean isProvider(@Nullable String producer) {
        return security.producers().values().stream()
                .anyMatch(each -> each.name().equals(producer) && each.webhook() != null);
    }

    /** The number of events that these open incidents keep; empty if there are too many to compare. */
    public OptionalLong countEvents(List<Incident> open) {
        var kept = open.stream().filter(each -> !each.trend.isEmpty());
        long inputs = kept.mapToLong(Incident::count).sum();
        var consumers = open.stream().flatMap(each -> Stream.ofNullable(each.consumer));
        if (consumers.distinct().count() < 2) {
            return OptionalLong.of(inputs);
        }
        // all ids about one event begin with the same 18 characters
        var events = jdbc.sql("""
                select count(distinct left(cast(id as varchar), case when consumer is null then 36 else 18 end))
                from (select id, consumer from event_receipts_rejection where resolution = 'open' limit %s) r
                having count(*) <= %s""".formatted(MAX_COMPARED + 1, MAX_COMPARED)).query(Long.class);
        return inputs > MAX_COMPARED
                ? OptionalLong.empty()
                : events.list().stream().mapToLong(Long::longValue).findAny();
    }

    /** The open incidents, the largest first, and then the failed authentications. */
    public List<Incident> findOpen(Limit limit, ProducerAuthentication producers) {
        Stream<Incident> unauthenticated = producers.failures().stream().map(Incident::of);
        return Stream.concat(findOpen(limit).stream(), unauthenticated).toList();
    }

    /** The open incidents, the largest first. */
    public List<Incident> findOpen(Limit limit) {
        return find(List.of("open"), null, limit);
    }

    /**
     * @param resolutions which rejections count, such as {@code open}
     * @param cause null for all
     */
    public List<Incident> find(List<String> resolutions, @Nullable Long cause, Limit limit) {
        JdbcClient.StatementSpec query =
                jdbc.sql("""
                select r.consumer, r.reason, r.type, r.schema_version, r.producer, c.*, array[%s] as trend
                from (select cause, count(*) as inputs, min(first_seen_at) as first_at, max(last_seen_at) as last_at
                    from event_receipts_rejection where resolution in (:resolutions) %s
                    group by cause order by inputs desc, last_at desc limit %s) c
                left join event_receipts_rejection r on r.id = (select s.id from event_receipts_rejection s
                    where s.resolution in (:resolutions) and s.cause = c.cause and s.first_seen_at = c.first_at limit 1)
                order by inputs desc, last_at desc""".formatted(TREND_COUNTS, cause == null ? "" : "and cause = :cause", limit.max()));
        Instant start = Instant.ofEpochSecond((Instant.now().getEpochSecond() / 300 - TREND + 1) * 300);
        for (int part = 0; part <= TREND; part++) {
            query = query.param("time" + part, start.plusSeconds(part * 300L).atOffset(ZoneOffset.UTC));
        }
        var incidents = query.param("resolutions", resolutions)
                .param("cause", cause)
                .query((row, number) -> Incident.fromRow(row, this));
        return incidents.list();
    }
}

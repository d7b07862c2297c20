package dev.eventreceipts.query;

import dev.eventreceipts.cloudevent.Reason;
import dev.eventreceipts.contract.ContractRegistry;
import dev.eventreceipts.contract.Contracts;
import dev.eventreceipts.ledger.RejectionQueries;
import dev.eventreceipts.ledger.RejectionQueries.CauseCount;
import dev.eventreceipts.ledger.Resolution;
import dev.eventreceipts.security.ProducerAuthentication;
import dev.eventreceipts.security.SecurityProperties;
import dev.eventreceipts.web.CappedCount;
import dev.eventreceipts.web.ProblemType;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.data.domain.Limit;
import org.springframework.stereotype.Service;

/** Groups rejections by their cause. Each such group is an incident. */
@Service
public class Incidents {

    private final RejectionQueries rejections;
    private final SecurityProperties security;
    private final ContractRegistry contracts;

    Incidents(RejectionQueries rejections, SecurityProperties security, ContractRegistry contracts) {
        this.rejections = rejections;
        this.security = security;
        this.contracts = contracts;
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

        private static Incident fromRejections(CauseCount cause, String fixedBy, Contracts contracts) {
            String title = title(cause.consumer(), cause.reason(), cause.type(), cause.schemaVersion());
            if (cause.consumer() == null
                    && cause.type() != null
                    && cause.producer() != null
                    && cause.reason().equals(Reason.TYPE_NOT_IN_CONTRACT.code())) {
                title = contracts
                        .findTakingOnlyFromOthers(cause.type(), cause.producer())
                        .map(other -> "%s takes %s, but not".formatted(other.id(), cause.type()))
                        .orElse(title);
            }
            return new Incident(
                    cause.producer() == null ? title : title + " from " + cause.producer(),
                    fixedBy,
                    cause.consumer(),
                    cause.reason(),
                    cause.type(),
                    cause.schemaVersion(),
                    cause.producer(),
                    cause.count(),
                    cause.firstSeenAt(),
                    cause.lastSeenAt(),
                    cause.trend());
        }

        private boolean keepsInputs() {
            return !trend.isEmpty();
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
                case MISSING_DATA_FIELD, MISSING_KEY -> consumer + " finds no " + name + " in " + events;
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

        private static Incident fromFailures(ProducerAuthentication.Failures failures) {
            String title = "Not authenticated: " + failures.detail();
            String reason = ProblemType.UNAUTHORIZED.code();
            Instant first = failures.firstSeenAt();
            Instant last = failures.lastSeenAt();
            return new Incident(
                    title, "producer", null, reason, null, null, null, failures.count(), first, last, List.of());
        }
    }

    /**
     * Who can fix a rejection. The attributes of a provider's webhook come from our description of that provider, so
     * mistakes in them are fixed in the configuration. A provider does not change its data for us, so the contract
     * must.
     */
    public String fixedBy(String reason, @Nullable String producer) {
        return switch (Reason.fromCode(reason)) {
            case SCHEMA_VERSION_NOT_ACCEPTED, TYPE_NOT_IN_CONTRACT, DATASCHEMA_MISMATCH -> "contract";
            case SOURCE_OUTSIDE_BOUNDARY, EVENT_TOO_LARGE -> "configuration";
            case MISSING_ATTRIBUTE, INVALID_ATTRIBUTE, IDENTITY_CONFLICT ->
                isProvider(producer) ? "configuration" : "producer";
            case MISSING_DATA_FIELD, INVALID_DATA_FIELD, MISSING_KEY, DATA_VIOLATES_SCHEMA ->
                isProvider(producer) ? "contract" : "producer";
            default -> "producer";
        };
    }

    /** Whether a producer sends webhooks in its own form. */
    public boolean isProvider(@Nullable String producer) {
        return security.producers().values().stream()
                .anyMatch(each -> each.name().equals(producer) && each.webhook() != null);
    }

    /**
     * The number of events that these open incidents keep. An event that several consumers refuse counts once.
     *
     * @return empty if several consumers refuse events, and there are too many rejections to compare them
     */
    public OptionalLong countEvents(List<Incident> open) {
        long inputs = open.stream()
                .filter(Incident::keepsInputs)
                .mapToLong(Incident::count)
                .sum();
        long consumers = open.stream()
                .map(Incident::consumer)
                .filter(Objects::nonNull)
                .distinct()
                .count();
        if (consumers < 2) {
            return OptionalLong.of(inputs);
        }
        return new CappedCount(inputs).isCapped() ? OptionalLong.empty() : rejections.countOpenEvents();
    }

    /** The open incidents, the largest first, and then the failed authentications. */
    public List<Incident> findOpen(Limit limit, ProducerAuthentication producers) {
        Stream<Incident> unauthenticated = producers.failures().stream().map(Incident::fromFailures);
        return Stream.concat(findOpen(limit).stream(), unauthenticated).toList();
    }

    /** The open incidents, the largest first. */
    public List<Incident> findOpen(Limit limit) {
        return find(List.of(Resolution.OPEN), null, limit);
    }

    /**
     * @param resolutions which rejections count
     * @param cause the hash of the only cause to find; null for all
     */
    public List<Incident> find(List<Resolution> resolutions, @Nullable Long cause, Limit limit) {
        return rejections.countByCause(resolutions, cause, limit).stream()
                .map(group ->
                        Incident.fromRejections(group, fixedBy(group.reason(), group.producer()), contracts.current()))
                .toList();
    }
}

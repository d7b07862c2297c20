package dev.eventreceipts.core.traffic;

import dev.eventreceipts.core.detection.Finding;
import dev.eventreceipts.core.detection.IncidentDetector;
import dev.eventreceipts.core.detection.IncidentKind;
import dev.eventreceipts.core.producer.Producer;
import dev.eventreceipts.core.producer.ProducerProperties;
import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.core.traffic.ProducerState.Dropped;
import dev.eventreceipts.core.traffic.ProducerState.Requests;
import dev.eventreceipts.support.database.DatabaseClock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.format.annotation.DurationFormat;
import org.springframework.format.datetime.standard.DurationFormatterUtils;
import org.springframework.stereotype.Component;

/**
 * Detects the incidents of producers: a secret that no longer matches, deliveries that were not stored, and silence.
 */
@Component
class ProducerDetector implements IncidentDetector {

    /**
     * How much earlier the suggested period for redelivery begins, because a producer timestamps an event before it
     * sends it, and by its own clock.
     */
    private static final Duration MARGIN = Duration.ofMinutes(1);

    private final ProducerActivity activity;
    private final ProducerRegistry producers;
    private final ProducerProperties properties;
    private final DatabaseClock clock;

    ProducerDetector(
            ProducerActivity activity, ProducerRegistry producers, ProducerProperties properties, DatabaseClock clock) {
        this.activity = activity;
        this.producers = producers;
        this.properties = properties;
        this.clock = clock;
    }

    @Override
    public List<Finding> detect() {
        Instant now = clock.instant();
        List<ProducerState> all = activity.findAll();
        Instant lastAnonymousFailure = all.stream()
                .filter(state -> state.name().equals(ProducerActivity.ANY_CLOUD_EVENTS_PRODUCER))
                .map(state -> state.failures().last())
                .findFirst()
                .orElse(Instant.EPOCH);
        List<Finding> findings = new ArrayList<>();
        for (ProducerState state : all) {
            Optional<Producer> producer = producers.find(state.name());
            if (state.hasSecretIncident()) {
                findings.add(state.name().contains("/") ? describeTenant(state) : describeWrongSecret(state));
            }
            if (state.gap().requests().count() > 0) {
                findings.add(describeGap(state.name(), state.gap()));
            }
            Duration limit = producer.map(Producer::expectEvery)
                    .orElse(state.expectedUntil().isBefore(now) ? null : state.expectEvery());
            if (limit != null && state.silentSince().plus(limit).isBefore(now)) {
                Instant own = state.failures().last();
                boolean mayBeOwn = !producers.isProvider(state.name()) && lastAnonymousFailure.isAfter(own);
                findings.add(describeSilence(state, limit, mayBeOwn ? lastAnonymousFailure : own));
            }
        }
        return findings;
    }

    /** Puts a stored name into words, because it may be a code instead of the name of a producer. */
    private static String describe(String name) {
        if (name.startsWith(ProducerActivity.TOPIC_PREFIX)) {
            return "the topic " + name.substring(ProducerActivity.TOPIC_PREFIX.length());
        }
        return name.equals(ProducerActivity.ANY_CLOUD_EVENTS_PRODUCER) ? "a producer of CloudEvents" : name;
    }

    private Finding describeWrongSecret(ProducerState state) {
        String producer = state.name();
        Requests wrong = state.mismatch().requests();
        String setting = producer.equals(ProducerActivity.ANY_CLOUD_EVENTS_PRODUCER) ? "" : "." + producer;
        String repair = state.isSecretWrong()
                ? "Requests have a wrong signature or token, so their events are not stored. Configure the current"
                        + " secret or token under event-receipts.producers%s, and restart the instances. "
                                .formatted(setting)
                : "Valid requests arrive again. ";
        ProducerProperties.Entry entry = properties.producers().get(producer);
        String recovery = entry != null && entry.redelivery() != null
                ? "Everything since %s is redelivered automatically, and this incident closes when nothing is missing."
                : "When all instances have the right secret, redeliver everything since %s, and then dismiss this incident.";
        Instant since = Collections.min(List.of(state.mismatch().after(), wrong.first()))
                .minus(MARGIN);
        return new Finding(
                IncidentKind.SECRET_MISMATCH,
                producer,
                "",
                "A wrong secret has blocked events from " + describe(producer),
                repair + recovery.formatted(Finding.format(since)),
                wrong.count(),
                wrong.first(),
                state.isSecretWrong());
    }

    /** A tenant's wrong secret stays a warning, because the events of the other tenants still arrive. */
    private static Finding describeTenant(ProducerState state) {
        String[] producerAndTenant = state.name().split("/", 2);
        Requests wrong = state.mismatch().requests();
        String repair = state.isSecretWrong()
                ? "Its requests have a wrong signature, so their events are not stored. Let TenantSecrets return its current secret."
                : "Valid requests arrive again.";
        return new Finding(
                IncidentKind.SECRET_MISMATCH,
                producerAndTenant[0],
                producerAndTenant[1],
                "A wrong secret has blocked events from the tenant " + state.name(),
                "%s Redeliver the tenant's events since %s, and then dismiss this incident."
                        .formatted(repair, Finding.format(wrong.first().minus(MARGIN))),
                wrong.count(),
                wrong.first());
    }

    /**
     * Describes deliveries that were not stored. If Kafka has removed records, the text names no period, because nobody
     * knows when they were sent.
     */
    private static Finding describeGap(String producer, Dropped gap) {
        Requests requests = gap.requests();
        String causes = Stream.of(GapCause.values())
                .filter(gap::has)
                .map(GapCause::explanation)
                .collect(Collectors.joining(" "));
        String period = gap.has(GapCause.REMOVED_BY_KAFKA)
                ? ""
                : "Deliveries from %s to %s were not stored, and may not be retried. "
                        .formatted(
                                Finding.format(requests.first()),
                                Finding.format(requests.last().plusSeconds(1)));
        return new Finding(
                IncidentKind.EVENTS_MISSING,
                producer,
                "Events%s may be missing".formatted(producer.isEmpty() ? "" : " from " + describe(producer)),
                period
                        + causes
                        + (gap.has(GapCause.MESSAGE_TOO_LARGE)
                                ? " Then dismiss this incident."
                                : " Have those events sent again, and then dismiss this incident."),
                requests.count(),
                requests.first());
    }

    private Finding describeSilence(ProducerState state, Duration limit, Instant lastFailure) {
        String last = state.lastEventAt().isAfter(Instant.EPOCH)
                ? "The last event came at %s. "
                : "No event has come since monitoring began at %s. ";
        String advice = lastFailure.isAfter(state.lastEventAt())
                ? "Requests with a wrong signature or token have come since. Check whether the producer's secret has changed."
                : "No requests with a wrong signature or token have come since. Check that the producer uses the right URL,"
                        + " and has not disabled the endpoint.";
        if (producers
                .find(state.name())
                .filter(producer -> !producer.hasCredentials())
                .isPresent()) {
            advice =
                    "Check that the producer publishes its events, and that this application gets them from the broker.";
        }
        return new Finding(
                IncidentKind.PRODUCER_SILENT,
                state.name(),
                "%s has sent nothing for more than %s"
                        .formatted(state.name(), DurationFormatterUtils.print(limit, DurationFormat.Style.COMPOSITE)),
                last.formatted(Finding.format(state.silentSince())) + advice,
                0,
                state.silentSince().plus(limit));
    }
}

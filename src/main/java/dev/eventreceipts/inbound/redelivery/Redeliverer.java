package dev.eventreceipts.inbound.redelivery;

import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.detection.IncidentKind;
import dev.eventreceipts.core.ledger.LedgerQueries;
import dev.eventreceipts.core.producer.ProducerProperties;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.core.traffic.GapCause;
import dev.eventreceipts.core.traffic.ProducerActivity;
import dev.eventreceipts.inbound.redelivery.GitHubHook.Item;
import dev.eventreceipts.inbound.redelivery.RedeliveryTables.Check;
import dev.eventreceipts.inbound.redelivery.RedeliveryTables.Missed;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.host.TestIsolation;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.convert.DurationUnit;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * Finds the webhooks that GitHub has failed to deliver, and asks GitHub to redeliver them. The package documentation
 * defines the terms <em>check</em>, <em>step</em> and <em>missed</em>.
 */
@Component
class Redeliverer {

    static final Duration INTERVAL = Duration.ofMinutes(5);

    /**
     * The pause between checks for missed webhooks while the webhook secret appears to be wrong. In that state, each
     * check requests only one redelivery, as a probe. If the probe is accepted, the next check must begin within a
     * minute: after that, forged signatures can make the correct secret appear wrong again, and that check would again
     * request only one redelivery.
     */
    private static final Duration INTERVAL_WITH_WRONG_SECRET = Duration.ofSeconds(30);

    /**
     * How far each listing of GitHub's deliveries overlaps the period that the previous listing covered. GitHub may
     * list a delivery some minutes late, and its clock may differ from ours.
     */
    private static final Duration OVERLAP = Duration.ofMinutes(15);

    private static final Duration KEPT_BY_GITHUB = Duration.ofDays(3);

    /**
     * The backoff for redelivery requests. GitHub is asked to redeliver a missing webhook when the number of earlier
     * periodic checks that found it missing is in this set. That makes five requests in five hours.
     */
    private static final Set<Integer> TRY_AFTER_CHECKS = Set.of(0, 1, 4, 16, 60);

    private static final int GIVE_UP_AFTER_CHECKS = 61;

    /** The types of these events are not {@code com.github.<event>.<action>}: see {@code providers.yaml}. */
    private static final Set<String> IRREGULAR_EVENTS =
            Set.of("deployment", "deployment_status", "github_app_authorization", "membership");

    private static final Logger log = LoggerFactory.getLogger(Redeliverer.class);

    private record Hook(String producer, String source, GitHubHook api) {}

    /**
     * Binds the setting {@code event-receipts.retention.receipts}. It is bound again here, because this package must
     * not depend on {@code operations.retention}.
     */
    record Retention(
            @DurationUnit(ChronoUnit.DAYS) @Nullable Duration receipts) {}

    private final List<Hook> hooks = new ArrayList<>();
    private final RedeliveryTables redeliveryTables;
    private final LedgerQueries ledgerQueries;
    private final ContractRegistry contracts;
    private final ProducerActivity activity;
    private final DatabaseClock clock;

    /**
     * The age after which a delivery is no longer requested. Either GitHub no longer has it, or retention may have
     * deleted its receipt, so that a redelivery would repeat its effect.
     */
    private final Duration maxAge;

    Redeliverer(
            ProducerProperties properties,
            RedeliveryTables redeliveryTables,
            LedgerQueries ledgerQueries,
            ContractRegistry contracts,
            ProducerActivity activity,
            DatabaseClock clock,
            TestIsolation isolation,
            Environment environment) {
        this.redeliveryTables = redeliveryTables;
        this.ledgerQueries = ledgerQueries;
        this.contracts = contracts;
        this.activity = activity;
        this.clock = clock;
        properties.producers().forEach((name, producer) -> {
            if (producer.redelivery() != null && !isolation.holdsBackUrl("producers", name, "redelivery.url")) {
                hooks.add(
                        new Hook(name, producer.effectiveSources().getFirst(), new GitHubHook(producer.redelivery())));
            }
        });
        Duration receipts = Binder.get(environment)
                .bindOrCreate("event-receipts.retention", Retention.class)
                .receipts();
        this.maxAge =
                receipts == null ? KEPT_BY_GITHUB : Collections.min(List.of(KEPT_BY_GITHUB, receipts.minus(OVERLAP)));
    }

    /**
     * Advances the search for missed webhooks by at most one request to GitHub for each hook that is due. GitHub asks
     * clients to make one request at a time, and to wait a second between requests that change something.
     */
    @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.SECONDS)
    synchronized void takeDueSteps() {
        for (Hook hook : hooks) {
            redeliveryTables
                    .leaseStep(hook.producer)
                    .ifPresent(check -> redeliveryTables.release(check, takeStep(hook, check)));
        }
    }

    /**
     * Fetches the next page of GitHub's deliveries or, after the last page, processes the missed ones, and returns how
     * long to wait before the next step.
     */
    private Duration takeStep(Hook hook, Check check) {
        try {
            return check.nextPage() == null ? requestNext(hook, check) : listPage(hook, check, check.nextPage());
        } catch (GitHubHook.RequestFailedException e) {
            log.warn("The check for missed events of {} has failed. {}", hook.producer, e.getMessage());
            redeliveryTables.storeFailure(check, String.valueOf(e.getMessage()), e.pause.isZero());
            return e.pause.isZero() ? INTERVAL : e.pause;
        }
    }

    private Duration listPage(Hook hook, Check check, String url) {
        Instant now = clock.instant();
        Instant from =
                Collections.max(List.of(check.firstUsedAt(), check.listedUntil().minus(OVERLAP), now.minus(maxAge)));
        GitHubHook.Page page = hook.api.list(url);
        List<Item> items = page.items().stream()
                .filter(item -> !item.deliveredAt().isBefore(from) && hasSubscriber(hook, item))
                .toList();
        Predicate<String> isKnown = knownAmong(hook, items.stream().map(Item::guid));
        // Stores the unknown deliveries as missed. Redeliveries are ignored, because their time does not show how old
        // the event is.
        redeliveryTables.addMissed(
                check,
                items.stream()
                        .filter(item -> !item.redelivery() && !isKnown.test(item.guid()))
                        .toList());
        // A known event that was answered with 503 may be stored only in part: one consumer may have a receipt although
        // the rejection of another was not stored. Incidents that began before now are then not closed automatically.
        Instant newSince = check.listedUntil().truncatedTo(ChronoUnit.SECONDS);
        boolean mayBeIncomplete = items.stream()
                .anyMatch(item -> item.statusCode() == 503
                        && isKnown.test(item.guid())
                        && !item.deliveredAt().isBefore(newSince));
        boolean isFirst = url.isEmpty();
        boolean isLast =
                page.items().isEmpty() || page.items().getLast().deliveredAt().isBefore(from);
        redeliveryTables.storeListing(
                check,
                isFirst ? now : check.beganAt(),
                isLast ? null : page.next(),
                mayBeIncomplete ? now : check.reliableFrom());
        return page.pause();
    }

    /**
     * Whether a consumer subscribes to the delivery's type. Any version of a contract that has been active since the
     * delivery counts, because a release may have removed a consumer by mistake.
     */
    private boolean hasSubscriber(Hook hook, Item item) {
        return contracts.periods().stream()
                .anyMatch(period -> period.to().isAfter(item.deliveredAt())
                        && period.subscription() != null
                        && possibleTypes(item, period.subscription())
                                .anyMatch(type -> period.subscribesTo(type, hook.producer)));
    }

    /**
     * Returns the event types that a delivery may have. GitHub's list lacks the body, from which the suffix of some
     * types is derived. In that case, every type of the contract that starts with the event's name is possible.
     */
    private static Stream<String> possibleTypes(Item item, ConsumerContract contract) {
        String type = "com.github." + item.event();
        return item.action() != null && !IRREGULAR_EVENTS.contains(item.event())
                ? Stream.of(type + "." + item.action())
                : Stream.concat(Stream.of(type), contract.types().stream().filter(each -> each.startsWith(type + ".")));
    }

    private Predicate<String> knownAmong(Hook hook, Stream<String> guids) {
        Set<UUID> known = ledgerQueries.findKnown(
                guids.map(guid -> Ids.lowest(hook.source, guid)).toList());
        return guid -> known.contains(Ids.lowest(hook.source, guid));
    }

    private Duration requestNext(Hook hook, Check check) {
        List<Missed> unchecked = redeliveryTables.findUnchecked(check);
        if (unchecked.isEmpty()) {
            finish(check);
            return INTERVAL;
        }
        Predicate<String> isKnown = knownAmong(hook, unchecked.stream().map(Missed::guid));
        boolean isSecretWrong = activity.isSecretWrong(hook.producer);
        for (Missed missed : unchecked) {
            if (isKnown.test(missed.guid())) {
                redeliveryTables.remove(check, missed);
            } else if (missed.deliveredAt().isBefore(clock.instant().minus(maxAge))) {
                if (missed.checks() <= GIVE_UP_AFTER_CHECKS) {
                    giveUp(hook, missed);
                }
                redeliveryTables.remove(check, missed);
            } else if (isSecretWrong) {
                // Request one delivery per check, to find out when the secret has been corrected. This request does not
                // count towards the delivery's five tries.
                Duration pause = request(hook, check, missed);
                finish(check);
                return Collections.max(List.of(pause, INTERVAL_WITH_WRONG_SECRET));
            } else if (TRY_AFTER_CHECKS.contains(missed.checks())) {
                Duration pause = request(hook, check, missed);
                redeliveryTables.markChecked(check, missed, missed.checks() + 1);
                return pause;
            } else {
                if (missed.checks() == GIVE_UP_AFTER_CHECKS) {
                    giveUp(hook, missed);
                }
                redeliveryTables.markChecked(check, missed, missed.checks() + 1);
            }
        }
        return Duration.ZERO;
    }

    /**
     * Asks GitHub to redeliver a missed delivery. The delivery is marked as checked first, so that a request that
     * always fails does not block the other deliveries.
     */
    private Duration request(Hook hook, Check check, Missed missed) {
        redeliveryTables.markChecked(check, missed, missed.checks());
        log.info("Asking GitHub to redeliver the event {} of {}", missed.guid(), hook.producer);
        return hook.api.redeliver(missed.deliveryId());
    }

    private void giveUp(Hook hook, Missed missed) {
        log.warn("The event {} of {} is still missing, and is no longer requested", missed.guid(), hook.producer);
        activity.recordGap(hook.producer, GapCause.NOT_REDELIVERED, missed.deliveredAt(), missed.deliveredAt());
    }

    /**
     * Completes a check for missed webhooks, and closes the incidents about periods in which events may have been lost
     * (gaps). An incident is closed if GitHub's deliveries were listed for its whole period, and all their events have
     * arrived.
     */
    private void finish(Check check) {
        activity.findGaps(check.producer()).stream()
                .filter(gap -> gap.kind() != IncidentKind.SECRET_MISMATCH || !activity.isSecretWrong(gap.producer()))
                .filter(gap -> !gap.from().isBefore(check.reliableFrom())
                        && gap.from().isAfter(clock.instant().minus(maxAge))
                        && gap.until().isBefore(check.listedUntil())
                        && !redeliveryTables.hasMissedSince(check, gap.from().minus(OVERLAP)))
                .forEach(activity::closeGap);
        redeliveryTables.storeSuccess(check);
    }
}

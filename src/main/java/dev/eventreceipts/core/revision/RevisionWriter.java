package dev.eventreceipts.core.revision;

import dev.eventreceipts.core.contract.ContractYaml;
import dev.eventreceipts.core.revision.InstanceTable.Instance;
import dev.eventreceipts.core.revision.Revision.Source;
import dev.eventreceipts.core.revision.RevisionRules.Activate;
import dev.eventreceipts.core.revision.RevisionRules.CancelEnd;
import dev.eventreceipts.core.revision.RevisionRules.Change;
import dev.eventreceipts.core.revision.RevisionRules.End;
import dev.eventreceipts.core.revision.RevisionRules.ScheduleEnd;
import dev.eventreceipts.support.audit.AuditLog;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.host.Host;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.stereotype.Component;

/** Writes the changes that {@link RevisionRules} asks for, each with its audit entry. */
@Component
class RevisionWriter {

    private static final Logger log = LoggerFactory.getLogger(RevisionWriter.class);

    private final RevisionTable revisions;
    private final AuditLog audit;
    private final ApplicationEventPublisher publisher;
    private final DatabaseClock clock;
    private final Duration keepUndeclared;

    RevisionWriter(
            RevisionTable revisions,
            AuditLog audit,
            ApplicationEventPublisher publisher,
            DatabaseClock clock,
            ContractProperties properties,
            Database database,
            Host host) {
        this.revisions = revisions;
        this.audit = audit;
        this.publisher = publisher;
        this.clock = clock;
        boolean isOnlyInstance = database.dialect().writersTakeTurns()
                || Host.isTest(host.context().getEnvironment());
        this.keepUndeclared = Objects.requireNonNullElse(
                properties.keepUndeclaredConsumers(), isOnlyInstance ? Duration.ZERO : Duration.ofMinutes(10));
    }

    /** Returns a task for each consumer whose stored contract must change. Run the tasks in a write transaction. */
    List<Runnable> findDue(
            Map<String, History> histories,
            Map<String, Declaration> localDeclarations,
            List<Instance> running,
            boolean seesAllInstances) {
        var rules = new RevisionRules(localDeclarations, running, seesAllInstances, clock.instant(), keepUndeclared);
        List<Runnable> due = new ArrayList<>();
        for (History history : ActiveRevisions.listHistories(histories, localDeclarations)) {
            rules.findDueChange(history)
                    .ifPresent(change -> due.add(() -> write(history, change, histories.isEmpty())));
        }
        return due;
    }

    /** Tells from a consumer's last revision when it ends; empty while a running instance declares it. */
    Optional<Removal> findRemoval(History history) {
        return history.last()
                .flatMap(last -> last.isEnd()
                        ? Optional.of(new Removal(last.at(), true, history.lastOrigin()))
                        : Optional.ofNullable(last.undeclaredSince())
                                .map(since -> new Removal(since.plus(keepUndeclared), false, history.lastOrigin())));
    }

    private static boolean changesSubscription(History history, Activate next) {
        return history.active()
                .map(active -> !ContractYaml.selectSameEvents(active.text(), next.text()))
                .orElse(true);
    }

    private void write(History history, Change change, boolean isFirstStartup) {
        switch (change) {
            case Activate activation -> {
                activate(history, activation, isFirstStartup);
                publishChanges(history, activation);
            }
            case ScheduleEnd end -> {
                revisions.setUndeclared(history.active().orElseThrow(), true);
                log.info(
                        "No running instance declares {}. It sends nothing, but collects events until {}"
                                + " (event-receipts.keep-undeclared-consumers)",
                        history.consumer(),
                        end.at());
            }
            case CancelEnd _ -> revisions.setUndeclared(history.active().orElseThrow(), false);
            case End _ -> {
                String reason = "no running instance declares it";
                revisions.add(history, "", Map.of(), Source.NONE, reason);
                audit(history, "end-consumer", reason, "ended");
            }
        }
    }

    private void publishChanges(History before, Activate activation) {
        List<RevisionPeriod> periods = RevisionPeriod.listAll(
                Objects.requireNonNull(revisions.readAll().get(before.consumer())));
        if (periods.size() > 1) {
            publisher.publishEvent(new ContractChanged(periods.getLast()));
        }
        if (changesSubscription(before, activation)) {
            boolean endsGap = SubscriptionGap.findAll(periods).stream()
                    .anyMatch(gap -> gap.after().number() == periods.size());
            publisher.publishEvent(new SubscriptionChanged(before.consumer(), endsGap));
        }
    }

    private void activate(History history, Activate next, boolean isFirstStartup) {
        Source source = next.source();
        revisions.add(history, next.text(), next.schemas(), source, next.reason());
        if (!isFirstStartup) { // The first contracts on an empty database change nothing, so they are not audited.
            String reason = "%s: %s on %s".formatted(next.reason(), source.origin(), source.host());
            audit(history, "declare-contract", reason, "active");
        }
    }

    private void audit(History history, String action, String reason, String outcome) {
        audit.add(Revision.DEPLOYMENT, action, "/consumers/" + history.consumer(), reason, outcome);
    }
}

package dev.eventreceipts.console;

import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.ledger.ReceiptRepository;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.operations.incident.Incident;
import dev.eventreceipts.operations.incident.IncidentService;
import dev.eventreceipts.operations.incident.IncidentService.OpenIncidents;
import dev.eventreceipts.outbound.outbox.OutcomeCounts;
import dev.eventreceipts.outbound.outbox.TargetFailures;
import dev.eventreceipts.outbound.outbox.TargetStatus;
import dev.eventreceipts.outbound.outbox.TargetStatusService;
import dev.eventreceipts.support.web.CappedCount;
import dev.eventreceipts.support.web.OffsetPaging;
import dev.eventreceipts.support.web.Page;
import dev.eventreceipts.support.web.Paging;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;

/** The start page: open incidents, and how each producer and each consumer is doing. */
@Controller
class OverviewPage {

    private final IncidentService incidents;
    private final ReceiptRepository receipts;
    private final HealthIndicator database;
    private final TargetStatusService reports;
    private final ContractRegistry contracts;
    private final StatusService statuses;
    private final ProducerPages producers;

    OverviewPage(
            IncidentService incidents,
            ReceiptRepository receipts,
            @Qualifier("ledgerHealthIndicator") HealthIndicator database,
            TargetStatusService reports,
            ContractRegistry contracts,
            StatusService statuses,
            ProducerPages producers) {
        this.incidents = incidents;
        this.receipts = receipts;
        this.database = database;
        this.reports = reports;
        this.contracts = contracts;
        this.statuses = statuses;
        this.producers = producers;
    }

    /**
     * Shows the start page.
     *
     * @param wasUnused true if the request is a poll by a page that shows "Waiting for the first event". Once an event
     *     has arrived, the response makes the browser reload the whole page
     */
    @GetMapping("/console")
    String overview(OffsetPaging paging, boolean wasUnused, Model model, HttpServletResponse response) {
        OpenIncidents open = incidents.findOpen(paging);
        boolean hasReceipts = !receipts.search().read(Paging.first(1)).items().isEmpty();
        List<TargetStatus> targets = reports.findAll();
        Map<String, OutcomeCounts> unfinished = reports.countByConsumer();
        int total = open.total();
        boolean isUnused =
                total == 0 && !hasReceipts && open.rejected().unhandled().isEmpty();
        String title = (open.rejected().exact() ? "" : "At least ") + TextFormatter.quantity(total, "open incident");
        if (total == 0) {
            title = isUnused ? "Waiting for the first event" : "No open incidents";
        }
        if (wasUnused && !isUnused) {
            response.setHeader("HX-Refresh", "true");
        }
        addStatuses(targets, unfinished, model);
        model.addAttribute("open", open)
                .addAttribute("rejected", open.rejected())
                .addAttribute("next", nextPageUrl(open.page()))
                .addAttribute(
                        "closed",
                        incidents
                                .findClosedSince(Instant.now().minus(Duration.ofDays(1)))
                                .size())
                .addAttribute("title", title)
                .addAttribute("isUnused", isUnused)
                .addAttribute("hasReceipts", hasReceipts)
                .addAttribute("paging", paging)
                .addAttribute("database", database.health())
                .addAttribute("undelivered", countUndelivered(unfinished))
                .addAttribute("nextAttempts", findFutureAttempts(targets));
        return "overview";
    }

    private void addStatuses(List<TargetStatus> targets, Map<String, OutcomeCounts> unfinished, Model model) {
        StatusService.Snapshot snapshot = statuses.read();
        List<ProducerPages.Setup> setups = producers.describeAll();
        Map<String, TargetStatus> byName = targets.stream().collect(Collectors.toMap(TargetStatus::name, each -> each));
        model.addAttribute("setups", setups)
                .addAttribute(
                        "producers",
                        setups.stream()
                                .map(each -> snapshot.ofProducer(Objects.toString(each.name(), "")))
                                .toList())
                .addAttribute(
                        "consumers",
                        contracts.freshIfAvailable().all().stream()
                                .sorted(Comparator.comparing(ConsumerContract::id))
                                .map(each -> snapshot.ofConsumer(
                                        each,
                                        byName.get(each.deliverTo()),
                                        unfinished.getOrDefault(each.id(), OutcomeCounts.NONE)))
                                .toList());
    }

    /**
     * Adds up the backlogs of all consumers. Returns zero unless an incident is about undelivered events, because a
     * backlog alone is normal traffic.
     */
    private CappedCount countUndelivered(Map<String, OutcomeCounts> unfinished) {
        if (incidents.findOpenAsLastChecked().stream().noneMatch(Incident::isAboutMessages)) {
            return CappedCount.ZERO;
        }
        return unfinished.values().stream().map(OutcomeCounts::total).reduce(CappedCount.ZERO, CappedCount::plus);
    }

    /** When each target with an open circuit breaker is tried next, unless a message is due already. */
    private Map<String, Instant> findFutureAttempts(List<TargetStatus> targets) {
        List<TargetStatus> unavailable =
                targets.stream().filter(TargetStatus::circuitBreakerOpen).toList();
        if (unavailable.isEmpty()) {
            return Map.of();
        }
        Map<String, Instant> byTarget = new HashMap<>();
        for (TargetFailures failures : reports.findFailuresOf(unavailable)) {
            Instant next = failures.nextAttemptAt();
            if (next != null && next.isAfter(Instant.now())) {
                byTarget.put(failures.target().name(), next);
            }
        }
        return byTarget;
    }

    static @Nullable String nextPageUrl(Page<?> page) {
        return page.next() == null ? null : EventPages.urlWith("cursor", page.next());
    }
}

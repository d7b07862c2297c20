package dev.eventreceipts.console;

import dev.eventreceipts.ledger.Receipts;
import dev.eventreceipts.ledger.RejectionQuota;
import dev.eventreceipts.ledger.StoredReceipt;
import dev.eventreceipts.outbox.Outage;
import dev.eventreceipts.outbox.TargetReports;
import dev.eventreceipts.outbox.TargetStatus;
import dev.eventreceipts.query.Incidents;
import dev.eventreceipts.query.Incidents.Incident;
import dev.eventreceipts.security.ProducerAuthentication;
import dev.eventreceipts.traffic.Traffic;
import dev.eventreceipts.traffic.Traffic.Bar;
import dev.eventreceipts.web.Paging;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.data.domain.Limit;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;

/** The first page: what is refused and why, and the latest events. */
@Controller
class OverviewPage {

    private static final int MAX_INCIDENTS = 50;
    private static final int BARS = 60;
    private static final Paging LATEST = Paging.first(10);

    /** A target is shown as late once a message has waited this long. */
    private static final Duration LATE = Duration.ofMinutes(1);

    private final Incidents incidents;
    private final Receipts receipts;
    private final HealthIndicator database;
    private final RejectionQuota quota;
    private final TargetReports reports;
    private final ProducerAuthentication producers;
    private final Traffic traffic;

    OverviewPage(
            Incidents incidents,
            Receipts receipts,
            @Qualifier("ledgerHealthIndicator") HealthIndicator database,
            RejectionQuota quota,
            TargetReports reports,
            ProducerAuthentication producers,
            Traffic traffic) {
        this.incidents = incidents;
        this.receipts = receipts;
        this.database = database;
        this.quota = quota;
        this.reports = reports;
        this.producers = producers;
        this.traffic = traffic;
    }

    @GetMapping("/console")
    String overview(Model model) {
        List<Incident> open = incidents.findOpen(Limit.of(MAX_INCIDENTS), producers);
        List<StoredReceipt> latest =
                receipts.search().fetching("event").read(LATEST).items();
        List<TargetStatus> targets = reports.findAll();
        List<Outage> outages = reports.findOutages(targets);
        String title = Texts.quantity(open.size() + (long) outages.size(), "open incident");
        if (open.isEmpty() && outages.isEmpty()) {
            title = latest.isEmpty() ? "Waiting for the first event" : "No open incidents";
        }
        model.addAttribute("title", title)
                .addAttribute("incidents", open)
                .addAttribute("refused", incidents.countEvents(open))
                .addAttribute("database", database.health())
                .addAttribute("spaceTaken", quota.percentTaken())
                .addAttribute("targets", targets)
                .addAttribute("outages", outages)
                .addAttribute("late", Instant.now().minus(LATE))
                .addAttribute("events", EventPages.byEvent(latest));
        return "overview";
    }

    @GetMapping("/console/chart")
    String chart(@RequestParam(defaultValue = "1") int hours, Model model) {
        int shown = Math.min(Math.max(hours, 1), 24);
        int seconds = shown * 3600 / BARS;
        long first = Instant.now().getEpochSecond() / seconds - BARS + 1;
        Instant start = Instant.ofEpochSecond(first * seconds);
        List<Bar> bars = traffic.bars(start, seconds / 60, BARS);
        model.addAttribute("bars", bars)
                .addAttribute("hours", shown)
                .addAttribute("start", start)
                .addAttribute("top", bars.stream().mapToLong(Bar::total).reduce(1, Math::max));
        return "chart";
    }
}

package dev.eventreceipts.console;

import dev.eventreceipts.console.Chart.Axis;
import dev.eventreceipts.console.Chart.Layer;
import dev.eventreceipts.core.cloudevent.OwnEvents;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.core.traffic.Traffic;
import dev.eventreceipts.core.traffic.Traffic.Sum;
import dev.eventreceipts.operations.incident.Incident;
import dev.eventreceipts.operations.incident.IncidentService;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;

/** Renders the chart of all traffic, of a producer or of a consumer, which other pages load separately. */
@Controller
class ChartPage {

    private static final int MAX_MARKS = 6;

    private final Traffic traffic;
    private final IncidentService incidents;
    private final StatusService statuses;
    private final ContractRegistry contracts;
    private final DatabaseClock clock;

    ChartPage(
            Traffic traffic,
            IncidentService incidents,
            StatusService statuses,
            ContractRegistry contracts,
            DatabaseClock clock) {
        this.traffic = traffic;
        this.incidents = incidents;
        this.statuses = statuses;
        this.contracts = contracts;
        this.clock = clock;
    }

    /** An incident on the time axis. Its start and its end are percentages of the axis's width. */
    record Mark(Incident incident, double from, double to) {}

    @GetMapping("/console/chart")
    String chart(
            @RequestParam(defaultValue = "1") int hours,
            @RequestParam(required = false) @Nullable String producer,
            @RequestParam(required = false) @Nullable String consumer,
            Model model) {
        ProblemType.INVALID_PARAMETER.throwIf(hours != 1 && hours != 24, "hours must be 1 or 24.");
        Instant now = clock.instant();
        Axis axis = hours == 1 ? Axis.endingAt(now, 1, 60) : Axis.endingAt(now, 30, 48);
        List<Sum> sums =
                traffic.sumUp(consumer == null ? producer : consumer, axis.start(), axis.minutes(), axis.size());
        List<Incident> shown = incidents.findOpenOrClosedSince(axis.start());
        List<Layer> layers = Layer.OF_PRODUCER;
        if (consumer != null) {
            ConsumerContract contract =
                    contracts.current().find(consumer).orElseThrow(() -> ProblemException.notFound("consumer"));
            shown = StatusService.selectOfConsumer(shown, contract);
            layers = StatusService.layersOf(contract);
            model.addAttribute("delay", contract.deliverTo() == null ? null : Chart.ofDelay(axis, sums));
        } else if (producer != null) {
            shown = statuses.selectOfProducer(shown, producer);
        } else { // Notifications about incidents come from no producer, and would make an outage look like traffic.
            layers = Layer.OF_ALL;
            sums = sums.stream()
                    .filter(sum -> !sum.name().equals(OwnEvents.PRODUCER))
                    .toList();
        }
        List<Mark> marks = shown.stream()
                .limit(MAX_MARKS)
                .map(each -> new Mark(
                        each,
                        axis.percentOf(each.startedAt()),
                        axis.percentOf(Objects.requireNonNullElse(each.closedAt(), now))))
                .toList();
        model.addAttribute("chart", Chart.of(axis, layers, sums))
                .addAttribute("marks", marks)
                .addAttribute("unmarked", shown.size() - marks.size())
                .addAttribute("hours", hours)
                .addAttribute("producer", producer)
                .addAttribute("consumer", consumer);
        return "chart";
    }
}

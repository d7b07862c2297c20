package dev.eventreceipts.console;

import dev.eventreceipts.console.Chart.Axis;
import dev.eventreceipts.console.Chart.Layer;
import dev.eventreceipts.core.cloudevent.OwnEvents;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.core.traffic.Traffic;
import dev.eventreceipts.core.traffic.Traffic.Sum;
import dev.eventreceipts.support.database.DatabaseClock;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;

/** Renders the chart of all traffic, of a producer or of a consumer, which other pages load separately. */
@Controller
class ChartPage {

    private final Traffic traffic;
    private final ContractRegistry contracts;
    private final DatabaseClock clock;

    ChartPage(Traffic traffic, ContractRegistry contracts, DatabaseClock clock) {
        this.traffic = traffic;
        this.contracts = contracts;
        this.clock = clock;
    }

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
        List<Layer> layers = Layer.OF_PRODUCER;
        String heading = "Events received";
        if (consumer != null) {
            ConsumerContract contract = contracts
                    .freshIfAvailable()
                    .find(consumer)
                    .orElseThrow(() -> ProblemException.notFound("consumer"));
            layers = StatusService.layersOf(contract);
            if (contract.deliverTo() != null) {
                heading = "Events delivered, and failed attempts";
                model.addAttribute("delay", Chart.ofDelay(axis, sums));
            }
        } else if (producer == null) {
            heading = "Events received, and failed attempts";
            // Notifications about incidents come from no producer, and would make an outage look like traffic.
            layers = Layer.OF_ALL;
            sums = sums.stream()
                    .filter(sum -> !sum.name().equals(OwnEvents.PRODUCER))
                    .toList();
        }
        model.addAttribute("chart", Chart.of(axis, layers, sums))
                .addAttribute("heading", heading)
                .addAttribute("hours", hours)
                .addAttribute("producer", producer)
                .addAttribute("consumer", consumer);
        return "chart";
    }
}

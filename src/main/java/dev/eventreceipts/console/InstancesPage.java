package dev.eventreceipts.console;

import dev.eventreceipts.core.revision.InstanceTable;
import dev.eventreceipts.core.revision.InstanceTable.Instance;
import dev.eventreceipts.core.revision.InstanceTable.Metadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;

/** The instances that share the database, and the differences between their configurations. */
@Controller
class InstancesPage {

    private final InstanceTable instances;

    InstancesPage(InstanceTable instances) {
        this.instances = instances;
    }

    @GetMapping("/console/instances")
    String show(Model model) {
        List<Instance> running = instances.list();
        model.addAttribute("instances", running)
                .addAttribute("ownId", instances.ownId())
                .addAttribute("differences", findDifferences(running));
        return "instances";
    }

    /**
     * Finds the consumers, targets and producers that only some instances have, and maps each to the numbers of those
     * instances. Instances are numbered from 1, oldest first.
     */
    private static Map<String, List<Integer>> findDifferences(List<Instance> running) {
        Map<String, List<Integer>> owners = new TreeMap<>();
        for (int number = 1; number <= running.size(); number++) {
            for (String item : listConfigured(running.get(number - 1).metadata())) {
                owners.computeIfAbsent(item, _ -> new ArrayList<>()).add(number);
            }
        }
        owners.values().removeIf(numbers -> numbers.size() == running.size());
        return owners;
    }

    private static List<String> listConfigured(Metadata metadata) {
        List<String> items = new ArrayList<>();
        metadata.declarations()
                .forEach((consumer, hash) -> items.add("Consumer %s, declared as %.8s".formatted(consumer, hash)));
        metadata.targets().forEach(target -> items.add("Target or listener " + target));
        metadata.producers().forEach(producer -> items.add("Producer " + producer));
        return items;
    }
}

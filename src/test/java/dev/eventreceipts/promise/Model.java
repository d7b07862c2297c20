package dev.eventreceipts.promise;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** What the receiver owes to whom. Knows nothing of how the receiver works. */
final class Model {

    /** Stands for the consumer where an input is invalid, or no consumer takes its type. */
    static final String NOBODY = "";

    /** An event's id and type always go together. Its version and status may differ from one delivery to the next. */
    record Event(String id, String type, int version, String status) {}

    record Contract(Set<String> types, Set<Integer> versions) {}

    /** One event for one consumer. */
    record Debt(String id, String consumer) {}

    /** @param ids of the events in its input */
    record Rejection(String href, String consumer, Set<String> ids, String type, boolean isValid) {}

    final Map<String, Contract> contracts = new TreeMap<>();

    private final Set<Event> sent = new HashSet<>();
    private final Map<Debt, Event> receipts = new HashMap<>();
    private final Set<Event> storedWithData = new HashSet<>();
    private final Set<Debt> owed = new HashSet<>();

    /** Ended by a person's decision or by retention. Only a new delivery revives such a debt. */
    private final Set<Debt> ended = new HashSet<>();

    /** Delivers a valid event, and returns the status that the receiver must answer. */
    int deliver(Event event) {
        sent.add(event);
        List<String> consumers = consumersOf(event.type);
        if (consumers.isEmpty()) {
            owe(new Debt(event.id, NOBODY));
            return receipts.containsValue(event) ? 200 : 422;
        }
        Set<Integer> statuses = new HashSet<>();
        consumers.forEach(consumer -> statuses.add(deliver(event, consumer)));
        return List.of(422, 409, 201, 200).stream()
                .filter(statuses::contains)
                .findFirst()
                .orElseThrow();
    }

    private int deliver(Event event, String consumer) {
        Debt debt = new Debt(event.id, consumer);
        owe(debt);
        Event recorded = receipts.get(debt);
        if (event.equals(recorded)) {
            return 200;
        }
        if (!accepts(consumer, event)) {
            return 422;
        }
        if (recorded != null) {
            return recorded.status.equals(event.status) ? 200 : 409;
        }
        receipts.put(debt, event);
        storedWithData.add(event);
        return 201;
    }

    /** Delivers an event in an input that is refused as a whole. */
    void keepInvalid(Event event) {
        owe(new Debt(event.id, NOBODY));
    }

    /** An invalid input stays invalid here, so its replay reaches no consumer. */
    void replay(Rejection rejection) {
        if (!rejection.isValid) {
            return;
        }
        String id = rejection.ids.iterator().next();
        List<String> consumers = consumersOf(rejection.type);
        consumers.forEach(consumer -> oweUnlessEnded(new Debt(id, consumer)));
        if (!rejection.consumer.equals(NOBODY) && !consumers.isEmpty() && !consumers.contains(rejection.consumer)) {
            end(new Debt(id, rejection.consumer)); // the operator replays it to the consumer's successors
        }
    }

    /** Replays the recorded events into a consumer. Returns the receipts that must exist afterwards. */
    Set<Debt> replayEvents(String consumer) {
        Set<Debt> expected = new HashSet<>();
        for (Event event : storedWithData) {
            if (consumersOf(event.type).contains(consumer)) {
                oweUnlessEnded(new Debt(event.id, consumer));
                if (accepts(consumer, event)) {
                    expected.add(new Debt(event.id, consumer));
                }
                // the operator has left the other consumers out, also of later replays of what is refused now
                consumersOf(event.type).stream()
                        .map(other -> new Debt(event.id, other))
                        .filter(debt -> !owed.contains(debt))
                        .forEach(ended::add);
            }
        }
        return expected;
    }

    void dismiss(Rejection rejection) {
        for (String id : rejection.ids) {
            end(new Debt(id, rejection.consumer));
            end(new Debt(id, NOBODY));
        }
    }

    void removeData() {
        storedWithData.clear();
    }

    void removeReceipts() {
        for (Debt debt : receipts.keySet()) {
            end(debt);
            end(new Debt(debt.id, NOBODY));
        }
        receipts.clear();
        removeData();
    }

    /** Takes over the receipts that a replay has added. Each must be for an event as it was once sent. */
    void learnFromReplay(Map<Debt, Event> actual) {
        actual.forEach((debt, event) -> {
            if (receipts.putIfAbsent(debt, event) == null) {
                assertThat(sent).as("a replay changes no event").contains(event);
                assertThat(accepts(debt.consumer, event))
                        .as("%s accepts %s", debt.consumer, event)
                        .isTrue();
                storedWithData.add(event);
            }
        });
    }

    /** Checks the promise against what the receiver shows. */
    void check(Map<Debt, Event> actual, List<Rejection> open) {
        assertThat(actual).as("receipts").isEqualTo(receipts);
        Set<Debt> covered = new HashSet<>(actual.keySet());
        for (Rejection rejection : open) {
            rejection.ids.forEach(id -> covered.add(new Debt(id, rejection.consumer)));
        }
        Set<String> knownIds = covered.stream().map(Debt::id).collect(Collectors.toSet());
        assertThat(owed)
                .as("events without a receipt, an open rejection or a decision")
                .filteredOn(debt -> !covered.contains(debt) && !covered.contains(new Debt(debt.id, NOBODY)))
                .filteredOn(debt -> !debt.consumer.equals(NOBODY) || !knownIds.contains(debt.id))
                .isEmpty();
    }

    private List<String> consumersOf(String type) {
        return contracts.keySet().stream()
                .filter(consumer -> contracts.get(consumer).types.contains(type))
                .toList();
    }

    private boolean accepts(String consumer, Event event) {
        return contracts.get(consumer).versions.contains(event.version);
    }

    private void owe(Debt debt) {
        ended.remove(debt);
        owed.add(debt);
    }

    private void oweUnlessEnded(Debt debt) {
        if (!ended.contains(debt)) {
            owed.add(debt);
        }
    }

    private void end(Debt debt) {
        owed.remove(debt);
        ended.add(debt);
    }
}

package dev.eventreceipts.promise;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What the receiver owes to whom. Knows nothing of how the receiver works. */
final class Model {

    /** Stands for the consumer where an input is invalid, or no consumer subscribes to its type. */
    static final String NO_CONSUMER = "";

    /**
     * An event's id and producer always go together. Everything else may differ from one delivery to the next.
     *
     * @param version 1 if the event names no version
     */
    record Event(String id, String type, int version, String status, int amount) {

        Event withOtherAmount() {
            return new Event(id, type, version, status, amount + 1);
        }
    }

    static String producerOf(String id) {
        return id.hashCode() % 4 == 0 ? "partner" : "shop";
    }

    /**
     * @param status the only one that its {@code when} lets through; null for any
     * @param versions numbers, or the pattern {@code *}
     * @param amountField the name under which it reads the amount; null if it reads only the status
     * @param isOrdered whether it delivers to the {@link Target}, in order
     */
    record Contract(
            Set<String> from,
            Set<String> types,
            @Nullable String status,
            Set<String> versions,
            @Nullable String amountField,
            boolean isOrdered) {

        Contract withAmountField(@Nullable String name) {
            return new Contract(from, types, status, versions, name, isOrdered);
        }
    }

    /**
     * An event's type, and the values that a contract reads from the event: by the names of their fields, or by their
     * places if the event is filtered.
     */
    private record Fingerprint(String type, boolean isFiltered, Map<String, Object> values) {}

    /** One event for one consumer. */
    record Debt(String id, String consumer) {}

    /** @param ids of the events in its input */
    record Rejection(String href, String consumer, Set<String> ids, String type, boolean isValid, boolean isConflict) {}

    final Map<String, Contract> contracts = new TreeMap<>();

    /** The events that deliveries, not replays, have given to the {@link Target}, in the order of their arrival. */
    final List<Debt> arrivals = new ArrayList<>();

    /** These may run in the place of an earlier arrival, so they are no {@link #arrivals}. */
    private final Set<Debt> onceRejected = new HashSet<>();

    private final Set<Event> sent = new HashSet<>();
    private final Map<Debt, Event> receipts = new HashMap<>();
    private final Set<Debt> filtered = new HashSet<>();

    /** Computed with the contract that was active when the consumer recorded the event. */
    private final Map<Debt, Fingerprint> fingerprints = new HashMap<>();

    /** The deliveries since the last check that a consumer has not accepted. A receipt with that id is not enough. */
    private final Set<Debt> mustBeStored = new HashSet<>();

    /** The receipts that were there when retention removed data. A replay may have stored the data again. */
    private final Set<Debt> mayLackData = new HashSet<>();

    private final Set<Event> storedWithData = new HashSet<>();
    private final Set<Debt> owed = new HashSet<>();

    /** Ended by a person's decision or by retention. Only a new delivery revives such a debt. */
    private final Set<Debt> ended = new HashSet<>();

    /** A replay of a period leaves these out. */
    private final Set<Debt> dismissed = new HashSet<>();

    /** The ids of erased events. Nothing is owed for them, until retention forgets them with the receipts. */
    private final Set<String> erased = new HashSet<>();

    /** Delivers a valid event, and returns the status that the receiver must answer. */
    int deliver(Event event) {
        if (erased.contains(event.id)) {
            return 200;
        }
        sent.add(event);
        List<String> consumers = consumersOf(event.type, event.id);
        if (consumers.isEmpty()) {
            owe(new Debt(event.id, NO_CONSUMER));
            return receipts.containsValue(event) ? 200 : 422;
        }
        int worst = 200;
        for (String consumer : consumers) {
            int status = deliver(event, consumer);
            if (status >= 400) {
                mustBeStored.add(new Debt(event.id, consumer));
            }
            worst = Math.max(worst, status);
        }
        return worst;
    }

    private int deliver(Event event, String consumer) {
        Debt debt = new Debt(event.id, consumer);
        owe(debt);
        Event recorded = receipts.get(debt);
        if (event.equals(recorded)) {
            return 200;
        }
        if (!accepts(consumer, event)) {
            onceRejected.add(debt);
            return 422;
        }
        if (recorded == null) {
            record(debt, event);
            if (contracts.get(consumer).isOrdered && !filtered.contains(debt) && !onceRejected.contains(debt)) {
                arrivals.add(debt);
            }
            return 201;
        }
        return computeFingerprint(consumer, event).equals(fingerprints.get(debt)) ? 200 : 409;
    }

    private void record(Debt debt, Event event) {
        receipts.put(debt, event);
        storedWithData.add(event);
        if (filters(debt.consumer, event)) {
            filtered.add(debt);
        }
        fingerprints.put(debt, computeFingerprint(debt.consumer, event));
    }

    private Fingerprint computeFingerprint(String consumer, Event event) {
        Map<String, Object> values = new HashMap<>(Map.of("status", event.status));
        String amountField = contracts.get(consumer).amountField;
        boolean isFiltered = filters(consumer, event);
        if (amountField != null) {
            values.put(isFiltered ? "/amount" : amountField, event.amount);
        }
        return new Fingerprint(event.type, isFiltered, values);
    }

    /** The recorded events that a consumer has read and would read again, in the same order in each run. */
    List<Event> findReadEvents(String consumer) {
        return receipts.entrySet().stream()
                .filter(receipt -> receipt.getKey().consumer.equals(consumer) && !filtered.contains(receipt.getKey()))
                .map(Map.Entry::getValue)
                .filter(event -> !erased.contains(event.id) && reads(consumer, event))
                .sorted(Comparator.comparing(Event::id))
                .toList();
    }

    /** Delivers an event in an input that is rejected as a whole. */
    void storeInvalid(Event event) {
        if (!erased.contains(event.id)) {
            owe(new Debt(event.id, NO_CONSUMER));
        }
    }

    /**
     * An invalid input stays invalid here, so its replay reaches no consumer. An identity conflict reaches only its own
     * consumer, so nothing new is owed.
     */
    void replay(Rejection rejection) {
        if (!rejection.isValid || rejection.isConflict) {
            return;
        }
        String id = rejection.ids.iterator().next();
        List<String> consumers = consumersOf(rejection.type, id);
        consumers.forEach(consumer -> oweUnlessEnded(new Debt(id, consumer)));
        if (!rejection.consumer.equals(NO_CONSUMER)
                && !consumers.isEmpty()
                && !consumers.contains(rejection.consumer)) {
            end(new Debt(id, rejection.consumer)); // the operator replays it to the consumer's successors
        }
    }

    /** Replays the recorded and the rejected events for a consumer. Returns the receipts that must exist afterwards. */
    Set<Debt> replayEvents(String consumer, List<Rejection> open) {
        Set<Debt> expected = new HashSet<>();
        for (Event event : storedWithData) {
            replayFor(consumer, List.of(event)).ifPresent(expected::add);
        }
        for (Rejection rejection : open) {
            // A rejection does not show which of the events that were sent with its id it contains.
            List<Event> variants = sent.stream()
                    .filter(event -> rejection.ids.contains(event.id) && event.type.equals(rejection.type))
                    .toList();
            if (rejection.isValid && !rejection.isConflict) {
                replayFor(consumer, variants).filter(owed::contains).ifPresent(expected::add);
            }
        }
        return expected;
    }

    /** Returns the receipt that the consumer must get, whichever variant of the event is stored. */
    private Optional<Debt> replayFor(String consumer, List<Event> variants) {
        Event any = variants.get(0);
        Debt debt = new Debt(any.id, consumer);
        if (!consumersOf(any.type, any.id).contains(consumer)) {
            return Optional.empty();
        }
        oweUnlessEnded(debt);
        leaveOthersOut(any);
        boolean isRecordable = variants.stream().allMatch(event -> accepts(consumer, event));
        return isRecordable && !dismissed.contains(debt) ? Optional.of(debt) : Optional.empty();
    }

    /** A replay into one consumer leaves the others out, also of later replays of what is rejected now. */
    private void leaveOthersOut(Event event) {
        consumersOf(event.type, event.id).stream()
                .map(other -> new Debt(event.id, other))
                .filter(debt -> !owed.contains(debt))
                .forEach(ended::add);
    }

    /** The filtered events that a replay must give to a consumer. */
    Set<Debt> findDeliverable(String consumer) {
        Set<Debt> deliverable = new HashSet<>();
        receipts.forEach((debt, event) -> {
            boolean isWaiting =
                    debt.consumer.equals(consumer) && filtered.contains(debt) && !mayLackData.contains(debt);
            if (isWaiting && !dismissed.contains(debt) && reads(consumer, event)) {
                deliverable.add(debt);
            }
        });
        return deliverable;
    }

    void dismiss(Rejection rejection) {
        for (String id : rejection.ids) {
            dismissed.add(new Debt(id, rejection.consumer));
            end(new Debt(id, rejection.consumer));
            end(new Debt(id, NO_CONSUMER));
        }
    }

    /** @param open the rejections that have the event in their input. A batch goes with all its events */
    void erase(String id, List<Rejection> open) {
        erased.add(id);
        open.forEach(this::dismiss);
        List.copyOf(owed).stream().filter(debt -> debt.id.equals(id)).forEach(this::end);
        storedWithData.removeIf(event -> event.id.equals(id));
        receipts.keySet().stream().filter(debt -> debt.id.equals(id)).forEach(mayLackData::add);
    }

    /** The type of a receipt's event. */
    String typeOf(Debt debt) {
        return receipts.get(debt).type;
    }

    boolean isErased(String id) {
        return erased.contains(id);
    }

    /**
     * The status of a receipt's event.
     *
     * @param shown by its projection; null if that was removed
     */
    String statusOf(Debt debt, @Nullable String shown) {
        if (shown != null) {
            assertThat(erased).as("an erased event has no projection").doesNotContain(debt.id);
            return shown;
        }
        assertThat(mayLackData).as("receipts without a projection").contains(debt);
        return receipts.get(debt).status;
    }

    /** The amount of an event whose data was removed. */
    int amountOf(Debt debt) {
        assertThat(mayLackData).as("receipts without data").contains(debt);
        return receipts.get(debt).amount;
    }

    void removeData() {
        storedWithData.clear();
        mayLackData.addAll(receipts.keySet());
    }

    void removeReceipts() {
        for (Debt debt : receipts.keySet()) {
            end(debt);
            end(new Debt(debt.id, NO_CONSUMER));
        }
        receipts.clear();
        filtered.clear();
        fingerprints.clear();
        erased.clear();
        mayLackData.clear();
        removeData();
    }

    /** Adopts the receipts that a replay has added or changed. Each must be for an event as it was once sent. */
    void learnFromReplay(Map<Debt, Event> actual, Set<Debt> actuallyFiltered) {
        actual.forEach((debt, event) -> {
            if (!receipts.containsKey(debt)) {
                assertThat(sent).as("a replay changes no event").contains(event);
                assertThat(consumersOf(event.type, event.id)).contains(debt.consumer);
                assertThat(accepts(debt.consumer, event))
                        .as("%s accepts the version of %s", debt.consumer, event)
                        .isTrue();
                record(debt, event);
            } else if (!actuallyFiltered.contains(debt) && filtered.remove(debt)) {
                assertThat(reads(debt.consumer, event))
                        .as("%s reads %s", debt.consumer, event)
                        .isTrue();
                record(debt, event);
            }
        });
    }

    /** Checks the promise against what the receiver shows. */
    void check(Map<Debt, Event> actual, Set<Debt> actuallyFiltered, List<Rejection> open) {
        assertThat(actual).as("receipts").isEqualTo(receipts);
        assertThat(actuallyFiltered).as("filtered receipts").isEqualTo(filtered);
        Set<Debt> rejected = new HashSet<>();
        for (Rejection rejection : open) {
            rejection.ids.forEach(id -> rejected.add(new Debt(id, rejection.consumer)));
        }
        assertThat(rejected).as("open rejections").containsAll(mustBeStored);
        mustBeStored.clear();
        onceRejected.addAll(rejected);
        Set<Debt> covered = new HashSet<>(actual.keySet());
        covered.addAll(rejected);
        Set<String> knownIds = covered.stream().map(Debt::id).collect(Collectors.toSet());
        assertThat(owed)
                .as("events without a receipt, an open rejection or a decision")
                .filteredOn(debt -> !covered.contains(debt) && !covered.contains(new Debt(debt.id, NO_CONSUMER)))
                .filteredOn(debt -> !debt.consumer.equals(NO_CONSUMER) || !knownIds.contains(debt.id))
                .isEmpty();
    }

    /**
     * Checks a rejection that was closed without a replay. Only a receipt with the same id and type is a correction. An
     * event whose type had no consumer may instead have become the rejection of a new consumer.
     */
    void checkResolved(Rejection rejection) {
        boolean isCorrected = receipts.values().stream()
                .anyMatch(event -> rejection.ids.contains(event.id) && event.type.equals(rejection.type));
        boolean hasNewConsumer = rejection.isValid
                && rejection.consumer.equals(NO_CONSUMER)
                && !consumersOf(rejection.type, rejection.ids.iterator().next()).isEmpty();
        assertThat(isCorrected || hasNewConsumer)
                .as("%s is resolved by an event of its own type", rejection)
                .isTrue();
    }

    private List<String> consumersOf(String type, String id) {
        return contracts.keySet().stream()
                .filter(consumer -> contracts.get(consumer).types.contains(type))
                .filter(consumer -> contracts.get(consumer).from.contains(producerOf(id)))
                .toList();
    }

    private boolean accepts(String consumer, Event event) {
        Set<String> versions = contracts.get(consumer).versions;
        return versions.contains("*") || versions.contains(Integer.toString(event.version));
    }

    private boolean filters(String consumer, Event event) {
        String wanted = contracts.get(consumer).status;
        return wanted != null && !wanted.equals(event.status);
    }

    private boolean reads(String consumer, Event event) {
        return consumersOf(event.type, event.id).contains(consumer)
                && accepts(consumer, event)
                && !filters(consumer, event);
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

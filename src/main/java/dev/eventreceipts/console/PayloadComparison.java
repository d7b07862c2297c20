package dev.eventreceipts.console;

import dev.eventreceipts.core.cloudevent.CloudEventReader;
import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.Field;
import dev.eventreceipts.core.ledger.LedgerQueries;
import dev.eventreceipts.core.ledger.ReceiptRepository;
import dev.eventreceipts.core.ledger.StoredReceipt;
import dev.eventreceipts.core.traffic.Traffic;
import dev.eventreceipts.support.query.Position;
import dev.eventreceipts.support.query.TextFilter;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** Compares a rejected payload with the last accepted one. */
@Component
class PayloadComparison {

    private final CloudEventReader reader;
    private final ReceiptRepository receipts;
    private final LedgerQueries ledgerQueries;
    private final Traffic traffic;

    PayloadComparison(
            CloudEventReader reader, ReceiptRepository receipts, LedgerQueries ledgerQueries, Traffic traffic) {
        this.reader = reader;
        this.receipts = receipts;
        this.ledgerQueries = ledgerQueries;
        this.traffic = traffic;
    }

    /** @param accepted the receipt of the event that is compared; null if none of this type was accepted yet */
    record Result(@Nullable StoredReceipt accepted, List<PayloadDiff.Line> lines) {

        public List<PayloadDiff.Line> unfolded() {
            return lines.subList(0, PayloadDiff.countUnfolded(lines));
        }

        public List<PayloadDiff.Line> folded() {
            return lines.subList(PayloadDiff.countUnfolded(lines), lines.size());
        }
    }

    /**
     * Returns null if the event's data is absent, or is not JSON.
     *
     * @param violations why the contract rejects the event
     */
    @Nullable
    Result compare(ConsumerContract contract, ValidEvent event, List<Violation> violations) {
        if (event.json().isMissingNode()) {
            return null;
        }
        StoredReceipt accepted = findLastAccepted(contract, event.type()).orElse(null);
        JsonNode before = MissingNode.getInstance();
        Map<JsonPointer, String> read = fieldsByPointer(contract, event);
        if (accepted != null) {
            ValidEvent earlier = accepted.event().toValidEvent();
            before = earlier.json();
            fieldsByPointer(contract, earlier).forEach(read::putIfAbsent);
        }
        Set<JsonPointer> unreadable = findUnreadable(contract, event, before, violations);
        List<JsonPointer> violated = violations.stream()
                .flatMap(violation -> Stream.ofNullable(violation.location()))
                .map(JsonPointer::compile)
                .toList();
        var lines = new PayloadDiff(before, event.json(), reader.schemaVersion(), read, unreadable, violated).compare();
        return new Result(accepted, lines);
    }

    /** Finds the receipt of the newest event of this type that the consumer has accepted and not filtered. */
    private Optional<StoredReceipt> findLastAccepted(ConsumerContract contract, String type) {
        return traffic.flushAndFind(Traffic.Filter.ofEvents(contract.id(), null, TextFilter.escape(type))).stream()
                .filter(row -> !row.kind().isOverflow() && !row.kind().filtered())
                .max(Comparator.comparing(Traffic.Row::last))
                .flatMap(row -> ledgerQueries.findNewestOfKind(row.id(), null, Position.END, 1).stream()
                        .findFirst())
                .flatMap(newest -> receipts.findById(newest.id()));
    }

    /**
     * Finds the pointers at which the contract needs a value, and the event has no valid one. A contract reads no field
     * of a version that it does not accept, so in that case the required fields are checked here for their JSON types.
     */
    private static Set<JsonPointer> findUnreadable(
            ConsumerContract contract, ValidEvent event, JsonNode before, List<Violation> violations) {
        List<String> codes = violations.stream().map(Violation::code).toList();
        boolean isUnknownVersion = contract.findVersion(event).isEmpty();
        Set<JsonPointer> pointers = new LinkedHashSet<>();
        // Only a violation names the place of a condition, or a field of a listener's nested record.
        for (Violation violation : violations) {
            if (violation.reason() == Reason.MISSING_DATA_FIELD && violation.location() != null) {
                pointers.add(JsonPointer.compile(violation.location()));
            }
        }
        for (Field field : contract.partFor(event).reads()) {
            JsonPointer pointer = locate(field, contract, event);
            JsonNode value = event.json().at(pointer);
            boolean hasValue = !value.isMissingNode() && field.type().includes(value);
            // A condition may miss an attribute that has the name of a field.
            boolean isRejected = (codes.contains(Reason.MISSING_DATA_FIELD.code(field.name())) && !hasValue)
                    || codes.contains(Reason.INVALID_DATA_FIELD.code(field.name()));
            // An optional field counts too if it is gone, because its default would hide a rename.
            boolean isGone = value.isMissingNode() && !before.at(pointer).isMissingNode();
            if (isRejected || isGone || (isUnknownVersion && field.defaultValue() == null && !hasValue)) {
                pointers.add(pointer);
            }
        }
        return pointers;
    }

    /** The names of the fields that a contract reads from an event, by their pointers. */
    static Map<JsonPointer, String> fieldsByPointer(ConsumerContract contract, ValidEvent event) {
        Map<JsonPointer, String> fields = new LinkedHashMap<>();
        for (Field field : contract.partFor(event).reads()) {
            fields.put(locate(field, contract, event), field.name());
        }
        return fields;
    }

    private static JsonPointer locate(Field field, ConsumerContract contract, ValidEvent event) {
        return contract.findVersion(event)
                .map(version -> version.placeOf(field, event.json()))
                .orElseGet(() -> field.placeIn(event.json()));
    }
}

package dev.eventreceipts.console;

import dev.eventreceipts.cloudevent.CloudEvent;
import dev.eventreceipts.cloudevent.Delivery;
import dev.eventreceipts.cloudevent.Ids;
import dev.eventreceipts.cloudevent.ReadResult;
import dev.eventreceipts.cloudevent.StrictJson;
import dev.eventreceipts.cloudevent.Violation;
import dev.eventreceipts.compatibility.ContractDraft;
import dev.eventreceipts.contract.ContractFiles;
import dev.eventreceipts.contract.Contracts;
import dev.eventreceipts.contract.JsonValues;
import dev.eventreceipts.contract.Verdict;
import dev.eventreceipts.delivery.DeliveryService;
import dev.eventreceipts.ledger.Receipts;
import dev.eventreceipts.ledger.Rejection;
import dev.eventreceipts.ledger.Rejections;
import dev.eventreceipts.web.ProblemType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;
import org.springframework.util.StringUtils;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;

/** Reads refused inputs again, with today's contracts and configuration. Templates call it {@code @refusals}. */
@Component
record Refusals(DeliveryService deliveries, ContractFiles contracts, Rejections rejections, Receipts receipts) {

    /** Whether a replay would succeed now. */
    public boolean isFixed(Rejection rejection) {
        Contracts snapshot = contracts.current();
        return deliveries.read(input(rejection), snapshot) instanceof ReadResult.Valid valid
                && valid.events().stream().allMatch(item -> {
                    List<Verdict> all = snapshot.verdicts(item.event());
                    var own = all.stream()
                            .filter(verdict -> verdict.consumer().equals(rejection.consumer()))
                            .toList();
                    return (own.isEmpty() ? all : own).stream().anyMatch(verdict -> accepts(verdict, item.event()));
                });
    }

    private boolean accepts(Verdict verdict, CloudEvent event) {
        return verdict instanceof Verdict.Accepted accepted
                && receipts.findById(Ids.receiptId(event.source(), event.id(), verdict.consumer())).stream()
                        .allMatch(receipt -> receipt.event().summary().equals(event.summary())
                                && JsonValues.sameContent(receipt.projection(), accepted.projection()));
    }

    /** Such as "time was 2026-12-24 18:36"; null if no single value is at fault. Violations quote no values. */
    public @Nullable String value(Rejection rejection, Violation why) {
        Delivery input = input(rejection);
        String location = Objects.toString(why.location(), "");
        ProblemType type = ProblemType.forReason(why.reason());
        String name =
                switch (type) {
                    case UNSUPPORTED_CONTEXT_VERSION -> "specversion";
                    case SOURCE_OUTSIDE_BOUNDARY -> "source";
                    case DATASCHEMA_MISMATCH -> "dataschema";
                    case DATA_VIOLATES_SCHEMA -> location;
                    default -> why.reason().replaceFirst("^(invalid|unsupported)-(data-)?", "");
                };
        String value = String.join(", ", input.headers(name.startsWith("content-") ? name : "ce-" + name));
        JsonNode body = StrictJson.parse(input.body());
        if ((type == ProblemType.INVALID_DATA_FIELD || type == ProblemType.DATA_VIOLATES_SCHEMA)
                && deliveries.read(input, contracts.current()) instanceof ReadResult.Valid valid) {
            CloudEvent event = valid.events().get(0).event();
            Map<String, JsonPointer> places = new HashMap<>(Map.of(location, JsonPointer.compile(location)));
            var consumer = contracts.current().find(String.valueOf(rejection.consumer()));
            consumer.map(contract -> IncidentPages.read(contract, ContractDraft.accepted(contract, event)))
                    .ifPresent(fields -> fields.forEach((place, field) -> places.put(field, place)));
            value = places.containsKey(name) ? event.json().at(places.get(name)).toString() : "";
        } else if (value.isEmpty() && body != null) {
            JsonNode attribute = body.at(location).path(name);
            value = attribute.isString() ? attribute.stringValue() : attribute.toString();
        }
        return name.isEmpty() || value.isEmpty() ? null : name + " was " + StringUtils.truncate(value);
    }

    /** Lists load rejections without their input. */
    private Delivery input(Rejection rejection) {
        return rejections.findById(rejection.id()).orElseThrow().delivery();
    }
}

package dev.eventreceipts.console;

import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.EventSummary;
import dev.eventreceipts.core.cloudevent.ReadResult;
import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.StrictJson;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.producer.ProducerRegistry;
import dev.eventreceipts.core.provider.ProviderDefinition;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.rejection.RejectionRepository;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.inbound.delivery.DeliveryService;
import dev.eventreceipts.inbound.delivery.ValidationService;
import dev.eventreceipts.operations.replay.DryRun;
import dev.eventreceipts.operations.replay.DryRunService;
import dev.eventreceipts.operations.search.EventHistoryService;
import dev.eventreceipts.support.query.Sized;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;
import org.springframework.util.StringUtils;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;

/** Validates rejected inputs again, with the active contracts and the current configuration. */
@Component
class RejectionDiagnosis {

    private static final int MAX_DIFFERENCES = 10;

    private final ValidationService validation;
    private final ContractRegistry contracts;
    private final RejectionRepository rejections;
    private final DryRunService dryRuns;
    private final EventHistoryService histories;
    private final ProducerRegistry producers;

    RejectionDiagnosis(
            ValidationService validation,
            ContractRegistry contracts,
            RejectionRepository rejections,
            DryRunService dryRuns,
            EventHistoryService histories,
            ProducerRegistry producers) {
        this.validation = validation;
        this.contracts = contracts;
        this.rejections = rejections;
        this.dryRuns = dryRuns;
        this.histories = histories;
        this.producers = producers;
    }

    /**
     * The predicted result of replaying rejected inputs.
     *
     * @param accepted how many inputs every consumer would accept
     * @param filtered how many other inputs every consumer would skip because of its {@code when} condition
     * @param reasons how many of the remaining inputs would be rejected again, by reason
     */
    record Forecast(long accepted, long filtered, Map<String, Long> reasons) {

        public long rejected() {
            return reasons.values().stream().mapToLong(Long::longValue).sum();
        }
    }

    /** Whether the cause is gone, so that a replay would close the rejection. */
    boolean isFixed(Rejection rejection) {
        return dryRuns.tryReplay(List.of(withInput(rejection))).get(0).isFixed();
    }

    /**
     * Predicts the result of replaying the rejections, and writes nothing.
     *
     * @param rejected the rejections, which must have been loaded with their inputs
     */
    Forecast forecast(Stream<Rejection> rejected) {
        long accepted = 0;
        long filtered = 0;
        Map<String, Long> reasons = new TreeMap<>();
        Iterator<Rejection> rest = rejected.iterator();
        while (rest.hasNext()) {
            List<Rejection> batch = new ArrayList<>();
            while (rest.hasNext() && batch.size() < DryRunService.INPUTS_AT_ONCE && !Sized.reachPayloadLimit(batch)) {
                batch.add(rest.next());
            }
            for (DryRun run : dryRuns.tryReplay(batch)) {
                DeliveryService.Result result = run.result();
                if (result.isFiltered()) {
                    filtered++;
                } else if (result.isAccepted()) {
                    accepted++;
                } else {
                    reasons.merge(result.summary(), 1L, Long::sum);
                }
            }
        }
        return new Forecast(accepted, filtered, reasons);
    }

    /**
     * Describes the value that caused a violation, such as "time was 2026-12-24 18:36". The value is read from the
     * stored input, because a violation never quotes it. Returns null if no single value is at fault.
     */
    @Nullable
    String value(Rejection rejection, Violation why) {
        Rejection loaded = withInput(rejection);
        if (why.reason() == Reason.IDENTITY_CONFLICT) {
            return describeConflict(loaded);
        }
        Delivery input = loaded.delivery();
        String location = Objects.toString(why.location(), "");
        Reason reason = why.reason();
        String name =
                switch (reason) {
                    case UNSUPPORTED_CONTEXT_VERSION -> "specversion";
                    case SOURCE_OUTSIDE_BOUNDARY -> "source";
                    case DATASCHEMA_MISMATCH -> "dataschema";
                    case DATA_VIOLATES_SCHEMA -> location;
                    case UNSUPPORTED_CONTENT_TYPE -> "content-type";
                    case UNSUPPORTED_CONTENT_ENCODING -> "content-encoding";
                    case INVALID_ATTRIBUTE, INVALID_DATA_FIELD -> why.name();
                    default -> "";
                };
        String value = String.join(", ", input.headers(name.startsWith("content-") ? name : "ce-" + name));
        JsonNode body = StrictJson.parse(input.body());
        if ((reason == Reason.INVALID_DATA_FIELD || reason == Reason.DATA_VIOLATES_SCHEMA)
                && validation.validate(loaded) instanceof ReadResult.Valid valid) {
            ValidEvent event = valid.events().get(0).event();
            Map<String, JsonPointer> pointers = new HashMap<>(Map.of(location, JsonPointer.compile(location)));
            var consumer = contracts.freshIfAvailable().find(String.valueOf(rejection.consumer()));
            consumer.map(contract -> PayloadComparison.fieldsByPointer(contract, event))
                    .ifPresent(fields -> fields.forEach((pointer, field) -> pointers.put(field, pointer)));
            value = pointers.containsKey(name)
                    ? event.json().at(pointers.get(name)).toString()
                    : "";
        } else if (value.isEmpty() && body != null) {
            JsonNode attribute = body.at(location).path(name);
            value = attribute.isString() ? attribute.stringValue() : attribute.toString();
        }
        return name.isEmpty() || value.isEmpty() ? null : name + " was " + StringUtils.truncate(value);
    }

    /**
     * Names the first fields in which a rejected webhook differs from the recorded event with the same source and id.
     * Returns null if no difference is known.
     */
    private @Nullable String describeConflict(Rejection rejection) {
        ProviderDefinition definition = producers.definitionOf(rejection.producer());
        JsonNode rejected = StrictJson.parse(rejection.delivery().body());
        EventSummary event = rejection.event();
        if (definition == null || rejected == null || event.source() == null || event.id() == null) {
            return null;
        }
        List<String> pointers = histories.find(event.source(), event.id()).events().stream()
                .filter(recorded -> !recorded.dataRemoved())
                .limit(1)
                .map(recorded ->
                        definition.withoutChanges(recorded.toValidEvent().json()))
                .flatMap(
                        recorded -> findDifferences(JsonPointer.empty(), recorded, definition.withoutChanges(rejected)))
                .limit(MAX_DIFFERENCES)
                .toList();
        return pointers.isEmpty() ? null : "the body differs from the recorded event at " + String.join(", ", pointers);
    }

    private static Stream<String> findDifferences(JsonPointer pointer, JsonNode one, JsonNode other) {
        if (!one.isObject() || !other.isObject()) {
            return one.equals(other) ? Stream.empty() : Stream.of(StringUtils.truncate(pointer.toString()));
        }
        return Stream.concat(one.propertyNames().stream(), other.propertyNames().stream())
                .distinct()
                .flatMap(name -> findDifferences(pointer.appendProperty(name), one.path(name), other.path(name)));
    }

    /** The event that was rejected; null if the input is not one valid event. */
    @Nullable
    ValidEvent readEvent(Rejection rejection) {
        List<ReadResult.Item> events = validation.validate(rejection).events();
        return events.size() == 1 ? events.get(0).event() : null;
    }

    /** Loads a rejection again with its input, which listings leave out. */
    private Rejection withInput(Rejection rejection) {
        return rejections.findById(rejection.id()).orElseThrow();
    }
}

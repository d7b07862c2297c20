package dev.eventreceipts.console;

import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.ReadResult;
import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.StrictJson;
import dev.eventreceipts.core.cloudevent.UnlabelledJson;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.rejection.RejectionRepository;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.inbound.delivery.ValidationService;
import dev.eventreceipts.operations.incident.ForecastService;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;
import org.springframework.util.StringUtils;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** Validates rejected inputs again, with the active contracts and the current configuration. */
@Component
class RejectionDiagnosis {

    private final ValidationService validation;
    private final ContractRegistry contracts;
    private final RejectionRepository rejections;
    private final ForecastService forecasts;

    RejectionDiagnosis(
            ValidationService validation,
            ContractRegistry contracts,
            RejectionRepository rejections,
            ForecastService forecasts) {
        this.validation = validation;
        this.contracts = contracts;
        this.rejections = rejections;
        this.forecasts = forecasts;
    }

    /** See {@link ValidationService#parsingOnce}. */
    <T> T parsingOnce(Rejection loaded, Supplier<T> work) {
        return validation.parsingOnce(loaded.delivery(), work);
    }

    /** Finds why the rejection would stay open after a replay; empty if its cause is gone. */
    Optional<Violation> findViolation(Rejection rejection) {
        return forecasts.findViolation(withInput(rejection));
    }

    /**
     * Describes the value that caused a violation, such as "time was 2026-12-24 18:36". The value is read from the
     * stored input, because a violation never quotes it. Returns null if no single value is at fault.
     */
    @Nullable
    String value(Rejection rejection, Violation why) {
        Rejection loaded = withInput(rejection);
        Delivery input = loaded.delivery();
        String location = Objects.toString(why.location(), "");
        Reason reason = why.reason();
        String name = switch (reason) {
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
        if ((reason == Reason.INVALID_DATA_FIELD || reason == Reason.DATA_VIOLATES_SCHEMA)
                && validation.validate(loaded) instanceof ReadResult.Valid valid) {
            ValidEvent event = valid.events().getFirst().event();
            Map<String, JsonPointer> pointers = new HashMap<>(Map.of(location, JsonPointer.compile(location)));
            var consumer = contracts.freshIfAvailable().find(String.valueOf(rejection.consumer()));
            consumer.map(contract -> PayloadComparison.fieldsByPointer(contract, event))
                    .ifPresent(fields -> fields.forEach((pointer, field) -> pointers.put(field, pointer)));
            value = pointers.containsKey(name)
                    ? UnlabelledJson.read(event).at(pointers.get(name)).toString()
                    : "";
        } else if (value.isEmpty() && !name.isEmpty()) {
            JsonNode body = Objects.requireNonNullElse(StrictJson.parse(input.body()), MissingNode.getInstance());
            JsonNode attribute = body.at(location).path(name);
            value = attribute.isString() ? attribute.stringValue() : attribute.toString();
        }
        return name.isEmpty() || value.isEmpty() ? null : name + " was " + StringUtils.truncate(value);
    }

    /** The event that was rejected; null if the input is not one valid event. */
    @Nullable
    ValidEvent readEvent(Rejection rejection) {
        List<ReadResult.Item> events = validation.validate(withInput(rejection)).events();
        return events.size() == 1 ? events.getFirst().event() : null;
    }

    /** Loads a rejection again with its input, which listings leave out. */
    private Rejection withInput(Rejection rejection) {
        return rejections.findById(rejection.id()).orElseThrow();
    }
}

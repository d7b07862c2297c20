package dev.eventreceipts.core.cloudevent;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonPointer;

/** Deliveries of one event, each with one part changed, and readers for them. */
final class Deliveries {

    static final String DATA = """
            {"schemaVersion":1,"orderId":"order-104","status":"paid"}""";

    private Deliveries() {}

    /** Headers and values of a valid event in binary mode. May be changed. */
    static Map<String, String> headers() {
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put("Content-Type", "application/json");
        headers.put("ce-specversion", "1.0");
        headers.put("ce-id", "evt-104");
        headers.put("ce-source", "urn:checkout:orders");
        headers.put("ce-type", "paid");
        headers.put("ce-subject", "order-104");
        return headers;
    }

    static Delivery binary(Map<String, String> headers, String body) {
        List<Header> lines = new ArrayList<>();
        headers.forEach((name, value) -> lines.add(new Header(name, value)));
        return new Delivery(null, lines, body.getBytes(StandardCharsets.UTF_8));
    }

    /** @param value null to leave the header out */
    static Delivery binary(String name, @Nullable String value) {
        Map<String, String> headers = headers();
        headers.put(name, value);
        headers.values().remove(null);
        return binary(headers, DATA);
    }

    /**
     * A valid event in JSON, with other members.
     *
     * @param changes names and their values as JSON; null to leave the member out
     */
    static String event(@Nullable String... changes) {
        Map<String, String> members = new LinkedHashMap<>();
        headers().forEach((name, value) -> members.put(name.replace("ce-", ""), '"' + value + '"'));
        members.remove("Content-Type");
        members.put("data", DATA);
        for (int i = 0; i < changes.length; i += 2) {
            members.put(String.valueOf(changes[i]), changes[i + 1]);
        }
        members.values().removeIf(Objects::isNull);
        return members.entrySet().stream()
                .map(member -> '"' + member.getKey() + "\":" + member.getValue())
                .collect(Collectors.joining(",", "{", "}"));
    }

    static Delivery structured(String body) {
        return Delivery.structured("shop", body.getBytes(StandardCharsets.UTF_8));
    }

    static Delivery batch(String body) {
        return binary(Map.of("content-type", "Application/CloudEvents-Batch+JSON; charset=utf-8"), body);
    }

    /** Reads with the sample's strict rules. */
    static ReadResult read(Delivery delivery) {
        return read(delivery, true, true);
    }

    static ReadResult read(Delivery delivery, boolean requireSubject, boolean requireSchemaVersion) {
        return read(delivery, requireSubject, requireSchemaVersion, "schemaversion");
    }

    static ReadResult read(Delivery delivery, boolean requireSubject, boolean requireSchemaVersion, String extension) {
        EventRules rules = new EventRules(
                new EventRules.Boundary("orders", List.of("urn:checkout:")),
                requireSubject,
                requireSchemaVersion,
                new EventRules.SchemaVersion(JsonPointer.compile("/schemaVersion"), extension));
        return new CloudEventReader(rules, Map.of(), Set.of()).read(delivery);
    }

    /** The only event of a delivery that must be valid. */
    static ValidEvent valid(ReadResult result) {
        if (result instanceof ReadResult.Valid valid && valid.events().size() == 1) {
            return valid.events().get(0).event();
        }
        throw new AssertionError(result);
    }

    /** Empty if the delivery is valid. */
    static List<String> reasons(ReadResult result) {
        return result instanceof ReadResult.Invalid invalid
                ? invalid.violations().stream().map(Violation::code).toList()
                : List.of();
    }
}

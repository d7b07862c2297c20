package dev.eventreceipts.simulation;

import java.time.Instant;

/**
 * An event: a parcel was scanned on a truck. Parcels change trucks, so the two keys group the events differently, and
 * the time and the counter each sort them differently than their arrival does.
 *
 * @param isInsured whether it passes the filter of the second consumer
 */
record Scan(
        int number,
        String source,
        String parcel,
        String truck,
        int second,
        int counter,
        boolean isInsured,
        int version) {

    private static final Instant START = Instant.parse("2020-01-01T00:00:00Z");

    String id() {
        return "e" + number;
    }

    Scan inVersion(int other) {
        return new Scan(number, source, parcel, truck, second, counter, isInsured, other);
    }

    String toJson() {
        return """
                {"specversion": "1.0", "id": "%s", "source": "%s", "type": "scan", "time": "%s", "data":
                    {"schemaVersion": %s, "parcel": "%s", "truck": "%s", "counter": %s, "insured": %s}}""".formatted(id(), source, START.plusSeconds(second), version, parcel, truck, counter, isInsured);
    }

    @Override
    public String toString() {
        return "%s(%s %s %s second %s counter %s v%s%s)"
                .formatted(id(), source, parcel, truck, second, counter, version, isInsured ? " insured" : "");
    }
}

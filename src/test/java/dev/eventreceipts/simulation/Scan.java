package dev.eventreceipts.simulation;

import java.time.Instant;

/**
 * An event: a parcel was scanned on a truck. Parcels change trucks, so the two keys group the events differently, and
 * the time and the counter each sort them differently than their arrival does.
 *
 * @param isInsured whether it passes the filter of the second consumer
 * @param isVersionInType whether the type names the version, as in {@code scan.v2}
 */
record Scan(
        int number,
        String source,
        String parcel,
        String truck,
        int second,
        int counter,
        boolean isInsured,
        int version,
        boolean isVersionInType) {

    /** The types from this version on only repeat facts, so the first consumer never subscribes to them. */
    static final int FIRST_COPY = 1_000;

    private static final Instant START = Instant.parse("2020-01-01T00:00:00Z");

    String id() {
        return "e" + number;
    }

    Scan inVersion(int other) {
        return new Scan(number, source, parcel, truck, second, counter, isInsured, other, false);
    }

    static String typeOf(int version) {
        return version == 1 ? "scan" : "scan.v" + version;
    }

    String type() {
        return typeOf(isVersionInType ? version : 1);
    }

    boolean isCopy() {
        return version >= FIRST_COPY;
    }

    String toJson() {
        return """
                {"specversion": "1.0", "id": "%s", "source": "%s", "type": "%s", "time": "%s", "data":
                    {"schemaVersion": %s, "parcel": "%s", "truck": "%s", "counter": %s, "insured": %s}}""".formatted(
                        id(),
                        source,
                        type(),
                        START.plusSeconds(second),
                        isVersionInType ? 1 : version,
                        parcel,
                        truck,
                        counter,
                        isInsured);
    }

    @Override
    public String toString() {
        return "%s(%s %s %s second %s counter %s %s%s)"
                .formatted(
                        id(),
                        source,
                        parcel,
                        truck,
                        second,
                        counter,
                        isVersionInType ? type() : "v" + version,
                        isInsured ? " insured" : "");
    }
}

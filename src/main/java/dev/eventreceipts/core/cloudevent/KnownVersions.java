package dev.eventreceipts.core.cloudevent;

import org.jspecify.annotations.Nullable;

/**
 * What validation needs to know about the consumer contracts. The default methods accept any JSON data and any version,
 * so that an event can be read before a contract for it exists.
 */
public interface KnownVersions {

    /** Leaves out the consumers that subscribe only to other producers. */
    default KnownVersions forProducer(@Nullable String producer) {
        return this;
    }

    /**
     * Whether a consumer of this type lists specific versions. If none does, an event without a version counts as
     * version 1, and its data may be of any media type, or absent.
     */
    default boolean requiresVersion(String type) {
        return true;
    }

    /**
     * Whether a verdict on events of this type depends on their data. If no verdict does and a default schema version
     * is configured, the data may be of any media type, or absent.
     */
    default boolean readsData(String type) {
        return false;
    }

    /** Whether a consumer of this type declares names for its schema versions, so that a string may stand for one. */
    default boolean namesVersions(String type) {
        return true;
    }

    /** Whether a consumer of this type declares an Avro schema for one of its schema versions. */
    default boolean readsAvro(String type) {
        return false;
    }

    /** Whether a consumer of this type declares this {@code dataschema} for one of its schema versions. */
    default boolean knowsDataschema(String type, String dataschema) {
        return true;
    }
}

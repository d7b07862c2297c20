package dev.eventreceipts.core.schema;

import dev.eventreceipts.support.host.HeapBudget;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Limits what the contracts and schemas of one check may cost together. Their size is no such limit: a few kilobytes of
 * aliases, of repeats in a pattern or of references to one file can fill the heap. Callers spend before they parse or
 * compile, and again for each use of a file. Not thread-safe, unless it is unlimited.
 */
public final class ParsingBudget {

    /** What is counted. The reference of the API states these limits. */
    public enum Limit {
        MEMORY(HeapBudget.OF_JVM.checkedSchemas(), "half of this instance's heap for JSON Schemas"),
        PATTERN_CHARACTERS(100_000, "100,000 characters of patterns"),
        PATTERN_INSTRUCTIONS(
                1_000_000, "a million instructions of patterns, after repeats such as {1000} are expanded"),
        AVRO_CHARACTERS(2 << 20, "2 MB of Avro schemas"),
        /** Avro's parser walks through a schema once for each record, which takes about 3 seconds at this limit. */
        AVRO_STEPS(200_000_000, "200 million for the records of Avro schemas, multiplied by their JSON values"),
        CONTRACT_VALUES(200_000, "200,000 values in contracts");

        private final long amount;
        private final String description;

        Limit(long amount, String description) {
            this.amount = amount;
            this.description = description;
        }
    }

    /** For the instance's own files, and for stored revisions, which must always load. */
    public static final ParsingBudget UNLIMITED = new ParsingBudget();

    private final Map<Limit, Long> spent = new EnumMap<>(Limit.class);
    private @Nullable Limit exceeded;

    /** Says which limit was exceeded first; empty if none was. */
    public Optional<String> findProblem() {
        return Optional.ofNullable(exceeded)
                .map(limit -> "The check exceeds its limit of " + limit.description
                        + ". A file counts each time that a contract uses it. Check fewer or smaller files.");
    }

    /** @throws InvalidContractException if any limit is exceeded, now or by an earlier call */
    public void spend(Limit limit, long amount) {
        if (this == UNLIMITED) {
            return;
        }
        if (exceeded == null && spent.merge(limit, amount, Long::sum) > limit.amount) {
            exceeded = limit;
        }
        if (exceeded != null) {
            throw new InvalidContractException("", "exceeds the limit of " + exceeded.description);
        }
    }

    void spendMemory(long bytes) {
        spend(Limit.MEMORY, bytes);
    }

    /** Returns memory that was needed only during parsing. */
    void releaseMemory(long bytes) {
        spend(Limit.MEMORY, -bytes);
    }
}

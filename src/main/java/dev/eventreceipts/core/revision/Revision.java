package dev.eventreceipts.core.revision;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.swagger.v3.oas.annotations.media.Schema;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * One version of a consumer's contract, as stored in the database. The last revision of a consumer is the active one.
 *
 * @param number from 1, for each consumer
 * @param at when it became active
 * @param text the contract in YAML; empty if the consumer ends here
 * @param source where the contract is declared
 * @param undeclaredSince since when no running instance declares the consumer; absent while one does
 */
@Schema(name = "ContractRevision")
public record Revision(
        String consumer,
        long number,
        Instant at,
        String text,
        Source source,
        String reason,
        @Nullable Instant undeclaredSince) {

    /** The operator's name in the audit log for changes by files and deployments. */
    public static final String DEPLOYMENT = "deployment";

    /**
     * Where a contract is declared.
     *
     * @param declaration see {@link Declaration#hash}; empty if the consumer ends here
     * @param origin a file, or a class and method
     * @param host the host of the instance that has declared it
     */
    @Schema(name = "RevisionSource")
    public record Source(
            String declaration,
            String origin,
            boolean isListener,
            @Nullable String host) {

        static final Source NONE = new Source("", "", false, null);
    }

    @JsonIgnore
    public boolean isEnd() {
        return text.isEmpty();
    }
}

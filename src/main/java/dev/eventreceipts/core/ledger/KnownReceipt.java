package dev.eventreceipts.core.ledger;

import dev.eventreceipts.core.cloudevent.Ids;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A receipt that exists, with the parts of its event that are needed to recognise a duplicate.
 *
 * @param eventKey the key of the event's row, which contains a hash of its content
 * @param extensions the event's extensions as JSON; null if it has none
 * @param namedVersion the schema version in the event's row, as JSON; null if the event named none
 * @param hasRequest whether the event's row has the original HTTP request, which {@code forward-to} passes on
 * @param dataRemoved whether retention or an erasure has removed the event's data
 * @param fingerprint see {@link DuplicateRule}; null if the receipt has none
 */
record KnownReceipt(
        ReceiptView view,
        UUID eventKey,
        @Nullable String extensions,
        @Nullable String namedVersion,
        boolean hasRequest,
        boolean dataRemoved,

        @Nullable Long fingerprint) {

    UUID id() {
        return view.id();
    }

    /** Whether the event has the same content as the recorded one. Time, extensions and HTTP mode do not count. */
    boolean hasContentOf(Candidate.Valid candidate) {
        return Ids.contentHash(eventKey) == candidate.contentHash();
    }

    /**
     * Whether the event has the recorded one's version. A changed setting can give the same content another version.
     */
    boolean hasVersionOf(Candidate.Valid candidate) {
        return Objects.equals(namedVersion, Objects.toString(candidate.event().schemaVersion(), null));
    }

    boolean hasFingerprintOf(Candidate.Valid candidate) {
        return fingerprint != null
                && fingerprint.equals(candidate.fingerprints().of(view.consumer()));
    }

    boolean isFiltered() {
        return view.filteredBy() != null;
    }

    /**
     * Whether this receipt records that the contract's {@code when} condition skipped an event with exactly this
     * content.
     */
    boolean hasFiltered(Candidate.Valid candidate) {
        return isFiltered() && hasContentOf(candidate);
    }
}

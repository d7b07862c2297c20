package dev.eventreceipts.core.ledger;

import dev.eventreceipts.core.cloudevent.Fingerprint;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;

/**
 * Lets a webhook be recorded as a new event although its id is already recorded with different content. The new id
 * consists of the provider's id, a tilde, and a hash that is the same in all retries.
 */
public final class UniqueIds {

    private UniqueIds() {}

    public static Candidate.Valid withUniqueId(Candidate.Valid webhook) {
        ValidEvent event = webhook.event();
        Fingerprint parts =
                new Fingerprint().text(String.valueOf(webhook.fingerprints().ofWebhook()));
        Objects.requireNonNull(webhook.provider())
                .stableExtensions()
                .forEach(name -> parts.text(event.attribute(name)));
        return webhook.withId(event.id() + "~" + HexFormat.of().formatHex(parts.digest(), 0, 8));
    }

    /** The reverse of {@link #withUniqueId}. Returns any other event unchanged. */
    public static Candidate.Valid withOriginalId(Candidate.Valid candidate) {
        String id = candidate.event().id();
        return findOriginalId(id)
                .filter(_ -> candidate.provider() != null)
                .map(candidate::withId)
                .filter(original -> withUniqueId(original).event().id().equals(id))
                .orElse(candidate);
    }

    /** Finds the id from which {@link #withUniqueId} may have derived this one. A producer may use a tilde too. */
    public static Optional<String> findOriginalId(String id) {
        int tilde = id.lastIndexOf('~');
        return tilde < 1 ? Optional.empty() : Optional.of(id.substring(0, tilde));
    }
}

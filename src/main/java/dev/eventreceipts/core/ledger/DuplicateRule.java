package dev.eventreceipts.core.ledger;

import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.contract.Condition;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.provider.ProviderDefinition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a delivery with a known source and id is a duplicate. It compares two hashes, both computed on
 * arrival, and reads no stored payload. If either equals the receipt's, the delivery is a duplicate. Otherwise it is
 * stored, as an identity conflict or as a contract's rejection.
 *
 * <ul>
 *   <li>The {@linkplain Ids#contentId <em>content hash</em>} covers the whole event, so it recognizes an unchanged
 *       retry whatever has happened to the contract. It does not count if an attribute has changed that has filtered
 *       the event.
 *   <li>The <em>fingerprint</em> leaves out what may change in a retry: the values that the consumer does not read, or
 *       for a webhook the members that the provider's definition lists. A provider's ids are not always unique, so the
 *       rest of a webhook counts even if no consumer reads it. A filtered event's fingerprint also covers the values
 *       that the consumer filters by, and never equals an unfiltered event's.
 * </ul>
 */
final class DuplicateRule {

    private DuplicateRule() {}

    /**
     * The hashes of one event that leave out what may change in a retry; see {@link DuplicateRule}.
     *
     * @param ofWebhook the same for all consumers; null unless the event is a provider's webhook
     * @param byConsumer for any other event, the fingerprint for each consumer that accepts or filters the event
     */
    record Fingerprints(@Nullable Long ofWebhook, Map<String, Long> byConsumer) {

        /** The fingerprint for a consumer; null if it has none, so that only the content hash is compared. */
        @Nullable
        Long of(String consumer) {
            return ofWebhook != null ? ofWebhook : byConsumer.get(consumer);
        }
    }

    /** @param provider null unless the event is a provider's webhook */
    static Fingerprints computeFingerprints(
            ValidEvent event, UUID contentId, List<Verdict> verdicts, @Nullable ProviderDefinition provider) {

        if (provider != null) {
            long stable = provider.changesInRetries().isEmpty()
                    ? Ids.contentHash(contentId)
                    : Ids.contentHash(event, provider.withoutChanges(event.json()));
            return new Fingerprints(stable, Map.of());
        }
        Map<String, Long> byConsumer = new HashMap<>();
        for (Verdict verdict : verdicts) {
            if (verdict instanceof Verdict.Accepted accepted && accepted.readValues() != null) {
                byConsumer.put(accepted.consumer(), computeFingerprint(event, contentId, accepted));
            }
        }
        return new Fingerprints(null, byConsumer);
    }

    private static long computeFingerprint(ValidEvent event, UUID contentId, Verdict.Accepted verdict) {
        Verdict.ReadValues read = Objects.requireNonNull(verdict.readValues());
        if (verdict.isFiltered()) {
            return Ids.fingerprintOfFiltered(event, read.values(), read.isWholeData());
        }
        return read.isWholeData()
                ? Ids.fingerprintOfData(event, contentId, read.values())
                : Ids.fingerprintOfProjection(event, read.values());
    }

    static boolean isDuplicate(Candidate.Valid candidate, KnownReceipt receipt) {
        if (escapesFilter(candidate, receipt)) {
            return false;
        }
        boolean hasEqualHash = receipt.hasContentOf(candidate) || receipt.hasFingerprintOf(candidate);
        ProviderDefinition provider = candidate.provider();
        if (provider == null) {
            return hasEqualHash;
        }
        return (hasEqualHash || isCopyInOtherVersion(provider, candidate, receipt))
                && hasSameExtensions(provider, candidate.event(), receipt);
    }

    /**
     * Whether the recorded event was filtered by an attribute that has another value now, with which the consumer may
     * want the event. The content hash cannot tell, because it leaves out the time and the extensions.
     */
    private static boolean escapesFilter(Candidate.Valid candidate, KnownReceipt receipt) {
        String filteredBy = receipt.view().filteredBy();
        if (filteredBy == null
                || filteredBy.startsWith("/")
                || !meetsConditions(candidate, receipt.view().consumer())) {
            return false;
        }
        Condition unmet = Condition.parse(filteredBy);
        String value = candidate.event().attribute(unmet.operand());
        if (unmet.holdsForAttribute(value)) {
            return true;
        }
        // The condition has changed since, and only the stored extension shows whether the event has changed too.
        Object recorded = RecordedEvent.parseExtensions(receipt.extensions()).get(unmet.operand());
        return recorded != null && !recorded.toString().equals(value);
    }

    /**
     * Whether the provider has sent the recorded event in another schema version too, as Stripe does during an upgrade.
     * The data of two versions cannot be compared. Even the subject may differ, because it comes from the data.
     */
    private static boolean isCopyInOtherVersion(
            ProviderDefinition provider, Candidate.Valid webhook, KnownReceipt receipt) {
        ValidEvent event = webhook.event();
        ReceiptView recorded = receipt.view();
        boolean isSameEvent = event.id().equals(recorded.event().id())
                && event.type().equals(recorded.event().type());
        String version = event.versionName();
        String recordedVersion = recorded.inputSchemaVersionName();
        boolean isOtherVersion = version != null && recordedVersion != null && !version.equals(recordedVersion);
        if (!provider.sameIdInAllVersions() || !isSameEvent || !isOtherVersion) {
            return false;
        }
        // This copy is not a duplicate if it meets the contract's "when" condition and the recorded copy did not.
        return !receipt.isFiltered() || !meetsConditions(webhook, recorded.consumer());
    }

    private static boolean meetsConditions(Candidate.Valid candidate, String consumer) {
        return candidate.verdicts().stream()
                .filter(verdict -> verdict.consumer().equals(consumer))
                .anyMatch(DuplicateRule::hasPassedConditions);
    }

    /**
     * Whether the contract's {@code when} has let the event pass. A contract checks the version first and {@code when}
     * second, so an event that is rejected for anything but its version was not filtered, and may be wanted.
     */
    private static boolean hasPassedConditions(Verdict verdict) {
        return switch (verdict) {
            case Verdict.Rejected rejected ->
                rejected.violations().getFirst().reason() != Reason.SCHEMA_VERSION_NOT_ACCEPTED;
            case Verdict.Accepted accepted -> !accepted.isFiltered();
        };
    }

    /**
     * Whether the event and the recorded event agree in the CloudEvents extensions that the provider does not change in
     * retries, such as Shopify's shop. Ignores an extension that either event lacks, because the provider's definition
     * may have changed between the two.
     */
    private static boolean hasSameExtensions(ProviderDefinition provider, ValidEvent event, KnownReceipt receipt) {
        return provider.stableExtensions().allMatch(name -> {
            Object value = event.extensions().get(name);
            return value == null
                    || value.equals(
                            RecordedEvent.parseExtensions(receipt.extensions()).getOrDefault(name, value));
        });
    }
}

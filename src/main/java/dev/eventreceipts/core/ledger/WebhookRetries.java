package dev.eventreceipts.core.ledger;

import dev.eventreceipts.core.cloudevent.Fingerprint;
import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.producer.Producers;
import dev.eventreceipts.core.producer.Provider;
import dev.eventreceipts.core.provider.ProviderDefinition;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/**
 * Distinguishes a provider's retry from a different event with the same id. A provider's ids are not always unique, so
 * all of the data is compared, not only what a consumer reads. Only the fields that the provider definition lists as
 * changing in retries may differ, unless the provider sends one event in several schema versions.
 */
@Component
public class WebhookRetries {

    private final Producers producers;

    WebhookRetries(Producers producers) {
        this.producers = producers;
    }

    /** Null unless the producer is a provider. */
    public @Nullable ProviderDefinition findDefinition(@Nullable String producer) {
        return producers.findProvider(producer).map(Provider::definition).orElse(null);
    }

    /** @param recorded loads the receipt's event, which is needed only if the data differs */
    boolean isRetry(Candidate.Valid webhook, KnownReceipt receipt, Supplier<Optional<ValidEvent>> recorded) {
        ProviderDefinition definition = definitionOf(webhook);
        ValidEvent event = webhook.event();
        if (!hasSameExtensions(definition, event, receipt)) {
            return false;
        }
        if (receipt.hasContentOf(webhook)) {
            return true;
        }
        if (definition.sameIdInAllVersions() && isCopyInOtherVersion(event, receipt.view())) {
            // A filtered copy must not silently suppress one that the consumer wants.
            return !receipt.isFiltered()
                    || !meetsConditions(webhook, receipt.view().consumer());
        }
        if (definition.changesInRetries().isEmpty()) {
            return false;
        }
        Long first = recorded.get().map(each -> hash(definition, each)).orElse(receipt.projectionHash());
        if (Objects.equals(first, hash(definition, event))) {
            return true;
        }
        // Retention may have removed the data before the definition listed the changing fields, so compare projections.
        return receipt.dataRemoved() && receipt.hasTypeAndSubjectOf(webhook) && receipt.hasProjectionOf(webhook);
    }

    /** The data of two versions cannot be compared. Even the subject may differ, because it comes from the data. */
    private static boolean isCopyInOtherVersion(ValidEvent event, ReceiptView receipt) {
        boolean isSameEvent = event.id().equals(receipt.event().id())
                && event.type().equals(receipt.event().type());
        String version = event.versionName();
        String recordedVersion = receipt.inputSchemaVersionName();
        boolean isOtherVersion = version != null && recordedVersion != null && !version.equals(recordedVersion);
        return isSameEvent && isOtherVersion;
    }

    private static boolean meetsConditions(Candidate.Valid webhook, String consumer) {
        return webhook.verdicts().stream()
                .filter(verdict -> verdict.consumer().equals(consumer))
                .anyMatch(WebhookRetries::hasPassedConditions);
    }

    /** A contract checks the version first, then its conditions, and then everything else. */
    private static boolean hasPassedConditions(Verdict verdict) {
        if (verdict instanceof Verdict.Rejected rejected) {
            return rejected.violations().get(0).kind() != Reason.SCHEMA_VERSION_NOT_ACCEPTED;
        }
        return !((Verdict.Accepted) verdict).isFiltered();
    }

    /** Ignores an extension that either event lacks, because the definition may have changed between the two. */
    private static boolean hasSameExtensions(ProviderDefinition definition, ValidEvent event, KnownReceipt receipt) {
        Map<String, Object> recorded = RecordedEvent.parseExtensions(receipt.extensions());
        return definition.stableExtensions().allMatch(name -> {
            Object value = event.extensions().get(name);
            return value == null || value.equals(recorded.getOrDefault(name, value));
        });
    }

    /**
     * The hash that replaces a webhook's expired data, so that {@link #isRetry} still works.
     *
     * @return empty if the hash in the event's key is enough, or the event is no webhook
     */
    Optional<Long> hashForRetention(KnownReceipt receipt, Supplier<Optional<ValidEvent>> recorded) {
        ProviderDefinition definition = findDefinition(receipt.view().producer());
        return definition == null || definition.changesInRetries().isEmpty()
                ? Optional.empty()
                : recorded.get().map(event -> hash(definition, event));
    }

    /**
     * Gives a webhook a unique id, so that an identity conflict can be recorded as a new event: the provider's id, a
     * tilde, and a hash that is the same in all retries.
     */
    public Candidate.Valid withUniqueId(Candidate.Valid webhook) {
        ProviderDefinition definition = definitionOf(webhook);
        ValidEvent event = webhook.event();
        Fingerprint parts = new Fingerprint().text(Long.toString(hash(definition, event)));
        definition.stableExtensions().forEach(name -> parts.text(event.attribute(name)));
        return webhook.withId(event.id() + "~" + HexFormat.of().formatHex(parts.digest(), 0, 8));
    }

    /** The reverse of {@link #withUniqueId}. Returns any other event unchanged. */
    public Candidate.Valid withOriginalId(Candidate.Valid event) {
        String id = event.event().id();
        int tilde = id.lastIndexOf('~');
        if (tilde < 1 || findDefinition(event.delivery().producer()) == null) {
            return event;
        }
        Candidate.Valid original = event.withId(id.substring(0, tilde));
        return withUniqueId(original).event().id().equals(id) ? original : event;
    }

    private ProviderDefinition definitionOf(Candidate.Valid webhook) {
        return Objects.requireNonNull(findDefinition(webhook.delivery().producer()));
    }

    private static long hash(ProviderDefinition definition, ValidEvent event) {
        return Ids.contentHash(event, definition.withoutChanges(event.json()));
    }
}

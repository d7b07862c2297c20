package dev.eventreceipts.core.ledger;

import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.RetryCheck;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.function.SingletonSupplier;

/**
 * The existing receipts of one group's events, and which events are their duplicates. {@link #findDuplicates} is the
 * rule that tells a duplicate from an identity conflict.
 *
 * <p>A small batch can refer to thousands of large receipts. A receipt therefore stays in memory only if an event of
 * the group matches it; otherwise only its id does.
 */
final class KnownReceipts {

    /** The group's events, by {@link Ids#lowest(UUID)}. */
    private final Map<UUID, List<Candidate.Valid>> events;

    private final Set<UUID> ids = new HashSet<>();
    private final NavigableMap<UUID, KnownReceipt> receipts = new TreeMap<>();

    /**
     * By receipt id, the events that match the receipt: its duplicates, and its first delivery if that is in the group.
     */
    private final Map<UUID, Set<Candidate.Valid>> duplicates = new HashMap<>();

    private final Set<Candidate> erased = Collections.newSetFromMap(new IdentityHashMap<>(1));

    private final Function<UUID, Optional<ValidEvent>> findEvent;
    private final WebhookRetries webhookRetries;

    /** @param findEvent loads a recorded event by its key; empty if its data is gone */
    KnownReceipts(
            List<Candidate.Valid> events,
            Function<UUID, Optional<ValidEvent>> findEvent,
            WebhookRetries webhookRetries) {
        this.webhookRetries = webhookRetries;
        this.events = events.stream().collect(Collectors.groupingBy(event -> Ids.lowest(event.contentId())));
        this.findEvent = findEvent;
    }

    /** An erased candidate is a duplicate of every receipt of its event. Call this before adding those receipts. */
    void addErased(Candidate candidate) {
        erased.add(candidate);
    }

    boolean isErased(Candidate candidate) {
        return erased.contains(candidate);
    }

    /** Adds a receipt that this group has recorded for an event. */
    void addNew(KnownReceipt receipt, ValidEvent event) {
        add(receipt, () -> Optional.of(event));
    }

    /** Adds a receipt that was read from the database. */
    void addStored(KnownReceipt receipt) {
        add(receipt, SingletonSupplier.of(() -> findEvent.apply(receipt.eventKey())));
    }

    private void add(KnownReceipt receipt, Supplier<Optional<ValidEvent>> recorded) {
        ids.add(receipt.id());
        Set<Candidate.Valid> matching = findDuplicates(receipt, recorded);
        if (!matching.isEmpty()) {
            receipts.put(receipt.id(), receipt);
            duplicates.put(receipt.id(), matching);
        }
    }

    /**
     * Finds the events that are duplicates of a receipt's event: those with the same content, or with the same type,
     * subject and projection. If only the projections differ, the contract may have changed, so the recorded event is
     * loaded and the current contract reads both. If a consumer declares no fields or takes the body, the whole data is
     * compared instead of the projection. For providers' webhooks, {@link WebhookRetries} has a stricter rule.
     */
    private Set<Candidate.Valid> findDuplicates(KnownReceipt receipt, Supplier<Optional<ValidEvent>> recorded) {
        Set<Candidate.Valid> matching = Collections.newSetFromMap(new IdentityHashMap<>(1));
        var toReadAgain = new IdentityHashMap<ConsumerContract, List<Candidate.Valid>>(1);
        for (Candidate.Valid event : events.getOrDefault(Ids.lowest(receipt.id()), List.of())) {
            if (isErased(event)) {
                matching.add(event);
            } else if (isWebhook(event)) {
                if (webhookRetries.isRetry(event, receipt, recorded)) {
                    matching.add(event);
                }
            } else if (receipt.hasContentOf(event)) {
                matching.add(event);
            } else if (receipt.hasTypeAndSubjectOf(event)) {
                if (receipt.hasProjectionOf(event)) {
                    matching.add(event);
                } else {
                    addByContract(event, receipt, toReadAgain);
                }
            }
        }
        toReadAgain.forEach((contract, others) -> matching.addAll(findRetries(others, contract, receipt, recorded)));
        return matching;
    }

    private boolean isWebhook(Candidate.Valid event) {
        return webhookRetries.findDefinition(event.delivery().producer()) != null;
    }

    /** The events of a group may have different snapshots, and therefore different contracts for one consumer. */
    private static void addByContract(
            Candidate.Valid event, KnownReceipt receipt, Map<ConsumerContract, List<Candidate.Valid>> byContract) {
        Optional<ConsumerContract> contract =
                event.contracts().find(receipt.view().consumer());
        if (contract.isPresent()) {
            byContract.computeIfAbsent(contract.get(), any -> new ArrayList<>()).add(event);
        }
    }

    /** Those of the events that the contract cannot tell from the recorded one; none if its data is gone. */
    private static List<Candidate.Valid> findRetries(
            List<Candidate.Valid> events,
            ConsumerContract contract,
            KnownReceipt receipt,
            Supplier<Optional<ValidEvent>> recorded) {
        Optional<ValidEvent> first = recorded.get();
        if (first.isEmpty()) {
            return List.of();
        }
        RetryCheck check = new RetryCheck(contract, first.get(), receipt.view().projection());
        return events.stream()
                .filter(event -> event.contracts().comparesWholeData(contract.id())
                        ? check.hasSameData(event.event())
                        : check.isRetry(event.event()))
                .toList();
    }

    /** Whether the event is a duplicate of the one that has this receipt. */
    boolean isDuplicate(Candidate.Valid event, KnownReceipt receipt) {
        return duplicates.getOrDefault(receipt.id(), Set.of()).contains(event);
    }

    boolean exists(UUID receiptId) {
        return ids.contains(receiptId);
    }

    /** Returns null if there is no such receipt, or if no event of the group matches it. */
    @Nullable
    KnownReceipt find(UUID receiptId) {
        return receipts.get(receiptId);
    }

    /** The receipts that any consumer has for exactly this content, in the order of their ids. */
    List<KnownReceipt> withContentOf(Candidate.Valid event) {
        return duplicatedBy(event)
                .filter(receipt -> receipt.hasContentOf(event))
                .toList();
    }

    /** All consumers' receipts of which the event is a duplicate, in the order of their ids. */
    Stream<KnownReceipt> duplicatedBy(Candidate.Valid event) {
        return receipts
                .subMap(Ids.lowest(event.contentId()), true, Ids.highest(event.contentId()), true)
                .values()
                .stream()
                .filter(receipt -> isDuplicate(event, receipt));
    }
}

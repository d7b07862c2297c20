package dev.eventreceipts.core.rejection;

import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.Contracts;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.core.revision.GapCountTable;
import dev.eventreceipts.core.revision.GapCountTable.Count;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * For a consumer in strict order, a {@linkplain ConsumerContract#awaits later version of one of its types} is an
 * unknown version: the consumer rejects its events, and they hold their keys. That ends if a person answers that the
 * producer sends each fact in both types. The answers are cached, so that deliveries need no query.
 */
@Component
public class LaterTypePolicy implements SmartInitializingSingleton {

    /** Followed by a type, this is the cause under which an answer is stored, so it must not change. */
    public static final String CAUSE_PREFIX = "version:";

    private final GapCountTable gapCounts;
    private final UnhandledTypePolicy unhandledTypes;
    private final ContractRegistry contracts;

    private volatile Set<GapCountTable.Key> answers = Set.of();

    LaterTypePolicy(GapCountTable gapCounts, UnhandledTypePolicy unhandledTypes, ContractRegistry contracts) {
        this.gapCounts = gapCounts;
        this.unhandledTypes = unhandledTypes;
        this.contracts = contracts;
    }

    /** The consumers that give a verdict on a delivery: its subscribers, and those that still wait for an answer. */
    public List<ConsumerContract> findRecipients(Contracts snapshot, String type, @Nullable String producer) {
        return snapshot.all().stream()
                .filter(contract -> contract.subscribesTo(type, producer)
                        || (contract.awaits(type, producer) && !isSentInBoth(contract.id(), type, producer)))
                .toList();
    }

    /** Whether these rejections are about a later type whose events are known to be copies. */
    public boolean isAnswered(RejectionCause cause) {
        return cause.isAboutLaterType()
                && isSentInBoth(
                        Objects.requireNonNull(cause.consumer()),
                        Objects.requireNonNull(cause.type()),
                        cause.producer());
    }

    /** A dismissal of the incident about a missed version names no producer, so it counts for all of them. */
    private boolean isSentInBoth(String consumer, String type, @Nullable String producer) {
        Set<GapCountTable.Key> known = answers;
        String ofAnyProducer = causeOf(type, "");
        return known.contains(new GapCountTable.Key(consumer, causeOf(type, producer)))
                || (known.contains(new GapCountTable.Key(consumer, CAUSE_PREFIX + type))
                        && known.stream()
                                .noneMatch(key -> key.consumer().equals(consumer)
                                        && key.cause().startsWith(ofAnyProducer)))
                || unhandledTypes.isDismissed(type, producer);
    }

    /** No type contains a line break. */
    private static String causeOf(String type, @Nullable String producer) {
        return CAUSE_PREFIX + type + "\n" + Objects.toString(producer, "");
    }

    /** Whether the question is still open. It is not if the consumer has added the type, or no longer waits for it. */
    public boolean needsAnswer(RejectionCause cause) {
        if (!cause.isAboutLaterType()) {
            return false;
        }
        String type = Objects.requireNonNull(cause.type());
        return contracts
                .freshIfAvailable()
                .find(Objects.requireNonNull(cause.consumer()))
                .filter(contract -> contract.awaits(type, cause.producer())
                        || (contract.subscribesTo(type, cause.producer()) && mayBeCopies(cause)))
                .isPresent();
    }

    /**
     * Whether these rejections may be copies of events that the consumer has processed, so that only a person may
     * replay them. That is so if a release has replaced the earlier type, instead of adding the later one beside it.
     */
    public boolean mayBeCopies(RejectionCause cause) {
        if (!cause.isAboutLaterType()) {
            return false;
        }
        String type = Objects.requireNonNull(cause.type());
        List<ConsumerContract> newestFirst = contracts.periods().reversed().stream()
                .filter(period -> period.consumer().equals(cause.consumer()) && period.subscription() != null)
                .map(period -> Objects.requireNonNull(period.subscription()))
                .toList();
        return isAnswered(cause)
                || newestFirst.stream()
                        .flatMap(contract -> contract.findEarlierType(type).stream())
                        .findFirst()
                        .filter(earlier -> newestFirst.getFirst().subscribesTo(earlier, cause.producer()))
                        .isEmpty();
    }

    /** Stores that the producer sends both types, in the caller's transaction. Call {@link #loadAnswers} afterwards. */
    public void answer(RejectionCause cause) {
        String consumer = Objects.requireNonNull(cause.consumer());
        String type = Objects.requireNonNull(cause.type());
        gapCounts.store(consumer, causeOf(type, cause.producer()), Count.NOTHING_MISSING);
        gapCounts.store(consumer, CAUSE_PREFIX + type, Count.NOTHING_MISSING); // so that no version counts as missed
    }

    @Override
    public void afterSingletonsInstantiated() {
        loadAnswers();
    }

    @Scheduled(fixedDelay = 5, timeUnit = TimeUnit.SECONDS)
    public synchronized void loadAnswers() {
        answers = gapCounts.findKeysWithPrefix(CAUSE_PREFIX);
    }
}

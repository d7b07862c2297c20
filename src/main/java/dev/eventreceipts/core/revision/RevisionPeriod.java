package dev.eventreceipts.core.revision;

import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.contract.ContractOutline;
import dev.eventreceipts.core.contract.ContractYaml;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * When one version of a contract (a {@link Revision}) was active, and to which events it subscribed.
 *
 * @param to {@link Instant#MAX} for the last revision of a consumer
 * @param subscription only the id, producers and types of the contract; null if the revision has ended the consumer
 * @param isRollback whether the contract was first declared before the one that it replaces
 * @param changesKeys see {@link ContractOutline#changesKeysOf}
 */
public record RevisionPeriod(
        String consumer,
        long number,
        Instant from,
        Instant to,
        @Nullable ConsumerContract subscription,
        ContractOutline outline,
        boolean isRollback,
        boolean changesKeys) {

    static List<RevisionPeriod> listAll(History history) {
        List<Revision> revisions = history.revisions();
        List<RevisionPeriod> periods = new ArrayList<>();
        ContractOutline last = null;
        for (int i = 0; i < revisions.size(); i++) {
            Revision revision = revisions.get(i);
            ContractOutline outline = ContractOutline.read(revision.text());
            periods.add(new RevisionPeriod(
                    revision.consumer(),
                    revision.number(),
                    revision.at(),
                    i + 1 < revisions.size() ? revisions.get(i + 1).at() : Instant.MAX,
                    revision.isEnd() ? null : ContractYaml.readRejectingAll(revision.text()),
                    outline,
                    i > 0 && history.isOlder(revision, revisions.get(i - 1)),
                    last != null && outline.changesKeysOf(last)));
            last = revision.isEnd() ? last : outline;
        }
        return periods;
    }

    public boolean subscribesTo(String type, @Nullable String producer) {
        return subscription != null && subscription.subscribesTo(type, producer);
    }

    boolean sharesEventsWith(ConsumerContract other) {
        return subscription != null && subscription.sharesEventsWith(other);
    }
}

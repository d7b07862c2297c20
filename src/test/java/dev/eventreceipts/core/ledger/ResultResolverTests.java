package dev.eventreceipts.core.ledger;

import static dev.eventreceipts.core.ledger.Candidates.accepted;
import static dev.eventreceipts.core.ledger.Candidates.paid;
import static dev.eventreceipts.core.ledger.Candidates.paidWithUnreadMember;
import static dev.eventreceipts.core.ledger.Candidates.reasons;
import static dev.eventreceipts.core.ledger.Candidates.rejected;
import static dev.eventreceipts.core.ledger.Candidates.rejecting;
import static dev.eventreceipts.core.ledger.Candidates.request;
import static dev.eventreceipts.core.ledger.Candidates.with;
import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.core.cloudevent.DeliveryState;
import dev.eventreceipts.core.cloudevent.Ids;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.ledger.ResultResolver.DuplicateCount;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** In each test, the consumer {@code orders@1} has a receipt for {@link #RECORDED}. */
class ResultResolverTests {

    private static final Instant NOW = Instant.parse("2026-01-15T10:00:00Z");
    private static final Candidate.Valid RECORDED = paid("1");
    private static final UUID RECEIPT = RECORDED.receiptIds().get(0);
    private static final Map<UUID, Candidate.Valid> WINNERS = Map.of(RECEIPT, RECORDED);

    @Test
    void winnerOfTheClaimIsTheFirstDeliveryAndAnEqualOneAfterItIsADuplicate() {
        List<Candidate.Valid> group = List.of(RECORDED, paid("1"), paid("1"));
        ResultResolver decisions = forDeliveries(group);

        List<RecordingResult> results = group.stream().map(decisions::decide).toList();

        assertThat(results).extracting(RecordingResult::hasEffect).containsExactly(true, false, false);
        assertThat(results)
                .extracting(result -> result.receipts().get(0).receipt().duplicates())
                .containsExactly(0L, 1L, 2L);
        assertThat(decisions.duplicates()).containsExactly(new DuplicateCount(RECEIPT, 2, false));
    }

    @Test
    void differenceThatTheConsumerDoesNotReadIsADuplicateWithInputDiffered() {
        RecordingResult result = decide(paidWithUnreadMember("1"));

        assertThat(result.state()).isEqualTo(DeliveryState.DUPLICATE_OR_REPLAY_SUPPRESSED);
        assertThat(result.receipts().get(0).receipt().inputDiffered()).isTrue();
    }

    @Test
    void differenceThatTheConsumerReadsIsAConflict() {
        assertThat(reasons(decide(request("1", "lost")))).containsExactly("identity-conflict");
    }

    @Test
    void recordedContentStaysADuplicateIfTheContractRejectsItOrHasGone() {
        assertThat(decide(rejected("1", "paid")).state()).isEqualTo(DeliveryState.DUPLICATE_OR_REPLAY_SUPPRESSED);
        assertThat(decide(with(paid("1"))).state()).isEqualTo(DeliveryState.DUPLICATE_OR_REPLAY_SUPPRESSED);
    }

    @Test
    void otherContentIsRejectedIfTheContractRejectsItOrHasGone() {
        assertThat(reasons(decide(rejected("1", "lost")))).containsExactly("schema-version-not-accepted");
        assertThat(reasons(decide(with(request("1", "lost"))))).containsExactly("type-not-in-contract");
    }

    @Test
    void rejectionOfAContractComesBeforeAConflict() {
        RecordingResult result =
                decide(with(request("1", "lost"), accepted("orders@1", "lost"), rejecting("billing@1")));

        assertThat(reasons(result)).containsExactly("schema-version-not-accepted", "identity-conflict");
    }

    @Test
    void conflictAdvisesANewIdOnlyIfThatWouldRepeatNoEffect() {
        Candidate.Valid correction =
                with(request("1", "lost"), accepted("orders@1", "lost"), accepted("billing@1", "lost"));
        Verdict.Accepted billing = correction.acceptances().get(1);
        KnownReceipts known = known(List.of(correction));
        known.add(new NewReceipt(correction, billing, Ids.eventKey(NOW, correction.contentHash()), null, NOW)
                .asRecorded());

        RecordingResult result =
                ResultResolver.forDeliveries(known, WINNERS::get, NOW).decide(correction);

        assertThat(result.rejections().get(0).violations().get(0).detail()).contains("do not send it with a new id");
        assertThat(decide(request("1", "lost"))
                        .rejections()
                        .get(0)
                        .violations()
                        .get(0)
                        .detail())
                .endsWith("A new event needs a new id.");
    }

    @Test
    void replayCountsNoDuplicates() {
        Candidate.Valid again = paid("1");
        ResultResolver decisions = ResultResolver.forReplay(known(List.of(again)), WINNERS::get);

        assertThat(decisions.decide(again).state()).isEqualTo(DeliveryState.DUPLICATE_OR_REPLAY_SUPPRESSED);
        assertThat(decisions.duplicates()).isEmpty();
    }

    private static RecordingResult decide(Candidate.Valid event) {
        return forDeliveries(List.of(event)).decide(event);
    }

    private static ResultResolver forDeliveries(List<Candidate.Valid> group) {
        return ResultResolver.forDeliveries(known(group), WINNERS::get, NOW);
    }

    private static KnownReceipts known(List<Candidate.Valid> group) {
        UUID eventKey = Ids.eventKey(NOW, RECORDED.contentHash());
        Verdict.Accepted verdict = RECORDED.acceptances().get(0);
        KnownReceipts known = new KnownReceipts(group);
        known.add(new NewReceipt(RECORDED, verdict, eventKey, null, NOW).asRecorded());
        return known;
    }
}

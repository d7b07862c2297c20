package dev.eventreceipts.core.ledger;

import java.time.Duration;
import java.util.List;

/** The Spring Data fragment behind {@link ReceiptRepository#record}. */
interface ReceiptRecorder {

    List<RecordingResult> record(List<? extends Candidate> candidates, Duration timeout);
}

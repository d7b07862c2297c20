package dev.eventreceipts.ledger;

import dev.eventreceipts.web.ProblemException;
import dev.eventreceipts.web.ProblemType;
import org.jspecify.annotations.Nullable;

/** Nothing is known to be committed; the producer must send the same delivery again. Answered with 503. */
public class LedgerUnavailableException extends ProblemException {

    private final boolean overloaded;

    /** @param overloaded whether the database works and has too much to do */
    public LedgerUnavailableException(boolean overloaded, @Nullable Throwable cause) {
        super(
                overloaded ? ProblemType.OVERLOADED : ProblemType.LEDGER_UNAVAILABLE,
                "The delivery may be recorded or not. Send it again.",
                cause);
        this.overloaded = overloaded;
    }

    public boolean isOverloaded() {
        return overloaded;
    }
}

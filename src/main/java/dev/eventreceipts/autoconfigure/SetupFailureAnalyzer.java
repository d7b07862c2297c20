package dev.eventreceipts.autoconfigure;

import dev.eventreceipts.core.schema.InvalidContractException;
import dev.eventreceipts.support.host.InvalidSetupException;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;

/** Lets Spring Boot report a mistake in the setup or in a contract without a stack trace. */
class SetupFailureAnalyzer implements FailureAnalyzer {

    @Override
    public @Nullable FailureAnalysis analyze(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof InvalidSetupException setup) {
                return new FailureAnalysis(setup.problem(), setup.fix(), setup);
            }
            if (cause instanceof InvalidContractException) {
                return new FailureAnalysis(
                        cause.getMessage(), "Correct the contract, and restart the application.", cause);
            }
        }
        return null;
    }
}

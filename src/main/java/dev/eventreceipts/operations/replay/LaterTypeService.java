package dev.eventreceipts.operations.replay;

import dev.eventreceipts.core.contract.ConsumerContract;
import dev.eventreceipts.core.rejection.LaterTypePolicy;
import dev.eventreceipts.core.rejection.RejectionCause;
import dev.eventreceipts.core.rejection.RejectionQueries;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.core.revision.Revision;
import dev.eventreceipts.operations.search.RejectionFilter;
import dev.eventreceipts.support.audit.AuditLog;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.job.JobService;
import dev.eventreceipts.support.web.ProblemType;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Service;

/**
 * Takes the answer that a producer sends each fact in two types, and dismisses the copies. See {@link LaterTypePolicy}.
 */
@Service
public class LaterTypeService {

    private static final String REASON = "the producer sends each event in both types";

    private final LaterTypePolicy laterTypes;
    private final DismissalService dismissals;
    private final RejectionQueries rejectionQueries;
    private final ContractRegistry contracts;
    private final JobService jobs;
    private final AuditLog audit;
    private final Database database;

    LaterTypeService(
            LaterTypePolicy laterTypes,
            DismissalService dismissals,
            RejectionQueries rejectionQueries,
            ContractRegistry contracts,
            JobService jobs,
            AuditLog audit,
            Database database) {
        this.laterTypes = laterTypes;
        this.dismissals = dismissals;
        this.rejectionQueries = rejectionQueries;
        this.contracts = contracts;
        this.jobs = jobs;
        this.audit = audit;
        this.database = database;
    }

    /**
     * @param causes those of the incident; empty if it has closed
     * @param path of the incident, for the audit log
     */
    public void answerSendsBoth(List<RejectionCause> causes, String path, String operator, @Nullable String reason) {
        contracts.reload();
        ProblemType.INVALID_PARAMETER.throwIf(
                causes.isEmpty() || !laterTypes.needsAnswer(causes.getFirst()),
                "This incident does not ask whether the producer sends both types. It has closed, has another cause, or its consumer has changed.");
        RejectionCause cause = causes.getFirst();
        String why = Objects.requireNonNullElse(reason, REASON);
        database.runInWriteTransaction(() -> {
            laterTypes.answer(cause);
            audit.add(operator, "sends-both", path, why, Objects.requireNonNull(cause.consumer()));
        });
        laterTypes.loadAnswers();
        dismissCopies(operator, why);
    }

    /** An instance rejects further copies until it has loaded the answer. */
    @Scheduled(fixedDelay = 5, timeUnit = TimeUnit.SECONDS)
    void dismissLateCopies() {
        if (contracts.lastLoaded().all().stream().anyMatch(ConsumerContract::isStrict)
                && jobs.findUnfinished(dismissals).isEmpty()) {
            dismissCopies(Revision.DEPLOYMENT, REASON);
        }
    }

    private void dismissCopies(String operator, String reason) {
        rejectionQueries.findOpenCausesOfLaterTypes().stream()
                .filter(laterTypes::isAnswered)
                .forEach(cause -> dismissals.dismissAll(RejectionFilter.ofCause(cause), operator, reason));
    }
}

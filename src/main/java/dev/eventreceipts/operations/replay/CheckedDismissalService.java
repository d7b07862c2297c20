package dev.eventreceipts.operations.replay;

import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.revision.ContractRegistry;
import dev.eventreceipts.operations.search.RejectionFilter;
import dev.eventreceipts.support.job.Job;
import dev.eventreceipts.support.job.JobKind;
import dev.eventreceipts.support.job.Step;
import dev.eventreceipts.support.query.Page;
import dev.eventreceipts.support.query.Portion;
import dev.eventreceipts.support.web.ProblemException;
import dev.eventreceipts.support.web.ProblemType;
import java.util.ArrayList;
import java.util.List;
import org.springframework.stereotype.Service;

/** Dismisses rejections like {@link DismissalService}, but leaves each one open that a replay would now accept. */
@Service
public class CheckedDismissalService implements JobKind<RejectionFilter> {

    /** The result that a job counts for each rejection that it has left open. */
    public static final String ACCEPTABLE = "acceptable";

    private final DismissalService dismissals;
    private final DryRunService dryRuns;
    private final ContractRegistry contracts;

    CheckedDismissalService(DismissalService dismissals, DryRunService dryRuns, ContractRegistry contracts) {
        this.dismissals = dismissals;
        this.dryRuns = dryRuns;
        this.contracts = contracts;
    }

    /** Reads the contract files first, because the operator may have just saved a repair. */
    public Job dismissAll(RejectionFilter filter, String operator, String reason) {
        contracts.reload();
        contracts.problem().ifPresent(problem -> {
            throw new ProblemException(
                    ProblemType.BREAKING_CONTRACT,
                    "Nothing was dismissed, because a change of the contract files has not taken effect, and it may accept these events: "
                            + problem);
        });
        return dismissals.start(this, filter, operator, reason);
    }

    @Override
    public String name() {
        return "checked-dismissal";
    }

    @Override
    public Step findNextStep(Job job, RejectionFilter filter, Portion portion) {
        Page<Rejection> page =
                dismissals.search(job, filter).withPayloads("input").read(portion);
        return Step.fromPage(page, Rejection::id, found -> {
            List<String> results = new ArrayList<>();
            List<Rejection> unreadable = new ArrayList<>();
            dryRuns.tryReplay(found, run -> {
                if (run.isFixed()) {
                    results.add(ACCEPTABLE);
                } else {
                    unreadable.add(run.rejection());
                }
            });
            results.addAll(dismissals.dismiss(job, unreadable));
            return results;
        });
    }
}

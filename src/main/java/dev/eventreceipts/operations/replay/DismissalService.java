package dev.eventreceipts.operations.replay;

import dev.eventreceipts.core.rejection.OpenRejectionTable;
import dev.eventreceipts.core.rejection.Rejection;
import dev.eventreceipts.core.rejection.RejectionCause;
import dev.eventreceipts.core.rejection.RejectionQueries;
import dev.eventreceipts.core.rejection.RejectionRepository;
import dev.eventreceipts.core.rejection.UnhandledTypePolicy;
import dev.eventreceipts.operations.search.RejectionFilter;
import dev.eventreceipts.support.audit.AuditItemTable;
import dev.eventreceipts.support.audit.AuditLog;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.job.Job;
import dev.eventreceipts.support.job.JobKind;
import dev.eventreceipts.support.job.JobRequest;
import dev.eventreceipts.support.job.JobService;
import dev.eventreceipts.support.job.Step;
import dev.eventreceipts.support.query.Portion;
import dev.eventreceipts.support.query.Position;
import dev.eventreceipts.support.query.Search;
import dev.eventreceipts.support.web.ProblemException;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.springframework.stereotype.Service;

/** Closes rejections at an operator's request, without recording their events. */
@Service
public class DismissalService implements JobKind<RejectionFilter> {

    /** The result that a job counts for each rejection that it has closed. */
    public static final String DISMISSED = "dismissed";

    private final RejectionRepository rejections;
    private final OpenRejectionTable openRejections;
    private final RejectionQueries rejectionQueries;
    private final UnhandledTypePolicy unhandledTypes;
    private final Database database;
    private final AuditLog audit;
    private final AuditItemTable auditItems;
    private final JobService jobs;

    DismissalService(
            RejectionRepository rejections,
            OpenRejectionTable openRejections,
            RejectionQueries rejectionQueries,
            UnhandledTypePolicy unhandledTypes,
            Database database,
            AuditLog audit,
            AuditItemTable auditItems,
            JobService jobs) {
        this.rejections = rejections;
        this.openRejections = openRejections;
        this.rejectionQueries = rejectionQueries;
        this.unhandledTypes = unhandledTypes;
        this.database = database;
        this.audit = audit;
        this.auditItems = auditItems;
        this.jobs = jobs;
    }

    /**
     * Dismisses a rejection and those related to it in one transaction, and returns it in its new state.
     *
     * @param related other rejections of the same input for the same consumer; closed ones are skipped
     * @throws ProblemException with 404 if there is no such rejection, and with 409 if it is already closed
     */
    public Rejection dismiss(UUID id, List<UUID> related, String operator, String reason) {
        List<UUID> ids = Stream.concat(Stream.of(id), related.stream()).toList();
        boolean wasUnhandled =
                rejections.findById(id).filter(Rejection::isUnhandled).isPresent();
        boolean wasOpen = database.inWriteTransaction(() -> {
            List<UUID> dismissed = openRejections.dismiss(ids);
            dismissed.forEach(each -> audit.add(operator, "dismiss", Replayer.path(each), reason, "dismissed"));
            return !dismissed.isEmpty();
        });
        Rejection rejection = rejections.require(id);
        if (!wasOpen) {
            throw Replayer.rejectionIsClosed();
        }
        if (!wasUnhandled && !rejectionQueries.hasOpenBefore(id, Position.END.time())) {
            onDismissal(rejection.toCause());
        }
        return rejection;
    }

    /**
     * Dismisses all open rejections that match now. The audit log gets one entry for each step of up to 200 rejections.
     *
     * @return the job, which has already ended unless more than about 1,000 rejections match
     */
    public Job dismissAll(RejectionFilter filter, String operator, String reason) {
        return start(this, filter, operator, reason);
    }

    Job start(JobKind<RejectionFilter> kind, RejectionFilter filter, String operator, String reason) {
        var cause = new RejectionCause(
                Objects.toString(filter.reason(), ""),
                filter.consumer(),
                filter.producer(),
                filter.schemaVersion(),
                filter.exactType());
        // Report the dismissal to UnhandledTypePolicy only if it concerns an incident. The report means that the type
        // may stay without a subscriber. An operator who only dismisses old events that were never an incident has not
        // agreed to that, and the type may have gained and lost a subscriber since.
        boolean wasIncident = findIncidentsOfType(cause).findAny().isPresent();
        Job job = jobs.startNow(new JobRequest<>(kind, filter, operator, reason));
        if (wasIncident && job.count(DISMISSED) > 0) {
            onDismissal(cause);
        }
        return job;
    }

    /**
     * Tells the {@link UnhandledTypePolicy} that an operator accepts that no consumer subscribes to this event type, so
     * that its events no longer cause incidents. Does nothing while another schema version of the type still has an
     * open incident.
     */
    private void onDismissal(RejectionCause dismissed) {
        if (findIncidentsOfType(dismissed).allMatch(dismissed::equals)) {
            unhandledTypes.onDismissal(dismissed);
        }
    }

    /**
     * Finds the causes of open rejections that equal this cause apart from their schema version. Returns none if the
     * cause names a consumer.
     */
    private Stream<RejectionCause> findIncidentsOfType(RejectionCause cause) {
        if (cause.consumer() != null) {
            return Stream.empty();
        }
        return rejectionQueries.countOpenByCause().keySet().stream()
                .filter(open -> cause.equals(new RejectionCause(
                        open.reason(), open.consumer(), open.producer(), cause.schemaVersion(), open.type())));
    }

    @Override
    public String name() {
        return "dismissal";
    }

    @Override
    public Step findNextStep(Job job, RejectionFilter filter, Portion portion) {
        return Step.fromPage(search(job, filter).read(portion), Rejection::id, found -> dismiss(job, found));
    }

    Search<Rejection> search(Job job, RejectionFilter filter) {
        return rejections.search().where(filter.openRejections()).between(null, job.createdAt());
    }

    /** Returns a job's results. */
    List<String> dismiss(Job job, List<Rejection> found) {
        List<UUID> open =
                openRejections.dismiss(found.stream().map(Rejection::id).toList());
        if (!open.isEmpty()) {
            String outcome = (job.count(DISMISSED) + open.size()) + " dismissed";
            audit.put(job.id(), job.operator(), "dismiss", "/rejections", job.reason(), outcome);
            auditItems.addToDecision(job.id(), Replayer.paths(open));
        }
        return Collections.nCopies(open.size(), DISMISSED);
    }
}

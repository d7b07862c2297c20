package dev.eventreceipts.operations.search;

import dev.eventreceipts.support.audit.AuditLog;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.security.CurrentOperator;
import jakarta.servlet.http.HttpServletRequest;
import java.util.stream.Collectors;
import org.springframework.stereotype.Component;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/** Writes an audit entry for each export, because an export discloses many events at once. */
@Component
public class ExportAudit {

    private final AuditLog audit;
    private final Database database;

    ExportAudit(AuditLog audit, Database database) {
        this.audit = audit;
        this.database = database;
    }

    /** Records the operator, the list and the filter of the current request. Call it before the first row is sent. */
    public void record() {
        HttpServletRequest request =
                ((ServletRequestAttributes) RequestContextHolder.currentRequestAttributes()).getRequest();
        String list = request.getRequestURI().substring(request.getContextPath().length());
        String filter = request.getParameterMap().entrySet().stream()
                .filter(parameter -> !parameter.getKey().equals("export") && !parameter.getValue()[0].isEmpty())
                .map(parameter -> parameter.getKey() + "=" + String.join(",", parameter.getValue()))
                .collect(Collectors.joining(", "))
                .replace("\0", "");
        // The filter is stored as the outcome, because the entry's target is indexed and so cannot be long.
        String outcome = filter.isEmpty() ? "everything" : filter;
        database.runInWriteTransaction(() -> audit.add(CurrentOperator.auditName(), "export", list, null, outcome));
    }
}

package dev.eventreceipts.operations.search;

import dev.eventreceipts.support.audit.AuditLog;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.security.CurrentOperator;
import dev.eventreceipts.support.web.ConcurrencyLimit;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/**
 * Writes an audit entry for each export, because an export discloses many events at once. It also logs an export that
 * breaks off, because the client has already received the status 200.
 */
@Component
public class ExportAudit {

    private static final Logger log = LoggerFactory.getLogger(ExportAudit.class);

    private final AuditLog audit;
    private final Database database;

    ExportAudit(AuditLog audit, Database database) {
        this.audit = audit;
        this.database = database;
    }

    /**
     * Makes the current request an export, and records its operator, its list and its filter. Call it before the first
     * row is sent.
     */
    public Export record() {
        HttpServletRequest request =
                ((ServletRequestAttributes) RequestContextHolder.currentRequestAttributes()).getRequest();
        ConcurrencyLimit.beginExport(request);
        String list = request.getRequestURI().substring(request.getContextPath().length());
        String filter = request.getParameterMap().entrySet().stream()
                .filter(parameter -> !parameter.getKey().equals("export") && !parameter.getValue()[0].isEmpty())
                .map(parameter -> parameter.getKey() + "=" + String.join(",", parameter.getValue()))
                .collect(Collectors.joining(", "))
                .replace("\0", "");
        // The filter is stored as the outcome, because the entry's target is indexed and so cannot be long.
        String outcome = filter.isEmpty() ? "everything" : filter;
        String operator = CurrentOperator.auditName();
        database.runInWriteTransaction(() -> audit.add(operator, "export", list, null, outcome));
        return new Export(list, operator);
    }

    /** An export that has its audit entry. The filter is not logged, because it may have personal data. */
    public record Export(String list, String operator) {

        public void send(Body body) throws IOException {
            try {
                body.write();
            } catch (IOException | RuntimeException e) {
                log.warn(
                        "The export of {} for {} broke off, and is incomplete: {}",
                        list,
                        operator,
                        Database.describe(e));
                throw e;
            }
        }
    }

    /** Writes the rows of an export to the response. */
    @FunctionalInterface
    public interface Body {

        void write() throws IOException;
    }
}

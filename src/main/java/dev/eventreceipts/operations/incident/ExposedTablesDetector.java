package dev.eventreceipts.operations.incident;

import dev.eventreceipts.core.detection.Finding;
import dev.eventreceipts.core.detection.IncidentDetector;
import dev.eventreceipts.core.detection.IncidentKind;
import dev.eventreceipts.support.database.ApiRoleRevoker;
import dev.eventreceipts.support.database.Database;
import dev.eventreceipts.support.database.DatabaseClock;
import java.util.List;
import org.springframework.stereotype.Component;

/** Reports the privileges that {@link ApiRoleRevoker} has left at startup, until they are gone. */
@Component
class ExposedTablesDetector implements IncidentDetector {

    private final Database database;
    private final DatabaseClock clock;
    private volatile boolean mayBeExposed;

    ExposedTablesDetector(Database database, DatabaseClock clock) {
        this.database = database;
        this.clock = clock;
        this.mayBeExposed = !database.dialect().writersTakeTurns();
    }

    @Override
    public List<Finding> detect() {
        if (!mayBeExposed) {
            return List.of();
        }
        List<Finding> found = ApiRoleRevoker.buildRevoke(database.shared().jdbc()).stream()
                .map(sql -> new Finding(
                        IncidentKind.TABLES_EXPOSED,
                        "",
                        ApiRoleRevoker.PROBLEM,
                        ApiRoleRevoker.ADVICE + sql,
                        0,
                        clock.instant()))
                .toList();
        mayBeExposed = !found.isEmpty();
        return found;
    }
}

package dev.eventreceipts.support.database;

import dev.eventreceipts.support.host.InvalidSetupException;
import java.util.Set;
import java.util.stream.Stream;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.CoreErrorCode;
import org.flywaydb.core.api.MigrationInfo;
import org.flywaydb.core.api.MigrationInfoService;
import org.flywaydb.core.api.configuration.Configuration;
import org.flywaydb.core.api.exception.FlywayValidateException;
import org.flywaydb.core.api.output.ValidateOutput;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Checks Flyway's history of the receiver's tables. The row of a successful migration is never changed, so that the
 * build that has written it still starts after a rollback.
 */
final class MigrationHistory {

    /**
     * The checksums of V1 in the commits c80a8bd4 and 61624502. Those files differ from this version's only in
     * comments.
     */
    private static final Set<Integer> EARLIER_CHECKSUMS_OF_V1 = Set.of(1245727987, 1239858354);

    private MigrationHistory() {}

    /**
     * Fails startup if an applied migration differs from this version's. Migrations that only a newer version has do
     * not count as different.
     */
    static void requireSameMigrations(MigrationInfoService history) {
        for (MigrationInfo applied : history.applied()) {
            boolean lacksChecksum = applied.getResolvedChecksum() != null && applied.getAppliedChecksum() == null;
            if (lacksChecksum || !(applied.isChecksumMatching() || isEarlierV1(applied))) {
                throw new InvalidSetupException(
                        ("The database was created by another build of Event Receipts, and cannot be upgraded: its"
                                        + " migration %s differs from this version's, and has the checksum %s. Nothing was changed.")
                                .formatted(applied.getVersion(), applied.getAppliedChecksum()),
                        "Deploy the build that has created the database, and keep its tables. The section \"Upgrading\""
                                + " of the changelog names the oldest build whose database opens. If yours is an"
                                + " unchanged later one, report this as a bug.");
            }
        }
    }

    private static boolean isEarlierV1(MigrationInfo applied) {
        Integer checksum = applied.getAppliedChecksum();
        return String.valueOf(applied.getVersion()).equals("1")
                && applied.isDescriptionMatching()
                && checksum != null
                && EARLIER_CHECKSUMS_OF_V1.contains(checksum);
    }

    /** Runs Flyway's validation, but accepts the checksum of an earlier V1. */
    static void validate(Flyway flyway, MigrationInfoService history) {
        boolean hasEarlierV1 = Stream.of(history.applied()).anyMatch(MigrationHistory::isEarlierV1);
        for (ValidateOutput invalid : flyway.validateWithResult().invalidMigrations) {
            boolean isChecksumOfV1 =
                    invalid.version.equals("1") && invalid.errorDetails.errorCode == CoreErrorCode.CHECKSUM_MISMATCH;
            if (!isChecksumOfV1 || !hasEarlierV1) {
                throw new FlywayValidateException(invalid.errorDetails, invalid.errorDetails.errorMessage);
            }
        }
    }

    /**
     * Lets the failed migrations on PostgreSQL run again. {@link Flyway#repair} would also overwrite the checksum of an
     * earlier V1.
     */
    static void removeFailedMigrations(Configuration flyway) {
        var jdbc = new JdbcTemplate(flyway.getDataSource());
        new TransactionTemplate(new JdbcTransactionManager(flyway.getDataSource())).executeWithoutResult(_ -> {
            String schema = jdbc.queryForObject(
                    "select quote_ident(coalesce(?, current_schema))", String.class, flyway.getDefaultSchema());
            jdbc.update("delete from %s.%s where not success".formatted(schema, flyway.getTable()));
        });
    }
}

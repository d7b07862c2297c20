package dev.eventreceipts.support.database;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Limits how long the receiver waits for the database to answer on a connection of the application's pool. After an
 * unplanned failover, old connections get no reset, so without a limit they would block their threads until a restart.
 */
final class NetworkTimeout {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final Logger log = LoggerFactory.getLogger(NetworkTimeout.class);

    /** The connections whose timeout this class has set, as opposed to those that the application has configured. */
    private static final Set<Connection> limited =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private NetworkTimeout() {}

    /** Gives the connection a timeout unless it has one, and returns whether it has done so. */
    static boolean set(Connection connection) throws SQLException {
        if (connection.getNetworkTimeout() != 0) {
            return false;
        }
        connection.setNetworkTimeout(Runnable::run, (int) TIMEOUT.toMillis());
        limited.add(connection);
        return true;
    }

    /**
     * Undoes {@link #set}. Call it before the connection returns to the pool, because only some pools restore the
     * timeout, and the application's own statements may take longer.
     */
    static void restore(Connection connection) {
        try {
            if (limited.remove(connection)) {
                // Without auto-commit, the pool would roll back, and could hang in that round trip.
                if (!connection.getAutoCommit() && !TransactionSynchronizationManager.isActualTransactionActive()) {
                    connection.rollback();
                }
                connection.setNetworkTimeout(Runnable::run, 0);
            }
        } catch (SQLException e) {
            log.debug("The connection is broken, so nobody will use it again", e);
        }
    }

    /** Returns a source whose connections have no timeout. */
    static DataSource disabledFor(DataSource source) {
        return new DelegatingDataSource(source) {
            @Override
            public Connection getConnection() throws SQLException {
                return withoutTimeout(super.getConnection());
            }

            @Override
            public Connection getConnection(String username, String password) throws SQLException {
                return withoutTimeout(super.getConnection(username, password));
            }
        };
    }

    private static Connection withoutTimeout(Connection connection) throws SQLException {
        try {
            connection.setNetworkTimeout(Runnable::run, 0);
            return connection;
        } catch (SQLException e) {
            JdbcUtils.closeConnection(connection);
            throw e;
        }
    }
}

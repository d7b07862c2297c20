package dev.eventreceipts.support.database;

import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.hibernate.engine.jdbc.connections.spi.ConnectionProvider;
import org.hibernate.service.UnknownUnwrapTypeException;

/**
 * Gives the receiver's Hibernate connections with a {@link NetworkTimeout}, in a transaction and outside one. The
 * {@code DataSource} is not wrapped for that, because Spring would treat a wrapper as another resource of a
 * transaction. Hibernate's own provider is not extended, because its name differs between the supported versions.
 */
@SuppressWarnings("serial")
public final class JpaConnectionProvider implements ConnectionProvider {

    private final DataSource dataSource;

    public JpaConnectionProvider(DataSource dataSource) {
        this.dataSource = dataSource;
    }

    @Override
    public Connection getConnection() throws SQLException {
        Connection connection = dataSource.getConnection();
        try {
            NetworkTimeout.set(connection);
            return connection;
        } catch (SQLException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    @Override
    public void closeConnection(Connection connection) throws SQLException {
        NetworkTimeout.restore(connection);
        connection.close();
    }

    @Override
    public boolean supportsAggressiveRelease() {
        return false;
    }

    @Override
    public boolean isUnwrappableAs(Class<?> type) {
        return type.isInstance(dataSource);
    }

    @Override
    public <T> T unwrap(Class<T> type) {
        if (!isUnwrappableAs(type)) {
            throw new UnknownUnwrapTypeException(type);
        }
        return type.cast(dataSource);
    }
}

package dev.eventreceipts.standalone;

import com.zaxxer.hikari.HikariDataSource;
import dev.eventreceipts.support.host.InvalidSetupException;
import java.net.UnknownHostException;
import java.sql.SQLException;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.stereotype.Component;

/**
 * Opens the program's first database connection, and explains a failure. Otherwise Hibernate would connect first, log a
 * stack trace, and advise setting its dialect.
 */
@Component
class DatabaseConnectionCheck implements BeanPostProcessor {

    // SQL states
    private static final String INVALID_AUTHORIZATION = "28000";
    private static final String INVALID_PASSWORD = "28P01";
    private static final String CONNECTION_REJECTED = "08004"; // for example, without a password
    private static final String UNABLE_TO_CONNECT = "08001";
    private static final String UNKNOWN_DATABASE = "3D000";
    private static final String H2_FILE_LOCKED = "90020";

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        if (bean instanceof HikariDataSource pool) {
            try {
                pool.getConnection().close();
            } catch (SQLException | RuntimeException e) { // The pool reports a malformed URL as a RuntimeException.
                throw new InvalidSetupException(
                        "Cannot connect to the database %s%n%s"
                                .formatted(withoutParameters(String.valueOf(pool.getJdbcUrl())), describe(e)),
                        advise(e));
            }
        }
        return bean;
    }

    private static String describe(Exception failure) {
        return failure.getCause() instanceof UnknownHostException
                ? "The host is unknown."
                : withoutParameters(String.valueOf(failure.getMessage()));
    }

    /** Cuts a URL, or a message that quotes one, before the first parameter, because parameters may be secrets. */
    private static String withoutParameters(String text) {
        return text.replaceFirst("(?s)[?;&]\\s*[^\\s=]+\\s*=.*", "");
    }

    private static String advise(Exception failure) {
        String state = failure instanceof SQLException sql ? String.valueOf(sql.getSQLState()) : "";
        return switch (state) {
            case INVALID_AUTHORIZATION, INVALID_PASSWORD, CONNECTION_REJECTED ->
                "Check spring.datasource.username and spring.datasource.password, and that the database allows this connection.";
            case UNABLE_TO_CONNECT ->
                "Check the host and the port in spring.datasource.url, and that the database is running.";
            case UNKNOWN_DATABASE -> "Create the database, or correct its name in spring.datasource.url.";
            case H2_FILE_LOCKED ->
                "Stop the other process that uses this H2 file. To run several instances, use PostgreSQL.";
            default -> "Check spring.datasource.url, and that the database accepts connections.";
        };
    }
}

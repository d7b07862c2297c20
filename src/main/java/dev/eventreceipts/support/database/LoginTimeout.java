package dev.eventreceipts.support.database;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.DriverDataSource;
import java.io.IOException;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.core.io.support.PropertiesLoaderUtils;

/**
 * Limits the logins of the application's pool, but not its queries. HikariCP opens all connections on one thread, so a
 * single login to a frozen server would stop the pool for good. It passes its own timeout to {@link DriverManager},
 * which PostgreSQL's driver ignores.
 *
 * <p>The limit is a socket timeout that ends with the login. The driver's {@code loginTimeout} would not do: it covers
 * all servers of a URL together, so each attempt would end at the frozen one, and leave a thread behind.
 */
final class LoginTimeout {

    private static final int SECONDS = 10;
    private static final String SOCKET_TIMEOUT = "socketTimeout";
    private static final Set<String> LIMITS_OF_LOGIN = Set.of("loginTimeout", SOCKET_TIMEOUT);

    private static final Logger log = LoggerFactory.getLogger(LoginTimeout.class);

    private LoginTimeout() {}

    /** Gives a running pool the timeout, if it is a HikariCP pool that calls PostgreSQL's driver and has none. */
    static void install(DataSource dataSource) {
        HikariDataSource pool = Database.poolOf(dataSource);
        if (pool == null || pool.getHikariPoolMXBean() == null || !callsPostgresDriver(pool)) {
            return;
        }
        try {
            if (!hasTimeout(pool)) {
                var properties = new Properties();
                properties.putAll(pool.getDataSourceProperties());
                properties.setProperty(SOCKET_TIMEOUT, String.valueOf(SECONDS));
                var driver = new DriverDataSource(
                        pool.getJdbcUrl(),
                        pool.getDriverClassName(),
                        properties,
                        pool.getUsername(),
                        pool.getPassword());
                // HikariCP has no API to change a running pool, and some pools start in their constructor.
                new DirectFieldAccessor(pool.getHikariPoolMXBean())
                        .setPropertyValue("dataSource", NetworkTimeout.disabledFor(driver));
            }
        } catch (IOException | SQLException | RuntimeException e) {
            log.warn(
                    "The pool {} could not be given a login timeout, so it can hang after a failover. Add"
                            + " socketTimeout to its JDBC URL, with more seconds than your longest query takes. The cause: {}",
                    pool.getPoolName(),
                    e.getClass().getName()); // The message may contain the URL with its password.
        }
    }

    /** A pool with a {@code DataSource} passes its timeout to that source. Other drivers have other properties. */
    private static boolean callsPostgresDriver(HikariDataSource pool) {
        return pool.getDataSource() == null
                && pool.getDataSourceClassName() == null
                && String.valueOf(pool.getJdbcUrl()).startsWith("jdbc:postgresql:");
    }

    /** Asks the driver, which combines the properties with the URL and a service file, but leaves its defaults out. */
    private static boolean hasTimeout(HikariDataSource pool) throws IOException, SQLException {
        Properties properties = PropertiesLoaderUtils.loadAllProperties("org/postgresql/driverconfig.properties");
        properties.putAll(pool.getDataSourceProperties());
        return Stream.of(DriverManager.getDriver(pool.getJdbcUrl()).getPropertyInfo(pool.getJdbcUrl(), properties))
                .anyMatch(each -> LIMITS_OF_LOGIN.contains(each.name) && each.value != null && !each.value.equals("0"));
    }
}

package dev.eventreceipts.support.host;

import java.sql.DatabaseMetaData;
import javax.sql.DataSource;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.jdbc.support.MetaDataAccessException;
import org.springframework.stereotype.Component;

/** The database that the receiver is connected to, as the connection reports it. */
@Component
public class HostDatabase {

    /**
     * The warning that the log and the console show if the receiver runs on H2 although it requires credentials, which
     * suggests that it is in production.
     */
    public static final String TRIAL_WARNING = "This receiver stores its events in H2, the database for trials."
            + " For production, set spring.datasource.url (SPRING_DATASOURCE_URL) to PostgreSQL.";

    private final String url;

    HostDatabase(DataSource dataSource) throws MetaDataAccessException {
        this.url = JdbcUtils.extractDatabaseMetaData(dataSource, DatabaseMetaData::getURL)
                .replaceFirst("[;?].*", "");
    }

    /** The JDBC URL without its parameters, which may be secrets. */
    public String url() {
        return url;
    }

    public boolean isH2() {
        return url.startsWith("jdbc:h2:");
    }
}

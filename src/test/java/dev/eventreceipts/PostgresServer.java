package dev.eventreceipts;

import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import io.zonky.test.db.postgres.embedded.PgBinaryResolver;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.util.Assert;
import org.tukaani.xz.LZMA2Options;
import org.tukaani.xz.XZOutputStream;

/**
 * A real PostgreSQL, started once per JVM. Each test takes a database of its own. Runs the programs in
 * {@code -Dpostgres.bin=…}, on the {@code PATH} or in Debian's usual directory, and without any the ones from Maven.
 * With {@code -Dpostgres.citus=true} it is the coordinator of a Citus cluster with two workers, and the tables of each
 * new database are in a schema on one of the workers. {@code -Dpostgres.data=…} names the directory below which it
 * stores its databases.
 */
public final class PostgresServer {

    private static final boolean CITUS = Boolean.getBoolean("postgres.citus");

    /** A package of client programs may have the first two without the server. */
    private static final List<String> PROGRAMS = List.of("initdb", "pg_ctl", "postgres");

    private static final AtomicInteger databases = new AtomicInteger();

    private static final PgBinaryResolver INSTALLED =
            installed().map(PostgresServer::link).orElse(null);

    private PostgresServer() {}

    /** A server that commits durably, which the builder's default does not. */
    public static EmbeddedPostgres.Builder builder() {
        EmbeddedPostgres.Builder builder = EmbeddedPostgres.builder()
                // The default directory is the same for all users, and only the first one may write to it.
                .setOverrideWorkingDirectory(new File(
                        System.getProperty("java.io.tmpdir"), "embedded-pg-" + System.getProperty("user.name")))
                .setServerConfig("synchronous_commit", "on")
                .setServerConfig("fsync", "on")
                .setServerConfig("max_connections", "100")
                .setServerConfig("unix_socket_directories", "''"); // Debian's default is not writable
        if (CITUS) {
            builder.setServerConfig("shared_preload_libraries", "citus").setServerConfig("wal_level", "logical");
            builder.setServerConfig("max_worker_processes", "64"); // Citus needs one for each database.
        }
        return INSTALLED == null ? builder : builder.setPgBinaryResolver(INSTALLED);
    }

    private static Optional<Path> installed() {
        return findPrograms(System.getProperty("postgres.bin"));
    }

    /** @param configured a directory, absolute or relative to the checkout; null to search the usual directories */
    static Optional<Path> findPrograms(String configured) {
        if (configured == null) {
            return usualDirectories().filter(PostgresServer::hasServer).findFirst();
        }
        Path directory = Project.file(configured);
        Assert.isTrue(
                hasServer(directory),
                "-Dpostgres.bin must name a directory with the programs %s, but %s does not have them all."
                        .formatted(PROGRAMS, directory));
        return Optional.of(directory);
    }

    private static boolean hasServer(Path directory) {
        return PROGRAMS.stream().map(directory::resolve).allMatch(Files::isExecutable);
    }

    /** The newest version comes first in Debian's directory. */
    private static Stream<Path> usualDirectories() {
        File[] versions = new File("/usr/lib/postgresql").listFiles();
        return Stream.concat(
                Stream.of(System.getenv("PATH").split(File.pathSeparator)).map(Path::of),
                Stream.of(versions == null ? new File[0] : versions)
                        .sorted(Comparator.reverseOrder())
                        .map(version -> version.toPath().resolve("bin")));
    }

    /** The builder takes programs from an archive only. This one has a link to the directory where they are. */
    private static PgBinaryResolver link(Path programs) {
        TarArchiveEntry link = new TarArchiveEntry("bin", TarConstants.LF_SYMLINK);
        link.setLinkName(programs.toString());
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        try (TarArchiveOutputStream tar =
                new TarArchiveOutputStream(new XZOutputStream(archive, new LZMA2Options(LZMA2Options.PRESET_MIN)))) {
            tar.putArchiveEntry(link);
            tar.closeArchiveEntry();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return (system, architecture) -> new ByteArrayInputStream(archive.toByteArray());
    }

    /** The JDBC URL of a new, empty database. User and password are {@code postgres}. */
    public static String newDatabase() {
        return newDatabase("");
    }

    /** @param options of {@code create database}, such as {@code encoding 'LATIN1'} */
    public static String newDatabase(String options) {
        String name = "receiver" + databases.incrementAndGet();
        String url = createDatabase(Shared.SERVER, name, options);
        if (CITUS) {
            distributeSchema(
                    url,
                    Shared.WORKERS.stream()
                            .map(worker -> createDatabase(worker, name, options))
                            .toList());
        }
        return url;
    }

    private static String createDatabase(EmbeddedPostgres server, String name, String options) {
        execute(server.getJdbcUrl("postgres", "postgres"), "create database " + name + " " + options);
        return server.getJdbcUrl("postgres", name);
    }

    /**
     * Makes a Citus cluster of the databases with these JDBC URLs, and creates a schema on one of its workers. The
     * schema has the user's name, which comes first in the default search path.
     */
    public static void distributeSchema(String coordinator, List<String> workers) {
        execute(coordinator, "create extension citus");
        execute(coordinator, "select citus_set_coordinator_host('localhost', " + port(coordinator) + ")");
        for (String worker : workers) {
            execute(worker, "create extension citus");
            execute(coordinator, "select citus_add_node('localhost', " + port(worker) + ")");
        }
        execute(coordinator, "set citus.enable_schema_based_sharding = on; create schema postgres");
    }

    private static int port(String url) {
        return URI.create(url.substring("jdbc:".length())).getPort();
    }

    /** What {@code pg_dump} writes. The PostgreSQL from Maven lacks that program, so its rows are read as text. */
    public static String dump(String url) {
        Optional<Path> program =
                installed().map(directory -> directory.resolve("pg_dump")).filter(Files::isExecutable);
        try {
            if (program.isEmpty()) {
                JdbcTemplate jdbc = new JdbcTemplate(new DriverManagerDataSource(url, "postgres", "postgres"));
                return jdbc
                        .queryForList("select tablename from pg_tables where schemaname = current_schema", String.class)
                        .stream()
                        .flatMap(table ->
                                jdbc.queryForList("select t::text from " + table + " t", String.class).stream())
                        .collect(Collectors.joining("\n"));
            }
            String address = url.substring("jdbc:".length()).replaceFirst("\\?.*", "");
            Process dump = new ProcessBuilder(program.get().toString(), "--username=postgres", address).start();
            String text = new String(dump.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            Assert.state(dump.onExit().join().exitValue() == 0, "pg_dump has failed");
            return text;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static Connection connect(String url) throws SQLException {
        return DriverManager.getConnection(url, "postgres", "postgres");
    }

    public static void execute(String url, String sql) {
        try (Connection connection = connect(url);
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static final class Shared {

        static final EmbeddedPostgres SERVER = start();
        static final List<EmbeddedPostgres> WORKERS = CITUS ? List.of(start(), start()) : List.of();

        private static EmbeddedPostgres start() {
            try {
                String parent = System.getProperty("postgres.data", System.getProperty("java.io.tmpdir"));
                return builder()
                        .setDataDirectory(Files.createTempDirectory(Path.of(parent), "postgres-"))
                        .start();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}

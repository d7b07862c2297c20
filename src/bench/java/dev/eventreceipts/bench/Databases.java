package dev.eventreceipts.bench;

import dev.eventreceipts.fixtures.PackagedReceiver;
import dev.eventreceipts.fixtures.PostgresServer;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.util.Assert;
import org.springframework.util.FileSystemUtils;

/** A PostgreSQL server with enough memory and log for a benchmark, and applications that use it. */
final class Databases implements AutoCloseable {

    private static final Path TARGET = Path.of("target").toAbsolutePath();

    /** USER_HZ, the unit of times in Linux's {@code /proc}. */
    private static final double TICKS_PER_SECOND = 100;

    private final Path data = Files.createTempDirectory(TARGET, "bench-postgres-");

    /** The port that applications connect to: the server's at first, and the proxy's after {@link #moveAway}. */
    private final int port = PackagedReceiver.freePort();

    private final Map<String, JdbcClient> clients = new HashMap<>();
    private EmbeddedPostgres server;
    private ProcessHandle postmaster;
    private @Nullable DelayingProxy proxy;

    Databases() throws IOException {
        startServer(port);
    }

    private void startServer(int serverPort) throws IOException {
        server = PostgresServer.builder()
                .setDataDirectory(data)
                .setCleanDataDirectory(false)
                .setPort(serverPort)
                .setServerConfig("max_connections", "300")
                .setServerConfig("shared_buffers", "1GB")
                .setServerConfig("max_wal_size", "8GB")
                .setServerConfig("track_commit_timestamp", "on")
                .setServerConfig("shared_preload_libraries", "pg_stat_statements")
                .start();
        String pid = Files.readAllLines(data.resolve("postmaster.pid")).get(0);
        postmaster = ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
    }

    /**
     * Restarts the server on another port, and puts a {@link DelayingProxy} on the previous port. Running applications
     * reconnect through the proxy, so their JVMs stay warm.
     */
    void moveAway(Duration roundTrip) throws IOException {
        int serverPort = PackagedReceiver.freePort();
        jdbc("postgres").sql("checkpoint").update(); // The server has only a few seconds to stop.
        server.close();
        postmaster.onExit().join();
        clients.clear();
        startServer(serverPort);
        proxy = new DelayingProxy(port, serverPort, roundTrip);
    }

    /** Describes how long {@code select 1} takes for an application, and how long without the proxy. */
    String measureRoundTrips() throws SQLException {
        return "round trip %.2f ms (%.2f ms without the proxy)"
                .formatted(medianRoundTripMillis(url("postgres")), medianRoundTripMillis(directUrl("postgres")));
    }

    private static double medianRoundTripMillis(String url) throws SQLException {
        long[] nanos = new long[500];
        try (Connection connection = PostgresServer.connect(url);
                PreparedStatement select = connection.prepareStatement("select 1")) {
            for (int i = 0; i < nanos.length; i++) {
                long start = System.nanoTime();
                select.execute();
                nanos[i] = System.nanoTime() - start;
            }
        }
        Arrays.sort(nanos);
        return nanos[nanos.length / 2] / 1e6;
    }

    /** Starts this project's jar on a database of that name, which is created if it does not exist. */
    PackagedReceiver receiver(String database) {
        return receiver(database, Map.of());
    }

    /** @param settings further environment variables */
    PackagedReceiver receiver(String database, Map<String, String> settings) {
        return launch(PackagedReceiver.jar(TARGET), database, settings);
    }

    /** The jar of an application in {@code src/bench}. Maven builds it anew if something has changed. */
    static Path build(String application) throws IOException {
        run("./mvnw", "-q", "-f", "src/bench/" + application + "/pom.xml", "package");
        return PackagedReceiver.jar(TARGET.resolve(application));
    }

    static void run(String... command) throws IOException {
        Process process = new ProcessBuilder(command).inheritIO().start();
        Assert.state(process.onExit().join().exitValue() == 0, String.join(" ", command) + " has failed");
    }

    /** Creates a database unless it exists. */
    void create(String database) {
        JdbcClient postgres = jdbc("postgres");
        if (postgres.sql("select datname from pg_database where datname = ?")
                .param(database)
                .query()
                .listOfRows()
                .isEmpty()) {
            postgres.sql("create database " + database).update();
        }
    }

    PackagedReceiver launch(Path jar, String database, Map<String, String> settings) {
        create(database);
        Map<String, String> environment = new HashMap<>(settings);
        environment.put("SPRING_DATASOURCE_URL", url(database));
        environment.put("SPRING_DATASOURCE_USERNAME", "postgres");
        environment.put("SPRING_DATASOURCE_PASSWORD", "postgres");
        environment.putIfAbsent(
                "JAVA_TOOL_OPTIONS",
                System.getProperty(
                        "bench.flags",
                        "-XX:+UseParallelGC -Xms1g -Xmx1g -XX:+AlwaysPreTouch -XX:+UseTransparentHugePages"));
        // A compiler thread that ends would take its processor time with it.
        environment.merge("JAVA_TOOL_OPTIONS", " -XX:-UseDynamicNumberOfCompilerThreads", String::concat);
        return PackagedReceiver.launch(jar, TARGET, environment);
    }

    /** Uses one direct connection for each database, so that asking often costs little. */
    JdbcClient jdbc(String database) {
        return clients.computeIfAbsent(
                directUrl(database),
                url -> JdbcClient.create(new SingleConnectionDataSource(url, "postgres", "postgres", true)));
    }

    /** The JDBC URL for applications. */
    String url(String database) {
        return "jdbc:postgresql://localhost:" + port + "/" + database + "?user=postgres";
    }

    private String directUrl(String database) {
        return server.getJdbcUrl("postgres", database);
    }

    int port() {
        return port;
    }

    /** Processor time that the server has used so far. */
    double cpuSeconds() {
        return cpuSeconds(postmaster);
    }

    /** Processor time that a process and its children have used so far. */
    static double cpuSeconds(ProcessHandle process) {
        return Stream.concat(Stream.of(process), process.descendants())
                        .mapToLong(each -> ticks(Path.of("/proc", Long.toString(each.pid())), each.equals(process)))
                        .sum()
                / TICKS_PER_SECOND;
    }

    /** Processor time that the JIT compilers of a JVM have used so far; 0 for any other process. */
    static double compilerSeconds(ProcessHandle process) {
        try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(process.pid()), "task"))) {
            return threads.filter(Databases::isCompiler)
                            .mapToLong(thread -> ticks(thread, false))
                            .sum()
                    / TICKS_PER_SECOND;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isCompiler(Path thread) {
        try {
            return Files.readString(thread.resolve("comm")).contains("CompilerThre");
        } catch (IOException e) {
            return false; // has just ended
        }
    }

    /** Fields 14 to 17 of {@code /proc/<pid>/stat}: utime, stime and those of ended children. */
    private static long ticks(Path process, boolean withEndedChildren) {
        try {
            String stat = Files.readString(process.resolve("stat"));
            return Stream.of(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1))
                    .skip(11)
                    .limit(withEndedChildren ? 4 : 2)
                    .mapToLong(Long::parseLong)
                    .sum();
        } catch (IOException e) {
            return 0; // has just ended, and its parent counts it
        }
    }

    @Override
    public void close() throws IOException {
        if (proxy != null) {
            proxy.close();
        }
        server.close();
        postmaster.onExit().join();
        FileSystemUtils.deleteRecursively(data);
    }
}

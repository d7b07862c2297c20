package dev.eventreceipts.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.fixtures.PackagedReceiver;
import dev.eventreceipts.fixtures.PostgresServer;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** A PostgreSQL server that can crash and start again on its data. */
final class Database implements AutoCloseable {

    private final Path data;
    private final int port;
    private EmbeddedPostgres server;
    private String fsync = "on";

    /** @param data an empty or missing directory */
    Database(Path data) throws IOException {
        this.data = data;
        this.port = PackagedReceiver.freePort();
        this.server = start();
    }

    /** Starts a standby of this server, which from now on waits for it with each commit. */
    Database startStandby(Path directory) throws IOException, InterruptedException {
        server.close();
        run("cp", "-a", data.toString(), directory.toString());
        Files.createFile(directory.resolve("standby.signal"));
        Files.writeString(
                directory.resolve("postgresql.auto.conf"),
                "primary_conninfo = 'host=127.0.0.1 port=%d user=postgres'%n".formatted(port));
        server = start();
        Database standby = new Database(directory);
        jdbc().sql("alter system set synchronous_standby_names = '*'").update();
        jdbc().sql("select pg_reload_conf()").query().singleValue();
        return standby;
    }

    /** Makes a standby the primary. A query that waits for this would hold up the replay of the log. */
    void promote() {
        jdbc().sql("select pg_promote(false)").query().singleValue();
        await().until(() ->
                !jdbc().sql("select pg_is_in_recovery()").query(Boolean.class).single());
    }

    private EmbeddedPostgres start() throws IOException {
        return PostgresServer.start(PostgresServer.builder()
                .setDataDirectory(data)
                .setCleanDataDirectory(false)
                .setPort(port)
                .setServerConfig("fsync", fsync));
    }

    /** Stops the server like {@code pg_ctl stop -m immediate}, and starts it again. */
    void crash() throws IOException, InterruptedException {
        stop();
        restart();
    }

    /** Like {@code pg_ctl stop -m immediate}. */
    void stop() throws IOException, InterruptedException {
        ProcessHandle postmaster = postmaster();
        run("kill", "-QUIT", Long.toString(postmaster.pid()));
        postmaster.onExit().join();
    }

    /** Stops the server, and starts it with another value for {@code fsync}. */
    void restartWithFsync(String value) throws IOException {
        fsync = value;
        restart();
    }

    void restart() throws IOException {
        server.close(); // releases its lock on the directory
        server = start();
    }

    /**
     * Sends a signal to all processes of the server: {@code STOP} freezes them, {@code KILL} ends them. The postmaster
     * is frozen first and gets the signal last, so that no child appears or disappears meanwhile: {@code kill} would
     * miss a new child, and fail on one that has ended.
     */
    void signal(String name) throws IOException, InterruptedException {
        ProcessHandle postmaster = postmaster();
        run("kill", "-STOP", Long.toString(postmaster.pid()));
        run(Stream.concat(
                        Stream.of("kill", "-" + name),
                        Stream.concat(postmaster.children(), Stream.of(postmaster))
                                .map(process -> Long.toString(process.pid())))
                .toArray(String[]::new));
    }

    private ProcessHandle postmaster() throws IOException {
        String pid = Files.readAllLines(data.resolve("postmaster.pid")).get(0);
        return ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
    }

    private static void run(String... command) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder(command).inheritIO().start().waitFor()).isZero();
    }

    int port() {
        return port;
    }

    /** The environment of an instance that reaches the database at this port. */
    static Map<String, String> environment(int port) {
        return Map.of(
                "SPRING_DATASOURCE_URL", url(port) + "?sslmode=disable&gssEncMode=disable",
                "SPRING_DATASOURCE_USERNAME", "postgres",
                "SPRING_DATASOURCE_PASSWORD", "postgres");
    }

    String url() {
        return url(port);
    }

    private static String url(int port) {
        return "jdbc:postgresql://127.0.0.1:" + port + "/postgres";
    }

    JdbcClient jdbc() {
        return JdbcClient.create(new DriverManagerDataSource(url(), "postgres", "postgres"));
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}

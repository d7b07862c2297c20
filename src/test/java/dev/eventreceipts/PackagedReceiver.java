package dev.eventreceipts;

import static org.awaitility.Awaitility.await;

import dev.eventreceipts.standalone.EventReceiptsApplication;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.springframework.util.Assert;
import org.springframework.util.FileSystemUtils;

/** A packaged application in a process of its own, which can be killed. */
public final class PackagedReceiver implements AutoCloseable {

    /** Tests restart instances more often than they let one warm up. */
    private static final String QUICK_START = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC";

    private static final long TIMEOUT = TimeUnit.MINUTES.toNanos(3);

    private static final String CLASSES = "classes.jsa";

    private static final String STANDALONE = "dev/eventreceipts/standalone";

    private static Path extracted;

    private final Process process;
    private final int port;
    private final Path log;

    private PackagedReceiver(Process process, int port, Path log) {
        this.process = process;
        this.port = port;
        this.log = log;
    }

    /** Starts this project's jar and returns when it is ready. */
    public static PackagedReceiver start(Path directory, Map<String, String> environment) {
        return start(extractedJar(), directory, environment);
    }

    /**
     * This project's jar, {@link #extract extracted} once. It also has the listeners of the tests' package
     * {@code standalone}, each of which is enabled only by its Spring profile.
     */
    private static synchronized Path extractedJar() {
        try {
            if (extracted == null) {
                extracted = extractWithListeners();
            }
            return extracted;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path extractWithListeners() throws IOException {
        Path jar = Files.copy(
                jar(Project.file("target")),
                Files.createTempDirectory(Project.file("target"), "team-").resolve("receiver.jar"));
        Path compiled = Project.file("target/test-classes", STANDALONE);
        try (FileSystem entries = FileSystems.newFileSystem(jar);
                DirectoryStream<Path> classes = Files.newDirectoryStream(compiled, "*.class")) {
            Path added = Files.createDirectories(entries.getPath("BOOT-INF/classes", STANDALONE));
            for (Path file : classes) {
                Files.copy(file, added.resolve(file.getFileName().toString()));
            }
        }
        Path extractedJar = extract(jar.toAbsolutePath());
        FileSystemUtils.deleteRecursively(jar.getParent());
        return extractedJar;
    }

    /** Extracts a jar and makes an archive of its classes. That takes 15 s, and saves 5 s a start. */
    public static Path extract(Path jar) {
        try {
            Path home = Files.createTempDirectory(Project.file("target"), "extracted-");
            Runtime.getRuntime().addShutdownHook(new Thread(() -> FileSystemUtils.deleteRecursively(home.toFile())));
            Path copy = home.resolve(jar.getFileName());
            run(java(home, "-Djarmode=tools", "-jar", jar.toString(), "extract", "--destination", "."));
            run(java(
                    home,
                    "-XX:ArchiveClassesAtExit=" + CLASSES,
                    "-Dspring.context.exit=onRefresh",
                    "-jar",
                    copy.toString()));
            return copy;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ProcessBuilder java(Path directory, String... arguments) {
        var builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString());
        builder.command().addAll(List.of(arguments));
        builder.environment().put("JAVA_TOOL_OPTIONS", QUICK_START);
        return builder.directory(directory.toFile()).redirectErrorStream(true);
    }

    private static void run(ProcessBuilder builder) throws IOException {
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        Assert.state(process.onExit().join().exitValue() == 0, output);
    }

    public static PackagedReceiver start(Path jar, Path directory, Map<String, String> environment) {
        PackagedReceiver receiver = launch(jar, directory, environment);
        receiver.awaitReadiness();
        return receiver;
    }

    /** Starts this project's jar and does not wait for it. */
    public static PackagedReceiver launch(Path directory, Map<String, String> environment) {
        return launch(extractedJar(), directory, environment);
    }

    /** Starts a jar and does not wait for it. Its database file, if any, is below the directory. */
    public static PackagedReceiver launch(Path jar, Path directory, Map<String, String> environment) {
        List<String> program = new ArrayList<>(List.of("-jar", jar.toString()));
        if (Files.exists(jar.resolveSibling(CLASSES))) {
            program.add(0, "-XX:SharedArchiveFile=" + jar.resolveSibling(CLASSES));
        }
        return launch(program, directory, environment);
    }

    /** Starts the program from the class path of the tests, so that a test needs no jar. Returns when it is ready. */
    public static PackagedReceiver startFromClasses(Path directory, Map<String, String> environment) {
        List<String> program =
                List.of("-cp", System.getProperty("java.class.path"), EventReceiptsApplication.class.getName());
        PackagedReceiver receiver = launch(program, directory, environment);
        receiver.awaitReadiness();
        return receiver;
    }

    private static PackagedReceiver launch(List<String> program, Path directory, Map<String, String> environment) {
        try {
            int port = freePort();
            Path log = Files.createTempFile(directory, "receiver-", ".log");
            ProcessBuilder builder =
                    java(directory, program.toArray(String[]::new)).redirectOutput(log.toFile());
            builder.command().add("--server.port=" + port);
            builder.environment().putAll(environment);
            return new PackagedReceiver(builder.start(), port, log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The executable jar in a directory. */
    public static Path jar(Path directory) {
        try (DirectoryStream<Path> jars =
                Files.newDirectoryStream(directory, directory.endsWith("target") ? "*-exec.jar" : "*.jar")) {
            return jars.iterator().next().toAbsolutePath();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Outgoing connections use higher ports, so this one stays free while a server starts or restarts. */
    public static int freePort() throws IOException {
        while (true) {
            int port = ThreadLocalRandom.current().nextInt(10_000, 32_000);
            try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                return socket.getLocalPort();
            } catch (BindException e) {
                // in use
            }
        }
    }

    /** Waits until readiness is anything but 503; an application without this endpoint answers 404. */
    public void awaitReadiness() {
        long end = System.nanoTime() + TIMEOUT;
        while (process.isAlive() && System.nanoTime() < end) {
            try {
                if (client().get("/actuator/health/readiness").status() != 503) {
                    return;
                }
            } catch (UncheckedIOException e) {
                // does not listen yet
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
        close();
        throw new IllegalStateException("The receiver does not become ready:\n" + log());
    }

    public Receiver client() {
        return new Receiver(port);
    }

    public int port() {
        return port;
    }

    public ProcessHandle process() {
        return process.toHandle();
    }

    /** Like {@code kill -9}. */
    public void kill() {
        process.destroyForcibly();
    }

    /** Like {@code kill}. */
    public void terminate() {
        process.destroy();
    }

    /**
     * Like {@code kill -STOP}, but returns only when all threads have stopped. Linux delivers the signal to one thread,
     * and the other threads keep running until that thread gets a processor.
     */
    public void freeze() throws IOException {
        signal("STOP");
        await().ignoreException(NoSuchFileException.class).until(this::isFrozen);
    }

    private boolean isFrozen() throws IOException {
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/" + process.pid(), "task"))) {
            for (Path thread : threads) {
                if (!Files.readString(thread.resolve("status")).contains("T (stopped)")) {
                    return false;
                }
            }
            return true;
        }
    }

    /** Like {@code kill -CONT}. */
    public void resume() throws IOException {
        signal("CONT");
    }

    private void signal(String name) throws IOException {
        run(new ProcessBuilder("kill", "-" + name, Long.toString(process.pid())).redirectErrorStream(true));
    }

    /** Waits until the process has ended. */
    public int exitCode() throws InterruptedException {
        if (!process.waitFor(TIMEOUT, TimeUnit.NANOSECONDS)) {
            throw new IllegalStateException("The receiver does not stop:\n" + log());
        }
        return process.exitValue();
    }

    public String log() {
        try {
            return Files.readString(log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}

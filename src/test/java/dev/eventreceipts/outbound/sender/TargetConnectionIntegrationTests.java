package dev.eventreceipts.outbound.sender;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.PackagedReceiver;
import dev.eventreceipts.fixtures.Project;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.apache.hc.core5.ssl.SSLContexts;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How requests reach a URL. The receiver has a JVM of its own, for its system properties and host names. */
@Tag("slow")
@Tag("slowest")
class TargetConnectionIntegrationTests {

    private static final String OK = "HTTP/1.1 200 OK\r\n";

    /** Responses after which the connection is closed, by the subject of the event. */
    private static final Map<String, String> ODD_RESPONSES = Map.of(
            "long-header", OK + "A: " + "a".repeat(9000) + "\r\n\r\n",
            "many-headers", OK + "A: a\r\n".repeat(200) + "\r\n",
            "invalid-header", OK + "no colon\r\n\r\n",
            "invalid-length", OK + "Content-Length: some\r\n\r\n",
            "invalid-rejection", "HTTP/1.1 400 Bad Request\r\nno colon\r\n\r\n",
            "only-hints", "HTTP/1.1 103 Early Hints\r\n\r\n",
            "nothing", "");

    /** Request lines since the last delivery, each after the client's certificate or else the server's address. */
    private static final List<String> SEEN = new CopyOnWriteArrayList<>();

    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    /** shop_billing and far.example in DER, since keytool takes no name with an underscore. */
    private static final String HOST_NAMES = "301b820c73686f705f62696c6c696e67820b6661722e6578616d706c65";

    @TempDir
    static Path directory;

    private static ServerSocket plain;
    private static SSLServerSocket secure;
    private static PackagedReceiver receiver;

    @BeforeAll
    static void start() throws Exception {
        char[] password = "secret".toCharArray();
        KeyStore clients = KeyStore.getInstance(createKeyStore("bundle").toFile(), password);
        KeyStore keys = KeyStore.getInstance(createKeyStore("jvm").toFile(), password);
        clients.setCertificateEntry("jvm", keys.getCertificate("mykey"));
        plain = new ServerSocket(0); // on two addresses
        secure = (SSLServerSocket) SSLContexts.custom()
                .loadKeyMaterial(keys, password)
                .loadTrustMaterial(clients, null)
                .build()
                .getServerSocketFactory()
                .createServerSocket(0, 0, LOOPBACK);
        secure.setNeedClientAuth(true);
        listen(plain);
        listen(secure);
        Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost shop_billing moving impostor\n");
        Files.writeString(directory.resolve("application.yaml"), """
                spring.ssl.bundle.jks.own:
                  keystore: { location: "file:bundle.p12", password: secret }
                  truststore: { location: "file:jvm.p12", password: secret }
                event-receipts.targets:
                  plain: { url: "http://shop_billing:PLAIN/a%20b?sp=%2Ftriggers&sig=a%2Bb%3D", idempotent: false }
                  moving: { url: "http://moving:PLAIN", idempotent: true }
                  jvm: { url: "https://shop_billing:SECURE", idempotent: false }
                  bundle: { url: "https://shop_billing:SECURE", idempotent: false, ssl-bundle: own }
                  impostor: { url: "https://impostor:SECURE", idempotent: false }
                  proxied: { url: "http://far.example/a?b=%2F", idempotent: false }
                  tunnel: { url: "https://far.example", idempotent: false }
                  both: { url: "https://far.example", idempotent: false, ssl-bundle: own }
                  forbidden: { url: "https://forbidden.example", idempotent: false }
                """.replace("PLAIN", "" + plain.getLocalPort())
                .replace("SECURE", "" + secure.getLocalPort()));
        Path contracts = Files.createDirectory(directory.resolve("contracts"));
        String contract = Files.readString(Project.file("src/test/resources/outbox-contracts/mail.yaml"));
        for (String target :
                List.of("plain", "moving", "jvm", "bundle", "impostor", "proxied", "tunnel", "both", "forbidden")) {
            Files.writeString(contracts.resolve(target + ".yaml"), contract.replace("mail", target));
        }
        receiver = PackagedReceiver.startFromClasses(
                directory, Map.of("JDK_JAVA_OPTIONS", """
                -Djdk.net.hosts.file=hosts -Dsun.net.inetaddr.ttl=1
                -Dhttp.proxyHost=127.0.0.1 -Dhttp.proxyPort=%1$d -Dhttps.proxyHost=127.0.0.1 -Dhttps.proxyPort=%1$d
                -Dhttp.nonProxyHosts=localhost|shop_billing|moving|impostor
                -Djavax.net.ssl.keyStore=jvm.p12 -Djavax.net.ssl.keyStorePassword=secret
                -Djavax.net.ssl.trustStore=jvm.p12 -Djavax.net.ssl.trustStorePassword=secret
                """.formatted(plain.getLocalPort())));
    }

    @AfterAll
    static void stop() throws IOException {
        plain.close();
        secure.close();
        receiver.close();
    }

    @ParameterizedTest
    @CsvSource({
        "plain, 127.0.0.1 POST /a%20b?sp=%2Ftriggers&sig=a%2Bb%3D",
        "jvm, CN=jvm POST /",
        "bundle, CN=bundle POST /",
        "proxied, 127.0.0.1 POST http://far.example/a?b=%2F",
        "tunnel, 127.0.0.1 CONNECT far.example:443; CN=jvm POST /",
        "both, 127.0.0.1 CONNECT far.example:443; CN=bundle POST /",
    })
    void requestArrivesAsConfigured(String target, String requests) {
        assertThat(deliver(target, "order").at("/result")).isEqualTo("status 200");
        assertThat(String.join("; ", SEEN)).isEqualTo(requests);
    }

    @ParameterizedTest
    @CsvSource({
        "plain, long-header, delivered, status 200",
        "plain, many-headers, delivered, status 200",
        "plain, invalid-header, delivered, status 200",
        "plain, invalid-length, delivered, status 200",
        "plain, invalid-rejection, failed, status 400",
        "plain, only-hints, uncertain, no answer",
        "tunnel, nothing, uncertain, no answer",
        "forbidden, order, retrying, not sent: the proxy answered 403",
        "impostor, order, retrying, not sent: TLS failed",
    })
    void onlyTheStatusOfTheTargetCounts(String target, String subject, String outcome, String result) {
        Response message = deliver(target, subject);
        assertThat(message.at("/result")).contains(result);
        assertThat(message.text()).doesNotContain("Exception");
        assertThat(message.at("/outcome")).isEqualTo(outcome);
    }

    @Test
    void busyTargetIsFollowedToItsNewAddress() throws IOException {
        String address = OS.MAC.isCurrentOs() ? "0:0:0:0:0:0:0:1" : "127.0.0.2";
        deliver("moving", "order");
        assertThat(SEEN).containsExactly("127.0.0.1 POST /");
        Files.writeString(
                directory.resolve("hosts"), "127.0.0.1 localhost shop_billing impostor\n" + address + " moving\n");
        await().untilAsserted(() -> {
            deliver("moving", "order");
            assertThat(SEEN).containsExactly(address + " POST /");
        });
    }

    /** Returns the event's message after an attempt. */
    private static Response deliver(String target, String subject) {
        SEEN.clear();
        Map<String, String> headers =
                EventBuilder.order().type(target).subject(subject).headers();
        ReceiverClient client = receiver.client();
        String id =
                client.post("/events", headers, ReceiverClient.data(1, "paid")).at("/receipts/0/id");
        return await().until(
                        () -> client.get("/messages/" + id),
                        message -> !message.at("/outcome").equals("pending"));
    }

    private static Path createKeyStore(String name) throws Exception {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(
                List.of("-genkeypair -keyalg EC -storepass secret -keystore %s.p12 -dname CN=%1$s -ext 2.5.29.17=%s"
                        .formatted(name, HOST_NAMES)
                        .split(" ")));
        assertThat(new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .start()
                        .waitFor())
                .isZero();
        return directory.resolve(name + ".p12");
    }

    private static void listen(ServerSocket server) {
        inBackground(() -> {
            try (Socket socket = server.accept()) {
                listen(server);
                serve(socket);
                return true;
            }
        });
    }

    /** Is the target and the proxy. */
    private static void serve(Socket socket) throws IOException {
        BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
        for (String request = in.readLine(); request != null; request = in.readLine()) {
            Map<String, String> headers = new HashMap<>();
            in.lines()
                    .takeWhile(line -> !line.isEmpty())
                    .map(line -> line.toLowerCase(Locale.ROOT).split(": ", 2))
                    .forEach(header -> headers.put(header[0], header[1]));
            long length = Long.parseLong(headers.getOrDefault("content-length", "0"));
            assertThat(in.skip(length)).isEqualTo(length);
            if (request.startsWith("CONNECT forbidden")) {
                write(socket, "HTTP/1.1 403 Forbidden\r\n\r\n");
                return;
            }
            String who = socket instanceof SSLSocket tls
                    ? tls.getSession().getPeerPrincipal().getName()
                    : socket.getLocalAddress().getHostAddress();
            SEEN.add(who + " " + request.replace(" HTTP/1.1", ""));
            if (request.startsWith("CONNECT")) {
                try (Socket target = new Socket(LOOPBACK, secure.getLocalPort())) {
                    write(socket, OK + "\r\n");
                    inBackground(() -> socket.getInputStream().transferTo(target.getOutputStream()));
                    target.getInputStream().transferTo(socket.getOutputStream());
                }
                return;
            }
            String odd = ODD_RESPONSES.get(headers.get("ce-subject"));
            if (odd != null) {
                write(socket, odd);
                return;
            }
            write(socket, OK + "Content-Length: 0\r\n\r\n");
        }
    }

    private static void write(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(US_ASCII));
    }

    /** The work ends when its socket is closed. */
    private static void inBackground(Callable<?> work) {
        new Thread(new FutureTask<>(work)).start();
    }
}

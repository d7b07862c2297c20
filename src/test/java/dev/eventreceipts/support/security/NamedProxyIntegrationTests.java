package dev.eventreceipts.support.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RunningReceiver;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.security.crypto.bcrypt.BCrypt;

@Tag("slow")
class NamedProxyIntegrationTests {

    @Test
    void privateClientThatIsNoNamedProxyCannotChooseItsAddress() {
        try (var receiver = RunningReceiver.start(
                PostgresServer.newDatabase(),
                "--server.request.header.forwarded.strategy=web-server",
                "--server.tomcat.remoteip.internal-proxies=10.0.1.0/24",
                "--event-receipts.operators.ada.role=admin",
                "--event-receipts.operators.ada.password=" + BCrypt.hashpw("ada-password", BCrypt.gensalt(4)))) {
            ReceiverClient guesser = receiver.client().asOperator("ada", "guess");

            IntStream statuses = IntStream.range(0, 30)
                    .map(number -> guesser.send(guesser.request("/receipts")
                                    .header("X-Forwarded-For", "198.51.100." + number)
                                    .build())
                            .status());

            assertThat(statuses).startsWith(401).contains(429);
        }
    }
}

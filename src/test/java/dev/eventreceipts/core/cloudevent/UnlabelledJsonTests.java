package dev.eventreceipts.core.cloudevent;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.support.host.HeapBudget;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.MissingNode;

/** The memory of JSON that its media type or an encoding hides. */
class UnlabelledJsonTests {

    private static final byte[] DATA = ("[" + "{},".repeat(1_000) + "{}]").getBytes(UTF_8);

    @Test
    void allReadersOfAnEventShareOneTree() {
        ValidEvent event =
                new EventBuilder().datacontenttype("text/plain").build().withData(DATA, MissingNode.getInstance());

        assertThat(UnlabelledJson.read(event).size()).isEqualTo(1_001);
        assertThat(UnlabelledJson.read(event)).isSameAs(UnlabelledJson.read(event.withId("other")));
        assertThat(UnlabelledJson.read(event.withData("[]".getBytes(UTF_8), MissingNode.getInstance()))
                        .size())
                .isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "A", "=", "\\\\", "!"})
    void encodedDataIsWeighedAfterDecoding(String end) {
        String body =
                "[{\"data_base64\" : \"%s%s\"}]".formatted(Base64.getEncoder().encodeToString(DATA), end);

        assertThat(HeapBudget.estimateMemoryOfCloudEvents(body.getBytes(UTF_8)))
                .isGreaterThan(HeapBudget.estimateMemory(DATA));
    }
}

package dev.eventreceipts.operations.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.OnPostgres;
import dev.eventreceipts.fixtures.ReceiverBean;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.support.query.Paging;
import java.lang.reflect.RecordComponent;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.test.web.server.LocalServerPort;
import tools.jackson.databind.json.JsonMapper;

/** Tries each component of {@link ReceiptFilter}, so that a new filter cannot be ignored by one of the two lists. */
@OnPostgres
@Tag("slow")
class ReceiptFilterIntegrationTests {

    @LocalServerPort
    int port;

    @ReceiverBean
    EventSearch eventSearch;

    private final String subject = ReceiverClient.newId();

    @BeforeEach
    void sendAnAcceptedAndARejectedEvent() {
        for (int version : List.of(1, 99)) {
            Map<String, String> headers = EventBuilder.order().subject(subject).headers();
            new ReceiverClient(port).post("/events", headers, ReceiverClient.data(version, "paid"));
        }
    }

    static Stream<RecordComponent> filters() {
        return Stream.of(ReceiptFilter.class.getRecordComponents());
    }

    @ParameterizedTest
    @MethodSource("filters")
    void eachFilterAppliesToReceiptsAndToRejections(RecordComponent filter) {
        Map<String, Object> parameters = new HashMap<>(Map.of("subject", subject));
        assertThat(findOutcomes(parameters)).containsExactlyInAnyOrder("recorded", "rejected");

        parameters.put(filter.getName(), valueThatMatchesNothing(filter));

        assertThat(findOutcomes(parameters))
                .as(
                        "ReceiptFilter needs a condition on %s for receipts, and EventSearch for rejections",
                        filter.getName())
                .isEmpty();
    }

    private List<String> findOutcomes(Map<String, Object> parameters) {
        ReceiptFilter filter = JsonMapper.shared().convertValue(parameters, ReceiptFilter.class);
        return eventSearch.find(filter, ConsoleFilter.NONE, new Paging(10, null)).items().stream()
                .map(row -> row.outcome().toString())
                .toList();
    }

    private static Object valueThatMatchesNothing(RecordComponent filter) {
        if (filter.getType() == Instant.class) {
            return filter.getName().matches("(?i).*to") ? Instant.EPOCH : Instant.parse("2999-01-01T00:00:00Z");
        }
        if (filter.getType() == Boolean.class) {
            return true;
        }
        return filter.getName().equals("outcome") ? "superseded" : "4711";
    }
}

package dev.eventreceipts.core.cloudevent;

import static dev.eventreceipts.core.cloudevent.Deliveries.binary;
import static dev.eventreceipts.core.cloudevent.Deliveries.event;
import static dev.eventreceipts.core.cloudevent.Deliveries.headers;
import static dev.eventreceipts.core.cloudevent.Deliveries.read;
import static dev.eventreceipts.core.cloudevent.Deliveries.structured;
import static dev.eventreceipts.core.cloudevent.Deliveries.valid;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class IdsTests {

    private static final UUID EVENT = eventId(event());

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{ \"status\":\"\\u0070aid\", \"orderId\":\"order-104\",\n\"schemaVersion\":1.0 }",
                "{\"schemaVersion\":10e-1,\"orderId\":\"order-104\",\"status\":\"paid\"}"
            })
    void sameContentHasTheSameId(String respelled) {
        assertThat(eventId(event("data", respelled))).isEqualTo(EVENT);
        assertThat(eventId(event("time", "\"2026-01-15T10:00:00Z\"", "traceparent", "\"x\"")))
                .isEqualTo(EVENT);
        assertThat(Ids.contentId(valid(read(binary(headers(), respelled))))).isEqualTo(EVENT);
    }

    @Test
    void otherContentHasAnotherId() {
        assertThat(Stream.of(
                                event(),
                                event("id", "\"EVT-104\""),
                                event("source", "\"urn:checkout:Orders\""),
                                event("id", "\"b\"", "source", "\"urn:checkout:a\""),
                                event("id", "\"a:b\"", "source", "\"urn:checkout:\""),
                                event("type", "\"other\""),
                                event("subject", "\"other\""),
                                event("data", "{\"schemaVersion\":1}"),
                                event("data", "{\"schemaVersion\":1,\"a\":null}"),
                                event("data", "{\"schemaVersion\":1,\"a\":[]}"),
                                event("data", "{\"schemaVersion\":1,\"a\":{}}"),
                                event("data", "{\"schemaVersion\":1,\"a\":0}"),
                                event("data", "{\"schemaVersion\":1,\"a\":\"0\"}"),
                                event("data", "{\"schemaVersion\":1,\"a\":false}"),
                                event("data", "{\"schemaVersion\":1,\"a\":[1,2]}"),
                                event("data", "{\"schemaVersion\":1,\"a\":[2,1]}"),
                                event("data", "{\"schemaVersion\":1,\"a\":[12]}"),
                                event("data", "{\"schemaVersion\":1,\"a\":\"\\ud800\"}"),
                                event("data", "{\"schemaVersion\":1,\"a\":\"?\"}"),
                                event("data", "{\"schemaVersion\":1,\"a\":\"\\u0101\"}"),
                                event("data", "{\"schemaVersion\":1,\"a\":\"\\u0201\"}"),
                                event("data", "{\"schemaVersion\":1,\"a\":\"\\u0001\"}"))
                        .map(IdsTests::eventId))
                .doesNotHaveDuplicates();
    }

    @Test
    void rejectionForAnotherReasonOrByAnotherConsumerHasAnotherId() {
        ValidEvent event = valid(read(structured(event())));
        ValidEvent other = valid(read(structured(event("subject", "\"other\""))));
        List<Violation> violations = List.of(new Violation(Reason.MISSING_DATA_FIELD, "a", ""));

        assertThat(List.of(
                        Ids.rejectionId("shop", event, "orders@1", violations),
                        Ids.rejectionId(null, event, "orders@1", violations),
                        Ids.rejectionId("shop", other, "orders@1", violations),
                        Ids.rejectionId("shop", event, null, violations),
                        Ids.rejectionId(
                                "shop", event, "orders@1", List.of(new Violation(Reason.MISSING_DATA_FIELD, "b", "")))))
                .doesNotHaveDuplicates()
                .startsWith(Ids.rejectionId("shop", event, "orders@1", violations));
    }

    @Test
    void contentIdDoesNotDependOnWhichExtensionNamesTheVersion() {
        Delivery delivery =
                structured(event("schemaversion", "2", "dataversion", "3", "dataschema", "\"urn:a\"", "data", "{}"));

        assertThat(Stream.of("schemaversion", "dataversion", "absent")
                        .map(extension -> Ids.contentId(valid(read(delivery, false, false, extension))))
                        .distinct())
                .hasSize(1);
    }

    @Test
    void rejectionOfAnotherVersionInTheExtensionHasAnotherId() {
        assertThat(Stream.of("2", "3")
                        .map(version -> structured(event("dataversion", version, "data", "{}")))
                        .map(delivery -> valid(read(delivery, false, false, "dataversion")))
                        .map(event -> Ids.rejectionId("shop", event, "orders@1", List.of())))
                .doesNotHaveDuplicates();
    }

    @Test
    void idsOfOneEventLieBetweenLowestAndHighest() {
        ValidEvent event = valid(read(structured(event())));
        List<UUID> ids = List.of(
                Ids.lowest(event.source(), event.id()),
                Ids.receiptId(event.source(), event.id(), "orders@1"),
                Ids.highest(event.source(), event.id()));

        assertThat(ids).isSorted().allSatisfy(id -> {
            assertThat(id.version()).isEqualTo(8);
            assertThat(id.variant()).isEqualTo(2);
            assertThat(id.getMostSignificantBits()).isPositive().isEqualTo(EVENT.getMostSignificantBits());
        });
    }

    /** A retry must not fill the disk with rejections, whatever a gateway renews. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', nullValues = "-", textBlock = """
            time        | "2026-01-15T10:00:00Z" | true
            traceparent | "00-1"                 | true
            time        | "yesterday"            | false
            subject     | "a"                    | false
            dataschema  | "urn:a"                | false
            data        | {}                     | false
            id          | "other"                | false
            """)
    void retryOfAnInvalidDeliveryHasTheSameId(String member, @Nullable String json, boolean isRetry) {
        UUID first = rejectionId(structured(event("type", null)));

        assertThat(rejectionId(structured(event("type", null, member, json))).equals(first))
                .isEqualTo(isRetry);
    }

    @Test
    void retryOfAnInvalidDeliveryInBinaryModeHasTheSameId() {
        assertThat(rejectionId(binary("ce-specversion", "2")))
                .isNotEqualTo(rejectionId(binary("ce-specversion", "3")))
                .isEqualTo(rejectionId(new Delivery(
                        null,
                        Stream.concat(
                                        binary("ce-specversion", "2").headers().stream(),
                                        Stream.of(new Header("CE-Traceparent", "00-1")))
                                .toList(),
                        binary("ce-specversion", "2").body())));
    }

    @Test
    void idOfAnInvalidDeliveryDependsOnTheTenantButNotOnTheRequestToForward() {
        Delivery invalid = binary("ce-specversion", "2");

        assertThat(rejectionId(invalid.withTenant("a")))
                .isNotEqualTo(rejectionId(invalid.withTenant("b")))
                .isEqualTo(rejectionId(invalid.withTenant("a").withRequest("{}")));
    }

    private static UUID eventId(String event) {
        return Ids.contentId(valid(read(structured(event))));
    }

    private static UUID rejectionId(Delivery delivery) {
        return Ids.rejectionId(delivery, (ReadResult.Invalid) read(delivery));
    }
}

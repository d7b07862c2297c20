package dev.eventreceipts.core.ledger;

import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.Header;
import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.contract.Contracts;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.schema.JsonValues;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.ReceiverClient;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Events with the verdicts of their consumers. Unless a test says otherwise, {@code orders@1} reads the status. */
final class Candidates {

    static final Contracts NO_CONTRACTS = new Contracts(List.of());

    private static final Violation NOT_ACCEPTED = new Violation(Reason.SCHEMA_VERSION_NOT_ACCEPTED, "Accepted: 1, 2.");

    private Candidates() {}

    static List<String> reasons(RecordingResult result) {
        return result.rejections().stream()
                .map(rejection -> rejection.violations().get(0).code())
                .toList();
    }

    static Candidate.Valid paid(String id) {
        return request(id, "paid");
    }

    static Candidate.Valid paidWithUnreadMember(String id) {
        return new Candidate.Valid(
                event(id, "{\"schemaVersion\":1,\"status\":\"paid\",\"unread\":1}"),
                delivery(),
                List.of(accepted("orders@1", "paid")),
                NO_CONTRACTS,
                null);
    }

    static Candidate.Valid request(String id, String status) {
        return new Candidate.Valid(
                event(id, "{\"schemaVersion\":1,\"status\":\"" + status + "\"}"),
                delivery(),
                List.of(accepted("orders@1", status)),
                NO_CONTRACTS,
                null);
    }

    static Candidate.Valid rejected(String id, String status) {
        return with(request(id, status), rejecting("orders@1"));
    }

    static Candidate.Valid with(Candidate.Valid request, Verdict... verdicts) {
        return new Candidate.Valid(request.event(), request.delivery(), List.of(verdicts), NO_CONTRACTS, null);
    }

    static Verdict accepted(String consumer, String status) {
        return reading(consumer, "{\"status\":\"" + status + "\"}");
    }

    static Verdict reading(String consumer, String projection) {
        return new Verdict.Accepted(
                consumer,
                1,
                1,
                projection,
                null,
                null,
                null,
                null,
                new Verdict.ReadValues(JsonValues.parse(projection), false),
                null);
    }

    static Verdict rejecting(String consumer) {
        return new Verdict.Rejected(consumer, List.of(NOT_ACCEPTED));
    }

    static Delivery delivery() {
        return new Delivery(null, List.of(new Header("Content-Type", "application/json")), new byte[] {'{', '}'});
    }

    static ValidEvent event(String id, String data) {
        JsonNode json = JsonMapper.shared().readTree(data);
        return new EventBuilder()
                .id(id)
                .source(ReceiverClient.SOURCE)
                .type(ReceiverClient.TYPE)
                .subject("order-1")
                .datacontenttype("application/json")
                .extensions(Map.of("traceid", 7))
                .data(data.getBytes(StandardCharsets.UTF_8))
                .json(json)
                .schemaVersion(json.get("schemaVersion"))
                .build();
    }
}

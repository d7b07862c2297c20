package dev.eventreceipts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.Receiver.Response;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.simple.JdbcClient;

/** A PostgreSQL database with a long history, and what operators ask of it. */
public final class LargeDatabase {

    public static final String CHECK =
            "POST /contracts/check { id: new, types: ['*'], result-version: 1, accepts: [{ version: 1 }, { version: 2 }], reads: [{ field: currency, type: string }] }";

    private LargeDatabase() {}

    /** Fills the empty tables. Of 25 events, one more is an open rejection; every tenth has an unfinished message. */
    public static void fill(JdbcClient jdbc, int events) throws IOException {
        fill(jdbc, events, events / 25);
    }

    static void fill(JdbcClient jdbc, int events, int openRejections) throws IOException {
        for (String file : List.of("fill-events.sql", "fill-backlog.sql")) {
            jdbc.sql(new ClassPathResource(file)
                            .getContentAsString(UTF_8)
                            .replace(":events", "" + events)
                            .replace(":rejections", "" + openRejections)
                            .replace(":messages", "" + events / 10))
                    .update();
        }
        jdbc.sql("vacuum analyze").update();
    }

    /** Each is a path, or {@code POST}, a path and a body. */
    public static List<String> requests(Receiver receiver) {
        String incident = receiver.get("/console")
                .text()
                .replaceFirst("(?s).*?href=\"(/console/incidents/[^\"]*)\">[^<]*schema version.*", "$1");
        return Stream.concat(
                        Stream.of(
                                CHECK,
                                CHECK.replace("/check", "/check?source=urn:checkout:partner"),
                                CHECK.replace(
                                        "/check", "/check?from=" + Instant.now().minus(Duration.ofDays(2))),
                                "/console/replay?consumer=orders-projection@1&from="
                                        + Instant.now().minus(Duration.ofDays(2)),
                                CHECK.replace("*", "unknown.*"),
                                incident),
                        """
                /receipts
                /receipts?id=old-77
                /receipts?id=unknown
                /receipts?source=urn:checkout:orders&id=old-77
                /receipts?subject=old-order-77
                /receipts?source=urn:checkout:partner
                /receipts?consumer=orders-projection@1&schemaVersion=2
                /receipts?type=unknown
                /event-history?source=urn:checkout:orders&id=old-77
                /events.jsonl?source=urn:checkout:partner
                /consumers/orders-projection@1/usage
                /rejections
                /rejections?id=unknown
                /rejections?type=unknown
                /rejections?source=urn:checkout:orders&state=contract-update-required&from=2020-01-01T00:00:00Z
                /rejections?producer=old-shop&resolution=open
                /rejections?producer=old-shop
                /rejections?producer=unknown&reason=schema-version-not-accepted&consumer=orders-projection@1&schemaVersion=3&type=com.example.order.status.changed
                /incidents
                /target-failures
                /messages
                /messages?outcome=uncertain
                /messages?consumer=unknown
                /audit
                /audit?operator=ada&action=replay
                /replays
                POST /replays/preview {"rejections":{}}
                POST /replays/preview {"rejections":{"schemaVersion":"3","from":"2020-01-01T00:00:00Z"}}
                /console
                /console/chart?hours=24
                /console/events
                /console/events?outcome=failed
                /console/events?id=old-77
                /console/events?subject=old-order-77
                /console/events?subject=order-77
                /console/events?type=com.example.*
                /console/events?outcome=rejected
                /console/events?outcome=unhandled
                /unhandled-types?producer=shop
                /console/events?q=paid
                /console/events?outcome=rejected&subject=order-77&export=csv
                /console/events?source=urn:checkout:partner&export=jsonl
                /console/producer
                /console/chart?hours=24&consumer=orders-projection@1
                /console/types?type=com.example.order.status.changed
                /types
                /console/event?source=urn:checkout:orders&id=old-77
                /console/consumer?id=orders-projection@1&usage=true
                /console/consumer?id=mail@1&outcome=uncertain&result=status+503
                /console/consumer?id=billing@1&outcome=retrying&result=unknown
                /console/consumer?id=billing@1&outcome=failed
                /console/consumer?id=billing@1
                /console/activity""".lines())
                .toList();
    }

    public static Response send(Receiver receiver, String request) {
        String[] parts = request.split(" ", 3);
        Response response = parts.length == 1
                ? receiver.get(request)
                : parts[1].startsWith("/console")
                        ? Form.of(receiver).send(receiver, parts[1], parts[2])
                        : receiver.post(parts[1], Map.of("Content-Type", "application/json"), parts[2]);
        assertThat(response.status()).as(request).isIn(200, 202, 302);
        return response;
    }

    /** What each form of the console sends against CSRF. */
    public record Form(String cookie, String token) {

        public static final String TYPE = "application/x-www-form-urlencoded";

        public static Form of(Receiver receiver) {
            Response page = receiver.get("/console/login");
            String token = page.text().replaceFirst("(?s).*?name=\"_csrf\" value=\"([^\"]*).*", "$1");
            return new Form(page.headers().get("set-cookie").split(";")[0], token);
        }

        public String body(String fields) {
            return fields + "&_csrf=" + token;
        }

        public Response send(Receiver receiver, String action, String fields) {
            return receiver.post(action, Map.of("Content-Type", TYPE, "Cookie", cookie), body(fields));
        }
    }
}

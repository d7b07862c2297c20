package dev.eventreceipts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.Receiver.Response;
import java.io.IOException;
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
        for (String file : List.of("fill-events.sql", "fill-backlog.sql")) {
            jdbc.sql(new ClassPathResource(file)
                            .getContentAsString(UTF_8)
                            .replace(":events", "" + events)
                            .replace(":rejections", "" + events / 25)
                            .replace(":messages", "" + events / 10))
                    .update();
        }
        jdbc.sql("vacuum analyze").update();
    }

    /** Each is a path, or {@code POST}, a path and a body. */
    public static List<String> requests(Receiver receiver) {
        String incident = receiver.get("/console")
                .text()
                .replaceFirst("(?s).*?href=\"(/console/incident[^\"]*).*", "$1")
                .replace("&amp;", "&");
        return Stream.concat(
                        Stream.of(
                                CHECK,
                                CHECK.replace("/check", "/check?source=urn:checkout:partner"),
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
                /events?source=urn:checkout:orders&id=old-77
                /events.jsonl?source=urn:checkout:partner
                /consumers/orders-projection@1/usage
                /rejections
                /rejections?id=unknown
                /rejections?type=unknown
                /incidents
                /outages
                /outbox
                /outbox?state=uncertain
                /outbox?consumer=unknown
                /audit
                /replays
                POST /replays {"preview":true,"rejections":{}}
                POST /replays {"preview":true,"events":{"consumer":"orders-projection@1"}}
                /console
                /console/chart?hours=24
                /console/events
                /console/rejections
                /console/find?id=old-77
                /console/find?id=old-order-77
                /console/find?id=order-77
                /console/find?id=00000000-0000-8000-8000-000000000000
                /console/rejections?subject=order-77&export=csv
                /console/events?source=urn:checkout:partner&export=jsonl
                /console/types
                /console/types?type=com.example.order.status.changed
                /types
                /types/versions?type=com.example.order.status.changed
                /console/event?source=urn:checkout:orders&id=old-77
                /console/consumer?id=orders-projection@1&usage=true
                /console/outbox
                /console/outbox?show=done
                /console/outbox?target=mail&state=uncertain&result=status+503
                /console/outbox?show=waiting&target=billing&result=unknown
                /console/outbox?target=billing&type=unknown
                /console/outage?target=billing
                /console/activity""".lines())
                .toList();
    }

    public static Response send(Receiver receiver, String request) {
        String[] parts = request.split(" ", 3);
        Response response = parts.length == 1
                ? receiver.get(request)
                : receiver.post(parts[1], Map.of("Content-Type", "application/json"), parts[2]);
        assertThat(response.status()).as(request).isIn(200, 202, 302);
        return response;
    }
}

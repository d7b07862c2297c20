package handwritten;

import java.time.Instant;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;
import tools.jackson.databind.JsonNode;

@SpringBootApplication
@RestController
public class HandwrittenReceiver {

    private final WebhookEvents events;
    private final TransactionTemplate transactions;
    private final JdbcTemplate jdbc;

    HandwrittenReceiver(WebhookEvents events, TransactionTemplate transactions, JdbcTemplate jdbc) {
        this.events = events;
        this.transactions = transactions;
        this.jdbc = jdbc;
    }

    public static void main(String[] args) {
        SpringApplication.run(HandwrittenReceiver.class, args);
    }

    @PostMapping("/events")
    ResponseEntity<Map<String, Object>> receiveWithJpa(
            @RequestHeader("ce-id") String id,
            @RequestHeader("ce-source") String source,
            @RequestHeader("ce-type") String type,
            @RequestHeader("ce-subject") String subject,
            @RequestBody JsonNode data) {
        return respond(
                id,
                data,
                () -> transactions.execute(status -> {
                    boolean isNew = !events.existsBySourceAndEventId(source, id);
                    if (isNew) {
                        events.save(new WebhookEvent(id, source, type, subject, data, Instant.now()));
                    }
                    return isNew;
                }));
    }

    /** Writes the same row with one statement, and without a transaction around it. */
    @PostMapping("/sql-events")
    ResponseEntity<Map<String, Object>> receiveWithSql(
            @RequestHeader("ce-id") String id,
            @RequestHeader("ce-source") String source,
            @RequestHeader("ce-type") String type,
            @RequestHeader("ce-subject") String subject,
            @RequestBody JsonNode data) {
        String insert = """
                insert into webhook_event (id, event_id, source, type, subject, schema_version, order_id, status, data, received_at)
                values (nextval('webhook_event_id'), ?, ?, ?, ?, 1, ?, ?, ?, now()) on conflict (source, event_id) do nothing""";
        String orderId = data.path("orderId").stringValue();
        String status = data.path("status").stringValue();
        return respond(
                id, data, () -> jdbc.update(insert, id, source, type, subject, orderId, status, data.toString()) == 1);
    }

    /** Rejects an unknown schema version without using the database, and stores any other event. */
    private static ResponseEntity<Map<String, Object>> respond(String id, JsonNode data, BooleanSupplier storeIfNew) {
        if (data.path("schemaVersion").intValue() != 1) {
            return ResponseEntity.status(422).body(Map.of("id", id, "created", false));
        }
        boolean created = storeIfNew.getAsBoolean();
        return ResponseEntity.status(created ? 201 : 200).body(Map.of("id", id, "created", created));
    }
}

package handwritten;

import java.util.List;
import org.springframework.context.annotation.Profile;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.stereotype.Component;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Inserts a row for each paid invoice. A unique index on {@code event_id} deduplicates, and no event is stored. */
@Profile("kafka")
@Component
record KafkaListeners(JdbcTemplate jdbc, JsonMapper json) {

    private static final String INSERT = "insert into payment (event_id, invoice, customer, amount) ";

    /** Uses one transaction for each record. */
    @KafkaListener(id = "single", topics = "single")
    void book(String record) {
        JsonNode event = json.readTree(record);
        jdbc.update(
                INSERT + "values (?, ?, ?, ?) on conflict do nothing",
                event.at("/id").asString(),
                event.at("/data/object/id").asString(),
                event.at("/data/object/customer").asString(),
                event.at("/data/object/amount_paid").asLong());
    }

    /** Uses one statement for each poll, which returns up to 500 records. */
    @KafkaListener(id = "batches", topics = "batches", batch = "true")
    void bookAll(List<String> records) {
        List<JsonNode> events = records.stream().map(json::readTree).toList();
        jdbc.update(
                INSERT + "select * from unnest(?::text[], ?::text[], ?::text[], ?::bigint[]) on conflict do nothing",
                column(events, "/id"),
                column(events, "/data/object/id"),
                column(events, "/data/object/customer"),
                column(events, "/data/object/amount_paid"));
    }

    private static String[] column(List<JsonNode> events, String pointer) {
        return events.stream().map(event -> event.at(pointer).asString()).toArray(String[]::new);
    }
}

package dev.eventreceipts.core.contract;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import dev.eventreceipts.core.schema.ParsingBudget;
import dev.eventreceipts.core.schema.ParsingBudget.Limit;
import java.io.IOException;
import java.util.List;

/** Measures Avro schemas before they are parsed. It reads them as Avro does: with Jackson 2, and with comments. */
final class AvroCost {

    private static final JsonFactory JSON =
            JsonFactory.builder().enable(JsonReadFeature.ALLOW_JAVA_COMMENTS).build();

    private long records;
    private long values;

    private AvroCost() {}

    /** @param texts the files of one schema. After each, Avro's parser walks through all earlier ones again */
    static void spend(List<String> texts, ParsingBudget budget) {
        var cost = new AvroCost();
        for (String text : texts) {
            budget.spend(Limit.AVRO_CHARACTERS, text.length());
            cost.count(text);
            budget.spend(Limit.AVRO_STEPS, cost.records * cost.values);
        }
    }

    private void count(String text) {
        try (JsonParser parser = JSON.createParser(text)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token.isScalarValue() || token.isStructStart()) {
                    values++;
                } else if (token == JsonToken.FIELD_NAME && parser.currentName().equals("fields")) {
                    records++;
                }
            }
        } catch (IOException _) {
            // Avro's parser stops at the same place, and explains the error.
        }
    }
}

package dev.eventreceipts.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.core.schema.JsonValues;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.core.JsonPointer;

class PayloadDiffTests {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"a":1}   | {"a":1,"b":2}         | /b 2
            {"a":1}   | {"b":{"id":2}}        | /b/id 2
            {"a":1}   | {"b":[{"id":2}]}      | /b/0/id 2
            {"a":"x"} | {"a":{"id":2}}        | /a/id 2
            {"a":{}}  | {"a":{"id":2}}        | /a/id 2
            """)
    void newValueIsListedWithItsWholePointer(String before, String now, String expected) {
        var diff = new PayloadDiff(
                JsonValues.parse(before),
                JsonValues.parse(now),
                JsonPointer.compile("/version"),
                Map.of(),
                Set.of(),
                List.of());

        assertThat(diff.compare())
                .filteredOn(line -> line.kind() == PayloadDiff.Kind.NEW)
                .map(line -> line.pointer() + " " + line.now())
                .containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"a":{"id":1},"b":1} | {"b":1}                   | /a/id |        | MISSING /a/id
            {"a":{"id":1},"b":1} | {"b":1}                   |       |        | REMOVED /a
            {"a":[{"n":1}]}      | {"a":[{"n":1},{"n":"x"}]} | /a    | /a/1/n | INVALID /a/1/n
            {"a":[{"n":1,"m":1}]} | {"a":[{"n":1},{"m":1}]}  |       | /a/1   | REMOVED /a/1/n
            {"a":[[1]]}          | {"a":[[1],[1,1,-1]]}      |       | /a/1/2 | INVALID /a/1/2
            {"a":{"id":1}}       | {"a":"x"}                 | /a/id | /a     | MISSING /a/id, INVALID /a
            {"a":[1]}            | {"a":[1,2,3]}             |       | /a     | INVALID /a
            {"a":[]}             | {"a":[{"n":1},{"n":-1}]}  |       | /a/1/n | INVALID /a/1/n
            {"a":null}           | {"a":{"zip":1}}           |       | /a/zip | INVALID /a/zip
            """)
    void changeHasOneLineThatShowsTheRejectedItem(
            String before, String now, String unreadable, String violated, String expected) {
        Map<JsonPointer, String> read =
                unreadable == null ? Map.of() : Map.of(JsonPointer.compile(unreadable), "field");
        List<JsonPointer> locations = violated == null ? List.of() : List.of(JsonPointer.compile(violated));
        var diff = new PayloadDiff(
                JsonValues.parse(before),
                JsonValues.parse(now),
                JsonPointer.compile("/version"),
                read,
                read.keySet(),
                locations);

        assertThat(diff.compare())
                .filteredOn(PayloadDiff.Line::isChange)
                .map(line -> line.kind() + " " + line.pointer())
                .containsExactly(expected.split(", "));
    }
}

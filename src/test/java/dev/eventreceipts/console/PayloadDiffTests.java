package dev.eventreceipts.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.core.schema.JsonValues;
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
                JsonValues.parse(before), JsonValues.parse(now), JsonPointer.compile("/version"), Map.of(), Set.of());

        assertThat(diff.compare())
                .filteredOn(line -> line.kind() == PayloadDiff.Kind.NEW)
                .map(line -> line.pointer() + " " + line.now())
                .containsExactly(expected);
    }
}

package dev.eventreceipts.support.query;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

class CappedCountTests {

    @Test
    void countBelowTheLimitIsExact() {
        assertThat(new CappedCount(1).withNoun("event")).isEqualTo("1 event");
        assertThat(new CappedCount(99_999).withNoun("event")).isEqualTo("99,999 events");
    }

    @Test
    void countStopsAtTheLimitAndSaysSo() {
        CappedCount sum = new CappedCount(60_000).plus(new CappedCount(60_000));

        assertThat(sum.isCapped()).isTrue();
        assertThat(sum).hasToString("100,000+");
    }

    @Test
    void countIsAPlainNumberInJson() {
        assertThat(JsonMapper.shared().writeValueAsString(new CappedCount(12))).isEqualTo("12");
    }
}

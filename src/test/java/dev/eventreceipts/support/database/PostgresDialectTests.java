package dev.eventreceipts.support.database;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PostgresDialectTests {

    @ParameterizedTest
    @CsvSource({
        "jdbc:postgresql://db/shop, ?socketTimeout=5",
        "jdbc:p6spy:postgresql://db/shop?ssl=true, &socketTimeout=5",
        "jdbc:aws-wrapper:postgresql://db/shop, ?socketTimeout=5000",
        "jdbc:other://db/shop, ''"
    })
    void onlyAKnownDriverGetsASocketTimeoutInItsUnit(String url, String added) {
        assertThat(new PostgresDialect(false, true).withSocketTimeout(url)).isEqualTo(url + added);
    }
}

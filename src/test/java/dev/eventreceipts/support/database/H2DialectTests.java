package dev.eventreceipts.support.database;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

class H2DialectTests {

    /** The variable counts how often H2 evaluates the query's condition. */
    @Test
    void updateOfSelectedRowsRunsItsQueryOnce() {
        try (var connection = new SingleConnectionDataSource("jdbc:h2:mem:", true)) {
            var jdbc = new JdbcTemplate(connection);
            jdbc.execute(
                    "create table item (id int primary key, done boolean) as select x, false from system_range(1, 100)");
            jdbc.execute("set @reads = 0");
            String select =
                    "select id from item where not done and set(@reads, @reads + 1) > 0 order by id limit 50 for update skip locked";

            int updated = jdbc.update(new H2Dialect(true).updateSelectedSql("item", "id", "done = true", select));

            assertThat(updated).isEqualTo(50);
            assertThat(jdbc.queryForObject("select max(id) from item where done", Integer.class))
                    .isEqualTo(50);
            assertThat(jdbc.queryForObject("select @reads", Integer.class)).isBetween(50, 100);
        }
    }
}

package dev.eventreceipts.operations.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.core.rejection.RejectionCause;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IncidentTitleTests {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            data-violates-schema        | The data of order.paid from shop does not match the schema of accounting
            source-not-allowed          | The source of order.paid from shop is not allowed
            malformed-event             | Events from shop cannot be parsed
            schema-version-not-accepted | accounting does not accept events from shop without a schema version
            """)
    void producerIsNamedBesideItsEvents(String reason, String title) {
        var cause = new RejectionCause(reason, "accounting", "shop", null, "order.paid");

        assertThat(RejectionGroupService.describeReason(cause)).isEqualTo(title);
    }
}

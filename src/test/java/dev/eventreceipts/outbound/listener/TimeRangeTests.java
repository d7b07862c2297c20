package dev.eventreceipts.outbound.listener;

import static com.fasterxml.jackson.annotation.JsonFormat.Feature.READ_DATE_TIMESTAMPS_AS_NANOSECONDS;
import static com.fasterxml.jackson.annotation.JsonFormat.Shape.NUMBER;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonFormat;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.producer.TestProducers;
import dev.eventreceipts.core.schema.JsonValues;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.support.host.Host;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Date;
import java.util.GregorianCalendar;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.support.GenericApplicationContext;

/** However a listener reads a time, a year after 9999 is a mistake, usually about the unit. */
@SuppressWarnings("unused") // Jackson and the receiver use reflection.
class TimeRangeTests {

    private static final String ADVICE = "@JsonFormat(shape = NUMBER, without = READ_DATE_TIMESTAMPS_AS_NANOSECONDS)";

    record Times(
            @JsonFormat(shape = NUMBER) @Nullable Instant instant,
            @JsonFormat(shape = NUMBER) @Nullable OffsetDateTime offset,
            @JsonFormat(shape = NUMBER) @Nullable ZonedDateTime zoned,
            @JsonFormat(shape = NUMBER) @Nullable List<Instant> list,
            @JsonFormat(shape = NUMBER) @Nullable Date date,
            @JsonFormat(shape = NUMBER) @Nullable GregorianCalendar calendar,
            @Nullable LocalDate day,

            @JsonFormat(shape = NUMBER, without = READ_DATE_TIMESTAMPS_AS_NANOSECONDS) @Nullable
            Instant millis,

            @Nullable Instant text,
            @Nullable LocalDateTime local) {}

    static class Listening {

        @WebhookListener(id = "times", type = "a")
        void on(Times times) {}
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            instant  | 1767225600123               | true
            instant  | -1767225600123              | true
            instant  | 253402300800                | true
            offset   | 1767225600123               | true
            zoned    | 1767225600123.5             | true
            list     | [1767225600123]             | true
            date     | 1767225600123456            | false
            calendar | 1767225600123456            | false
            day      | "+10000-01-01"              | false
            text     | "+57971-02-25T00:00:00Z"    | false
            local    | [57971, 2, 25, 0, 0]        | false
            """)
    void timeAfterTheYear9999IsRejected(String field, String value, boolean mayBeMilliseconds) {
        assertThat(verdict(field, value)).isInstanceOfSatisfying(Verdict.Rejected.class, rejected -> {
            String detail = rejected.violations().get(0).detail();
            assertThat(detail).contains("/" + field, "must be a time up to the year 9999");
            assertThat(detail.contains(ADVICE)).as(detail).isEqualTo(mayBeMilliseconds);
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            instant | 253402300799
            date    | 1767225600123
            day     | "9999-12-31"
            offset  | "9999-12-31T23:59:59-08:00"
            local   | "9999-12-31T23:59:59"
            """)
    void timeUpToTheYear9999IsAccepted(String field, String value) {
        assertThat(verdict(field, value)).isInstanceOf(Verdict.Accepted.class);
    }

    @Test
    void advisedAnnotationReadsMilliseconds() {
        assertThat(((Verdict.Accepted) verdict("millis", "1767225600123")).value())
                .hasFieldOrPropertyWithValue("millis", Instant.parse("2026-01-01T00:00:00.123Z"));
    }

    private static Verdict verdict(String field, String value) {
        try (var application = new GenericApplicationContext()) {
            application.registerBean(Listening.class);
            application.refresh();
            return new ListenerRegistry(new Host(application), TestProducers.of())
                    .handlers()
                    .get(0)
                    .contract()
                    .verdict(new EventBuilder()
                            .json(JsonValues.parse("{\"%s\":%s}".formatted(field, value)))
                            .build());
        }
    }
}

package dev.eventreceipts.outbound.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.EventOrder;
import dev.eventreceipts.outbound.outbox.KeyPosition.Turn;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The sequencer's rules for a message whose key has a confirmed one. Times are in milliseconds after noon. */
class KeyPositionTests {

    private static final Instant NOON = Instant.parse("2026-10-21T12:00:00Z");

    private static KeyPosition position(EventOrder mode, @Nullable Long count, @Nullable Integer time, int arrival) {
        OffsetDateTime eventTime = time == null ? null : NOON.plusMillis(time).atOffset(ZoneOffset.UTC);
        long version = KeyPosition.sortValueOf(mode, count, eventTime, NOON.plusMillis(arrival));
        return new KeyPosition(mode, count != null, version, NOON.plusMillis(arrival), 0);
    }

    @ParameterizedTest
    @CsvSource({
        "LATEST, 2000, 1000, IN_ORDER",
        "LATEST, 1000, 1000, IN_ORDER",
        "LATEST, 1000, 2000, SUPERSEDED",
        "LATEST, 1999, 2000, SUPERSEDED",
        "LATEST, 1100, 1900, SUPERSEDED",
        "LATEST, 1100, 1100, IN_ORDER",
        "ONE_AT_A_TIME, 2000, 1000, IN_ORDER",
        "ONE_AT_A_TIME, 1000, 2000, OVERTAKEN",
    })
    void olderEventIsSupersededOnlyIfTheConsumerWantsTheLatest(EventOrder mode, int time, int confirmed, Turn turn) {
        assertThat(position(mode, null, time, 9000).turnAfter(position(mode, null, confirmed, 5000)))
                .isEqualTo(turn);
    }

    @Test
    void eventWithAWholeSecondIsOnlyOvertakenWithinThatSecond() {
        KeyPosition confirmed = position(EventOrder.LATEST, null, 1999, 5000);

        assertThat(position(EventOrder.LATEST, null, 1000, 9000).turnAfter(confirmed))
                .isEqualTo(Turn.OVERTAKEN);
    }

    @ParameterizedTest
    @CsvSource({
        "LATEST, 6, SUPERSEDED",
        "LATEST, 7, IN_ORDER",
        "LATEST, 8, IN_ORDER",
        "ONE_AT_A_TIME, 6, OVERTAKEN",
        "STRICT, 6, OVERTAKEN"
    })
    void countDecidesWhateverTheTimesSay(EventOrder mode, long count, Turn turn) {
        assertThat(position(mode, count, 2000, 9000).turnAfter(position(mode, 7L, 1000, 5000)))
                .isEqualTo(turn);
    }

    @ParameterizedTest
    @CsvSource({"9000, IN_ORDER", "5000, OVERTAKEN", "5100, OVERTAKEN", "4000, SUPERSEDED"})
    void eventWithoutATimeIsComparedByItsArrival(int arrival, Turn turn) {
        KeyPosition confirmed = position(EventOrder.LATEST, null, null, 5500);

        assertThat(position(EventOrder.LATEST, null, null, arrival).turnAfter(confirmed))
                .isEqualTo(turn);
    }

    @ParameterizedTest
    @CsvSource({"1000, 9000, IN_ORDER", "3000, 4000, OVERTAKEN"})
    void strictOrderIgnoresTheTimeOfTheEvent(int time, int arrival, Turn turn) {
        KeyPosition confirmed = position(EventOrder.STRICT, null, 2000, 5000);

        assertThat(position(EventOrder.STRICT, null, time, arrival).turnAfter(confirmed))
                .isEqualTo(turn);
    }

    @Test
    void versionIsTheTimeInMicrosecondsInAnyOffset() {
        OffsetDateTime time = OffsetDateTime.parse("1970-01-01T02:00:01.000002999+02:00");

        assertThat(KeyPosition.sortValueOf(EventOrder.LATEST, null, time, NOON)).isEqualTo(1_000_002);
    }
}

package dev.eventreceipts.outbound.sender;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PoolShareTests {

    @ParameterizedTest
    @CsvSource({"1, 1, 1", "1, 5, 1", "3, 2, 1", "5, 2, 1", "10, 1, 4", "10, 20, 3", "11, 2, 4"})
    void handlerGetsLessThanHalfOfThePoolButAtLeastOneConnection(int poolSize, int handlers, int granted)
            throws InterruptedException {
        assertThat(new PoolShare(poolSize, () -> handlers > 1).reserve("first", 100))
                .isEqualTo(granted);
    }

    @Test
    void twoSlowHandlersLeaveAConnectionToAThird() throws InterruptedException {
        PoolShare share = new PoolShare(10, () -> true);
        assertThat(share.reserve("slow", 4)).isEqualTo(3);
        assertThat(share.reserve("slower", 4)).isEqualTo(1);

        share.release("slow", 1);

        assertThat(share.reserve("slow", 2)).isZero();
        assertThat(share.reserve("quick", 4)).isEqualTo(1);
    }
}

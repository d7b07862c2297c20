package dev.eventreceipts.core.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.LocalDate;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** No producer can hide the types and versions of another producer. */
class KindsOfMonthTests {

    private static final ReceiptKind INVOICE = kind("billing", "urn:billing", "invoice.paid");
    private static final ReceiptKind INVOICE_WITHOUT_SOURCE = kind("billing", "(other sources)", "invoice.paid");

    private final KindsOfMonth month = new KindsOfMonth(List.of());

    private static ReceiptKind kind(String producer, String source, String type) {
        return new ReceiptKind(LocalDate.of(2026, 1, 1), source, type, 2, "v2", producer, "all", false, 0);
    }

    /** Admits more kinds than all limits allow, and returns those under which they are counted. */
    private List<ReceiptKind> flood(IntFunction<ReceiptKind> kinds) {
        return IntStream.range(0, 2 * KindsOfMonth.MAX_KINDS)
                .mapToObj(n -> month.admit(kinds.apply(n)).kind())
                .distinct()
                .toList();
    }

    @Test
    void sourceIsGivenUpBeforeProducerTypeAndVersion() {
        assertThat(flood(n -> kind("devices", "urn:device:" + n, "measured")))
                .hasSize(KindsOfMonth.MAX_KINDS + 1)
                .last()
                .isEqualTo(kind("devices", "(other sources)", "measured"));
        assertThat(month.admit(INVOICE).kind()).isEqualTo(INVOICE_WITHOUT_SOURCE);
    }

    @Test
    void inventedTypesOverflowOnlyForTheirProducerEvenAfterARestart() {
        List<ReceiptKind> stored = flood(n -> kind("devices", "urn:device", "type" + n));

        for (KindsOfMonth kinds : List.of(month, new KindsOfMonth(stored))) {
            assertThat(kinds.admit(kind("devices", "urn:device", "new")).kind().isOverflow())
                    .isTrue();
            assertThat(kinds.admit(INVOICE).kind()).isEqualTo(INVOICE_WITHOUT_SOURCE);
        }
    }

    @Test
    void longSourceIsGivenUpAndLongTypeOverflows() {
        String name = "x".repeat(2_000);

        assertThat(month.admit(kind("billing", name, "invoice.paid")).kind()).isEqualTo(INVOICE_WITHOUT_SOURCE);
        assertThat(month.admit(kind("billing", "urn:billing", name)).kind().isOverflow())
                .isTrue();
    }
}

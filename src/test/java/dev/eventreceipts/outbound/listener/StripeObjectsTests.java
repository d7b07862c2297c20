package dev.eventreceipts.outbound.listener;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.At;
import dev.eventreceipts.core.contract.Verdict;
import dev.eventreceipts.core.provider.ProviderDefinition;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Stripe's objects bind to records that a user would write. No package has Stripe's fixtures, so these objects are
 * written by hand, with some of their fields and their peculiarities.
 */
class StripeObjectsTests {

    private static final Instant NEW_YEAR = Instant.parse("2027-01-01T00:00:00Z");

    /** Stripe wraps each list that has pages. */
    record Page<T>(List<T> data, boolean hasMore) {}

    enum InvoiceStatus {
        DRAFT,
        OPEN,
        PAID,
        UNCOLLECTIBLE,
        VOID
    }

    record Period(Instant start, Instant end) {}

    record Line(long amount, @Nullable String description, Period period) {}

    record Invoice(
            String id,
            long amountPaid,
            @Nullable String number,
            InvoiceStatus status,
            Page<Line> lines,
            Map<String, String> metadata,
            @Nullable URI hostedInvoiceUrl,
            @At("/data/object/status_transitions/paid_at") Optional<Instant> paidAt) {}

    @Test
    void invoiceHasAPageOfLines() {
        Object invoice = bind(Invoice.class, """
                {"id": "in_1", "object": "invoice", "amount_paid": 4900, "number": null, "status": "paid",
                 "lines": {"object": "list", "has_more": false, "data": [{"id": "il_1", "amount": 4900,
                   "description": "1 × Team", "period": {"start": 1798761600, "end": 1798761600}}]},
                 "metadata": {"orderId": "7"}, "hosted_invoice_url": null,
                 "status_transitions": {"paid_at": 1798761600, "voided_at": null}}""");

        var lines = new Page<>(List.of(new Line(4900, "1 × Team", new Period(NEW_YEAR, NEW_YEAR))), false);
        Map<String, String> metadata = Map.of("orderId", "7");
        assertThat(invoice)
                .isEqualTo(new Invoice(
                        "in_1", 4900, null, InvoiceStatus.PAID, lines, metadata, null, Optional.of(NEW_YEAR)));
    }

    /** Stripe writes decimal amounts as strings. */
    record Price(
            String id, @Nullable Long unitAmount, @Nullable String unitAmountDecimal) {}

    record Item(Price price, int quantity, Instant currentPeriodEnd) {}

    record Subscription(
            String customer,
            Page<Item> items,
            boolean cancelAtPeriodEnd,
            @Nullable Instant trialEnd) {}

    @Test
    void subscriptionHasItsPeriodsInItsItems() {
        Object subscription = bind(Subscription.class, """
                {"id": "sub_1", "customer": "cus_1", "cancel_at_period_end": false, "trial_end": null,
                 "items": {"object": "list", "has_more": false, "data": [{"quantity": 3, "current_period_end": 1798761600,
                   "price": {"id": "price_1", "unit_amount": null, "unit_amount_decimal": "0.25"}}]}}""");

        var item = new Item(new Price("price_1", null, "0.25"), 3, NEW_YEAR);
        assertThat(subscription).isEqualTo(new Subscription("cus_1", new Page<>(List.of(item), false), false, null));
    }

    record Card(String last4, int expMonth, Map<String, Object> threeDSecure) {}

    record Address(@Nullable String line1, @Nullable String postalCode) {}

    record Shipping(@Nullable Address address) {}

    record Charge(
            long amountRefunded,

            @At("/data/object/payment_method_details/card") @Nullable
            Card card,

            @Nullable Shipping shipping,
            @At("/livemode") boolean isLive) {}

    @Test
    void chargeHasOddNamesAndEmptyObjects() {
        Object charge = bind(Charge.class, """
                {"id": "ch_1", "amount_refunded": 0, "shipping": {}, "fraud_details": {}, "payment_method_details":
                 {"type": "card", "card": {"last4": "4242", "exp_month": 8, "three_d_secure": {"result": "ok"}}}}""");

        assertThat(charge)
                .isEqualTo(new Charge(0, new Card("4242", 8, Map.of("result", "ok")), new Shipping(null), true));
    }

    @ParameterizedTest
    @CsvSource({"last4, last4", "threeDSecure, three_d_secure", "receiptURL, receipt_url", "taxIDs, tax_ids"})
    void javaNameBecomesStripesName(String javaName, String name) {
        assertThat(ProviderDefinition.valueOf("stripe").payload().names().translate(javaName))
                .isEqualTo(name);
    }

    private static Object bind(Class<?> type, String object) {
        Verdict verdict = RecordBindingTests.verdict(
                type, ProviderDefinition.valueOf("stripe").payload(), RecordBindingTests.body(object));
        assertThat(verdict).isInstanceOf(Verdict.Accepted.class);
        return ((Verdict.Accepted) verdict).value();
    }
}

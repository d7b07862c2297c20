package com.acme;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.eventreceipts.EventInterceptor;
import dev.eventreceipts.Receipt;
import dev.eventreceipts.test.DeliveryResult;
import dev.eventreceipts.test.WebhookTester;
import io.cloudevents.CloudEvent;
import io.cloudevents.core.builder.CloudEventBuilder;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/** Each listener from the signed request to its row. The tests need no secret and no database server. */
@SpringBootTest
class ShopTests {

    @Autowired
    WebhookTester webhooks;

    @Autowired
    JdbcTemplate jdbc;

    @Test
    void paidInvoiceIsBookedOnce() {
        String invoice = "in_" + UUID.randomUUID();
        String json = """
                {"id": "evt_%s", "type": "invoice.paid",
                 "data": {"object": {"id": "%s", "customer": "cus_1", "amount_paid": 1200}}}""".formatted(UUID.randomUUID(), invoice);
        DeliveryResult result = webhooks.send("stripe", json);
        assertThat(result).isDeliveredTo("book-invoices");

        assertThat(result.redeliver()).isDuplicate();
        String sql = "select cents from booking where invoice = ?";
        assertThat(jdbc.queryForList(sql, Long.class, invoice)).containsExactly(1200L);
    }

    @Test
    void exampleOfTheManualPassesTwiceOnOneDatabase() {
        paidInvoiceIsBookedOnce();
        paidInvoiceIsBookedOnce();
    }

    @Test
    void paidOrderIsShipped() {
        jdbc.update("insert into orders values ('order-1')");

        assertThat(completeCheckout("order-1", "paid")).isDeliveredTo("ship-orders");

        assertThat(column("select email from parcel where order_id = 'order-1'"))
                .containsExactly("ada@example.com");
    }

    @Test
    void unpaidOrderIsNotShipped() {
        assertThat(completeCheckout("order-2", "unpaid")).isFilteredBy("ship-orders");
    }

    @Test
    void unknownOrderIsRetried() {
        assertThat(completeCheckout("order-3", "paid")).isRetryingIn("ship-orders", IllegalStateException.class);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2025-02-24.acacia | "current_period_end": 1798761600
            2025-03-31.basil  | "items": {"data": [{"current_period_end": 1798761600}]}
            """)
    void endOfThePeriodIsFoundInEachVersion(String version, String period) {
        String subscription = """
                {"id": "sub_%s", "status": "active", %s}""".formatted(version, period);

        assertThat(sendFromStripe("customer.subscription.updated", version, subscription))
                .isDeliveredTo("extend-subscriptions");

        String sql = "select ends_at from subscription_period where subscription = ?";
        assertThat(jdbc.queryForObject(sql, Instant.class, "sub_" + version)).isEqualTo("2027-01-01T00:00:00Z");
    }

    @Test
    void filesOfAReleaseAreOffered() {
        String json = """
                {"action": "published", "release": {"id": 1, "tag_name": "v2.1", "assets": [
                  {"name": "acme.zip", "browser_download_url": "https://example.com/v2.1/acme.zip"}]}}""";

        assertThat(webhooks.send("github", "release", json)).isDeliveredTo("offer-downloads");

        assertThat(column("select url from download")).containsExactly("https://example.com/v2.1/acme.zip");
    }

    @Test
    void goodsAreCounted() {
        assertThat(webhooks.send("warehouse", goodsArrived(12))).isDeliveredTo("count-stock");

        assertThat(column("select quantity from stock_entry")).containsExactly("12");
    }

    @Test
    void negativeQuantityIsRejected() {
        assertThat(webhooks.send("warehouse", goodsArrived(-1)))
                .isRejectedBy("count-stock", "quantity must be positive");
    }

    @Test
    void returnIsStoredUnderItsTenant() {
        CloudEvent event = CloudEventBuilder.from(goodsArrived(1))
                .withType("com.acme.goods.returned")
                .withExtension("tenant", "acme")
                .build();

        assertThat(webhooks.send("warehouse", event)).isDeliveredTo("store-returns");
        assertThat(webhooks.from("warehouse").structured().send(event)).isDuplicate();

        assertThat(column("select tenant from returned_article where article = 'anvil'"))
                .containsExactly("acme");
    }

    @Test
    void anotherProducerCannotChooseTheTenant(
            @Autowired EventInterceptor interceptor,
            @Autowired TransactionTemplate transactions,
            @Autowired Returns returns)
            throws Exception {
        Receipt receipt = mock();
        when(receipt.producer()).thenReturn("partner");
        CloudEvent event = CloudEventBuilder.from(goodsArrived(1))
                .withExtension("tenant", "acme")
                .build();

        interceptor.intercept(
                receipt,
                event,
                () -> transactions.executeWithoutResult(status -> returns.store(new Returns.Returned("rope"))));

        assertThat(column("select tenant from returned_article where article = 'rope'"))
                .containsExactly("default");
    }

    private DeliveryResult completeCheckout(String order, String paymentStatus) {
        return sendFromStripe("checkout.session.completed", "2024-06-20", """
                {"id": "cs_1", "mode": "payment", "client_reference_id": "%s", "payment_status": "%s",
                 "customer_details": {"email": "ada@example.com"}}""".formatted(order, paymentStatus));
    }

    private DeliveryResult sendFromStripe(String type, String version, String object) {
        return webhooks.send("stripe", """
                {"id": "evt_%s", "type": "%s", "api_version": "%s", "data": {"object": %s}}""".formatted(UUID.randomUUID(), type, version, object));
    }

    private static CloudEvent goodsArrived(int quantity) {
        String data = "{\"article\": \"anvil\", \"quantity\": %d}".formatted(quantity);
        return CloudEventBuilder.v1()
                .withId(UUID.randomUUID().toString())
                .withSource(URI.create("urn:acme:warehouse"))
                .withType("com.acme.goods.arrived")
                .withSubject("delivery-1")
                .withData("application/json", data.getBytes(UTF_8))
                .build();
    }

    private List<String> column(String sql) {
        return jdbc.queryForList(sql, String.class);
    }
}

package com.acme;

import com.stripe.StripeClient;
import com.stripe.exception.StripeException;
import com.stripe.model.Invoice;
import com.stripe.model.billing.Meter;
import com.stripe.net.RequestOptions;
import dev.eventreceipts.At;
import dev.eventreceipts.Receipt;
import dev.eventreceipts.WebhookListener;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

/** Listeners that call Stripe. */
@Component
class Billing {

    private final JdbcTemplate jdbc;
    private final StripeClient stripe;

    Billing(
            JdbcTemplate jdbc,
            @Value("${STRIPE_API_KEY}") String key,
            @Value("${STRIPE_API_BASE:https://api.stripe.com}") String base) {
        this.jdbc = jdbc;
        this.stripe = StripeClient.builder()
                .setApiKey(key)
                .setApiBase(base)
                .setConnectTimeout(2_000)
                .setReadTimeout(5_000)
                .setMaxNetworkRetries(0)
                .build();
    }

    @WebhookListener(id = "send-invoices", from = "stripe", type = "invoice.finalized")
    void send(Invoice invoice, Receipt receipt) throws StripeException {
        String key = receipt.id().toString();
        var options = RequestOptions.builder().setIdempotencyKey(key).build();
        stripe.v1().invoices().sendInvoice(invoice.getId(), options);
    }

    record MeterError(@At("/related_object/id") String meterId) {}

    @WebhookListener(id = "meters", from = "stripe", type = "v1.billing.meter.error_report_triggered", versions = "*")
    void report(MeterError error) throws StripeException {
        Meter meter = stripe.v1().billing().meters().retrieve(error.meterId());
        jdbc.update("insert into meter_error values (?)", meter.getDisplayName());
    }
}

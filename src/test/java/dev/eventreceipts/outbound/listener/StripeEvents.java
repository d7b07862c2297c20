package dev.eventreceipts.outbound.listener;

import java.util.Collections;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Events about subscriptions and invoices in Stripe's form and of its size, written by hand. */
public final class StripeEvents {

    public static final String ACACIA = "2025-02-24.acacia";
    public static final String BASIL = "2025-03-31.basil";
    public static final long PERIOD_END = 1_767_225_600;

    private static final String EVENT = """
            {"id":"evt_%1$s", "object":"event", "api_version":"%2$s", "created":1764547200, "type":"%3$s",
             "livemode":true, "pending_webhooks":1, "request":{"id":null, "idempotency_key":null},
             "data":{
              "previous_attributes":{"items":{"data":[{%6$s "quantity":2}]}},
              "object":{
               "id":"%1$s", "object":"subscription", "application":null, "billing_cycle_anchor":1764547200,
               "automatic_tax":{"disabled_reason":null, "enabled":false, "liability":null},
               "cancel_at":null, "cancel_at_period_end":false, "canceled_at":null,
               "cancellation_details":{"comment":null, "feedback":null, "reason":null},
               "collection_method":"charge_automatically", "created":1764547200, "currency":"eur", %5$s
               "customer":"cus_secret", "days_until_due":null, "default_tax_rates":[], "discounts":["di_1"],
               "invoice_settings":{"account_tax_ids":null, "issuer":{"type":"self"}},
               "payment_settings":{"payment_method_options":{%7$s}, "save_default_payment_method":"off"},
               "items":{"object":"list", "has_more":false, "total_count":1, "data":[{
                "id":"si_1", "object":"subscription_item", "created":1764547200, %6$s "metadata":{},
                "plan":%4$s, "price":%4$s, "quantity":1, "subscription":"%1$s", "tax_rates":[]}]},
               "latest_invoice":"in_1", "livemode":true, "metadata":{"order":"17"}, "plan":%4$s,
               "start_date":1764547200, "status":"active", "trial_end":null,
               "trial_settings":{"end_behavior":{"missing_payment_method":"create_invoice"}}}}}""";

    private static final String PRICE = """
            {"id":"price_1", "object":"price", "active":true, "billing_scheme":"per_unit", "created":1700000000,
             "currency":"eur", "custom_unit_amount":null, "livemode":true, "lookup_key":null, "metadata":{},
             "nickname":null, "product":"prod_1", "tax_behavior":"unspecified", "tiers_mode":null, "type":"recurring",
             "recurring":{"interval":"month", "interval_count":1, "meter":null, "usage_type":"licensed"},
             "transform_quantity":null, "unit_amount":1200, "unit_amount_decimal":"1200"}""";

    private static final String INVOICE = """
            {"id":"evt_%1$s", "object":"event", "api_version":"%2$s", "created":1764547200, "type":"invoice.paid",
             "pending_webhooks":1, "data":{"object":{
              "id":"%1$s", "object":"invoice", "amount_paid":1200, "billing_reason":"subscription_cycle",
              "customer":"cus_secret", "lines":{"object":"list", "data":[%3$s]},
              "payment_settings":{"payment_method_options":{%4$s}}, %5$s, "status":"paid"}}}""";

    private StripeEvents() {}

    /**
     * An invoice of 10 KB. From basil on, its subscription is in its parent, and in the parent of each line.
     *
     * @param subscription empty for an invoice that has none
     */
    public static String invoice(String id, String version, String subscription) {
        String own = subscription.isEmpty() ? "\"subscription\":null" : "\"subscription\":\"" + subscription + "\"";
        String ofLine = own;
        if (!version.endsWith("acacia")) {
            ofLine = """
                    "parent":{"subscription_item_details":{"subscription_item":"si_1", %s}}""".formatted(own);
            own = subscription.isEmpty()
                    ? "\"parent\":null"
                    : "\"parent\":{\"type\":\"subscription_details\", \"subscription_details\":{%s}}".formatted(own);
        }
        String line = """
                {"id":"il_1", "amount":1200, "price":%s, %s}""".formatted(PRICE, ofLine);
        return INVOICE.formatted(id, version, String.join(",", Collections.nCopies(12, line)), options(), own);
    }

    private static String options() {
        return IntStream.range(0, 40)
                .mapToObj("\"method_%d\":{\"network\":null, \"request_three_d_secure\":\"automatic\"}"::formatted)
                .collect(Collectors.joining(","));
    }

    /** From basil on, the period is in each item, behind more than a hundred other values. */
    public static String subscription(String type, String id, String version) {
        String period = "\"current_period_end\":%d, \"current_period_start\":1764547200,".formatted(PERIOD_END);
        boolean isInItem = !version.endsWith("acacia");
        return EVENT.formatted(id, version, type, PRICE, isInItem ? "" : period, isInItem ? period : "", options());
    }
}

package dev.eventreceipts.upgrade;

import com.fasterxml.jackson.annotation.JsonAlias;
import dev.eventreceipts.Receipt;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.WebServer;
import dev.eventreceipts.inbound.redelivery.GitHubStandIn;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The application whose ledger is stored in {@code src/test/resources/upgrade}, with its target and its GitHub hook.
 */
final class Shop implements AutoCloseable {

    static final List<String> PAUSED_CONSUMERS = List.of("billing", "coupons", "issues", "notes", "stock");

    /** The consumer and the event's id of each call of a listener, and of each request that the target accepts. */
    final List<String> effects = new CopyOnWriteArrayList<>();

    final ContractDirectory contracts = new ContractDirectory();
    final GitHubStandIn github = new GitHubStandIn(GitHubStandIn.REPOSITORY_HOOK);

    Object listeners = new Listeners(effects);

    /** The target answers 400 to the events whose id begins with this text. */
    volatile String refusedIds = "paid-refused";

    private final WebServer target = new WebServer(exchange -> {
        String id = exchange.getRequestHeaders().getFirst("ce-id");
        boolean isRefused = id.startsWith(refusedIds);
        if (!isRefused) {
            effects.add("billing " + id);
        }
        WebServer.answer(isRefused ? 400 : 200).handle(exchange);
    });

    Shop() throws IOException {
        contracts.write("billing", """
                id: billing
                from: [shop]
                types: [order.paid]
                when: [/status!=draft]
                reads:
                  - { field: orderId, type: string }
                  - { field: couponCode, type: string, default: none }
                order: { key: orderId, mode: once }
                deliver-to: billing
                """);
        contracts.write("contacts", "{ id: contacts, from: [crm], types: [contact.added] }");
        declareAudit("order.paid, order.viewed");
    }

    void declareAudit(String types) {
        contracts.write("audit", "{ id: audit, from: [shop], types: [%s], when: ['env?!=test'] }".formatted(types));
    }

    RunningReceiver start(String database, String... furtherSettings) {
        List<String> settings = new ArrayList<>(github.settings());
        settings.addAll(List.of(
                "--event-receipts.contracts=" + contracts.path(),
                "--event-receipts.targets.billing.url=" + target.url(),
                "--event-receipts.targets.billing.idempotent=true",
                "--event-receipts.producers.shop.sources=" + StoredEvent.SOURCE,
                "--event-receipts.producers.shop.tokens=88cc4600551e64b7cb97dd7f63ebad405255e5d17bdd71ee9fe1ed5cc20d0b3b",
                "--event-receipts.producers.crm.secrets=" + StoredEvent.CRM_SECRET,
                "--event-receipts.producers.crm.webhook.signature.header=Crm-Secret",
                "--event-receipts.producers.crm.webhook.signature.value={secret}",
                "--event-receipts.producers.crm.webhook.id={hash}",
                "--event-receipts.operators.ada.role=admin",
                "--event-receipts.operators.ada.password=$2a$04$Jfm9agZO2Rj5AD6RgO0jdueirOBvSWhavj64TJ.TC6Rd92effxSpW",
                "--event-receipts.retention.unhandled=36500d"));
        settings.addAll(List.of(furtherSettings));
        return RunningReceiver.start(
                database,
                beans -> beans.getBeanFactory().registerSingleton("listeners", listeners),
                settings.toArray(String[]::new));
    }

    static ReceiverClient operatorOf(RunningReceiver receiver) {
        return receiver.client().asOperator("ada");
    }

    @Override
    public void close() {
        target.close();
        github.close();
    }

    /** A JavaBean. */
    static class Goods {

        private String article;
        private long quantity;

        public void setArticle(String article) {
            this.article = article;
        }

        public void setQuantity(long quantity) {
            this.quantity = quantity;
        }
    }

    enum Status {
        PAID,
        OPEN
    }

    record Redemption(Status status, @Nullable String couponCode) {}

    record Issue(String action) {}

    static class Listeners {

        private final List<String> effects;

        Listeners(List<String> effects) {
            this.effects = effects;
        }

        @WebhookListener(id = "stock", from = "shop", type = "goods.arrived")
        void count(Goods goods, Receipt receipt) {
            effects.add("stock %s: %s %s".formatted(receipt.eventId(), goods.quantity, goods.article));
        }

        @WebhookListener(id = "coupons", from = "shop", type = "coupon.redeemed", when = "/status=paid")
        void redeem(Redemption redemption, Receipt receipt) {
            effects.add("coupons %s: %s".formatted(receipt.eventId(), redemption.couponCode()));
        }

        @WebhookListener(id = "notes", from = "shop", type = "note.added")
        void note(JsonNode note, Receipt receipt) {
            effects.add("notes " + receipt.eventId());
        }

        @WebhookListener(id = "issues", from = "github", type = "com.github.issues.*")
        void track(Issue issue, Receipt receipt) {
            effects.add("issues %s: %s".formatted(receipt.eventId(), issue.action()));
        }
    }

    record OptionalGoods(String article, @Nullable Long quantity) {}

    record AliasedRedemption(
            Status status,
            @JsonAlias("coupon_code") @Nullable String couponCode) {}

    /** The listeners after the changelog's steps for the events that they no longer accept. */
    record FixedListeners(List<String> effects) {

        @WebhookListener(id = "stock", from = "shop", type = "goods.arrived", versions = "*")
        void count(OptionalGoods goods, Receipt receipt) {
            effects.add("stock %s: %s %s".formatted(receipt.eventId(), goods.quantity, goods.article));
        }

        @WebhookListener(id = "coupons", from = "shop", type = "coupon.redeemed", when = "/status=paid")
        void redeem(AliasedRedemption redemption, Receipt receipt) {
            effects.add("coupons %s: %s".formatted(receipt.eventId(), redemption.couponCode()));
        }

        @WebhookListener(id = "notes", from = "shop", type = "note.added", versions = "*")
        void note(String note, Receipt receipt) {
            effects.add("notes " + receipt.eventId());
        }
    }
}

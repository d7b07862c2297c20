package dev.eventreceipts.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.inbound.redelivery.GitHubStandIn;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** A delivery that the stored ledger has received. Single quotes in its body stand for double ones. */
record StoredEvent(String path, Map<String, String> headers, String body) {

    static final String SOURCE = "urn:shop";
    static final String CRM_SECRET = "made-up-secret-of-the-crm";

    static final StoredEvent ERASED =
            of("order.paid", "paid-erased", "{'orderId':'o-5','status':'paid','mail':'zoe@example.com'}");

    static final StoredEvent GOODS = of("goods.arrived", "goods", "{'article':'tea','quantity':3}");

    /** These were delivered, superseded, filtered or failed, or have no target. */
    static final List<StoredEvent> PROCESSED = List.of(
            of("order.paid", "paid", "{'orderId':'o-1','status':'paid','note':'Zoë'}"),
            of("order.paid", "paid-copy", "{'orderId':'o-1','status':'paid'}"),
            of("order.paid", "paid-draft", "{'orderId':'o-2','status':'draft'}"),
            of("order.paid", "paid-refused", "{'orderId':'o-3','status':'paid'}"),
            of("order.paid", "paid-refused-and-dismissed", "{'orderId':'o-4','status':'paid'}"),
            of("order.viewed", "viewed-in-test", "{'page':1}").with("ce-env", "test"),
            GOODS,
            of("coupon.redeemed", "coupon-settled", "{'status':'settled'}"),
            ofGitHub("issues", "issue-1", "{'action':'opened'}"),
            new StoredEvent(
                    "/webhooks/crm",
                    Map.of("Content-Type", "application/json", "Crm-Secret", CRM_SECRET),
                    "{'type':'contact.added','name':'Ann'}"));

    /** These arrived while their consumers were paused. Most would not pass the stricter rules of later builds. */
    static final List<StoredEvent> WAITING = List.of(
            of("order.paid", "paid-dataschema", "{'orderId':'o-6','status':'paid'}")
                    .with("ce-dataschema", "https://shop.example/paid/2"),
            of("order.paid", "paid-waiting-copy", "{'orderId':'o-6','status':'paid'}"),
            of("order.paid", "paid-other-spelling", "{'orderId':'o-7','status':'paid','coupon_code':'A'}"),
            of("goods.arrived", "goods-dataschema", "{'article':'mint','quantity':2}")
                    .with("ce-dataschema", "https://shop.example/goods/2"),
            of("goods.arrived", "goods-without-quantity", "{'article':'sage'}"),
            of("goods.arrived", "goods-other-version", "{'schema_version':2,'article':'rice','quantity':4}"),
            of("coupon.redeemed", "coupon-other-spelling", "{'status':'paid','coupon_code':'B'}"),
            of("note.added", "note-as-text", "{'schemaVersion':3}").with("Content-Type", "text/plain"),
            ofGitHub("issues", "issue-2", "{'action':'closed'}"));

    static final StoredEvent UNKNOWN_VERSION =
            of("goods.arrived", "goods-version-9", "{'schemaVersion':9,'article':'salt','quantity':1}");

    static StoredEvent of(String type, String id, String data) {
        var event = new EventBuilder().source(SOURCE).type(type).id(id).datacontenttype("application/json");
        return new StoredEvent("/events", event.headers(), data).with("Authorization", "Bearer shop-token");
    }

    static StoredEvent ofGitHub(String event, String id, String body) {
        Map<String, String> headers =
                Map.of("Content-Type", "application/json", "X-GitHub-Event", event, "X-GitHub-Delivery", id);
        return new StoredEvent("/webhooks/github", headers, body).with("X-Hub-Signature-256", sign(toJson(body)));
    }

    private static String sign(String body) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(GitHubStandIn.SECRET.getBytes(UTF_8), "HmacSHA256"));
            return "sha256=" + HexFormat.of().formatHex(mac.doFinal(body.getBytes(UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String toJson(String body) {
        return body.replace('\'', '"');
    }

    StoredEvent with(String header, String value) {
        Map<String, String> all = new HashMap<>(headers);
        all.put(header, value);
        return new StoredEvent(path, all, body);
    }

    /** The same event with a member that no consumer reads. */
    StoredEvent withUnreadMember() {
        return new StoredEvent(path, headers, body.replace("}", ",'sentAt':2}"));
    }

    Response sendTo(ReceiverClient receiver) {
        return receiver.post(path, headers, toJson(body));
    }
}

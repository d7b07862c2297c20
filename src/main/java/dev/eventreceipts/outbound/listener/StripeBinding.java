package dev.eventreceipts.outbound.listener;

import com.stripe.Stripe;
import com.stripe.model.Event;
import com.stripe.model.StripeObject;
import com.stripe.model.StripeRawJsonObject;
import com.stripe.net.Webhook;
import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.core.cloudevent.Reason;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.contract.AcceptedVersion;
import dev.eventreceipts.core.contract.Binding;
import dev.eventreceipts.core.contract.Condition;
import dev.eventreceipts.core.contract.Field;
import dev.eventreceipts.core.producer.Producer;
import dev.eventreceipts.core.producer.Provider;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.util.Assert;
import org.springframework.util.function.ThrowingSupplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * Uses the classes of stripe-java as the contract: an event is accepted only if the SDK can read its object.
 *
 * <p>The SDK is optional, so this class is loaded only for a listener that has such a parameter. Applications have many
 * versions of the SDK; the methods that are called here are the same from version 22 to 33.
 */
final class StripeBinding implements Binding {

    /**
     * The API version of the application's stripe-java. The SDK's constants are read by reflection, because the
     * compiler would inline those of our own build.
     */
    private static final String API_VERSION = readConstant("API_VERSION");

    private static final String SDK = "stripe-java " + readConstant("VERSION");
    private static final AcceptedVersion READABLE =
            AcceptedVersion.fromNames(List.of(findReadableVersions())).getFirst();

    /** The classes of Stripe's API v2, whose thin events contain no object that the SDK could read. */
    private static final Pattern API_V2_CLASS = Pattern.compile("com\\.stripe\\.(events|model\\.v2)\\..*");

    private final String consumer;
    private final List<Class<?>> types;
    private final @Nullable Binding recordBinding;

    /**
     * @param types the types of the method's parameters that belong to the SDK
     * @param recordBinding null unless the method also takes a record
     * @throws IllegalArgumentException if the listener could read no event; the message explains the fix
     */
    StripeBinding(
            WebhookListener annotation,
            List<Class<?>> types,
            @Nullable Binding recordBinding,
            List<Producer> producers) {
        this.consumer = annotation.id();
        this.types = types;
        this.recordBinding = recordBinding;
        for (Class<?> type : types) {
            Assert.isTrue(
                    StripeObject.class.isAssignableFrom(type)
                            && !API_V2_CLASS.matcher(type.getName()).matches(),
                    ("it has a parameter of the type %s. Use com.stripe.model.Event or the class of its object. For"
                                    + " thin events, take a record with @At(\"/related_object/id\"), write versions ="
                                    + " \"*\", and fetch the object with your StripeClient")
                            .formatted(type.getName()));
        }
        Assert.isTrue(
                producers.stream().allMatch(StripeBinding::sendsStripeEvents),
                "it takes a class of stripe-java, so it can listen only to Stripe. Write from = \"stripe\"");
        Assert.isTrue(
                recordBinding != null
                        || List.of("subject", ValidEvent.TENANT).containsAll(ListenerContractFactory.keyOf(annotation)),
                "its key cannot be a property of a class of stripe-java. Write key = \"subject\" for the object's id,"
                        + " or add a record with this component as another parameter");
    }

    private static boolean sendsStripeEvents(Producer producer) {
        return producer instanceof Provider provider
                && provider.definition().payload().object().equals("/data/object")
                && provider.definition().schemaVersion() != null;
    }

    /**
     * The listener's versions; by default those that the SDK can read.
     *
     * @throws IllegalArgumentException if the SDK can read none of the declared versions
     */
    static List<AcceptedVersion> findVersions(List<AcceptedVersion> declared) {
        if (declared.isEmpty()) {
            return List.of(READABLE);
        }
        Assert.isTrue(
                declared.stream().anyMatch(StripeBinding::includesReadableVersion),
                "%s reads only the API version %s. Remove versions".formatted(SDK, READABLE.name()));
        return declared;
    }

    /**
     * Whether a version that the listener declares includes one that stripe-java can read. Both may be patterns, such
     * as {@code *.basil}.
     */
    private static boolean includesReadableVersion(AcceptedVersion declared) {
        return declared.covers(StringNode.valueOf(API_VERSION))
                || READABLE.covers(StringNode.valueOf(Objects.toString(declared.name(), "")));
    }

    @Override
    public @Nullable Violation incompatibilityWith(JsonNode data) {
        String version = data.path("api_version").stringValue("");
        if (!READABLE.covers(StringNode.valueOf(version))) {
            return new Violation(
                    Reason.SCHEMA_VERSION_NOT_ACCEPTED,
                    "%s uses %s, which reads only the API version %s. %s"
                            .formatted(consumer, SDK, READABLE.name(), describeFix(version)));
        }
        StripeObject object = objectOf(data);
        if (object == null || object instanceof StripeRawJsonObject) {
            return rejectObject("uses " + SDK + ", which cannot read the event's object. Upgrade stripe-java. If you"
                    + " wrote the event yourself, check its values, and that the object has the member \"object\"");
        }
        return types.stream()
                .filter(type -> type != Event.class && !type.isInstance(object))
                .findFirst()
                .map(type -> rejectObject("takes a %s, but the event's object is a %s. Change the parameter or the type"
                        .formatted(type.getName(), object.getClass().getName())))
                .orElse(null);
    }

    /** Explains how to fix a version mismatch. Versions begin with their date, so they can be compared as strings. */
    private static String describeFix(String version) {
        if (version.isEmpty()) {
            return "The event has no api_version. If it is a thin event, its listener must take a record.";
        }
        return version.compareTo(API_VERSION) > 0
                ? "Upgrade stripe-java; that deployment replays the stored events."
                : "The event's version is older. Deploy a stripe-java for that version to replay the stored events, and"
                        + " add a webhook endpoint with the new version before you upgrade.";
    }

    private Violation rejectObject(String problem) {
        return new Violation(Reason.INVALID_DATA_FIELD, "object", consumer + " " + problem + ".").at("/data/object");
    }

    @Override
    public boolean isComponent(String field) {
        return recordBinding != null && recordBinding.isComponent(field);
    }

    @Override
    public String adviseOn(Field field, JsonNode given) {
        return recordBinding == null ? "" : recordBinding.adviseOn(field, given);
    }

    @Override
    public @Nullable Violation checkComparedValue(Condition condition, List<Condition> all, JsonNode data) {
        return recordBinding == null ? null : recordBinding.checkComparedValue(condition, all, data);
    }

    @Override
    public Result bind(Map<String, Found> fields, JsonNode data) {
        return recordBinding != null
                ? recordBinding.bind(fields, data)
                : new Result(null, JsonNodeFactory.instance.objectNode(), List.of());
    }

    @Override
    public List<Violation> findFurtherViolations(Map<String, Found> fields, JsonNode data) {
        return recordBinding == null ? List.of() : recordBinding.findFurtherViolations(fields, data);
    }

    /** The argument for one of the SDK's types, from an event that the contract has accepted. */
    static Object read(Class<?> type, JsonNode data) {
        return type == Event.class ? toEvent(data) : Objects.requireNonNull(objectOf(data));
    }

    private static @Nullable StripeObject objectOf(JsonNode data) {
        try {
            return toEvent(data).getDataObjectDeserializer().getObject().orElse(null);
        } catch (RuntimeException _) { // The SDK throws many kinds, and their messages may quote the payload.
            return null;
        }
    }

    /**
     * Converts the data to the SDK's {@code Event}. Only {@code constructEvent} initializes an event completely in all
     * versions of the SDK. That method demands a signature, so it gets a made-up one; the real signature was verified
     * when the event arrived.
     */
    private static Event toEvent(JsonNode data) {
        String body = data.toString();
        return ThrowingSupplier.of(() -> Webhook.constructEvent(
                        body, "t=1,v1=" + Webhook.Util.computeHmacSha256("verified", "1." + body), "verified", 0))
                .get();
    }

    /**
     * Returns the API version that the SDK can read, or a pattern such as {@code *.basil}. Newer SDKs read all versions
     * of their release, but older ones and previews read only one. A probe event shows which case applies.
     */
    private static String findReadableVersions() {
        int dot = API_VERSION.indexOf('.');
        String release = dot < 0 ? "" : API_VERSION.substring(dot);
        ObjectNode probe = JsonNodeFactory.instance.objectNode().put("api_version", "2000-01-01" + release);
        probe.putObject("data").putObject("object").put("object", "balance");
        return objectOf(probe) != null ? "*" + release : API_VERSION;
    }

    private static String readConstant(String name) {
        return ThrowingSupplier.of(
                        () -> String.valueOf(Stripe.class.getField(name).get(null)))
                .get();
    }
}

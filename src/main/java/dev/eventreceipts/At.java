package dev.eventreceipts;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Specifies where a component of a {@linkplain WebhookListener listener's} record is found in the event's body. By
 * default, a component is looked up by name in the provider's main object, such as Stripe's {@code /data/object}. Use
 * this annotation for a value outside that object, or for a value whose location differs between versions:
 *
 * <pre>{@code
 * record Subscription(
 *         String id,
 *         @At({"/data/object/items/data/0/current_period_end", "/data/object/current_period_end"})
 *         Instant currentPeriodEnd) {}
 * }</pre>
 *
 * <p>It also works on the field of a JavaBean. Inside a value that Jackson reads as a whole, such as a polymorphic
 * type, it fails startup.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.PARAMETER})
public @interface At {

    /**
     * The locations to try, in order. The first location that has a value other than null is used.
     *
     * @return JSON Pointers (RFC 6901), relative to the whole body
     */
    String[] value();
}

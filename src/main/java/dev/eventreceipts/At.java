package dev.eventreceipts;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Says where a component of a {@linkplain WebhookListener listener's} record stands in the body. Use it for a value
 * outside the provider's object, or for one that has moved:
 *
 * <pre>{@code
 * record Subscription(
 *         String id,
 *         @At({"/data/object/items/data/0/current_period_end", "/data/object/current_period_end"})
 *         Instant currentPeriodEnd) {}
 * }</pre>
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.PARAMETER})
public @interface At {

    /** JSON Pointers (RFC 6901) into the whole body. The first place that has a value other than null counts. */
    String[] value();
}

package dev.eventreceipts.delivery;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * What a delivery may contain.
 *
 * @param maxEventSize the largest body of a delivery, 64KB to 64MB
 */
@ConfigurationProperties("event-receipts")
public record DeliveryProperties(@DefaultValue("256KB") DataSize maxEventSize) {

    public DeliveryProperties {
        if (maxEventSize.toKilobytes() < 64 || maxEventSize.toMegabytes() > 64) {
            throw new IllegalArgumentException("event-receipts.max-event-size must be between 64KB and 64MB");
        }
    }
}

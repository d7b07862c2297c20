package com.acme;

/**
 * Events whose class names are their types. They need this package, because types in the receiver's own are reserved.
 */
public final class ShopEvents {

    private ShopEvents() {}

    public record Paid(String eventId) {}

    public record Renamed(String eventId) {}

    public record Unwanted(String eventId) {}
}

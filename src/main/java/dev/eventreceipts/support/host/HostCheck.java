package dev.eventreceipts.support.host;

/** A check that runs when the application has all its beans, and before the receiver's contracts become active. */
public interface HostCheck {

    /** @throws InvalidSetupException to fail the startup */
    void checkHost();
}

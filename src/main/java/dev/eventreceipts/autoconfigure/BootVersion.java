package dev.eventreceipts.autoconfigure;

import org.springframework.boot.SpringBootVersion;

/** A version of Spring Boot, without its patch level. */
record BootVersion(int major, int minor) {

    /** The applications in {@code src/it} are tested with each minor version up to this one. */
    static final BootVersion NEWEST_TESTED = new BootVersion(4, 2);

    /** The version that the host application uses. */
    static BootVersion current() {
        return parse(SpringBootVersion.getVersion());
    }

    /** @param text such as {@code 4.2.0} or {@code 4.3.0-M1} */
    static BootVersion parse(String text) {
        String[] parts = text.split("\\.");
        return new BootVersion(Integer.parseInt(parts[0]), Integer.parseInt(parts[1]));
    }

    /**
     * Whether the major version is the tested one. Libraries usually work on a new minor version, but not on a new
     * major version.
     */
    boolean isSupported() {
        return major == NEWEST_TESTED.major;
    }

    boolean isTested() {
        return isSupported() && minor <= NEWEST_TESTED.minor;
    }

    @Override
    public String toString() {
        return major + "." + minor;
    }
}

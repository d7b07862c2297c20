package dev.eventreceipts;

import org.junit.jupiter.api.Test;
import org.springframework.modulith.core.ApplicationModules;

class ModularityTests {

    /** Each {@code package-info.java} names the packages that its package may use. */
    @Test
    void packagesUseOnlyAllowedPackages() {
        ApplicationModules.of("dev.eventreceipts").verify();
    }
}

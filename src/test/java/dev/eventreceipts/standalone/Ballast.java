package dev.eventreceipts.standalone;

import org.springframework.context.annotation.Profile;
import org.springframework.stereotype.Component;

/** Keeps half of the heap filled, as the caches of an application may. {@code FilledHeapFaultTests} enables it. */
@Component
@Profile("ballast")
class Ballast {

    private static final int BLOCK = 1 << 10;

    final byte[][] blocks = new byte[(int) (Runtime.getRuntime().maxMemory() / 2 / (BLOCK + 20))][BLOCK];
}

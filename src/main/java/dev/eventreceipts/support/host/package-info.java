/** What the receiver uses of the application and the JVM that it runs in. */
@NullMarked
package dev.eventreceipts.support.host;

import org.jspecify.annotations.NullMarked;

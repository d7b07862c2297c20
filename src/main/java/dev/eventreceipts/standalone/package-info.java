/** The program: a small host application of the library. Only the executable jar has this package. */
@NullMarked
package dev.eventreceipts.standalone;

import org.jspecify.annotations.NullMarked;

/** Starts the receiver inside a Spring Boot application. */
@NullMarked
package dev.eventreceipts.autoconfigure;

import org.jspecify.annotations.NullMarked;

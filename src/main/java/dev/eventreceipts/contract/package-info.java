/**
 * Consumer contracts: what each consumer accepts and reads, and its verdict on an event.
 *
 * <p>A {@code ContractSource}, such as {@code ContractFiles}, declares contracts. The {@code ContractRegistry} combines
 * the sources into a snapshot, {@code Contracts}. Each {@code ConsumerContract} in it gives its {@code Verdict}.
 */
@NullMarked
@ApplicationModule(allowedDependencies = {"cloudevent", "host"})
package dev.eventreceipts.contract;

import org.jspecify.annotations.NullMarked;
import org.springframework.modulith.ApplicationModule;

/**
 * Consumer contracts: what each consumer accepts and reads, and its verdict on an event.
 *
 * <p>{@code ContractYaml} parses a {@code ConsumerContract}, and {@code Contracts} is a snapshot of all of them. A
 * contract has one {@code ContractPart} for each document of its file, or each method of its listener. For each event,
 * {@code ContractEvaluator} selects the part and the {@code AcceptedVersion}, lets {@code ProjectionBuilder} read the
 * {@code Field}s, and returns a {@code Verdict}. These rules are pure functions. The package {@code revision} decides
 * which contracts are active.
 */
@NullMarked
package dev.eventreceipts.core.contract;

import org.jspecify.annotations.NullMarked;

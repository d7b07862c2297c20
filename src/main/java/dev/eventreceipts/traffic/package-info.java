/**
 * Knows what producers send, so that no question about it has to read all receipts. Similar receipts share a
 * {@link dev.eventreceipts.traffic.Kind}. The ledger reports to the {@link dev.eventreceipts.traffic.TrafficCounter},
 * and everybody else asks {@link dev.eventreceipts.traffic.Traffic}. {@link dev.eventreceipts.traffic.Silences} knows
 * who sends nothing. This package owns the two tables of traffic, and that of producers.
 */
@NullMarked
@ApplicationModule(allowedDependencies = {"cloudevent", "database", "security", "web"})
package dev.eventreceipts.traffic;

import org.jspecify.annotations.NullMarked;
import org.springframework.modulith.ApplicationModule;

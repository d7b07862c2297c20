/**
 * Knows what producers send, so that no question about it has to read all receipts. Similar receipts share a
 * {@link dev.eventreceipts.traffic.Kind}. The ledger reports to the {@link dev.eventreceipts.traffic.TrafficCounter},
 * and everybody else asks {@link dev.eventreceipts.traffic.Traffic}. This package owns the two tables of traffic.
 */
@NullMarked
@ApplicationModule(allowedDependencies = {"cloudevent", "database", "web"})
package dev.eventreceipts.traffic;

import org.jspecify.annotations.NullMarked;
import org.springframework.modulith.ApplicationModule;

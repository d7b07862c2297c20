/**
 * The simulation of order. {@code Simulation} has the steps that producers, operators and releases take, on the
 * {@code Cluster} of two instances. The {@code OrderModel} says what each consumer's target may get. The tests choose
 * the steps at random or from a script.
 */
package dev.eventreceipts.simulation;

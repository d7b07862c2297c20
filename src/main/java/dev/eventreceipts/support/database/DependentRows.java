package dev.eventreceipts.support.database;

/**
 * Rows that {@link SqlWriter#claim} inserts in addition to its main rows. Each is inserted only if a main row that
 * refers to it was new, and so was inserted by the same call.
 *
 * @param referencedBy the column of the main rows that holds the keys of these rows
 */
public record DependentRows(Rows<?> rows, String referencedBy) {}

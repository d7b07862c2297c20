package dev.eventreceipts.web;

import com.fasterxml.jackson.annotation.JsonIgnore;
import org.jspecify.annotations.Nullable;

/**
 * The result of one step of a change to many rows.
 *
 * @param changed how many rows this step has changed
 * @param next the cursor of the next step; null after the last one
 */
public record Changed(int changed, @JsonIgnore @Nullable String next) {}

package dev.eventreceipts.support.job;

import org.jspecify.annotations.Nullable;

/**
 * An operator's request to start a background job, with the operator's reason.
 *
 * @param selection which items, and what to do with them
 */
public record JobRequest<S>(
        JobKind<S> kind,
        S selection,
        String operator,
        @Nullable String reason) {}

package dev.eventreceipts.support.job;

import dev.eventreceipts.support.query.Page;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The next items of a job, and the work to do on them.
 *
 * @param items the ids of the items; empty if a search has found none so far
 * @param next the cursor of the step after this one; null if this is the last
 * @param work processes the items. It returns one result for each processed item, such as {@code dismissed}, and the
 *     job counts these results
 */
public record Step(List<UUID> items, @Nullable String next, Supplier<List<String>> work) {

    public static <T> Step fromPage(Page<T> page, Function<T, UUID> idOf, Function<List<T>, List<String>> work) {
        return new Step(page.items().stream().map(idOf).toList(), page.next(), () -> work.apply(page.items()));
    }
}

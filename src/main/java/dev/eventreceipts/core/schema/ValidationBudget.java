package dev.eventreceipts.core.schema;

import com.networknt.schema.SchemaException;

/**
 * Limits the work that the library counts as a single step, such as matching a pattern or checking a format. It counts
 * steps instead of time, so that all instances reach the same verdict. It is a scoped value, because the library passes
 * no context to a pattern.
 */
final class ValidationBudget {

    /** The steps that any event may take. One step is one character that Java's regex engine reads. */
    private static final int MIN_STEPS = 10_000_000;

    private static final ScopedValue<ValidationBudget> CURRENT = ScopedValue.newInstance();

    /**
     * Ends the whole validation, because {@code not} would turn a mere mismatch into a success. The library logs any
     * exception of another superclass, with member names from the event.
     */
    static final class ExceededException extends SchemaException {

        ExceededException() {
            super("The validation needs too much work");
        }
    }

    private long remaining;

    private ValidationBudget(long steps) {
        remaining = steps;
    }

    /** @param allowance the further steps that the size of the data justifies */
    static void limit(long allowance, Runnable validation) {
        ScopedValue.where(CURRENT, new ValidationBudget(MIN_STEPS + allowance)).run(validation);
    }

    /** A linear check counts a tenth, so that a large value passes unless recursive references check it many times. */
    static void spendOnLinearScan(String text) {
        spend(text.length() / 10);
    }

    static void spend(long steps) {
        ValidationBudget budget = CURRENT.get();
        budget.remaining -= steps;
        if (budget.remaining < 0) {
            throw new ExceededException();
        }
    }
}

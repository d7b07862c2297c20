package dev.eventreceipts.core.schema;

import com.networknt.schema.Error;
import com.networknt.schema.ExecutionConfig;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.annotation.Annotation;
import com.networknt.schema.annotation.Annotations;
import com.networknt.schema.path.NodePath;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of one validation, with a limit on its steps and on what it holds in memory. Only the steps can end a
 * validation. Errors and annotations are dropped where they cannot change the verdict.
 */
final class LimitedExecution extends ExecutionContext {

    /** Without this limit, a long array of wrong items would make millions of errors. */
    static final int MAX_ERRORS = 20;

    private final Annotations annotations = new RecentAnnotations();

    /** The lists of errors of the alternatives that enclose the current keyword, the outermost first. */
    private final List<List<Error>> alternatives = new ArrayList<>();

    private final List<Error> reported = super.getErrors();

    private @Nullable Skip lastSkip;

    /**
     * The errors that a failed alternative had when a reference was skipped in it. A skipped reference looks like a
     * match, so the alternative's later errors, as of {@code not} or {@code oneOf}, may be false.
     */
    private record Skip(List<Error> errors, Error first, int count) {

        @SuppressWarnings("ReferenceEquality") // The next alternative uses the same list, and may have an equal error.
        void removeLaterErrors() {
            if (errors.size() > count && errors.getFirst() == first) {
                errors.subList(count, errors.size()).clear();
            }
        }
    }

    LimitedExecution(Schema schema, long maxSteps) {
        super(ExecutionConfig.builder(schema.createExecutionContext().getExecutionConfig())
                .maxEvaluationSteps(maxSteps)
                .build());
    }

    /**
     * A keyword such as {@code anyOf} sets a new list before it tries an alternative, and later restores the old one.
     */
    @Override
    @SuppressWarnings("ReferenceEquality") // All empty lists are equal.
    public void setErrors(List<Error> errors) {
        super.setErrors(errors);
        if (errors == reported) {
            alternatives.clear();
            return;
        }
        int depth = 0;
        while (depth < alternatives.size() && alternatives.get(depth) != errors) {
            depth++;
        }
        alternatives.subList(depth, alternatives.size()).clear();
        alternatives.add(errors);
    }

    /** Skips a reference if an enclosing alternative has already failed, because it cannot change the verdict. */
    boolean skipsReference() {
        removeErrorsAfterSkip();
        for (List<Error> errors : alternatives) {
            if (!errors.isEmpty()) {
                lastSkip = new Skip(errors, errors.getFirst(), errors.size());
                return true;
            }
        }
        return false;
    }

    private void removeErrorsAfterSkip() {
        if (lastSkip != null) {
            lastSkip.removeLaterErrors();
        }
    }

    /** Keywords such as {@code anyOf} give each alternative its own list, so the limit applies to the current one. */
    @Override
    public void addError(Error error) {
        if (getErrors().size() < MAX_ERRORS) {
            super.addError(error);
        }
    }

    /** Shortens the list first, because {@code anyOf} and {@code oneOf} append to it without {@link #addError}. */
    @Override
    public List<Error> getErrors() {
        removeErrorsAfterSkip();
        List<Error> errors = super.getErrors();
        if (errors.size() > MAX_ERRORS) {
            errors.subList(MAX_ERRORS, errors.size()).clear();
        }
        return errors;
    }

    @Override
    public Annotations getAnnotations() {
        return annotations;
    }

    /**
     * Keeps the annotations of one value for each level of the data. Keywords such as {@code unevaluatedProperties}
     * read only those of the current value, so the annotations of its siblings and children are no longer needed.
     */
    private static final class RecentAnnotations extends Annotations {

        @Override
        public void put(Annotation annotation) {
            NodePath current = annotation.getInstanceLocation();
            int level = current.getNameCount();
            asMap().keySet().removeIf(other -> other.getNameCount() >= level && !other.equals(current));
            super.put(annotation);
        }
    }
}

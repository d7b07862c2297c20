package dev.eventreceipts.core.schema;

import com.networknt.schema.Error;
import com.networknt.schema.ExecutionConfig;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.annotation.Annotation;
import com.networknt.schema.annotation.Annotations;
import com.networknt.schema.path.NodePath;
import java.util.List;

/**
 * The state of one validation, with a limit on its steps and on what it holds in memory. Only the steps can end a
 * validation. Errors and annotations are dropped where they cannot change the verdict.
 */
final class LimitedExecution extends ExecutionContext {

    /** Without this limit, a long array of wrong items would make millions of errors. */
    static final int MAX_ERRORS = 20;

    private final Annotations annotations = new RecentAnnotations();

    LimitedExecution(Schema schema, long maxSteps) {
        super(ExecutionConfig.builder(schema.createExecutionContext().getExecutionConfig())
                .maxEvaluationSteps(maxSteps)
                .build());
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

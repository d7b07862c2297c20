/**
 * JSON Schema: loads the schemas that contracts name, and validates the data of events against them.
 *
 * <p>{@code JsonSchema} is the entry point. {@code SchemaResolver} finds a schema and its references in the
 * {@code SchemaFiles}, {@code SchemaCompiler} prepares it for {@code NetworkntValidator}, and {@code ValidationBudget}
 * limits the work for one event. The package {@code contract} also uses {@code JsonValues} and
 * {@code InvalidContractException}.
 */
@NullMarked
package dev.eventreceipts.core.schema;

import org.jspecify.annotations.NullMarked;

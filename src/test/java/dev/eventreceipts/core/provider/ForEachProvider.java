package dev.eventreceipts.core.provider;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Marks a test that runs for each provider or for each of its examples. {@code ./mvnw test -Dprovider=stripe} runs only
 * these tests, and only for that provider, to which some of them may not apply.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Tag("provider")
@ParameterizedTest(allowZeroInvocations = true)
@interface ForEachProvider {}

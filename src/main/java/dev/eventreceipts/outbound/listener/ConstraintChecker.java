package dev.eventreceipts.outbound.listener;

import dev.eventreceipts.support.host.Host;
import jakarta.validation.ConstraintViolation;
import jakarta.validation.ElementKind;
import jakarta.validation.Path;
import jakarta.validation.UnexpectedTypeException;
import jakarta.validation.ValidationException;
import jakarta.validation.Validator;
import jakarta.validation.metadata.PropertyDescriptor;
import java.lang.reflect.Constructor;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Checks an object with the application's Bean Validation. Only this class uses that optional dependency.
 *
 * <p>Like the checks of a constructor, constraints are not part of the contract that is stored in the database. An
 * instance without the listener's code therefore accepts an event that violates them, and {@link Listener#prepare}
 * later fails that event instead of calling the listener.
 */
final class ConstraintChecker {

    private final Validator validator;
    private final Class<?> type;

    /** The constructor whose parameters have constraints, as is usual in Kotlin; otherwise null. */
    private final @Nullable Constructor<?> constructor;

    /** @throws IllegalArgumentException if there is no validator, or a constraint does not fit its property */
    ConstraintChecker(Host host, Class<?> type) {
        String noValidator =
                "%s has constraints, but the application has no Validator. Add spring-boot-starter-validation"
                        .formatted(type.getSimpleName());
        this.validator = host.find(Validator.class).orElseThrow(() -> new IllegalArgumentException(noValidator));
        this.type = type;
        try {
            validator.getConstraintsForClass(type).getConstrainedProperties().forEach(this::tryConstraints);
            this.constructor = constrainedConstructor();
        } catch (IllegalStateException e) { // Spring MVC has a Validator bean even without an implementation.
            throw new IllegalArgumentException(noValidator, e);
        } catch (ValidationException e) {
            throw new IllegalArgumentException(
                    "the constraints of %s cannot be checked: %s".formatted(type.getSimpleName(), e.getMessage()), e);
        }
    }

    /**
     * Validates null for the property, to detect at startup a constraint that does not fit the property's type, such as
     * {@code @NotBlank long}. The validator notices that only when it validates a value.
     */
    private void tryConstraints(PropertyDescriptor property) {
        try {
            validator.validateValue(type, property.getPropertyName(), null);
        } catch (UnexpectedTypeException e) {
            throw e;
        } catch (ValidationException _) {
            // Ignored: the application's own constraint may fail on this trial null, which a required component never
            // has in a real event.
        }
    }

    private @Nullable Constructor<?> constrainedConstructor() {
        Constructor<?> primary = BeanUtils.findPrimaryConstructor(type);
        boolean isCheckable = primary != null
                && validator.getConstraintsForClass(type).getConstraintsForConstructor(primary.getParameterTypes())
                        != null
                && Stream.of(BeanUtils.getParameterNames(primary))
                        .allMatch(name -> ReflectionUtils.findField(type, name) != null);
        return isCheckable ? primary : null;
    }

    List<Validation.BrokenConstraint> check(Object value) {
        List<ConstraintViolation<?>> violations = new ArrayList<>();
        try {
            violations.addAll(validator.validate(value));
            if (constructor != null) {
                Object[] arguments = Stream.of(BeanUtils.getParameterNames(constructor))
                        .map(Objects::requireNonNull)
                        .map(new DirectFieldAccessor(value)::getPropertyValue)
                        .toArray();
                violations.addAll(validator.forExecutables().validateConstructorParameters(constructor, arguments));
            }
        } catch (RuntimeException e) {
            // Report an exception from the application's own constraint as a violation, so that the event is still
            // stored.
            return List.of(new Validation.BrokenConstraint(
                    "", "Valid", NestedExceptionUtils.getMostSpecificCause(e).toString()));
        }
        return violations.stream()
                .map(violation -> new Validation.BrokenConstraint(
                        findProperty(violation),
                        violation
                                .getConstraintDescriptor()
                                .getAnnotation()
                                .annotationType()
                                .getSimpleName(),
                        violation.getMessage()))
                .sorted(Comparator.comparing(Validation.BrokenConstraint::property)
                        .thenComparing(Validation.BrokenConstraint::message))
                .toList();
    }

    /** The name of the component or the getter; empty for a constraint of the whole record. */
    private static String findProperty(ConstraintViolation<?> violation) {
        for (Path.Node node : violation.getPropertyPath()) {
            if (node.getKind() == ElementKind.PARAMETER || node.getKind() == ElementKind.PROPERTY) {
                return Objects.toString(node.getName(), "");
            }
        }
        return "";
    }
}

package dev.eventreceipts.outbound.listener;

import dev.eventreceipts.core.contract.Binding.Found;
import dev.eventreceipts.core.contract.Field;
import dev.eventreceipts.core.contract.Spelling;
import dev.eventreceipts.core.schema.JsonValues;
import dev.eventreceipts.outbound.listener.Shape.Property;
import dev.eventreceipts.outbound.listener.TypeIndex.Typed;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;

/**
 * Finds the absent values of one new event that Jackson has silently accepted: a property that {@link JavaBeanRule}
 * requires, and an optional one that the producer {@linkplain Spelling spells differently}. It covers what the
 * contract's fields cannot express.
 */
final class AbsenceCheck {

    private final TypeIndex types;
    private final Predicate<JsonPointer> isRead;
    private final boolean isRejected;

    /** A property with {@code @At} has the same value in each item of a list, so it is checked only once. */
    private final Set<Property> checkedWithAt = Collections.newSetFromMap(new IdentityHashMap<>());

    /**
     * @param isRead whether the listener's parameter reads a pointer of the event's data
     * @param isRejected whether the event is rejected anyway. The check then also lists the values that Jackson would
     *     refuse, because Jackson stops at the first
     */
    AbsenceCheck(TypeIndex types, Predicate<JsonPointer> isRead, boolean isRejected) {
        this.isRejected = isRejected;
        this.types = types;
        this.isRead = isRead;
    }

    /** Reports the violations inside a value to its location. */
    void check(@Nullable JavaType type, JsonNode json, Location location) {
        Typed value = json.isContainer() ? types.resolve(type, json) : null;
        if (value == null) {
            return;
        }
        Location inside = value.wrapper() == null ? location : location.step(value.wrapper());
        if (types.isContainer(value.type())) {
            checkItems(value, inside);
        } else if (value.json().isObject()) {
            types.propertiesOf(value.type()).forEach(property -> checkProperty(value, property, inside));
        }
    }

    private void checkItems(Typed container, Location location) {
        JavaType item = container.type().getContentType();
        JsonNode json = container.json();
        if (json.isArray()) {
            for (int i = 0; i < json.size(); i++) {
                if (json.get(i).isContainer()) {
                    check(item, json.get(i), location.item(i));
                }
            }
        } else if (container.type().isMapLikeType()) {
            json.forEach(entry -> check(item, entry, location.mapValue()));
        } else { // Jackson has accepted a single value as a list.
            check(item, json, location);
        }
    }

    private void checkProperty(Typed owner, Property property, Location location) {
        if (property.hasAt() && !checkedWithAt.add(property)) {
            return;
        }
        Found found = find(owner, property, location);
        Location child = location.component(property.name(), found.pointer());
        JsonNode value = found.value();
        Field.Type expected = property.shape().jsonType();
        boolean hasValue = !JsonValues.isAbsentOrNull(value);
        JsonPointer other = hasValue ? null : otherSpellingOf(owner, property, location);
        boolean isRequired = isRejected && property.isRequired();
        if (value.isNull() && (isRequired || property.needsValueInBean())) {
            child.reportNull();
        } else if (other != null) {
            child.reportOtherSpelling(other, property.hasAt());
        } else if (value.isMissingNode() && property.isMissedIn(owner.json())) {
            child.reportMissingInBean();
        } else if (value.isMissingNode() && isRequired) {
            child.reportMissing();
        } else if (hasValue && isRejected && !expected.includes(value)) {
            child.reportInvalid("of the type " + expected + JacksonBinding.adviseOnText(expected, value));
        } else {
            check(property.type(), value, child);
        }
    }

    private Found find(Typed owner, Property property, Location location) {
        Found found = property.find(owner.json(), location);
        if (found.value().isMissingNode() && types.isCaseInsensitive(owner.type())) {
            for (String member : owner.json().propertyNames()) {
                if (types.reads(owner.type(), property, member)) {
                    return new Found(owner.json().get(member), found.pointer());
                }
            }
        }
        return found;
    }

    /** Returns the pointer of the other member in the event's data; null if there is none. */
    private @Nullable JsonPointer otherSpellingOf(Typed owner, Property property, Location location) {
        for (JsonPointer absent : property.pointers()) {
            JsonPointer other = property.hasAt()
                    ? Spelling.variantOf(location.data(), absent, isRead)
                    : Spelling.variantOf(owner.json(), absent, member -> isReadIn(owner, member, location));
            if (other != null) {
                return property.hasAt() ? other : location.pointer().append(other);
            }
        }
        return null;
    }

    private boolean isReadIn(Typed owner, JsonPointer member, Location location) {
        String name = member.getMatchingProperty();
        List<Property> siblings = types.propertiesOf(owner.type());
        return name.equals(owner.typeIdMember())
                || siblings.stream().anyMatch(sibling -> types.reads(owner.type(), sibling, name))
                || isRead.test(location.pointer().append(member));
    }
}

package dev.eventreceipts.outbound.listener;

import dev.eventreceipts.core.contract.Binding;
import dev.eventreceipts.core.contract.Field;
import dev.eventreceipts.core.provider.PayloadStyle;
import dev.eventreceipts.outbound.listener.RecordShape.Component;
import dev.eventreceipts.support.host.Host;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.springframework.core.ResolvableType;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.NullNode;

/**
 * A listener's record as the contract. Its components become the contract's {@link #fields}, so the console shows them,
 * and can suggest where one has moved. The contract finds their values, and this class builds the record.
 */
final class RecordBinding implements Binding {

    private final String consumer;
    private final JsonPointer object;
    private final RecordShape shape;

    /** @throws IllegalArgumentException if a component cannot be read; the message names the component and the fix */
    RecordBinding(String consumer, ResolvableType recordType, PayloadStyle style, Host host) {
        this.consumer = consumer;
        this.object = JsonPointer.compile(style.object());
        this.shape = new Shapes(style, host).forRecord(recordType);
    }

    /** Returns one field per component. An optional component has the default null. */
    List<Field> fields() {
        return shape.components().stream().map(this::toField).toList();
    }

    private Field toField(Component component) {
        List<JsonPointer> locations = component.at().isEmpty()
                ? component.members().stream().map(object::append).toList()
                : component.at();
        return new Field(
                component.name(),
                component.shape().jsonType(),
                locations.get(0),
                locations.subList(1, locations.size()),
                List.of(),
                component.isRequired() ? null : NullNode.getInstance(),
                null,
                null);
    }

    @Override
    public Result bind(Map<String, Found> fields, JsonNode data) {
        Location location = new Location(consumer, data, object);
        Shape.Read read = shape.build(component -> Objects.requireNonNull(fields.get(component.name())), location);
        return read == null
                ? new Result(null, MissingNode.getInstance(), location.violations())
                : new Result(read.value(), read.projection(), List.of());
    }
}

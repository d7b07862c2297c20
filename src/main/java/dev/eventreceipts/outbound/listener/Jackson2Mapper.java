package dev.eventreceipts.outbound.listener;

import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.deser.std.StdDelegatingDeserializer;
import dev.eventreceipts.support.host.Host;
import java.util.Objects;
import java.util.Optional;
import org.springframework.beans.DirectFieldAccessor;

/**
 * Tells how the application's Jackson 2 mapper reads a class. Only this class refers to the types of Jackson 2, so it
 * must not be called unless Jackson 2 is on the class path.
 */
final class Jackson2Mapper {

    private final ObjectMapper mapper;

    /** It has a cache of its own, so that the application's mapper stays unchanged. */
    private final DeserializationContext context;

    private Jackson2Mapper(ObjectMapper mapper) {
        this.mapper = mapper;
        this.context = new DefaultDeserializationContext.Impl(
                        mapper.getDeserializationContext().getFactory())
                .createDummyInstance(mapper.getDeserializationConfig());
    }

    /** Empty if the application has no such bean, or several of which none is primary: one may only serve a cache. */
    static Optional<Jackson2Mapper> find(Host host) {
        return Optional.ofNullable(
                        host.context().getBeanProvider(ObjectMapper.class).getIfUnique())
                .map(Jackson2Mapper::new);
    }

    /** The class of the type's deserializer, or of the converter to which that deserializer delegates. */
    Optional<Class<?>> findDeserializer(Class<?> type) {
        try {
            Object found = context.findNonContextualValueDeserializer(mapper.constructType(type));
            if (found.getClass() == StdDelegatingDeserializer.class) {
                found = Objects.requireNonNull(new DirectFieldAccessor(found).getPropertyValue("_converter"));
            }
            return Optional.of(found.getClass());
        } catch (JsonMappingException | RuntimeException _) {
            return Optional.empty(); // No controller can read this type with Jackson 2.
        }
    }

    Optional<Class<?>> findKeyDeserializer(Class<?> type) {
        try {
            return Optional.of(context.findKeyDeserializer(mapper.constructType(type), null)
                    .getClass());
        } catch (JsonMappingException | RuntimeException _) {
            return Optional.empty(); // No controller can read this type with Jackson 2.
        }
    }

    Optional<Class<?>> findMixIn(Class<?> type) {
        return Optional.ofNullable(mapper.findMixInClassFor(type));
    }
}

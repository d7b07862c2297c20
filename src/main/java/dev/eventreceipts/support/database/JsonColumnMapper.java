package dev.eventreceipts.support.database;

import java.lang.reflect.Type;
import org.hibernate.type.format.AbstractJsonFormatMapper;
import tools.jackson.databind.json.JsonMapper;

/**
 * Lets Hibernate read and write the JSON columns of entities with Jackson 3. Hibernate has such a mapper too, but not
 * in the version that Spring Boot 4.0 uses.
 */
public final class JsonColumnMapper extends AbstractJsonFormatMapper {

    /** The mapper's Jackson 2 defaults determine how times and enums are stored, so changing them needs a migration. */
    private final JsonMapper json = JsonMapper.builderWithJackson2Defaults().build();

    @Override
    @SuppressWarnings("TypeParameterUnusedInFormals") // Hibernate declares it so.
    protected <T> T fromString(CharSequence text, Type type) {
        return json.readValue(text.toString(), json.constructType(type));
    }

    @Override
    protected <T> String toString(T value, Type type) {
        return json.writerFor(json.constructType(type)).writeValueAsString(value);
    }
}

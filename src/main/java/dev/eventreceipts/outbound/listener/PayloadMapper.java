package dev.eventreceipts.outbound.listener;

import com.fasterxml.jackson.annotation.JacksonInject;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.Nulls;
import dev.eventreceipts.core.provider.PayloadStyle;
import dev.eventreceipts.support.host.Host;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedArrayType;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.Executable;
import java.lang.reflect.Parameter;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.KotlinDetector;
import org.springframework.core.Nullness;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.CoercionAction;
import tools.jackson.databind.cfg.CoercionInputShape;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.StdConvertingDeserializer;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.AnnotatedParameter;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.type.LogicalType;

/** Derives the mapper for a listener's parameter from the application's own, which stays unchanged. */
final class PayloadMapper {

    private PayloadMapper() {}

    /** @param names the producer's convention; null to keep the application's naming strategy */
    static JsonMapper create(Host host, PayloadStyle.@Nullable Names names, ValueDeserializerModifier... modifiers) {
        JsonMapper.Builder builder = host.find(JsonMapper.class)
                .map(JsonMapper::rebuild)
                .orElseGet(() -> JsonMapper.builder().findAndAddModules());
        if (names != null) {
            builder.propertyNamingStrategy(new PropertyNamingStrategies.NamingBase() {
                @Override
                public String translate(String name) {
                    return names.translate(name);
                }
            });
        }
        var module = new SimpleModule("event-receipts") {
            @Override
            public void setupModule(SetupContext context) {
                context.insertAnnotationIntrospector(new ImpliedAnnotations());
                Stream.of(modifiers).forEach(context::addDeserializerModifier);
            }
        };
        return builder.addModule(module)
                .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
                .disable(
                        DeserializationFeature.ACCEPT_FLOAT_AS_INT,
                        DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                        DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
                        DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES,
                        DeserializationFeature.UNWRAP_ROOT_VALUE,
                        DeserializationFeature.UNWRAP_SINGLE_VALUE_ARRAYS,
                        DeserializationFeature.ACCEPT_EMPTY_ARRAY_AS_NULL_OBJECT)
                .enable(
                        DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
                        DeserializationFeature.FAIL_ON_INVALID_SUBTYPE,
                        DeserializationFeature.WRAP_EXCEPTIONS)
                .enable(EnumFeature.READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE, EnumFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
                .withCoercionConfigDefaults(all -> all.setCoercion(CoercionInputShape.EmptyString, CoercionAction.Fail))
                .withCoercionConfig(
                        LogicalType.Textual,
                        string -> string.setCoercion(CoercionInputShape.Integer, CoercionAction.Fail)
                                .setCoercion(CoercionInputShape.Float, CoercionAction.Fail)
                                .setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail))
                .withCoercionConfig(
                        LogicalType.Float,
                        number -> number.setCoercion(CoercionInputShape.Integer, CoercionAction.TryConvert))
                .build();
    }

    /** Whether the application's own mapper has a naming strategy. */
    static boolean hasNamingStrategy(Host host) {
        return host.find(JsonMapper.class)
                .map(mapper -> mapper.deserializationConfig().getPropertyNamingStrategy())
                .isPresent();
    }

    /** Whether a deserializer is part of Jackson, so that it is known what it reads. */
    static boolean isBuiltIn(ValueDeserializer<?> deserializer) {
        return deserializer.getClass().getName().startsWith("tools.jackson.databind.")
                && !(deserializer instanceof StdConvertingDeserializer);
    }

    /**
     * Makes the parameters of constructors required unless they are nullable, and lets enums match in lower case.
     * Jackson's Kotlin module does the former for Kotlin's classes.
     */
    private static final class ImpliedAnnotations extends NopAnnotationIntrospector {

        private static final long serialVersionUID = 1L;

        /** With one of these annotations, a constructor parameter does not stand for one member of the JSON object. */
        private static final List<Class<? extends Annotation>> NOT_A_MEMBER = List.of(
                JsonIgnore.class,
                JsonUnwrapped.class,
                JsonAnySetter.class,
                JacksonInject.class,
                JsonBackReference.class);

        @Override
        public @Nullable Boolean hasRequiredMarker(MapperConfig<?> config, AnnotatedMember member) {
            Parameter parameter = checkedParameterOf(member);
            boolean isRequired = parameter != null && !isOptional(member, parameter);
            return isRequired ? Boolean.TRUE : null; // Null leaves the decision to Jackson's annotations.
        }

        @Override
        public JsonSetter.Value findSetterInfo(MapperConfig<?> config, Annotated member) {
            Parameter parameter = checkedParameterOf(member);
            if (parameter == null) {
                return JsonSetter.Value.empty();
            }
            var field = fieldOf(parameter);
            AnnotatedType written = field == null ? parameter.getAnnotatedType() : field.getAnnotatedType();
            boolean allowsNullItems = hasNullableItems(written) || hasItemsThatIncludeNull(member.getType());
            JsonSetter.Value declared = JsonSetter.Value.from(member.getAnnotation(JsonSetter.class));
            return JsonSetter.Value.construct(
                            isOptional(member, parameter) ? Nulls.DEFAULT : Nulls.FAIL,
                            allowsNullItems ? Nulls.DEFAULT : Nulls.FAIL)
                    .withOverrides(declared);
        }

        private static @Nullable Parameter checkedParameterOf(Annotated member) {
            if (!(member instanceof AnnotatedParameter parameter)
                    || !(parameter.getMember() instanceof Executable creator)) {
                return null;
            }
            Class<?> owner = creator.getDeclaringClass();
            if (JavaBeanRule.isJavaBean(owner) || KotlinDetector.isKotlinType(owner)) {
                return null;
            }
            Parameter declared = creator.getParameters()[parameter.getIndex()];
            if (isIgnored(declared, owner) || hasOwnRule(member)) {
                return null;
            }
            return declared;
        }

        private static boolean isIgnored(Parameter parameter, Class<?> owner) {
            JsonIgnoreProperties ignored = owner.getAnnotation(JsonIgnoreProperties.class);
            if (ignored != null && List.of(ignored.value()).contains(parameter.getName())) {
                return true;
            }
            var field = fieldOf(parameter); // Java cannot put @JsonIgnore on a parameter.
            return field != null && field.isAnnotationPresent(JsonIgnore.class);
        }

        private static boolean hasOwnRule(Annotated member) {
            JsonSetter setter = member.getAnnotation(JsonSetter.class);
            JsonProperty property = member.getAnnotation(JsonProperty.class);
            boolean hasRuleForNull = setter != null && setter.nulls() != Nulls.DEFAULT;
            boolean isReadOnly = property != null && property.access() == JsonProperty.Access.READ_ONLY;
            return hasRuleForNull || isReadOnly || NOT_A_MEMBER.stream().anyMatch(member::hasAnnotation);
        }

        private static boolean isOptional(Annotated member, Parameter parameter) {
            var field = fieldOf(parameter);
            return member.getRawType().getName().startsWith("java.util.Optional") // also OptionalInt
                    || Nullness.forParameter(parameter) == Nullness.NULLABLE
                    || (field != null && Nullness.forField(field) == Nullness.NULLABLE);
        }

        /**
         * Finds the field with the parameter's name, in order to read its annotations. A record's fields inherit the
         * annotations of its components, but the parameters of an explicit constructor do not.
         */
        private static java.lang.reflect.@Nullable Field fieldOf(Parameter parameter) {
            return ReflectionUtils.findField(
                    parameter.getDeclaringExecutable().getDeclaringClass(), parameter.getName());
        }

        /**
         * Whether the items are {@code @Nullable} at any level of nesting. Any level counts, because Jackson has one
         * rule for null in all levels of a nested collection.
         */
        private static boolean hasNullableItems(AnnotatedType type) {
            Stream<AnnotatedType> items = switch (type) {
                case AnnotatedParameterizedType generic -> Stream.of(generic.getAnnotatedActualTypeArguments());
                case AnnotatedArrayType array -> Stream.of(array.getAnnotatedGenericComponentType());
                default -> Stream.empty();
            };
            return items.anyMatch(item -> item.isAnnotationPresent(Nullable.class) || hasNullableItems(item));
        }

        private static boolean hasItemsThatIncludeNull(JavaType type) {
            JavaType item = type.getContentType();
            if (item == null) {
                return type.isJavaLangObject() || type.isTypeOrSubTypeOf(JsonNode.class);
            }
            return item.isReferenceType() || hasItemsThatIncludeNull(item);
        }

        @Override
        public void findEnumAliases(
                MapperConfig<?> config, AnnotatedClass type, Enum<?>[] constants, String[][] aliases) {
            String[] explicit = config.getAnnotationIntrospector()
                    .findEnumValues(config, type, constants, new String[constants.length]);
            for (int i = 0; i < constants.length; i++) {
                if (explicit[i] == null) {
                    aliases[i] = StringUtils.addStringToArray(
                            aliases[i], constants[i].name().toLowerCase(Locale.ROOT));
                }
            }
        }
    }
}

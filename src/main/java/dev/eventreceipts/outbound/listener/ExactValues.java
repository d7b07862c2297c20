package dev.eventreceipts.outbound.listener;

import com.fasterxml.jackson.annotation.JsonFormat;
import dev.eventreceipts.core.provider.PayloadStyle;
import dev.eventreceipts.core.provider.ProviderTimeParser;
import java.math.BigDecimal;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.Month;
import java.time.OffsetDateTime;
import java.time.Year;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoField;
import java.time.temporal.Temporal;
import java.time.temporal.TemporalAccessor;
import java.util.Calendar;
import java.util.Date;
import java.util.GregorianCalendar;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.NumberUtils;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.deser.std.StdConvertingDeserializer;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.node.StringNode;
import tools.jackson.databind.type.LogicalType;

/** Makes Jackson read numbers and times strictly, by rules for which Jackson has no setting. */
final class ExactValues extends ValueDeserializerModifier {

    private static final long serialVersionUID = 1L;

    /** The most digits before or after the point. {@code 1e999999999} would take gigabytes to print or to add. */
    private static final int MAX_DIGITS = 1_000;

    /** The upper limit for epoch seconds. A larger value is probably in milliseconds. */
    private static final BigDecimal END_OF_YEAR_9999 = BigDecimal.valueOf(253_402_300_800L);

    /**
     * Matches numeric and empty strings, which are rejected as times. Jackson would read a numeric string as an epoch
     * time, and guess the unit.
     */
    private static final Pattern NUMERIC_STRING = Pattern.compile("-?[\\d.]*+");

    private static final Map<Class<?>, Function<Instant, Object>> TIMES = Map.of(
            Instant.class, time -> time,
            OffsetDateTime.class, time -> time.atOffset(ZoneOffset.UTC),
            ZonedDateTime.class, time -> time.atZone(ZoneOffset.UTC),
            Date.class, Date::from,
            java.sql.Date.class, time -> new java.sql.Date(time.toEpochMilli()),
            Timestamp.class, Timestamp::from,
            Calendar.class, time -> GregorianCalendar.from(time.atZone(ZoneOffset.UTC)));

    private final PayloadStyle.@Nullable Unit unit;

    /** @param unit of numeric times; null if times must be strings */
    ExactValues(PayloadStyle.@Nullable Unit unit) {
        this.unit = unit;
    }

    static boolean isAbsurd(BigDecimal number) {
        return number.scale() > MAX_DIGITS || (long) number.precision() - number.scale() > MAX_DIGITS;
    }

    @Override
    public ValueDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription.Supplier bean, ValueDeserializer<?> deserializer) {
        Class<?> type = ClassUtils.resolvePrimitiveIfNecessary(bean.getBeanClass());
        return needsCheck(type, deserializer) ? new Exact(deserializer, type, JsonFormat.Value.empty()) : deserializer;
    }

    private static boolean needsCheck(Class<?> type, ValueDeserializer<?> deserializer) {
        if (deserializer instanceof StdConvertingDeserializer) {
            return false; // The converter's input is checked instead.
        }
        boolean isTime =
                Stream.of(Temporal.class, Date.class, Calendar.class).anyMatch(time -> time.isAssignableFrom(type));
        return isTime || (NumberUtils.STANDARD_NUMBER_TYPES.contains(type) && PayloadMapper.isBuiltIn(deserializer));
    }

    /**
     * The epoch seconds of a time, those of the middle of its year if it has no zone; zero if it has no year, or if it
     * is null.
     */
    @SuppressWarnings("JavaUtilDate") // java.sql.Date does not support toInstant.
    private static long secondsOf(@Nullable Object time) {
        if (time instanceof TemporalAccessor temporal && temporal.isSupported(ChronoField.INSTANT_SECONDS)) {
            return temporal.getLong(ChronoField.INSTANT_SECONDS);
        }
        if (time instanceof TemporalAccessor temporal && temporal.isSupported(ChronoField.YEAR)) {
            return Year.from(temporal).atMonth(Month.JULY).atDay(1).toEpochSecond(LocalTime.MIN, ZoneOffset.UTC);
        }
        if (time instanceof Calendar calendar) {
            return calendar.getTimeInMillis() / 1000;
        }
        return time instanceof Date date ? date.getTime() / 1000 : 0;
    }

    /** A time lies after the year 9999, or as far in the past. */
    static final class TimeOutOfRangeException extends MismatchedInputException {

        private static final long serialVersionUID = 1L;

        private static final String ADVICE_ON_MILLISECONDS = ". If the number is in milliseconds, annotate it with"
                + " @JsonFormat(shape = NUMBER, without = READ_DATE_TIMESTAMPS_AS_NANOSECONDS)";

        /** What the value must be, as the end of a sentence. It does not quote the payload. */
        final String expectation;

        private TimeOutOfRangeException(JsonParser parser, Class<?> type, boolean mayBeMilliseconds) {
            super(parser, "The time is out of range", type);
            this.expectation = "a time up to the year 9999" + (mayBeMilliseconds ? ADVICE_ON_MILLISECONDS : "");
        }
    }

    /** Checks a value before the wrapped deserializer reads it. */
    final class Exact extends DelegatingDeserializer {

        private final Class<?> type;
        private final JsonFormat.Value format;

        private Exact(ValueDeserializer<?> delegate, Class<?> type, JsonFormat.Value format) {
            super(delegate);
            this.type = type;
            this.format = format;
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> delegate) {
            return new Exact(delegate, type, format);
        }

        @Override
        public ValueDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty property) {
            return new Exact(
                    context.handleSecondaryContextualization(_delegatee, property, context.constructType(type)),
                    type,
                    findFormatOverrides(context, property, type));
        }

        @Override
        public Object deserialize(JsonParser parser, DeserializationContext context) {
            if (Number.class.isAssignableFrom(type)) {
                return readNumber(parser, context);
            }
            boolean isNumber = parser.currentToken().isNumeric();
            Object time = readTime(parser, context);
            // In a zone west of UTC, the string 9999-12-31T23:59:59 for "never" is a few hours beyond the limit.
            long tolerance = isNumber ? 0 : -ZoneOffset.MIN.getTotalSeconds();
            if (Math.abs(secondsOf(time)) >= END_OF_YEAR_9999.longValue() + tolerance) {
                // Jackson reads the numbers of a Date and a Calendar as milliseconds anyway.
                boolean isReadAsSeconds = isNumber && TIMES.containsKey(type) && time instanceof Temporal;
                throw new TimeOutOfRangeException(parser, type, isReadAsSeconds);
            }
            return time;
        }

        private Object readTime(JsonParser parser, DeserializationContext context) {
            boolean mayGuess = TIMES.containsKey(type) || type == LocalDate.class;
            if (mayGuess && parser.currentToken().isNumeric()) {
                return readNumericTime(parser, context);
            }
            if (mayGuess && parser.hasToken(JsonToken.VALUE_STRING)) {
                return readTimeString(parser, context);
            }
            return super.deserialize(parser, context);
        }

        /**
         * Reads a number as a time. That is allowed only if {@code @JsonFormat}, the provider or a custom deserializer
         * knows its unit.
         */
        private Object readNumericTime(JsonParser parser, DeserializationContext context) {
            if (format.getShape().isNumeric()) {
                return super.deserialize(parser, context);
            }
            Function<Instant, Object> converter = TIMES.get(type);
            if (unit != null && converter != null) {
                return converter.apply(readEpoch(parser));
            }
            require(!PayloadMapper.isBuiltIn(_delegatee), parser); // Jackson would guess the unit.
            return super.deserialize(parser, context);
        }

        private Object readTimeString(JsonParser parser, DeserializationContext context) {
            boolean isCustomized = format.hasPattern() || !PayloadMapper.isBuiltIn(_delegatee);
            if (isCustomized) {
                return super.deserialize(parser, context);
            }
            require(!NUMERIC_STRING.matcher(parser.getString().strip()).matches(), parser);
            boolean hasApplicationFormat = Date.class.isAssignableFrom(type) || type == Calendar.class;
            if (hasApplicationFormat) {
                return super.deserialize(parser, context);
            }
            return delegate(StringNode.valueOf(ProviderTimeParser.toRfc3339(parser.getString())), context);
        }

        /**
         * Reads a number. As in a contract file, 12.0 counts as an integer. A string is accepted only if
         * {@code @JsonFormat} declares that shape.
         */
        private Object readNumber(JsonParser parser, DeserializationContext context) {
            boolean isDeclaredString = format.getShape() == JsonFormat.Shape.STRING
                    && parser.hasToken(JsonToken.VALUE_STRING)
                    && parser.getStringLength() <= MAX_DIGITS;
            require(isDeclaredString || parser.currentToken().isNumeric(), parser);
            BigDecimal number = isDeclaredString ? new BigDecimal(parser.getString()) : parser.getDecimalValue();
            require(!isAbsurd(number), parser);
            if (logicalType() == LogicalType.Integer) {
                require(number.stripTrailingZeros().scale() <= 0, parser);
            }
            try {
                Number value = NumberUtils.convertNumberToTargetClass(number, type.asSubclass(Number.class));
                boolean isFloating = value instanceof Double || value instanceof Float;
                require(!isFloating || Double.isFinite(value.doubleValue()), parser);
                return value;
            } catch (IllegalArgumentException _) {
                return context.reportInputMismatch(type, "The number is out of range");
            }
        }

        private Instant readEpoch(JsonParser parser) {
            BigDecimal seconds = parser.getDecimalValue().movePointLeft(unit == PayloadStyle.Unit.MILLISECONDS ? 3 : 0);
            if (seconds.abs().compareTo(END_OF_YEAR_9999) >= 0) {
                throw new TimeOutOfRangeException(parser, type, unit == PayloadStyle.Unit.SECONDS);
            }
            long nanos = seconds.remainder(BigDecimal.ONE).movePointRight(9).longValue();
            return Instant.ofEpochSecond(seconds.longValue(), nanos);
        }

        private Object delegate(JsonNode value, DeserializationContext context) {
            try (JsonParser parser = context.treeAsTokens(value)) {
                parser.nextToken();
                return super.deserialize(parser, context);
            }
        }

        private void require(boolean condition, JsonParser parser) {
            if (!condition) {
                throw MismatchedInputException.from(parser, type, "The value would have to be coerced");
            }
        }
    }
}

package io.murmuration.codec.cbor;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import io.murmuration.codec.json.BadValue;
import io.murmuration.codec.json.TimeInput;
import java.io.IOException;
import java.text.DateFormat;
import java.text.ParseException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.Calendar;
import java.util.Date;
import java.util.TimeZone;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Lets Jackson read a single value from the JSON of another program, and refuses the input for which it would guess: an
 * empty text, a day that does not exist, a number without a unit, or the name of an unknown zone.
 */
final class GuessCheck extends DelegatingDeserializer {
    private static final long serialVersionUID = 1L;
    private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?([eE][+-]?\\d+)?");
    private static final Pattern DAY = Pattern.compile("\\d{4}-\\d\\d-\\d\\d");
    private static final Pattern CLOCK = Pattern.compile("\\d\\d:\\d\\d:\\d\\d");

    /** Jackson takes any 22 letters for Base64. {@code murmuration sql} prints that form only with its padding. */
    private static final Pattern ID = Pattern.compile(".{36}|.{22}==");

    private final Class<?> type;

    /** Whether the application has chosen another form for this date than ISO 8601. */
    private final boolean hasOwnFormat;

    GuessCheck(JsonDeserializer<?> standard, Class<?> type, boolean hasOwnFormat) {
        super(standard);
        this.type = type;
        this.hasOwnFormat = hasOwnFormat;
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> standard) {
        return new GuessCheck(standard, type, hasOwnFormat);
    }

    @Override
    public JsonDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty property)
            throws JsonMappingException {
        JsonDeserializer<?> own = super.createContextual(context, property);
        JsonFormat.Value format = findFormatOverrides(context, property, type);
        return format != null
                        && (format.hasPattern()
                                || format.hasTimeZone()
                                || format.getShape().isNumeric())
                ? new GuessCheck(own.getDelegatee(), type, true)
                : own;
    }

    static Object present(@Nullable Object value, JsonParser in) throws JsonMappingException {
        if (value == null) {
            throw JsonMappingException.from(in, "It is empty. For a missing value, write null.");
        }
        return value;
    }

    @Override
    public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
        String text = in.hasToken(JsonToken.VALUE_STRING) || in.currentToken().isNumeric()
                ? in.getText().strip()
                : "";
        if (isDate(type) && !hasOwnFormat && CborTags.current(in) != CborTags.TIMESTAMP) {
            Instant exact = instantOf(text, in, context);
            // Jackson would keep only the milliseconds.
            if (exact != null && type.getName().equals(TaggedValues.TIMESTAMP)) {
                return TaggedValues.Timestamps.of(exact);
            }
            requireMillis(exact, text, in);
        }
        Object value = present(super.deserialize(in, context), in);
        if (value instanceof TimeZone zone && zone.getID().equals("GMT") && !text.equals("GMT")) {
            throw JsonScalars.refusal(in, text, "is not a known time zone.");
        } else if (type == UUID.class && !text.isEmpty() && !ID.matcher(text).matches()) {
            throw JsonScalars.refusal(in, text, "is not a UUID.");
        }
        return value;
    }

    /** Checks a map key that Jackson has read. It would fill up the groups of a truncated UUID with zeros. */
    static void checkKey(Object key, String text, boolean datesAreNumbers, DeserializationContext context)
            throws JsonMappingException {
        JsonParser in = context.getParser();
        if (key instanceof UUID && !key.toString().equalsIgnoreCase(text)) {
            throw JsonScalars.refusal(in, text, "is not a UUID.");
        } else if (isDate(key.getClass()) && !datesAreNumbers) {
            requireMillis(instantOf(text.strip(), in, context), text, in);
        }
    }

    private static boolean isDate(Class<?> type) {
        return Date.class.isAssignableFrom(type) || Calendar.class.isAssignableFrom(type);
    }

    private static void requireMillis(@Nullable Instant exact, String text, JsonParser in) throws JsonMappingException {
        if (exact != null && !exact.equals(exact.truncatedTo(ChronoUnit.MILLIS))) {
            throw JsonScalars.refusal(in, text, "is more precise than its type. Round it to milliseconds.");
        }
    }

    /** Checks the text of a date, and returns null unless it has both a day and a time in ISO 8601. */
    private static @Nullable Instant instantOf(String text, JsonParser in, DeserializationContext context)
            throws JsonMappingException {
        if (NUMBER.matcher(text).matches()) {
            throw JsonScalars.refusal(in, text, "is a number without a unit. Write the time in ISO 8601.");
        }
        try {
            if (DAY.matcher(text).matches()) {
                var _ = LocalDate.parse(text);
            } else if (CLOCK.matcher(text).matches()) {
                var _ = LocalTime.parse(text);
            }
            return TimeInput.assumingUtc(text).orElse(null);
        } catch (BadValue invalid) {
            throw JsonScalars.refusal(in, text, invalid.getMessage());
        } catch (DateTimeException invalid) {
            if (isAsWritten(text, context)) {
                return null;
            }
            throw JsonScalars.refusal(in, text, "is not a valid time.");
        }
    }

    /** Unlike java.time, Jackson writes Julian leap days, and the year before 1 with a sign. Exports have those. */
    private static boolean isAsWritten(String text, DeserializationContext context) {
        DateFormat format = (DateFormat) context.getConfig().getDateFormat().clone();
        try {
            String written = format.format(format.parse(text));
            return written.equals(text) || written.startsWith(text + "T");
        } catch (ParseException | IllegalArgumentException invalid) {
            return false;
        }
    }
}

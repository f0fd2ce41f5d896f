package io.murmuration.tool.sql;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import java.math.BigDecimal;
import java.sql.Array;
import java.sql.Blob;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Struct;
import java.sql.Timestamp;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.util.Base64;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Turns the values of DuckDB's driver into JSON, exactly, and with times in ISO 8601. */
final class ResultValues {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    /** The driver returns infinity as a date beyond this year. */
    private static final int YEAR_MAX = 200_000;

    private static final LocalDateTime YEAR_ONE = LocalDateTime.of(1, 1, 1, 0, 0);

    private ResultValues() {}

    static JsonNode of(ResultSet row, int column, String type) throws SQLException {
        // As a java.sql.Timestamp, it would pass through the JVM's time zone.
        boolean isLocal = type.startsWith("TIMESTAMP")
                && !type.contains(" ")
                && !type.endsWith("]")
                && !type.startsWith("TIMESTAMPTZ");
        return of(isLocal ? row.getObject(column, LocalDateTime.class) : row.getObject(column));
    }

    private static JsonNode of(@Nullable Object value) throws SQLException {
        if (value == null) {
            return NODES.nullNode();
        } else if (value instanceof Boolean truth) {
            return NODES.booleanNode(truth);
        } else if (value instanceof Number number && Double.isFinite(number.doubleValue())) {
            return NODES.rawValueNode(
                    new RawValue(number instanceof BigDecimal exact ? exact.toPlainString() : number.toString()));
        } else if (value instanceof Array array) {
            ArrayNode list = NODES.arrayNode();
            for (Object element : (Object[]) array.getArray()) {
                list.add(of(element));
            }
            return list;
        } else if (value instanceof Struct || value instanceof Map<?, ?>) {
            ObjectNode object = NODES.objectNode();
            for (Map.Entry<?, ?> field : (value instanceof Map<?, ?> map ? map : fieldsOf(value)).entrySet()) {
                object.set(textOf(of(field.getKey())), of(field.getValue()));
            }
            return object;
        } else if (value instanceof Blob blob) {
            return NODES.textNode(Base64.getEncoder()
                    .encodeToString(blob.length() == 0 ? new byte[0] : blob.getBytes(1, (int) blob.length())));
        } else if (value.getClass().getSimpleName().equals("JsonNode")) {
            // Line breaks can only be white space there.
            return NODES.rawValueNode(new RawValue(value.toString().replaceAll("[\\r\\n\\t]", " ")));
        }
        return NODES.textNode(timeOrText(value instanceof Timestamp time ? localOf(time) : value));
    }

    /** The driver has no other class for a time in a list or struct, and its own conversion drops the era. */
    private static LocalDateTime localOf(Timestamp time) {
        LocalDateTime local = time.toLocalDateTime();
        return time.before(Timestamp.valueOf(YEAR_ONE)) ? local.withYear(1 - local.getYear()) : local;
    }

    private static Map<?, ?> fieldsOf(Object struct) throws SQLException {
        try {
            return (Map<?, ?>) struct.getClass().getMethod("getMap").invoke(struct);
        } catch (ReflectiveOperationException other) {
            throw new SQLException("This version of the driver does not name the fields of a struct.", other);
        }
    }

    private static String timeOrText(Object value) {
        if (value instanceof TemporalAccessor time
                && time.isSupported(ChronoField.YEAR)
                && Math.abs(time.get(ChronoField.YEAR)) > YEAR_MAX) {
            return time.get(ChronoField.YEAR) > 0 ? "infinity" : "-infinity";
        } else if (value instanceof OffsetDateTime time) {
            return time.toInstant().toString();
        } else if (value instanceof LocalDateTime time) {
            return time.format(DateTimeFormatter.ISO_LOCAL_DATE_TIME);
        }
        return value instanceof LocalTime time ? time.format(DateTimeFormatter.ISO_LOCAL_TIME) : value.toString();
    }

    /** A string without its quotes, or any other value as JSON. */
    static String textOf(JsonNode value) {
        return value.isTextual() ? value.asText() : value.toString();
    }
}

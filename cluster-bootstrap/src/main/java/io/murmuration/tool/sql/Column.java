package io.murmuration.tool.sql;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.tool.sql.StoredType.Form;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A column, or a part of one. It writes values for DuckDB, and meanwhile finds the SQL type that holds all of them:
 * that of their Java type, or else text or JSON. Not thread-safe.
 */
final class Column {
    private static final int DIGITS_MAX = 38;

    /** A recursive type ends here at the latest. */
    private static final int DEPTH_MAX = 6;

    private final String path;
    private final Set<String> notes;
    private final StoredType type;
    private final @Nullable Column element;
    private final Map<String, Column> fields = new LinkedHashMap<>();

    /** Those of an enum: the declared ones, and any former names that the data has. */
    private @Nullable Set<String> constants;

    private @Nullable Scalar scalar;
    private boolean fits = true;
    private boolean cut;
    private int scale;
    private int wholeDigits;

    /** It adds to the notes what a user must know about it. {@code enclosing} has the records that it is part of. */
    Column(String path, StoredType type, StoredTypes types, List<String> enclosing, Set<String> notes) {
        this.path = path;
        this.type = type;
        this.notes = notes;
        this.scalar = type.form() == Form.SCALAR ? Scalar.named(type.name()) : null;
        this.constants = scalar != null && type.content() != null
                ? new HashSet<>(types.partsOf(type.element().name()).keySet())
                : null;
        this.element = type.form() == Form.LIST ? new Column(path, type.element(), types, enclosing, notes) : null;
        if (type.form() == Form.RECORD && !enclosing.contains(type.name()) && enclosing.size() < DEPTH_MAX) {
            List<String> outer =
                    Stream.concat(enclosing.stream(), Stream.of(type.name())).toList();
            types.partsOf(type.name())
                    .forEach(
                            (name, part) -> fields.put(name, new Column(path + "." + name, part, types, outer, notes)));
            // SQL ignores the case of names.
            if (fields.keySet().stream()
                            .map(name -> name.toLowerCase(Locale.ROOT))
                            .distinct()
                            .count()
                    < fields.size()) {
                fields.clear();
            }
        }
    }

    /** Writes a value that {@link StoredJson} has made readable. */
    void write(JsonNode value, JsonGenerator out) throws IOException {
        if (value.isNull() || value.isMissingNode()) {
            out.writeNull();
        } else if (scalar != null) {
            writeScalar(scalar, value, out);
        } else if (element != null && value.isArray()) {
            out.writeStartArray();
            for (JsonNode each : value) {
                element.write(each, out);
            }
            out.writeEndArray();
        } else if (!fields.isEmpty() && hasTheseFields(value)) {
            out.writeStartObject();
            for (Map.Entry<String, Column> field : fields.entrySet()) {
                out.writeFieldName(field.getKey());
                field.getValue().write(value.path(field.getKey()), out);
            }
            out.writeEndObject();
        } else {
            if (element != null || !fields.isEmpty()) {
                misfit("JSON");
            }
            out.writeTree(value);
        }
    }

    private boolean hasTheseFields(JsonNode value) {
        int found = 0;
        for (Map.Entry<String, Column> field : fields.entrySet()) {
            if (value.has(field.getKey())) {
                found++;
            } else if (!field.getValue().type.optional()) {
                return false;
            }
        }
        return value.isObject() && found == value.size();
    }

    private void writeScalar(Scalar as, JsonNode value, JsonGenerator out) throws IOException {
        String text = as.textOf(value);
        if (constants != null) {
            constants.add(value.asText());
        }
        if (text != null && as == Scalar.DECIMAL) {
            BigDecimal number = new BigDecimal(text);
            scale = Math.max(scale, number.scale());
            wholeDigits =
                    (int) Math.max(wholeDigits, Math.min(DIGITS_MAX + 1, (long) number.precision() - number.scale()));
            text = (long) scale + wholeDigits <= DIGITS_MAX ? number.toPlainString() : null;
        }
        if (text == null) {
            if (as != Scalar.VARCHAR || constants != null) {
                constants = null;
                misfit("text");
            }
            out.writeString(value.isValueNode() ? value.asText() : value.toString());
            return;
        }
        if (!cut && as.cuts(text)) {
            cut = true;
            notes.add("The column " + path
                    + " has microseconds, but some of its times are more precise. _value has them exactly.");
        }
        out.writeString(text);
    }

    private void misfit(String instead) {
        if (fits) {
            fits = false;
            notes.add("The column " + path + " is " + instead
                    + ", because some of its values do not fit its type in SQL.");
        }
    }

    /** Members of a sealed type share a column if their fields have one name, whatever their types. */
    void alsoHolds(StoredType other, StoredTypes types) {
        if (type.equals(other)) {
            return;
        }
        constants = null;
        if (scalar != null
                && scalar != Scalar.VARCHAR
                && other.form() == Form.SCALAR
                && Scalar.named(other.name()) == Scalar.VARCHAR) {
            // A text such as 007 would fit, and change.
            scalar = Scalar.VARCHAR;
            misfit("text");
        }
        if (element != null) {
            element.alsoHolds(other.element(), types);
        }
        Map<String, StoredType> parts = other.form() == Form.RECORD ? types.partsOf(other.name()) : Map.of();
        fields.forEach((name, field) -> field.alsoHolds(parts.getOrDefault(name, other.element()), types));
    }

    /** Passes on the constants of this column and of its fields, by their names. */
    void describe(String name, BiConsumer<String, @Nullable Set<String>> into) {
        if (element != null) {
            element.describe(name, into);
            return;
        }
        into.accept(name, constants);
        fields.forEach((field, column) -> column.describe(field, into));
    }

    String sqlType() {
        if (scalar != null) {
            return !fits
                    ? "VARCHAR"
                    : scalar == Scalar.DECIMAL ? "DECIMAL(" + DIGITS_MAX + ", " + scale + ")" : scalar.name();
        } else if (fits && element != null) {
            return element.sqlType() + "[]";
        } else if (fits && !fields.isEmpty()) {
            return fields.entrySet().stream()
                    .map(field -> Database.name(field.getKey()) + " "
                            + field.getValue().sqlType())
                    .collect(Collectors.joining(", ", "STRUCT(", ")"));
        }
        return "JSON";
    }
}

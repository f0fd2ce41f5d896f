package io.murmuration.tool.sql;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.io.SerializedString;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.codec.cbor.JsonTags;
import io.murmuration.codec.cbor.Parsers;
import io.murmuration.core.model.Encoded;
import io.murmuration.tool.sql.StoredType.Form;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Collects the rows of one SQL table as JSON Lines, because the types of its columns are known only after the last. Not
 * thread-safe.
 */
public final class TableFile implements Closeable {
    public static final String SUFFIX = ".jsonl";

    static final ObjectMapper JSON =
            new ObjectMapper(Parsers.json()).disable(SerializationFeature.FLUSH_AFTER_WRITE_VALUE);
    private static final String DEFINITION =
            " Pass --definition and --class-path to read them with the application's classes.";

    private static final int NOTES_MAX = 20;

    /** These follow the fields of the value. */
    private static final Set<String> TRAILING = Set.of("_partition", "_shard", "_bytes");

    final String name;
    final Path file;
    final Set<String> notes = new LinkedHashSet<>();

    private final Map<String, String> fixed;
    private final JsonGenerator out;
    private final Map<String, Column> columns = new LinkedHashMap<>();

    /** The fields that some values lack, although their type has them. A null would hide that. */
    private final Set<String> lacking = new HashSet<>();

    private final Set<String> reasons = new HashSet<>();
    private final Map<String, String> typeNames = new HashMap<>();

    /** What {@code _type} can be. Those of timers and effects are not declared. */
    private final Set<String> declaredTypes = new HashSet<>();

    /** The key of each field in the file, in which DuckDB ignores case too. */
    private final Map<String, String> keys = new HashMap<>();

    private final boolean hasValues;
    private boolean hasFields;
    private int valueBytesMax;

    /**
     * Creates the file.
     *
     * @param fixed the SQL type of each column before those of the value
     * @param hasFields whether the fields of its values become columns
     * @param hasValues whether it has the column {@code _value}
     */
    public TableFile(String name, Path file, Map<String, String> fixed, boolean hasFields, boolean hasValues)
            throws IOException {
        this.name = name;
        this.file = file;
        this.fixed = fixed;
        this.hasFields = hasFields;
        this.hasValues = hasValues;
        this.out = JSON.createGenerator(new BufferedOutputStream(Files.newOutputStream(file), 64 << 10));
        out.setRootValueSeparator(new SerializedString("\n"));
    }

    /** Adds a warning to each query of this table. */
    public void warn(String note) {
        notes.add(note);
    }

    /** Gives it the columns of a type, even if it gets no such row. */
    public void declare(String type, StoredTypes types) {
        for (StoredType each : types.relativesOf(type)) {
            declaredTypes.add(StoredTypes.simple(each.name()));
            fieldsOf(each, types).forEach((field, part) -> columnOf(field, part, types));
        }
    }

    /** A value that is no record has one column. */
    private static Map<String, StoredType> fieldsOf(StoredType type, StoredTypes types) {
        return type.form() == Form.RECORD
                ? types.partsOf(type.name())
                : type.form() == Form.UNKNOWN ? Map.of() : Map.of("value", type);
    }

    private Column columnOf(String field, StoredType type, StoredTypes types) {
        Column column =
                columns.computeIfAbsent(field, any -> new Column(name + "." + field, type, types, List.of(), notes));
        column.alsoHolds(type, types);
        return column;
    }

    /** Adds a row whose value only the application can read, and shows its bytes. */
    public void addUnread(Map<String, ?> cells, Encoded stored, StoredTypes types) throws IOException {
        withoutFields("has values from the application's own serializer, which _value shows in Base64");
        add(
                cells,
                new StoredJson.Value(stored.manifest(), JsonNodeFactory.instance.binaryNode(stored.bytes())),
                stored.size(),
                types);
    }

    /** Adds a row. {@code cells} has the values of the fixed columns. */
    public void add(Map<String, ?> cells, StoredJson.Value stored, int bytes, StoredTypes types) throws IOException {
        valueBytesMax = Math.max(valueBytesMax, bytes);
        StoredJson json = new StoredJson(types, notes::add);
        StoredType type = types.of(stored.manifest());
        Map<String, Integer> tags = hasValues ? JsonTags.neededBy(stored.tree()) : Map.of();
        JsonNode value = json.readable(stored.tree(), type);
        out.writeStartObject();
        for (Map.Entry<String, ?> cell : cells.entrySet()) {
            out.writeStringField(
                    cell.getKey(),
                    cell.getValue() == null
                            ? null
                            : json.wellFormed(cell.getValue().toString()));
        }
        if (hasValues) {
            out.writeFieldName("_value");
            JSON.writeTree(out, tags.isEmpty() ? value : withTags(value, type, tags));
        }
        if (type.form() == Form.SEALED
                && value.isArray()
                && types.partsOf(type.name()).containsKey(value.path(0).asText())) {
            declaredTypes.add(value.path(0).asText());
            out.writeStringField("_type", value.path(0).asText());
            type = Objects.requireNonNull(
                    types.partsOf(type.name()).get(value.path(0).asText()));
            value = value.path(1);
        } else {
            out.writeStringField("_type", typeNames.computeIfAbsent(stored.manifest(), TableFile::shortName));
        }
        if (!types.isCurrent(stored.manifest())) {
            withoutFields("has values in a form that a migration changes, which _value shows as they are stored");
        } else if (hasFields && (type.form() == Form.UNKNOWN || type.form() == Form.SEALED)) {
            withoutFields("has values whose type the data does not describe");
        } else if (hasFields) {
            writeFields(value, type, types);
        }
        out.writeEndObject();
    }

    /** Without them, a value that {@code send} passes back would lose its comparators. */
    private JsonNode withTags(JsonNode value, StoredType type, Map<String, Integer> tags) {
        if (type.form() != Form.RECORD || !(value instanceof ObjectNode fields)) {
            notes.add("The table " + name + " has values whose _value does not show how their collections are sorted."
                    + " Do not pass them to send unless the command's constructor restores that.");
            return value;
        }
        ObjectNode tagged = JSON.createObjectNode().setAll(fields);
        tags.forEach(tagged.putObject(JsonTags.INLINE)::put);
        return tagged;
    }

    private static String shortName(String manifest) {
        return manifest.equals("[B")
                ? "byte[]"
                : manifest.replaceFirst("[#+].*", "").replaceAll("[\\w.$]*[.$]", "");
    }

    private void withoutFields(String predicate) {
        if (reasons.add(predicate)) {
            notes.add("The table " + name + " " + predicate + "."
                    + (hasFields ? " Its fields therefore have no columns." : "") + DEFINITION);
        }
        hasFields = false;
    }

    private void writeFields(JsonNode value, StoredType type, StoredTypes types) throws IOException {
        boolean isRecord = type.form() == Form.RECORD;
        int found = 0;
        for (Map.Entry<String, StoredType> field : fieldsOf(type, types).entrySet()) {
            JsonNode cell = isRecord ? value.path(field.getKey()) : value;
            if (!cell.isMissingNode()) {
                found++;
                out.writeFieldName(keyOf(field.getKey()));
                columnOf(field.getKey(), field.getValue(), types).write(cell, out);
            } else if (!field.getValue().optional() && lacking.add(field.getKey())) {
                notes.add("The table " + name + " has no column " + field.getKey()
                        + ", because some of its values lack that field. Use _value.");
            }
        }
        if (isRecord && found < value.size()) {
            value.fieldNames().forEachRemaining(field -> {
                if (!types.partsOf(type.name()).containsKey(field) && notes.size() < NOTES_MAX) {
                    notes.add("Some values of the table " + name + " have the field " + field
                            + ", which their type does not declare. Only _value has it.");
                }
            });
        }
    }

    private String keyOf(String field) {
        return keys.computeIfAbsent(field, any -> "f" + keys.size());
    }

    /** Its columns, and the fields of their structs. */
    List<ConstantCheck.Field> fields() {
        Set<String> types = new HashSet<>(declaredTypes);
        types.addAll(typeNames.values());
        List<ConstantCheck.Field> all = new ArrayList<>();
        all.add(new ConstantCheck.Field(name, "_type", hasFields && !declaredTypes.contains("") ? types : null));
        fixed.keySet().forEach(field -> all.add(new ConstantCheck.Field(name, field, null)));
        // Without columns, the constants that the data has were not collected.
        columns.forEach((field, column) -> column.describe(
                field,
                (part, constants) -> all.add(new ConstantCheck.Field(name, part, hasFields ? constants : null))));
        return all;
    }

    /** The query that reads the table from the closed file. */
    String select() {
        Map<String, String> types = new LinkedHashMap<>(fixed);
        types.put("_type", "VARCHAR");
        types.put("_value", "JSON");
        Set<String> used = new HashSet<>(types.keySet());
        if (!hasValues) {
            types.remove("_value");
        }
        List<String> leading =
                fixed.keySet().stream().filter(key -> !TRAILING.contains(key)).toList();
        List<String> selected =
                new ArrayList<>(leading.stream().map(Database::name).toList());
        List<String> trailing = types.keySet().stream()
                .filter(key -> !leading.contains(key))
                .map(Database::name)
                .toList();
        columns.forEach((field, column) -> {
            if (hasFields && !lacking.contains(field)) {
                types.put(keyOf(field), column.sqlType());
                selected.add(keyOf(field) + " AS " + Database.name(Database.unused(field, used)));
            }
        });
        selected.addAll(trailing);
        String declared = types.entrySet().stream()
                .map(each -> Database.text(each.getKey()) + ": " + Database.text(each.getValue()))
                .collect(Collectors.joining(", "));
        // Escapes and the second copy of a value can multiply its size.
        long lineBytes = Math.min(1L << 30, Math.max(1 << 20, 16L * valueBytesMax));
        return "SELECT " + String.join(", ", selected) + " FROM read_json("
                + Database.text(file.toString())
                + ", format = 'newline_delimited', records = true, hive_partitioning = false,"
                + " maximum_object_size = " + lineBytes + ", columns = {" + declared + "})";
    }

    @Override
    public void close() throws IOException {
        out.close();
    }
}

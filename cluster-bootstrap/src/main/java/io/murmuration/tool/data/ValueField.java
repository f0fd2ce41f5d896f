package io.murmuration.tool.data;

import com.fasterxml.jackson.databind.JavaType;
import io.murmuration.codec.cbor.SealedTypes;
import io.murmuration.tool.data.ValueType.Shape;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A field or an element at any depth of an entity or row. It turns what a file has there into the JSON of its type, and
 * applies the rules for names and missing values. It throws {@link BadField}, for which {@code where} names the value
 * as the file does. Not thread-safe.
 */
final class ValueField {
    private static final String NULL = "null";

    /** Ends the path of a collection's elements or a map's values. */
    private static final String ELEMENTS = ".*";

    private static final String WITHOUT_NULL_ELEMENTS =
            "json_agg(x) filter (where x is distinct from null), or array_remove(x, null) for an array x.";
    private static final String WITHOUT_NULL_VALUES = "json_strip_nulls(to_json(x)) for the map x.";

    /** A recursive type has any number of paths, so deeper ones are not kept. */
    private static final int KEPT_DEPTH = 5;

    /** What all fields of a file share. */
    record Context(FileOptions options, Function<JavaType, ValueType> types) {}

    /** Its name in options, such as {@code address.street}. */
    final String path;

    /** That and its aliases. */
    final List<String> names;

    /** That of its content, if it is optional. */
    final JavaType type;

    private final Context context;
    private final ValueType form;
    private final Shape shape;
    private final boolean annotated;
    private final @Nullable String initial;
    private final @Nullable String absent;
    private final Map<String, ValueField> parts = new HashMap<>();
    private boolean wasMissing;

    /** {@code initial} is its JSON in the initial entity, if that has it. */
    ValueField(Context context, List<String> names, JavaType declared, @Nullable String initial, boolean annotated) {
        this.context = context;
        this.names = names;
        this.path = names.get(0);
        this.initial = initial;
        this.annotated = annotated;
        type = declared.isReferenceType() ? declared.getReferencedType() : declared;
        form = context.types().apply(type);
        shape = annotated && form.shape() != Shape.LIST ? Shape.CUSTOM : form.shape();
        boolean nullable = declared.isReferenceType()
                || NULL.equals(initial)
                || (!declared.isPrimitive() && names.stream().anyMatch(context.options()::isNullable));
        absent = initial != null && names.stream().anyMatch(context.options()::isInitial)
                ? initial
                : nullable ? NULL : null;
    }

    boolean mayBeMissing() {
        return absent != null;
    }

    /** Whether every character of a cell belongs to the value. */
    boolean isText() {
        return PostgresScalars.isText(type.getRawClass());
    }

    /** Whether PostgreSQL writes one of its values as the empty string. */
    boolean mayBeEmpty() {
        return type.hasRawClass(String.class) || type.hasRawClass(byte[].class) || shape == Shape.MAP;
    }

    String missing(String where) {
        FileOptions options = context.options();
        if (absent == null) {
            throw new BadField(
                    where,
                    "It has no value. Supply one, as with coalesce in SQL"
                            + (initial != null
                                    ? ", or pass " + options.advice("--initial", path)
                                            + " for that of the initial entity."
                                    : type.isPrimitive()
                                            ? "."
                                            : ", or pass " + options.advice("--nullable", path) + " to store null.")
                            + (path.endsWith(ELEMENTS)
                                    ? " To leave it out, write "
                                            + (where.endsWith("]") ? WITHOUT_NULL_ELEMENTS : WITHOUT_NULL_VALUES)
                                    : ""));
        } else if (!wasMissing) {
            wasMissing = true;
            names.forEach(options::filled);
        }
        return absent;
    }

    String fromJson(String json, String where) {
        char first = json.charAt(0);
        if (json.equals(NULL)) {
            return missing(where);
        } else if (shape == Shape.CUSTOM || (annotated && first != '[')) {
            return json;
        } else if (first == '"') {
            return fromText(JsonLines.unquoted(json), where);
        } else if (first == '[' && shape == Shape.LIST) {
            List<String> elements = JsonLines.elementsOf(json);
            return listOf(elements.size(), at -> element().fromJson(elements.get(at), where + "[" + at + "]"));
        } else if (first == '{' && shape == Shape.MAP) {
            StringJoiner map = new StringJoiner(",", "{", "}");
            JsonLines.fieldsOf(json)
                    .forEach((key, value) ->
                            map.add(keyOf(key, where) + ":" + element().fromJson(value, where + "." + key)));
            return map.toString();
        } else if (first == '{' && shape == Shape.RECORD) {
            return recordOf(JsonLines.fieldsOf(json), where);
        } else if (shape == Shape.SEALED) {
            return memberOf(json, where);
        } else if (first == '{' || first == '[') {
            if (isText()) {
                throw BadField.withSql(where, "It must be a string, not a list or an object.", "%s::text");
            }
            return json;
        }
        // A number stays one, because some types read it differently from a string.
        String converted = shape == Shape.SCALAR ? scalarOf(json, where) : json;
        return converted.equals(json) ? json : JsonLines.quoted(converted);
    }

    /** Takes a cell, or PostgreSQL's text for a part of one. */
    String fromText(@Nullable String text, String where) {
        if ("".equals(text) && mayBeEmpty() && !isText()) {
            warn("has \"\", which was read as an empty value. For a missing one, write an empty cell or null.");
        }
        if (text == null) {
            return missing(where);
        } else if (shape == Shape.SCALAR || isText()) {
            return JsonLines.quoted(shape == Shape.SCALAR ? scalarOf(text, where) : text);
        } else if (shape == Shape.LIST && PostgresText.isArray(text)) {
            List<@Nullable String> elements = PostgresText.elementsOf(text, element().shape == Shape.LIST, where);
            return listOf(elements.size(), at -> element().fromText(elements.get(at), where + "[" + at + "]"));
        } else if (shape == Shape.MAP && (text.isEmpty() || text.startsWith("\""))) {
            return fromJson(PostgresText.hstoreAsJson(text, where), where);
        } else if (shape == Shape.RECORD) {
            PostgresText.refuseUnnamed(text, where);
        }
        String json = text.strip();
        if (json.startsWith("{") || json.startsWith("[") || (json.equals(NULL) && shape != Shape.CUSTOM)) {
            try {
                JsonLines.tree(where, json);
            } catch (BadField malformed) {
                // A column of the type json may repeat a key.
                throw BadField.withSql(where, String.valueOf(malformed.getMessage()), "to_jsonb(%s)");
            }
            return fromJson(json, where);
        }
        return JsonLines.quoted(text);
    }

    private String scalarOf(String text, String where) {
        return isText() ? text : new PostgresScalars(type.getRawClass(), text, where, this::warn).converted();
    }

    private void warn(String predicate) {
        context.options().warn("The field " + path + " " + predicate);
    }

    static String repeatsIn(String field) {
        return "A set in the field " + field + " has lost repeated elements.";
    }

    /** The fraction of a key is rounded like that of a value. */
    private String keyOf(String key, String where) {
        Class<?> declared = type.getKeyType().getRawClass();
        return JsonLines.quoted(
                declared == Float.class || declared == Double.class
                        ? new PostgresScalars(declared, key, where + "." + key, this::warn).converted()
                        : key);
    }

    private String listOf(int size, IntFunction<String> element) {
        List<String> elements = IntStream.range(0, size).mapToObj(element).toList();
        if (type.isTypeOrSubTypeOf(Set.class) && new HashSet<>(elements).size() < size) {
            // MergedEntries does not see the sets of the application's own Jackson modules.
            context.options().warn(repeatsIn(path.split("\\.", 2)[0]));
        }
        return "[" + String.join(",", elements) + "]";
    }

    private String recordOf(Map<String, String> given, String where) {
        StringJoiner record = new StringJoiner(",", "{", "}");
        Map<String, String> values = new HashMap<>();
        given.forEach((name, json) -> {
            String field = form.fieldNamed(name);
            if (context.options().ignores(pathOf(name), field != null)) {
                return;
            } else if (field == null && form.open()) {
                record.add(JsonLines.quoted(name) + ":" + json);
            } else if (field == null) {
                throw new BadField(
                        where + "." + name,
                        "There is no such field, but " + form.fields().keySet() + ". Rename it, or pass "
                                + context.options().advice("--ignore", pathOf(name)) + ".");
            } else if (values.put(field, field(field).fromJson(json, where + "." + name)) != null) {
                throw new BadField(where + "." + name, "It occurs twice.");
            }
        });
        for (String name : form.fields().keySet()) {
            record.add(JsonLines.quoted(name) + ":"
                    + (values.containsKey(name) ? values.get(name) : field(name).missing(where + "." + name)));
        }
        return record.toString();
    }

    private String memberOf(String json, String where) {
        List<String> members = List.copyOf(form.fields().keySet());
        List<String> pair = json.startsWith("[") ? JsonLines.elementsOf(json) : List.of();
        if (pair.size() != 2) {
            throw BadField.withSql(
                    where,
                    "It must be a pair of a class's name and its fields. Choose each value's class from " + members
                            + ".",
                    "json_build_array('" + members.get(0) + "', %s)");
        }
        JavaType member = memberNamed(pair.get(0));
        if (member == null || SealedTypes.isFamily(member.getRawClass())) {
            return json;
        }
        ValueField content = part(member.toCanonical(), any -> {
            List<String> first =
                    initial != null && initial.startsWith("[") ? JsonLines.elementsOf(initial) : List.of(NULL);
            return new ValueField(
                    context, names, member, member.equals(memberNamed(first.get(0))) ? first.get(1) : null, false);
        });
        return "[" + pair.get(0) + "," + content.fromJson(pair.get(1), where) + "]";
    }

    private @Nullable JavaType memberNamed(String json) {
        return json.startsWith("\"") ? form.fields().get(JsonLines.unquoted(json)) : null;
    }

    private String pathOf(String field) {
        return path.replace(ELEMENTS, "") + "." + field;
    }

    private ValueField field(String name) {
        return part(
                name,
                any -> new ValueField(
                        context,
                        form.namesOf(name).stream().map(this::pathOf).toList(),
                        Objects.requireNonNull(form.fields().get(name)),
                        initial != null && initial.startsWith("{")
                                ? JsonLines.fieldsOf(initial).get(name)
                                : null,
                        form.annotated().contains(name)));
    }

    private ValueField element() {
        return part(
                ELEMENTS,
                any -> new ValueField(context, List.of(path + ELEMENTS), type.getContentType(), null, annotated));
    }

    private ValueField part(String name, Function<String, ValueField> create) {
        return parts.containsKey(name)
                        || path.chars().filter(each -> each == '.').count() < KEPT_DEPTH
                ? parts.computeIfAbsent(name, create)
                : create.apply(name);
    }
}

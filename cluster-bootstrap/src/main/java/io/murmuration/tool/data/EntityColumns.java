package io.murmuration.tool.data;

import io.murmuration.codec.cbor.SealedTypes;
import io.murmuration.codec.json.CellText;
import io.murmuration.machine.Keys;
import io.murmuration.machine.internal.Kind;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns the lines of a plain file into the entities of one kind. It throws {@link BadField}. Not thread-safe. */
final class EntityColumns {
    private static final String TYPE = "type";
    private static final int HEADERS_MAX = 256;
    private static final Pattern FLOAT = Pattern.compile("[0-9]+\\.0|[0-9]([.,][0-9]+)?[eE]\\+[0-9]{2}");

    /** The values of one line. */
    interface Line {
        /** Whether the format tells strings from numbers and padding. */
        default boolean isTyped() {
            return false;
        }

        boolean isEmpty(int column);

        /** A string or a number as text. */
        String text(int column);

        /** The JSON for a field, or null if the column has no value. */
        @Nullable
        String json(int column, EntityFields.Field field);
    }

    /** The columns of the key, of the class or -1, and of each class's fields or -1. */
    private record Header(int key, int type, Map<EntityFields, List<Integer>> fields) {}

    private final Application application;
    private final String kind;
    private final ColumnOptions options;
    private final List<EntityFields> types;
    private final List<String> keyNames;
    private final List<String> fieldNames;
    private final Map<List<String>, Header> headers = new HashMap<>();
    private String keyColumn = "";

    /** {@code key} is the name of the key's column, or null to find it. */
    EntityColumns(Application application, Kind kind, @Nullable String key, ColumnOptions options) {
        this.application = application;
        this.kind = kind.name();
        this.options = options;
        types = EntityFields.typesOf(kind).stream()
                .map(type -> new EntityFields(application, type, kind.initial(), options))
                .toList();
        fieldNames = types.stream()
                .flatMap(type -> type.all.stream())
                .map(EntityFields.Field::name)
                .distinct()
                .toList();
        List<String> accessors = Stream.of(kind.commands().getMethods())
                .filter(method -> method.getReturnType() == String.class
                        && method.getParameterCount() == 0
                        && Modifier.isAbstract(method.getModifiers()))
                .map(Method::getName)
                .toList();
        keyNames = key != null
                ? List.of(key)
                : Stream.concat(
                                Stream.of("key", "id"),
                                accessors.size() == 1
                                        ? Stream.of(accessors.get(0), accessors.get(0) + "_id")
                                        : Stream.empty())
                        .distinct()
                        .toList();
    }

    String keyColumn() {
        return keyColumn;
    }

    /** How many different names of the key and the fields a line has. */
    long score(List<String> cells) {
        return cells.stream()
                .map(ColumnOptions::normal)
                .distinct()
                .filter(cell -> ColumnOptions.lists(keyNames, cell) || ColumnOptions.lists(fieldNames, cell))
                .count();
    }

    String expected() {
        return "The key is in one of the columns " + keyNames + ", or in that of --key, and the fields are "
                + fieldNames + ".";
    }

    /** Checks the names before any line has them. */
    void check(List<String> names) {
        headerOf(names);
    }

    private Header headerOf(List<String> names) {
        if (headers.size() > HEADERS_MAX) {
            headers.clear();
        }
        return headers.computeIfAbsent(names, this::match);
    }

    private Header match(List<String> names) {
        List<String> normal = names.stream()
                .map(name -> ColumnOptions.lists(options.ignored, name) ? "" : ColumnOptions.normal(name))
                .toList();
        int[] keys = IntStream.range(0, names.size())
                .filter(at -> ColumnOptions.lists(keyNames, normal.get(at)))
                .toArray();
        if (keys.length != 1) {
            throw new BadField(
                    "",
                    (keys.length == 0 ? "It has no key. " : "It has several columns that could be the key. ")
                            + expected());
        }
        boolean sealed = !SealedTypes.familiesOf(types.get(0).type).isEmpty();
        int type = sealed && !fieldNames.contains(TYPE) ? normal.indexOf(TYPE) : -1;
        for (int at = 0; at < names.size(); at++) {
            String name = normal.get(at);
            if (!name.isEmpty() && normal.indexOf(name) != at) {
                throw new BadField(names.get(at), "It occurs twice.");
            } else if (!name.isEmpty() && at != keys[0] && at != type && !ColumnOptions.lists(fieldNames, name)) {
                throw new BadField(
                        names.get(at),
                        "The entity has no such field, but " + fieldNames + ". Rename it, or pass --ignore.");
            }
        }
        Map<EntityFields, List<Integer>> fields = new LinkedHashMap<>();
        types.forEach(each -> fields.put(
                each,
                each.all.stream()
                        .map(field -> normal.indexOf(ColumnOptions.normal(field.name())))
                        .toList()));
        keyColumn = names.get(keys[0]);
        return new Header(keys[0], type, fields);
    }

    Item.Cell entityOf(List<String> names, Line line) {
        Header header = headerOf(names);
        EntityFields type = typeOf(header, line);
        List<Integer> columns = Objects.requireNonNull(header.fields().get(type));
        List<String> values = new ArrayList<>();
        Map<String, String> named = new HashMap<>();
        for (int at = 0; at < columns.size(); at++) {
            EntityFields.Field field = type.all.get(at);
            int column = columns.get(at);
            String name = column < 0 ? field.name() : names.get(column);
            String json = column < 0 ? null : line.json(column, field);
            if (json == null && field.absent() == null) {
                throw new BadField(
                        name,
                        "It has no value. Supply one, or pass --initial " + field.name()
                                + " for that of the initial entity.");
            }
            values.add(json != null ? json : Objects.requireNonNull(field.absent()));
            named.put(field.name(), name);
        }
        if (types.size() > 1) {
            requireOthersEmpty(header, type, names, line);
        }
        Object entity = type.create(values, name -> named.getOrDefault(name, name));
        int keyField = columns.indexOf(header.key());
        return new Item.Cell(
                new Item.Owner(
                        kind,
                        keyOf(
                                names.get(header.key()),
                                line.text(header.key()),
                                keyField >= 0 && type.all.get(keyField).isWholeNumber(),
                                line.isTyped())),
                "",
                "",
                entity,
                application.codec.encodeEntity(entity));
    }

    private static void requireOthersEmpty(Header header, EntityFields type, List<String> names, Line line) {
        List<Integer> own = Objects.requireNonNull(header.fields().get(type));
        header.fields().values().stream()
                .flatMap(List::stream)
                .filter(column ->
                        column >= 0 && column != header.key() && !own.contains(column) && !line.isEmpty(column))
                .findFirst()
                .ifPresent(column -> {
                    throw new BadField(
                            names.get(column),
                            "A " + SealedTypes.name(type.type) + " has no such field. Leave it empty.");
                });
    }

    private EntityFields typeOf(Header header, Line line) {
        if (types.size() == 1 && (header.type() < 0 || header.type() == header.key())) {
            return types.get(0);
        }
        String name = header.type() < 0 ? "" : ColumnOptions.normal(line.text(header.type()));
        return types.stream()
                .filter(each ->
                        ColumnOptions.normal(SealedTypes.name(each.type)).equals(name))
                .findFirst()
                .orElseThrow(() -> new BadField(
                        TYPE,
                        "It must name the entity's class, one of "
                                + types.stream()
                                        .map(each -> SealedTypes.name(each.type))
                                        .toList() + "."));
    }

    private static String keyOf(String column, String text, boolean isNumber, boolean typed) {
        String key = isNumber && !text.isBlank() ? CellText.whole(text.strip()).toString() : text;
        if (!Keys.isValid(key)) {
            throw new BadField(column, "A key must have 1 to " + Keys.LENGTH_MAX + " characters of valid Unicode.");
        } else if (!typed && !key.equals(key.strip())) {
            throw new BadField(column, "The key \"" + key + "\" begins or ends with a space. Remove that.");
        } else if (!typed && FLOAT.matcher(key).matches()) {
            throw new BadField(
                    column,
                    "The key \"" + key + "\" may be a number that was rewritten or rounded. Write only its digits, or"
                            + " if it is text, use JSON Lines.");
        }
        return key;
    }
}

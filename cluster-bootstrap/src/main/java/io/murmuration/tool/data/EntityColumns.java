package io.murmuration.tool.data;

import io.murmuration.codec.cbor.SealedTypes;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.table.Row;
import io.murmuration.machine.internal.EntityRows;
import io.murmuration.machine.internal.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns the lines of a plain file into the entities of one kind, or the rows of one table. It throws {@link BadField}.
 * Not thread-safe.
 */
final class EntityColumns {
    private static final String TYPE = "type";
    private static final int HEADERS_MAX = 256;

    /** The values of one line. */
    interface Line {
        /** Whether the format tells strings from numbers and padding. */
        default boolean isTyped() {
            return false;
        }

        boolean isEmpty(int column);

        /** A string or a number as text. */
        String text(int column);

        /** The JSON for a field. */
        String json(int column, ValueField field);
    }

    /** The columns of the key, of a row's entity or -1, of the class or -1, and of each class's fields or -1. */
    private record Header(int key, int owner, int type, Map<EntityFields, List<Integer>> fields) {}

    private final Application application;
    private final String kind;
    private final String table;
    final FileOptions options;
    private final List<EntityFields> types;
    private final KeyColumn key;
    private final @Nullable KeyColumn owner;
    private final List<String> fieldNames;
    private final Map<List<String>, Header> headers = new HashMap<>();

    /** {@code table} is a stored name, or empty for the kind's entities. */
    EntityColumns(Application application, Kind kind, String table, FileOptions options) {
        this.application = application;
        this.kind = kind.name();
        this.table = table;
        this.options = options;
        Class<?> rows = application.kinds().rowTypes().get(table);
        types = (rows == null ? EntityFields.typesOf(kind) : SealedTypes.members(rows))
                .stream()
                        .map(type -> new EntityFields(application, type, rows == null ? kind.initial() : null, options))
                        .toList();
        fieldNames = types.stream()
                .flatMap(type -> type.all.stream())
                .flatMap(field -> field.names.stream())
                .distinct()
                .toList();
        key = new KeyColumn(
                rows == null ? KeyColumn.Role.ENTITY : KeyColumn.Role.ROW, kind, application.partitions(), options);
        owner = rows == null ? null : new KeyColumn(KeyColumn.Role.OWNER, kind, application.partitions(), options);
    }

    /** Empty for rows, which have two. */
    String keyColumn() {
        return owner == null ? key.found : "";
    }

    /** How many different names of the keys and the fields a line has. */
    long score(List<String> cells) {
        return cells.stream()
                .map(ColumnOptions::normal)
                .distinct()
                .filter(this::knows)
                .count();
    }

    private boolean knows(String column) {
        return ColumnOptions.lists(key.names, column)
                || ColumnOptions.lists(fieldNames, column)
                || (owner != null && ColumnOptions.lists(owner.names, column));
    }

    String expected() {
        return key.expected() + " The fields are " + fieldNames + "." + otherRelations();
    }

    /** Columns that do not fit may mean that the name before the file was forgotten. */
    private String otherRelations() {
        List<String> names = Stream.concat(
                        application.kinds().all().stream().skip(1).map(Kind::name),
                        application.kinds().rowTypes().keySet().stream())
                .distinct()
                .sorted()
                .toList();
        return names.isEmpty() || !options.file.name().isEmpty()
                ? ""
                : " If the file is for one of " + names + ", write that name first: NAME=" + options.file.path() + ".";
    }

    /** Called after the last line. */
    void finish() {
        key.finish();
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
                .map(name -> options.ignores(name, knows(name)) ? "" : ColumnOptions.normal(name))
                .toList();
        int keyAt = key.find(names, normal);
        int ownerAt = owner == null ? -1 : owner.find(names, normal);
        boolean sealed = !SealedTypes.familiesOf(types.get(0).type).isEmpty();
        int type = sealed && !fieldNames.contains(TYPE) ? normal.indexOf(TYPE) : -1;
        for (int at = 0; at < names.size(); at++) {
            String name = normal.get(at);
            if (!name.isEmpty() && normal.indexOf(name) != at) {
                throw new BadField(names.get(at), "It occurs twice.");
            } else if (!name.isEmpty()
                    && at != keyAt
                    && at != ownerAt
                    && at != type
                    && !ColumnOptions.lists(fieldNames, name)) {
                throw new BadField(
                        names.get(at),
                        (owner == null ? "The entity" : "The row") + " has no such field, but " + fieldNames + "."
                                + otherRelations() + " Rename the column, or pass "
                                + options.advice("--ignore", names.get(at)) + ".");
            }
        }
        Map<EntityFields, List<Integer>> fields = new LinkedHashMap<>();
        types.forEach(each -> fields.put(
                each, each.all.stream().map(field -> columnOf(field, normal)).toList()));
        return new Header(keyAt, ownerAt, type, fields);
    }

    private static int columnOf(ValueField field, List<String> normal) {
        int[] columns = field.names.stream()
                .map(ColumnOptions::normal)
                .mapToInt(normal::indexOf)
                .filter(at -> at >= 0)
                .toArray();
        if (columns.length > 1) {
            throw new BadField(field.path, "It occurs twice, because it has the names " + field.names + ".");
        }
        return columns.length == 0 ? -1 : columns[0];
    }

    Item.Cell entityOf(List<String> names, Line line) {
        Header header = headerOf(names);
        EntityFields type = typeOf(header, line);
        List<Integer> columns = Objects.requireNonNull(header.fields().get(type));
        List<String> values = new ArrayList<>();
        Map<String, String> named = new HashMap<>();
        for (int at = 0; at < columns.size(); at++) {
            ValueField field = type.all.get(at);
            int column = columns.get(at);
            String name = column < 0 ? field.path : names.get(column);
            values.add(column < 0 ? field.missing(name) : line.json(column, field));
            named.put(field.path, name);
        }
        if (types.size() > 1) {
            requireOthersEmpty(header, type, names, line);
        }
        Object entity = type.create(values, name -> named.getOrDefault(name, name));
        String own = key.read(
                names.get(header.key()),
                line.text(header.key()),
                type.isWholeNumber(columns.indexOf(header.key())),
                line.isTyped());
        String entityKey = owner == null
                ? own
                : owner.read(
                        names.get(header.owner()),
                        line.text(header.owner()),
                        type.isWholeNumber(columns.indexOf(header.owner())),
                        line.isTyped());
        return new Item.Cell(new Item.Owner(kind, entityKey), table, owner == null ? "" : own, entity, stored(entity));
    }

    /** Each fold that puts an oversized row back would fail. */
    private Encoded stored(Object value) {
        Encoded stored = application.codec.encodeEntity(value);
        int bytes = owner == null ? 0 : Row.valueOf(stored).length;
        if (bytes > EntityRows.ROW_BYTES_MAX) {
            throw new BadField(
                    "",
                    String.format(
                            Locale.ROOT,
                            "The row has %,d bytes, and the limit is %,d. Shorten it, or split it into several.",
                            bytes,
                            EntityRows.ROW_BYTES_MAX));
        }
        return stored;
    }

    private static void requireOthersEmpty(Header header, EntityFields type, List<String> names, Line line) {
        List<Integer> own = Objects.requireNonNull(header.fields().get(type));
        header.fields().values().stream()
                .flatMap(List::stream)
                .filter(column -> column >= 0
                        && column != header.key()
                        && column != header.owner()
                        && !own.contains(column)
                        && !line.isEmpty(column))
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
                        "It must name the class, one of "
                                + types.stream()
                                        .map(each -> SealedTypes.name(each.type))
                                        .toList() + "."));
    }
}

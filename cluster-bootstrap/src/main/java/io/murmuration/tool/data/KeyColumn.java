package io.murmuration.tool.data;

import io.murmuration.codec.cbor.SealedTypes;
import io.murmuration.codec.json.CellText;
import io.murmuration.machine.Keys;
import io.murmuration.machine.internal.Kind;
import io.murmuration.machine.internal.Partitions;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds and reads the column with the key of an entity or row. It throws {@link BadField}. Not thread-safe. */
final class KeyColumn {
    private static final List<String> USUAL = List.of("key", "id");
    private static final Pattern FLOAT = Pattern.compile("[0-9]+\\.0|[0-9]([.,][0-9]+)?[eE]\\+[0-9]{2}");
    private static final Pattern DIGITS = Pattern.compile("[0-9]+");

    /** Whose key it is. An owner is the entity of a row. */
    enum Role {
        ENTITY,
        ROW,
        OWNER
    }

    final List<String> names;
    private final List<String> usual;
    private final Role role;
    private final String option;
    private final FileOptions options;
    private final Set<Integer> lengths = new HashSet<>();
    private final Partitions partitions;
    private boolean allNumbers = true;

    /** The first key of an entity that is a whole partition, or empty. */
    private String unpartitioned = "";

    /** Its name in the file. */
    String found = "";

    KeyColumn(Role role, Kind kind, Partitions partitions, FileOptions options) {
        this.partitions = partitions;
        this.role = role;
        this.options = options;
        option = role == Role.OWNER ? "--owner" : "--key";
        String entity = SealedTypes.name(kind.initial().getClass()).toLowerCase(Locale.ROOT);
        usual = switch (role) {
            case ENTITY ->
                Stream.concat(USUAL.stream(), namesInCommands(kind)).distinct().toList();
            case ROW -> USUAL;
            case OWNER ->
                Stream.concat(namesInCommands(kind), Stream.of(entity, entity + "_id"))
                        .filter(name -> !USUAL.contains(name))
                        .distinct()
                        .toList();
        };
        String given = role == Role.OWNER ? options.owner() : options.key();
        names = given == null ? usual : List.of(given);
    }

    private static Stream<String> namesInCommands(Kind kind) {
        List<String> accessors = Stream.of(kind.commands().getMethods())
                .filter(method -> method.getReturnType() == String.class
                        && method.getParameterCount() == 0
                        && Modifier.isAbstract(method.getModifiers()))
                .map(Method::getName)
                .toList();
        return accessors.size() == 1 ? Stream.of(accessors.get(0), accessors.get(0) + "_id") : Stream.empty();
    }

    String expected() {
        return (role == Role.OWNER ? "The key of the row's entity" : "The key") + " is in one of the columns " + names
                + ", or in that of " + options.advice(option, "COLUMN") + ".";
    }

    /** Returns its position, given the names in the file, and their normal forms unless they are ignored. */
    int find(List<String> columns, List<String> normal) {
        // A row may have its number in a field, and a form of it that sorts as its key.
        List<String> wanted =
                role == Role.ROW && names.equals(USUAL) && normal.contains("key") ? List.of("key") : names;
        int[] keys = IntStream.range(0, normal.size())
                .filter(at -> ColumnOptions.lists(wanted, normal.get(at)))
                .toArray();
        if (keys.length != 1) {
            throw new BadField(
                    "",
                    (keys.length == 0 ? "It has no key. " : "It has several columns that could be the key. ")
                            + expected());
        }
        found = columns.get(keys[0]);
        usual.stream()
                .filter(name -> normal.contains(ColumnOptions.normal(name)) && !ColumnOptions.lists(names, name))
                .forEach(name -> options.overridden(option, names.get(0), name));
        return keys[0];
    }

    /** {@code isNumber} says whether the column also fills a field with a whole number. */
    String read(String column, String text, boolean isNumber, boolean typed) {
        boolean keepsZeros = role == Role.ROW && DIGITS.matcher(text).matches();
        String key = isNumber && !keepsZeros && !text.isBlank()
                ? CellText.whole(text.strip()).toString()
                : text;
        if (key.isEmpty()) {
            throw new BadField(
                    column,
                    "It has no value, but "
                            + (role == Role.OWNER ? "a row needs the key of its entity" : "it is the key")
                            + ". Supply one, or leave the record out, as with: where " + column + " is not null");
        } else if (!Keys.isValid(key)) {
            throw new BadField(column, "A key must have 1 to " + Keys.LENGTH_MAX + " characters of valid Unicode.");
        } else if (!key.equals(key.strip())) {
            String problem = " begins or ends with a space, as in a char(n). Remove that with trim(" + column + ").";
            if (!typed) {
                throw new BadField(column, "The key \"" + key + "\"" + problem);
            }
            options.warn("A key" + problem);
        } else if (!typed && FLOAT.matcher(key).matches()) {
            throw new BadField(
                    column,
                    "The key \"" + key + "\" may be a number that was rewritten or rounded. Write only its digits, or"
                            + " if it is text, use JSON Lines.");
        }
        if (role == Role.ENTITY
                && partitions.isDeclared()
                && unpartitioned.isEmpty()
                && partitions.ofKey(key).equals(key)) {
            unpartitioned = key;
        }
        allNumbers &= keepsZeros;
        lengths.add(key.length());
        return key;
    }

    /** Called after the last line. */
    void finish() {
        if (lengths.isEmpty()) {
            options.warn("It is empty. Check that its query has succeeded.");
        } else if (!unpartitioned.isEmpty()) {
            String separator = "'" + partitions.separator() + "'";
            options.warn("The key \"" + unpartitioned + "\" has no " + separator + ", so it is a partition of its own."
                    + " That suits the entity of a tenant itself. For one that belongs to a tenant, build the"
                    + " key in the query, as with tenant || " + separator + " || " + found + " as key.");
        } else if (role == Role.ROW && allNumbers && lengths.size() > 1) {
            options.warn(
                    "Rows are ordered by their keys as text, so 10 comes before 9. If your folds pad their keys, do"
                            + " the same in the query, as with lpad(" + found + "::text, 19, '0') as key.");
        }
    }
}

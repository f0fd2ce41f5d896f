package io.murmuration.machine.internal;

import io.murmuration.machine.internal.CellKeys.Space;
import io.murmuration.machine.internal.Cells.Cell;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Describes the kinds, tables, indices and types of a machine, all under their stored names. Its text is the format's
 * version, and then a line of fields, separated by tabs, for each item.
 *
 * @param relations by the name of a table, or a slash and the name of a kind
 * @param shapes the fields, constants or members of each type
 * @param migrations the version that each migrated type is written in
 * @param feed the feed's type and retention, or empty
 * @param dropped the relations whose data was deleted on purpose. Their names cannot be used again
 * @param imported whether a tool has written the data from its current form, and no node has served it yet
 * @param history the fields that stored values may have, whichever release has written the rest of the description
 */
public record StoredSchema(
        Map<String, Part> relations,
        Map<String, String> shapes,
        Map<String, Integer> migrations,
        String feed,
        Set<String> dropped,
        boolean imported,
        TypeHistory history) {
    private static final String VERSION = "1";

    /**
     * A table or a kind.
     *
     * @param owner the relation of a table's kind, or the interface of a kind's commands
     * @param type the type of a row, or the class of the initial entity
     * @param indices the ids of the indices that it should have. Its {@link Catalog} says which ones it has
     */
    public record Part(String owner, String type, List<String> indices) {
        /** The type of a relation that awaits its drop, and whose class the leader's release may lack. */
        static final String DROPPING = "(dropping)";
    }

    /** Whether the described release can decode the values of a relation. */
    public boolean hasTypeOf(String relation) {
        Part part = relations.get(relation);
        return part != null && !part.type().equals(Part.DROPPING);
    }

    /** Sorts the items, so that equal descriptions have equal texts. */
    public StoredSchema {
        relations = new TreeMap<>(relations);
        shapes = new TreeMap<>(shapes);
        migrations = new TreeMap<>(migrations);
        dropped = new TreeSet<>(dropped);
    }

    /** The key of its cell. */
    public static byte[] key() {
        return Space.SCHEMA.key();
    }

    /** Whether a state has a description. Its indices then follow {@link SchemaChange}s, and not the declarations. */
    public static boolean existsIn(Cells cells) {
        return cells.cell(key()).exists();
    }

    /** The description of a state, or null. */
    public static @Nullable StoredSchema read(Cells cells) {
        Cell cell = cells.cell(key());
        return cell.exists() ? parse((String) cell.value()) : null;
    }

    /** Reverses {@link #text}. It throws {@link IllegalArgumentException} for any other text. */
    public static StoredSchema parse(String text) {
        List<String> lines = text.lines().toList();
        if (lines.isEmpty() || !lines.get(0).equals(VERSION)) {
            throw new IllegalArgumentException("The stored schema has an unknown format. Use a newer release.");
        }
        Map<String, Part> relations = new TreeMap<>();
        Map<String, String> shapes = new TreeMap<>();
        Map<String, Integer> migrations = new TreeMap<>();
        Set<String> dropped = new TreeSet<>();
        List<String> fingerprints = new ArrayList<>();
        String feed = "";
        boolean imported = false;
        for (String line : lines.subList(1, lines.size())) {
            List<String> fields = List.of(line.split("\t", -1));
            switch (fields.get(0) + "/" + Math.min(fields.size(), 4)) {
                case "relation/4" ->
                    relations.put(
                            fields.get(1), new Part(fields.get(2), fields.get(3), fields.subList(4, fields.size())));
                case "type/3" -> shapes.put(fields.get(1), fields.get(2));
                case "migration/3" -> migrations.put(fields.get(1), Integer.parseInt(fields.get(2)));
                case "fingerprint/2" -> fingerprints.add(fields.get(1));
                case "dropped/2" -> dropped.add(fields.get(1));
                case "feed/2" -> feed = fields.get(1);
                case "imported/1" -> imported = true;
                default -> throw new IllegalArgumentException("The stored schema has a malformed line: " + line);
            }
        }
        return new StoredSchema(
                relations, shapes, migrations, feed, dropped, imported, TypeHistory.EMPTY.adopting(fingerprints));
    }

    /** The stored form. */
    public String text() {
        StringBuilder text = new StringBuilder(VERSION);
        relations.forEach((name, part) -> {
            line(text, "relation", name, part.owner(), part.type());
            part.indices().forEach(id -> text.append('\t').append(id));
        });
        shapes.forEach((name, shape) -> line(text, "type", name, shape));
        migrations.forEach((name, version) -> line(text, "migration", name, version.toString()));
        history.adopted().values().forEach(each -> line(text, "fingerprint", each.text()));
        dropped.forEach(name -> line(text, "dropped", name));
        line(text, "feed", feed);
        return imported ? text + "\nimported" : text.toString();
    }

    private static void line(StringBuilder text, String item, String... fields) {
        text.append('\n').append(item);
        for (String field : fields) {
            text.append('\t').append(field.replace('\t', ' ').replace('\n', ' ').replace('\r', ' '));
        }
    }

    /** The same description for data that a tool has written. */
    public StoredSchema asImported() {
        return new StoredSchema(relations, shapes, migrations, feed, dropped, true, history);
    }

    /** The same description with other relations. */
    public StoredSchema with(Map<String, Part> live, Set<String> gone) {
        return new StoredSchema(live, shapes, migrations, feed, gone, imported, history);
    }

    /** The same description with another history. */
    public StoredSchema with(TypeHistory other) {
        return new StoredSchema(relations, shapes, migrations, feed, dropped, imported, other);
    }

    /** The relation of each index, by its id. */
    public Map<String, String> indices() {
        Map<String, String> all = new TreeMap<>();
        relations.forEach((name, part) -> part.indices().forEach(id -> all.put(id, name)));
        return all;
    }
}

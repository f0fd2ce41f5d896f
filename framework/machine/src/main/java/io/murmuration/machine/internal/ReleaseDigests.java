package io.murmuration.machine.internal;

import io.murmuration.machine.internal.CellKeys.Space;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The digests of releases that a group has stored, so that it rebuilds an invalid index once per change. The text of
 * both cells has a line for each entry, with the digest, a space and the name.
 *
 * @param members by node, the digest that each member has last announced. A group stores them from the first time that
 *     an index does not match
 * @param rebuilt by id, the digest for which the group has rebuilt an index by itself since those last changed
 */
public record ReleaseDigests(Map<String, String> members, Map<String, String> rebuilt) {
    private static final String MEMBERS = "members";
    private static final String REBUILT = "rebuilt";

    /** Those of a state. */
    public static ReleaseDigests in(Cells cells) {
        return new ReleaseDigests(read(cells, MEMBERS), read(cells, REBUILT));
    }

    /** The change that replaces the digests of the members. */
    public static SchemaChange announced(Map<String, String> members) {
        return new SchemaChange(SchemaChange.Step.ANNOUNCE, "", text(members));
    }

    /** Whether an index has had its automatic rebuild for a release. */
    public boolean wasRebuilt(String id, String digest) {
        return digest.equals(rebuilt.get(id));
    }

    /** A member has changed, and may spoil an index or repair its function, so each may be rebuilt again. */
    static void storeMembers(CellWriter writer, String text) {
        if (writer.cells().cell(Space.SCHEMA.key(REBUILT)).exists()) {
            writer.set(Space.SCHEMA.key(REBUILT), null);
        }
        writer.set(Space.SCHEMA.key(MEMBERS), text.isEmpty() ? null : text);
    }

    /** Returns false if that was noted before. It forgets the rebuilds of other releases. */
    static boolean noteRebuild(CellWriter writer, String id, String digest) {
        Map<String, String> all = read(writer.cells(), REBUILT);
        all.values().removeIf(other -> !other.equals(digest));
        if (all.put(id, digest) != null) {
            return false;
        }
        writer.set(Space.SCHEMA.key(REBUILT), text(all));
        return true;
    }

    private static Map<String, String> read(Cells cells, String name) {
        Map<String, String> all = new TreeMap<>();
        Cells.Cell cell = cells.cell(Space.SCHEMA.key(name));
        if (cell.exists()) {
            ((String) cell.value())
                    .lines()
                    .map(line -> line.split(" ", 2))
                    .forEach(words -> all.put(words[1], words[0]));
        }
        return all;
    }

    private static String text(Map<String, String> digests) {
        return new TreeMap<>(digests)
                .entrySet().stream()
                        .map(each -> each.getValue() + " " + each.getKey())
                        .collect(Collectors.joining("\n"));
    }
}

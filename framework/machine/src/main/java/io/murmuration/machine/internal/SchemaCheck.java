package io.murmuration.machine.internal;

import io.murmuration.machine.internal.Cells.Cell;
import io.murmuration.machine.internal.StoredSchema.Part;
import io.murmuration.machine.spi.EntityRefused;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the kinds and tables of a release with a stored description.
 *
 * @param stored the description of the data
 * @param declared that of the release
 * @param kinds the release's declarations
 */
public record SchemaCheck(StoredSchema stored, StoredSchema declared, Kinds kinds) {

    /**
     * Why the release must not serve a state, each with its remedy. It reads only relations that differ. A shard also
     * refuses to rename or move an empty one, because no release could serve it together with a shard that has the old
     * name.
     */
    public List<String> refusals(Cells cells, boolean sharded) {
        List<String> all = new ArrayList<>();
        Map<String, String> differences = differences();
        stored.relations().forEach((name, part) -> {
            Part now = declared.relations().get(name);
            if (differences.containsKey(name)) {
                if (StoredRelations.hasData(cells, name) || (sharded && !kinds.hasAlias(name) && looksRenamed(name))) {
                    all.add(differences.get(name));
                }
            } else if (now != null
                    && !now.type().equals(part.type())
                    && !fits(name, StoredRelations.first(cells, name))) {
                all.add("The " + StoredRelations.label(name) + " holds values of the type " + part.type()
                        + ", but this release declares " + now.type() + ". " + remedy(part, now));
            }
        });
        stored.dropped().stream()
                .filter(declared.relations()::containsKey)
                .forEach(name -> all.add("The " + StoredRelations.label(name) + " was dropped with its data, but this"
                        + " release declares it. Deploy a release without it, or give it a new name to start empty."));
        if (stored.imported()) {
            Stream.concat(stored.migrations().keySet().stream(), declared.migrations().keySet().stream())
                    .distinct()
                    .forEach(type -> checkImport(type, all));
        }
        return all;
    }

    private static String remedy(Part stored, Part now) {
        return Stream.of(stored, now)
                        .anyMatch(part ->
                                part.type().startsWith("java.") || part.type().startsWith("["))
                ? "Only numbers are converted, to a class that holds them exactly. Declare the stored type again,"
                        + " add a table or kind with the new type, and move the values with commands."
                : "If the class was renamed, add an alias to pekko.serialization.jackson.murmuration-cbor.aliases."
                        + " Otherwise declare the stored type again, and change it with a migration.";
    }

    private boolean looksRenamed(String name) {
        Part old = Objects.requireNonNull(stored.relations().get(name));
        return declared.relations().containsKey(name)
                || declared.relations().entrySet().stream()
                        .anyMatch(each -> !stored.relations().containsKey(each.getKey())
                                && each.getValue().owner().equals(old.owner())
                                && each.getValue().type().equals(old.type()));
    }

    private void checkImport(String type, List<String> refusals) {
        int written = stored.migrations().getOrDefault(type, 1);
        int current = declared.migrations().getOrDefault(type, 1);
        if (written != current) {
            refusals.add("The data was imported with version " + written + " of " + type + ", but this node's"
                    + " migrations make that version " + current + ", so they would convert it again. Repeat the"
                    + " import with the node's migrations in an application.conf on the tool's class path. If the"
                    + " data is really in the older form, first start the release that it was imported for.");
        }
    }

    /** The stored relations whose data, if they have any, this release would miss or misread. */
    public Map<String, String> differences() {
        Map<String, String> all = new TreeMap<>();
        stored.relations().forEach((name, part) -> {
            String why = drops(name) ? null : difference(name, part);
            if (why != null) {
                all.put(name, why);
            }
        });
        return all;
    }

    private @Nullable String difference(String name, Part part) {
        Part now = declared.relations().get(name);
        // A table follows a kind that gains an alias, for which the kind's own data decides.
        if (now != null && (now.owner().equals(part.owner()) || kinds.hasAlias(part.owner()))) {
            return null;
        }
        if (!StoredRelations.isKind(name)) {
            return now == null
                    ? undeclared(name)
                    : "The rows of the table " + name + " belong to the " + StoredRelations.label(part.owner())
                            + ", but this release gives them to the " + StoredRelations.label(now.owner())
                            + ". Declare the table on its former kind.";
        }
        for (var other : declared.relations().entrySet()) {
            if (other.getValue().owner().equals(part.owner())
                    && (now != null || other.getKey().equals("/"))) {
                return "The entities with the commands " + part.owner() + " are stored as the "
                        + StoredRelations.label(name) + ", but this release declares them as the "
                        + StoredRelations.label(other.getKey()) + ". Keep the first kind first, and the others under"
                        + " their names.";
            }
        }
        return now == null ? undeclared(name) : null;
    }

    /** Says that a relation is stored but not declared, and what to do. */
    public static String undeclared(String name) {
        boolean kind = StoredRelations.isKind(name);
        String quoted = "\"" + (kind ? name.substring(1) : name) + "\"";
        return "The " + StoredRelations.label(name) + " is stored, but this release does not declare it. Declare it"
                + " again. If it was renamed, "
                + (kind ? "use .kind(name, " + quoted + ", builder)" : "add .formerly(" + quoted + ") to the table")
                + ". To delete its data, add " + (kind ? ".droppingKind(" : ".droppingTable(") + quoted + ").";
    }

    /** Whether the release asks to delete a relation. A kind takes its tables with it. */
    public boolean drops(String name) {
        Part part = stored.relations().get(name);
        return !declared.relations().containsKey(name)
                && (kinds.dropping().contains(name)
                        || (part != null && kinds.dropping().contains(part.owner())));
    }

    /** The description that this release logs. A relation stays in it until all members agree to drop it. */
    public StoredSchema next() {
        Map<String, Part> relations = new TreeMap<>(declared.relations());
        stored.relations().forEach((name, part) -> {
            if (drops(name)) {
                relations.put(name, new Part(part.owner(), Part.DROPPING, List.of()));
            }
        });
        return declared.with(relations, stored.dropped()).with(stored.history());
    }

    /** A type may change its name legitimately, as when it joins a sealed interface, so a value decides. */
    private boolean fits(String name, @Nullable Cell first) {
        try {
            return first == null
                    || (StoredRelations.isKind(name)
                            ? isRelated(kinds.named(name.substring(1)).initial().getClass(), first.value())
                            : kinds.table(name).type().isInstance(first.value()));
        } catch (EntityRefused unreadable) {
            return false;
        }
    }

    private static boolean isRelated(Class<?> type, Object value) {
        return type.isInstance(value)
                || Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                        .filter(parent -> Iterable.class.isAssignableFrom(parent)
                                || Map.class.isAssignableFrom(parent)
                                || !parent.getName().startsWith("java."))
                        .anyMatch(parent -> isRelated(parent, value));
    }
}

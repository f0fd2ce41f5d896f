package io.murmuration.data.release;

import static io.murmuration.data.release.Verdict.BREAKING;
import static io.murmuration.data.release.Verdict.SAFE;
import static io.murmuration.data.release.Verdict.STEP;

import io.murmuration.codec.ReleaseFacts;
import io.murmuration.codec.ReleaseFacts.Topic;
import io.murmuration.core.apply.schema.DeclaredSchema;
import io.murmuration.core.model.Codec;
import io.murmuration.machine.internal.StoredSchema;
import io.murmuration.machine.internal.TypeFingerprint;
import io.murmuration.machine.internal.TypeHistory;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the types and migrations of a release with a stored description. This finds what decoding a backup cannot:
 * the commands in the log, and the values that the running release has yet to write.
 */
public record TypeChanges(StoredSchema stored, Codec codec) {

    /** BigDecimal is not among them, because the others do not read even a whole one. */
    private static final List<String> WHOLE_NUMBERS = List.of("byte", "short", "int", "long", "BigInteger");

    private static final List<String> BOXED_NUMBERS = List.of("Byte", "Short", "Integer", "Long", "BigInteger");
    private static final List<String> OPTIONAL_NUMBERS = List.of("OptionalInt", "OptionalLong");

    /** Replicas replay logged results and not commands, so no snapshot is needed. */
    static final String RETIRE = " If it was renamed, add an alias. Otherwise first stop using it, and wait until no"
            + " entity, row, timer, pending effect or event holds it. A check of a new backup shows that.";

    /** A word such as "record", and the type of each field. Constants and members have an empty type. */
    private record Shape(String word, Map<String, String> parts) {
        static Shape parse(String text) {
            String[] words = text.split(" ", -1);
            Map<String, String> parts = new TreeMap<>();
            for (int at = 1; at < words.length; at++) {
                String[] part = words[at].split(":", 2);
                parts.put(part[0], part.length == 1 ? "" : part[1]);
            }
            return new Shape(words[0], parts);
        }
    }

    /** Names the migrations that the data was written with and this release lacks, each with its remedy. */
    public List<String> missingMigrations() {
        return stored.migrations().keySet().stream()
                .filter(this::lacksMigration)
                .map(type -> "The data has version " + versionBefore(type) + " of " + type + ", but this release's"
                        + " migrations end at version " + versionAfter(type) + ". Put the nodes' migration into an"
                        + " application.conf on the class path.")
                .toList();
    }

    /** Names the types whose stored fields this release could drop without the operator's consent. */
    public List<String> droppedFields() {
        return losses().filter(loss -> !codec.mayDropFieldsOf(loss.id()))
                .map(loss -> "Stored values of " + loss.stored().name()
                        + " may have fields that this release would drop."
                        + " Use a release that has them. To accept the loss, put " + TypeHistory.OVERRIDE + " = [\""
                        + loss.id() + "\"] into an application.conf on the class path.")
                .toList();
    }

    /** The stored history once those losses have been accepted. */
    public TypeHistory historyAfterLosses() {
        return stored.history()
                .adopting(losses().flatMap(TypeHistory.Loss::accepted)
                        .map(TypeFingerprint::text)
                        .toList());
    }

    private Stream<TypeHistory.Loss> losses() {
        Set<String> own = codec.typeFingerprints();
        return stored
                .history()
                .standingOf(TypeHistory.EMPTY.adopting(own).adopting(codec.plainFingerprints()), own)
                .superseded()
                .values()
                .stream();
    }

    private boolean lacksMigration(String type) {
        return versionAfter(type) < versionBefore(type)
                && codec.typeShapes().containsKey(type)
                && !codec.types().contains(type + "@" + versionBefore(type));
    }

    private int versionBefore(String type) {
        return stored.migrations().getOrDefault(type, 1);
    }

    private int versionAfter(String type) {
        return codec.migrationVersions().getOrDefault(type, 1);
    }

    void addTo(ReleaseReport report) {
        Set<String> migrated = compareMigrations(report);
        droppedFields().forEach(why -> report.add(BREAKING, why));
        if (stored.shapes().isEmpty()) {
            report.hidesRollback(
                    "The stored schema lists no types, because there are too many. Only values were checked.");
            return;
        }
        Map<String, String> shapes = new StoredNames(codec.otherNames(), report).applyTo(stored.shapes());
        for (String type : codec.typeShapes().keySet()) {
            if (!shapes.containsKey(type)) {
                report.add(SAFE, "The type " + type + " is new.");
                if (!migrated.contains(type)) {
                    report.endsRollbackOnceUsed("the type " + type);
                }
            }
        }
        compareClassesOfFields(migrated, report);
        shapes.forEach((type, before) -> {
            String after = codec.typeShapes().get(type);
            if (after != null && (before.equals(after) || before.equals(DeclaredSchema.hashOf(after)))) {
                return;
            }
            String change = "The type " + type
                    + (after == null ? " is removed." : " changes from \"" + before + "\" to \"" + after + "\".");
            if (migrated.contains(type)) {
                report.addReversible(STEP, change + " Test that the migration converts it wherever it occurs.");
                if (after != null && versionAfter(type) == versionBefore(type)) {
                    report.endsRollback("The type " + type + " may also occur where no migration converts it back. To"
                            + " keep a rollback possible, give it a migration of its own.");
                }
            } else if (after == null) {
                report.addReversible(STEP, change + RETIRE);
            } else if (Shape.parse(before).word().equals(Shape.parse(after).word())) {
                compareParts(type, Shape.parse(before), Shape.parse(after), report);
            } else {
                report.add(STEP, change + " Test that each release reads what the other writes.");
            }
        });
    }

    /** Returns the types that a changed migration may convert. */
    private Set<String> compareMigrations(ReleaseReport report) {
        missingMigrations().forEach(why -> report.add(BREAKING, why));
        Set<String> types = new TreeSet<>(stored.migrations().keySet());
        types.addAll(codec.migrationVersions().keySet());
        Set<String> migrated = new HashSet<>();
        for (String type : types) {
            String change = "The migration of " + type + " goes from version " + versionBefore(type) + " to "
                    + versionAfter(type);
            if (versionAfter(type) > versionBefore(type)) {
                report.addReversible(STEP, change + ". Test that it converts every stored value." + nestedIn(type));
                if (!ReleaseFacts.in(stored).about(Topic.READS).containsKey(type + "@" + versionAfter(type))) {
                    report.endsRollback("The backup does not show that the previous release reads version "
                            + versionAfter(type) + " of " + type + ". To keep a rollback possible, first deploy a"
                            + " release whose supportedForwardVersion is " + versionAfter(type) + ".");
                }
                addWithContents(type, migrated);
            } else if (versionAfter(type) < versionBefore(type)
                    && codec.typeShapes().containsKey(type)
                    && !lacksMigration(type)) {
                report.add(SAFE, change + ", and still reads the higher one.");
                addWithContents(type, migrated);
            }
        }
        return migrated;
    }

    /** No tree that a migration builds is right for each version in which the class of that value may be stored. */
    private String nestedIn(String type) {
        Set<String> nested = new TreeSet<>();
        addWithContents(type, nested);
        nested.removeIf(each -> each.equals(type) || versionBefore(each) == 1);
        return nested.isEmpty()
                ? ""
                : " Its values hold " + String.join(", ", nested) + " in any earlier version. If it creates such a"
                        + " value, it must use putPOJO, because a tree would be migrated again in older data.";
    }

    /** Equal shapes can hold different classes of the same simple name, which only the fingerprints tell apart. */
    private void compareClassesOfFields(Set<String> migrated, ReleaseReport report) {
        TypeHistory own = TypeHistory.EMPTY.adopting(codec.typeFingerprints()).adopting(codec.plainFingerprints());
        own.adopted().forEach((type, now) -> {
            TypeFingerprint before = stored.history().adopted().getOrDefault(type, now);
            if (!migrated.contains(now.name())
                    && now.links().entrySet().stream()
                            .anyMatch(link -> !link.getValue()
                                    .equals(before.links().getOrDefault(link.getKey(), link.getValue())))
                    && keepsTypesOfFields(now.name())) {
                report.add(
                        STEP,
                        "In " + now.name() + ", a field holds another class of the same simple name. If that class was"
                                + " moved, add an alias. Otherwise add a migration.");
            }
        });
    }

    private boolean keepsTypesOfFields(String type) {
        Map<String, String> now =
                Shape.parse(codec.typeShapes().getOrDefault(type, "")).parts();
        return Shape.parse(stored.shapes().getOrDefault(type, "")).parts().entrySet().stream()
                .allMatch(field -> field.getValue().equals(now.getOrDefault(field.getKey(), field.getValue()))
                        || WHOLE_NUMBERS.contains(field.getValue())
                        || isWidened(field.getValue(), Objects.requireNonNull(now.get(field.getKey()))));
    }

    /** Shapes refer to other types by their simple names. */
    private void addWithContents(String type, Set<String> found) {
        if (found.add(type)) {
            String both = stored.shapes().getOrDefault(type, "") + " "
                    + codec.typeShapes().getOrDefault(type, "");
            List<String> words = List.of(both.split("[ :<>,\\[\\]]", -1));
            Stream.concat(stored.shapes().keySet().stream(), codec.typeShapes().keySet().stream())
                    .filter(other -> words.contains(other.replaceFirst(".*[.$]", "")))
                    .forEach(other -> addWithContents(other, found));
        }
    }

    private static void compareParts(String type, Shape before, Shape after, ReleaseReport report) {
        Set<String> names = new TreeSet<>(before.parts().keySet());
        names.addAll(after.parts().keySet());
        for (String name : names) {
            String old = before.parts().get(name);
            String now = after.parts().get(name);
            if (Objects.equals(old, now)) {
                continue;
            }
            String change = "In " + type + ", " + name
                    + (old == null
                            ? " is new."
                            : now == null ? " is removed." : " changes from " + old + " to " + now + ".");
            if (after.word().equals("class")) {
                report.add(STEP, change + " Test that each release reads what the other writes.");
            } else if (old == null && mayBeAbsent(now)) {
                report.add(
                        SAFE,
                        change + " Folds may use it at once. A Java client needs this release to send or receive a"
                                + " value that uses it.");
                report.endsRollbackOnceUsed(name + " in " + type);
            } else if (now == null && mayBeAbsent(old)) {
                report.addReversible(STEP, change + RETIRE);
            } else if (old == null) {
                report.add(
                        BREAKING,
                        change + " Older values lack it, so make it an Optional, or add an alias or a migration.");
            } else if (now == null) {
                report.add(
                        BREAKING,
                        change
                                + " Older values have it. If it was renamed, add an alias. Otherwise add a"
                                + " migration that removes it.");
            } else if (isWidened(old, now)) {
                report.add(SAFE, change);
                report.endsRollbackOnceUsed("the wider range of " + name + " in " + type);
            } else {
                report.add(STEP, change + " Add a migration, or test that each release reads what the other writes.");
            }
        }
    }

    /**
     * Whether two types differ only in whole numbers that have become wider, also boxed ones and those in containers.
     */
    private static boolean isWidened(String old, String now) {
        String[] before = old.split("\\b", -1);
        String[] after = now.split("\\b", -1);
        return before.length == after.length
                && !old.contains("byte[")
                && IntStream.range(0, before.length)
                        .allMatch(at -> before[at].equals(after[at])
                                || Stream.of(WHOLE_NUMBERS, BOXED_NUMBERS, OPTIONAL_NUMBERS)
                                        .anyMatch(order -> order.contains(before[at])
                                                && order.indexOf(before[at]) < order.indexOf(after[at])));
    }

    private static boolean mayBeAbsent(@Nullable String type) {
        return type != null && type.matches("|Optional(<.*|Int|Long|Double)");
    }
}

package io.murmuration.data.release;

import static io.murmuration.data.release.Verdict.BREAKING;
import static io.murmuration.data.release.Verdict.SAFE;
import static io.murmuration.data.release.Verdict.STEP;

import io.murmuration.core.apply.schema.DeclaredSchema;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.table.Row;
import io.murmuration.machine.internal.BareNumbers;
import io.murmuration.machine.internal.CellLayout;
import io.murmuration.machine.internal.Cells;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.IndexCheck;
import io.murmuration.machine.internal.IndexSpec;
import io.murmuration.machine.internal.IndexStates;
import io.murmuration.machine.internal.Kinds;
import io.murmuration.machine.internal.SchemaCheck;
import io.murmuration.machine.internal.StoredRelations;
import io.murmuration.machine.internal.StoredSchema;
import io.murmuration.machine.internal.TimerKey;
import io.murmuration.machine.spi.EntityRefused;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Compares the kinds, tables and indices of a release with those of one backup file. Not thread-safe. */
final class RelationChanges {

    private final ReleaseReport report;
    private final Cells outline;
    private final int version;
    private final Kinds kinds;
    private final boolean described;
    private final boolean sharded;
    private final StoredSchema stored;
    private final StoredSchema declared;
    private final SchemaCheck check;
    private final IndexCheck entries;

    RelationChanges(ReleaseCheck release, Cells outline) {
        this.report = release.report();
        this.outline = outline;
        this.version = release.machine().options().version();
        this.kinds =
                Kinds.of(Objects.requireNonNull(EntityState.in(release.machine().initial()))
                        .schema());
        this.declared = DeclaredSchema.of(release.machine(), release.codec(), version);
        this.sharded = !(release.machine().initial() instanceof EntityState<?>);
        this.described = StoredSchema.existsIn(outline);
        this.stored = Objects.requireNonNullElseGet(StoredSchema.read(outline), () -> inferred(outline, declared));
        this.check = new SchemaCheck(stored, declared, kinds);
        this.entries = new IndexCheck(kinds, outline);
    }

    /** Describes older data by its first values. A node would serve it with a finding, but give wrong answers. */
    private static StoredSchema inferred(Cells outline, StoredSchema declared) {
        Map<String, StoredSchema.Part> parts = new TreeMap<>();
        for (String name : StoredRelations.in(outline)) {
            StoredSchema.Part now = declared.relations().get(name);
            Encoded first = Row.entityOf(
                    Objects.requireNonNull(StoredRelations.first(outline, name)).stored());
            parts.put(name, new StoredSchema.Part(now == null ? "" : now.owner(), first.manifest(), List.of()));
        }
        return declared.with(parts, Set.of());
    }

    /** Reports what the declarations show. */
    void compare() {
        check.refusals(outline, sharded).forEach(why -> report.add(BREAKING, why));
        Set<String> names = new TreeSet<>(StoredRelations.in(outline));
        names.addAll(stored.relations().keySet());
        names.addAll(declared.relations().keySet());
        names.removeAll(stored.dropped());
        names.forEach(this::compareRelation);
        if (described) {
            kinds.dropping().stream()
                    .filter(name -> !names.contains(name) && !stored.dropped().contains(name))
                    .forEach(name -> report.add(
                            SAFE,
                            "The release drops the " + StoredRelations.label(name)
                                    + ", which a group in the backup does not have."
                                    + " Check that this is its stored name."));
        }
        compareIndices();
    }

    private void compareRelation(String name) {
        String subject = "The " + StoredRelations.label(name);
        boolean listed = stored.relations().containsKey(name);
        if (check.drops(name)) {
            report.add(
                    STEP,
                    subject + " is dropped, which deletes its data for good. First stop using it"
                            + (StoredRelations.isKind(name) ? ", and let its sent commands and requests finish" : "")
                            + (described ? "." : ". Then take a snapshot on every member."));
        } else if (!listed && !kinds.declares(name)) {
            report.add(STEP, SchemaCheck.undeclared(name));
        } else if (!listed && described) {
            report.add(SAFE, subject + " is new.");
            report.endsRollbackOnceUsed("the " + StoredRelations.label(name));
        } else if (check.differences().containsKey(name)) {
            String harmless = subject + " is removed or moved. It is empty in the backup, and must stay so until the"
                    + " deployment.";
            report.safeIfAlways(!StoredRelations.hasData(outline, name), harmless);
        } else if (described && declared.relations().containsKey(name)) {
            compareNumbers(
                    subject,
                    Objects.requireNonNull(stored.relations().get(name)).type(),
                    Objects.requireNonNull(declared.relations().get(name)).type());
        }
        StoredSchema.Part before = stored.relations().get(name);
        StoredSchema.Part now = declared.relations().get(name);
        if (described
                && before != null
                && now != null
                && (!before.type().equals(now.type()) || check.differences().containsKey(name))) {
            report.endsRollback(subject + " gets another type or kind, which the previous release would refuse. To"
                    + " keep a rollback possible, leave it as it is.");
        }
    }

    /** The scan reports the numbers in the backup that the new class cannot hold. */
    private void compareNumbers(String subject, String before, String after) {
        int from = BareNumbers.rankOf(before);
        int to = BareNumbers.rankOf(after);
        if (from < 0 || to < 0 || from == to) {
            return;
        }
        String change = subject + " changes from " + before + " to " + after;
        if (BareNumbers.holdsAll(BareNumbers.CLASSES.get(to), BareNumbers.CLASSES.get(from))) {
            report.add(SAFE, change + ", which holds every stored number.");
        } else {
            report.add(
                    STEP,
                    change
                            + ", which cannot hold every number."
                            + " First deploy a release that stores only numbers that fit.");
        }
    }

    private void compareIndices() {
        IndexStates states = IndexStates.read(outline);
        Map<String, String> before = described ? stored.indices() : states.maintained();
        Map<String, String> after = declared.indices();
        after.forEach((id, relation) -> {
            String problem = states.problems().get(id);
            if (problem != null && !states.maintained().containsKey(id)) {
                report.add(STEP, IndexSpec.mismatch(id, true));
            } else if (!relation.equals(before.get(id))
                    && (described || stored.relations().containsKey(relation))) {
                report.add(
                        SAFE,
                        "The index " + id + " is new. It is built once all members declare it, and refuses"
                                + " its readers until then.");
            }
        });
        try {
            if (!described) {
                kinds.requireDeclared(outline);
            }
            before.keySet().stream()
                    .filter(id -> !after.containsKey(id))
                    .forEach(id -> report.add(
                            SAFE,
                            "The index " + id + " is removed, and its entries are deleted."
                                    + (described
                                            ? ""
                                            : " If a fold has read it, first take a snapshot on every member.")));
        } catch (EntityRefused undeclared) {
            report.add(BREAKING, String.valueOf(undeclared.getMessage()));
        }
    }

    boolean isDescribed() {
        return described;
    }

    boolean declares(String relation) {
        return kinds.declares(relation);
    }

    /** Whether a timer goes with its kind. */
    boolean drops(ManagedState.Timer timer) {
        TimerKey key = TimerKey.of(timer.key());
        return key != null && (check.drops("/" + key.kind()) || stored.dropped().contains("/" + key.kind()));
    }

    /** Takes an entity or row, which is null if it cannot be read. */
    void addValue(byte[] key, @Nullable Object value) {
        if (value == null) {
            entries.skip(key);
            return;
        }
        entries.add(key, value);
        new CellLayout(kinds)
                .tryIndices(
                        key,
                        value,
                        version,
                        (id, why) -> report.count(
                                STEP,
                                "Some values would block the index " + id
                                        + ". Correct or delete them, or correct its function before you deploy it.",
                                why));
    }

    /** Takes any other cell. */
    void addCell(byte[] key) {
        entries.add(key, "");
    }

    /** Reports what the cells have shown. */
    void finish() {
        entries.mismatched().forEach(id -> report.add(described ? STEP : BREAKING, IndexSpec.mismatch(id, described)));
    }
}

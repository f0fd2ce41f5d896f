package io.murmuration.core.apply.schema;

import io.murmuration.core.apply.entities.EntityStore;
import io.murmuration.core.apply.entities.LengthDigest;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.feed.FeedRows;
import io.murmuration.core.apply.feed.FeedTable;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.MachineRpc.SchemaReport;
import io.murmuration.core.model.text.Remedy;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.Cells;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.FoldRules;
import io.murmuration.machine.internal.IndexEditCheck;
import io.murmuration.machine.internal.IndexStates;
import io.murmuration.machine.internal.IndexStates.Stale;
import io.murmuration.machine.internal.Kinds;
import io.murmuration.machine.internal.PendingUpgrade;
import io.murmuration.machine.internal.ReleaseDigests;
import io.murmuration.machine.internal.SchemaChange;
import io.murmuration.machine.internal.SchemaChange.Step;
import io.murmuration.machine.internal.SchemaCheck;
import io.murmuration.machine.internal.StoredRelations;
import io.murmuration.machine.internal.StoredSchema;
import io.murmuration.machine.internal.TypeHistory;
import io.murmuration.machine.spi.EntityRefused;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Follows the stored schema of one state of entities, and how this release differs from it. It reads the store only
 * after that schema or an index has changed, so a command costs nothing. Not thread-safe.
 */
public final class ReplicaSchema {
    private final StateMachine<?> machine;
    private final Codec codec;
    private final Kinds kinds;
    private final EntityStore store;

    /** What the sample and the scan have found. */
    private final Set<String> mismatched = new TreeSet<>();

    /** The log index at which entries of each index were last discarded. What was observed earlier is void. */
    private final Map<String, Long> resetAt = new HashMap<>();

    private long restoredAt;
    private long droppedAt;
    private int version;
    private boolean withFacts;
    private long changes;
    private @Nullable Comparison comparison;
    private @Nullable IndexStates indices;
    private @Nullable List<String> undeclaredData;
    private @Nullable ReleaseDigests digests;
    private int indicesLacked;

    private @Nullable IndexEditCheck editCheck;
    private @Nullable Long lengthDigest;
    private @Nullable FeedRows describedFeed;

    /** The relations that results have written under the present description. */
    private final Set<String> seen = new HashSet<>();

    /** What is kept of the two descriptions, whose types may be large. */
    private record Comparison(
            boolean stored,
            boolean current,
            @Nullable PendingUpgrade upgrade,
            TypeHistory.Standing types,
            Map<String, String> indices,
            Set<String> dropping,
            Set<String> dropped,
            Set<String> undescribed,
            boolean otherRelations,
            boolean otherFacts,
            @Nullable SchemaChange sampling) {}

    public ReplicaSchema(StateMachine<?> machine, Codec codec, EntityStore store) {
        this.machine = machine;
        this.codec = codec;
        this.kinds = Kinds.of(
                Objects.requireNonNull(EntityState.in(machine.initial())).schema());
        this.store = store;
    }

    /** A snapshot has replaced the state. */
    public void restored(long index, int machineVersion) {
        restoredAt = index;
        digests = null;
        lengthDigest = null;
        mismatched.clear();
        resetAt.clear();
        undeclaredData = null;
        activated(machineVersion);
    }

    /** Sets whether the feature level has {@link DeclaredSchema#FACTS}. */
    public void storesFacts(boolean stored) {
        if (stored != withFacts) {
            comparison = null;
            indices = null; // The leader then plans again.
        }
        withFacts = stored;
    }

    public void activated(int machineVersion) {
        version = machineVersion;
        comparison = null;
        indices = null;
    }

    /** The table after a change. It changes nothing. */
    public RowTable evaluate(SchemaChange change, long index) {
        return (RowTable)
                change.applyTo(store.table().under(FoldRules.LATEST.onReplica(mismatched)), kinds, index, version);
    }

    /** Makes the result of {@link #evaluate} the current table. */
    public void apply(SchemaChange change, RowTable after, long index) {
        Set<String> reset = new HashSet<>(indices().maintained().keySet());
        store.replace(digested(change, after, index).withoutWrite());
        lengthDigest = null;
        indices = null;
        digests = change.step() == Step.ANNOUNCE || change.step() == Step.REBUILD ? null : digests;
        reset.removeAll(indices().maintained().keySet());
        if (change.step() == Step.CLEAR && !indices().maintained().containsKey(change.target())) {
            reset.add(change.target());
        }
        reset.forEach(id -> resetAt.put(id, index));
        mismatched.removeAll(reset);
        if (change.step() == Step.DESCRIBE
                || change.step() == Step.DROP
                || change.step() == Step.ADOPT
                || change.isOfUpgrade()) {
            comparison = null;
        } else if (change.step() == Step.ERASE) {
            undeclaredData = null;
        }
        droppedAt = change.step() == Step.DROP ? index : droppedAt;
        changes++;
    }

    private RowTable digested(SchemaChange change, RowTable after, long index) {
        if (lengthDigest() != LengthDigest.NONE) {
            return LengthDigest.extended(after, index);
        }
        return change.step() == Step.DESCRIBE ? LengthDigest.begun(after, index) : after;
    }

    /** The state's {@link LengthDigest}. */
    public long lengthDigest() {
        if (lengthDigest == null) {
            lengthDigest = LengthDigest.of(store.table());
        }
        return lengthDigest;
    }

    /** Notes any index that the edits of a fold have marked. */
    public void written(List<RowTable.Edit> edits) {
        for (int at = 0; at < edits.size(); at++) {
            indices = IndexStates.isMark(edits.get(at).key()) ? null : indices;
        }
    }

    /** Returns true for the first value of each relation that another release writes, which may make it a refusal. */
    public boolean isFirstOfOtherRelease(byte[] key) {
        return !isCurrent() && seen.add(StoredRelations.nameOf(key));
    }

    /**
     * Compares the logged index entries of a result with this release's. Returns whether another index is mismatched.
     *
     * @param replaced returns the cell before the edit at a position
     */
    public boolean findsMismatch(List<RowTable.Edit> edits, IntFunction<Cells.Cell> replaced) {
        if (indices().maintained().isEmpty()) {
            return false;
        }
        int known = mismatched.size();
        editCheck().check(edits, replaced, store.table(), mismatched::add);
        indices = mismatched.size() > known ? null : indices;
        return indices == null;
    }

    /** Whether that comparison needs the value that the edit at a position replaces. */
    public boolean needsReplaced(List<RowTable.Edit> edits, int position) {
        return !indices().maintained().isEmpty() && editCheck().needsReplaced(edits, position);
    }

    private IndexEditCheck editCheck() {
        if (editCheck == null) {
            editCheck = new IndexEditCheck(kinds, store.table());
        }
        return editCheck;
    }

    /** The machine version that is active, but whose command has not been applied; otherwise null. */
    public @Nullable PendingUpgrade upgrade() {
        return comparison().upgrade();
    }

    /** The feed of the description, for a release that declares none or is not adopted. */
    public @Nullable FeedRows describedFeed() {
        return isStored() ? describedFeed : null;
    }

    private @Nullable FeedRows feedOf(String description) {
        return description.isEmpty() ? null : new FeedRows(new FeedTable(store), DeclaredSchema.limitsOf(description));
    }

    /** A check of the state at a log index has found these indices to differ from their rows. */
    public void found(List<String> ids, long index) {
        ids.stream().filter(id -> index >= resetAt(id)).forEach(mismatched::add);
        indices = null;
    }

    /** Why this release must not serve the state. */
    public List<String> refusals() {
        if (isStored()) {
            List<String> ofRelations = isCurrent() && dropped().isEmpty()
                    ? List.of()
                    : check().refusals(store.table(), !(machine.initial() instanceof EntityState<?>));
            return Stream.concat(ofRelations.stream(), editedMigrations().stream())
                    .toList();
        }
        try {
            kinds.requireDeclared(store.table());
            return List.of();
        } catch (EntityRefused undeclared) {
            return Stream.concat(
                            undeclaredData().stream().map(SchemaCheck::undeclared),
                            Stream.of(String.valueOf(undeclared.getMessage())))
                    .toList();
        }
    }

    /** An edited migration matters only if it runs for a stored value. */
    private List<String> editedMigrations() {
        StoredSchema stored = codec.migrationVersions().isEmpty() ? null : StoredSchema.read(store.table());
        return DeclaredSchema.editedMigrations(stored, codec).entrySet().stream()
                .filter(edit -> StoredValues.anyMatch(store.table(), edit.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The differences that explain why this release fails at an entry, although they concern no data before it. */
    public List<String> suspects(Predicate<String> relations) {
        SchemaCheck check = check();
        Map<String, String> differences = check.differences();
        differences.keySet().removeIf(relations.negate());
        List<String> all = new ArrayList<>(differences.values());
        check.stored().relations().keySet().stream()
                .filter(relations.and(check::drops))
                .forEach(name -> all.add("This release drops the " + StoredRelations.label(name)
                        + ", which commands in the log may still use."
                        + " Start the previous release, stop using it, run " + Remedy.command("snapshot")
                        + " on every member, and then deploy this one."));
        return all;
    }

    /** The change with which this release replaces the description. */
    public SchemaChange description() {
        return new SchemaChange(Step.DESCRIBE, "", check().next().text());
    }

    private SchemaCheck check() {
        StoredSchema declared = DeclaredSchema.of(machine, codec, version, withFacts);
        StoredSchema stored = Objects.requireNonNullElse(StoredSchema.read(store.table()), declared);
        return new SchemaCheck(stored, DeclaredSchema.retainingEventsOf(stored, declared), kinds);
    }

    private Comparison comparison() {
        if (comparison == null) {
            SchemaCheck check = check();
            boolean stored = StoredSchema.existsIn(store.table());
            Set<String> dropping = new TreeSet<>(check.stored().relations().keySet());
            kinds.dropping().stream()
                    .filter(name -> StoredRelations.hasData(store.table(), name))
                    .forEach(dropping::add);
            dropping.removeIf(
                    name -> !check.drops(name) || check.stored().dropped().contains(name));
            Set<String> undescribed = kinds.relations();
            undescribed.removeAll(check.stored().relations().keySet());
            seen.clear();
            describedFeed = feedOf(check.stored().feed());
            comparison = new Comparison(
                    stored,
                    stored && check.next().text().equals(check.stored().text()),
                    PendingUpgrade.in(store.table()),
                    check.stored().history().standingOf(check.declared().history(), codec.typeFingerprints()),
                    check.declared().indices(),
                    dropping,
                    check.stored().dropped(),
                    undescribed,
                    !kinds.relations().equals(check.stored().relations().keySet()),
                    DeclaredSchema.differInFacts(check.stored(), check.declared()),
                    stored && withFacts ? DeclaredSchema.sampling(check.stored(), codec) : null);
        }
        return comparison;
    }

    /** With a description, this is the same object until something of it changes. */
    public IndexStates indices() {
        if (indices == null || !isStored()) {
            indices = IndexStates.read(store.table());
            editCheck = null;
            Set<String> stale = indices.stale().keySet();
            indicesLacked = (int) indices.maintained().keySet().stream()
                    .filter(id -> !kinds.indexIds().contains(id) || stale.contains(id) || mismatched.contains(id))
                    .count();
        }
        return indices;
    }

    /** How many of the group's indices this release does not declare, or has wrong entries of. On the hot path. */
    public int indicesLacked() {
        return isStored() && !indices().maintained().isEmpty() ? indicesLacked : 0;
    }

    /** The indices in which a fold has missed the former entry of a row. On the hot path. */
    public List<String> markedBy(List<RowTable.Edit> edits) {
        for (int at = 0; at < edits.size(); at++) {
            if (IndexStates.isMark(edits.get(at).key())) {
                return edits.stream()
                        .map(RowTable.Edit::key)
                        .filter(IndexStates::isMark)
                        .map(IndexStates::markedBy)
                        .toList();
            }
        }
        return List.of();
    }

    /** The stored digests of releases. */
    public ReleaseDigests digests() {
        if (digests == null) {
            digests = ReleaseDigests.in(store.table());
        }
        return digests;
    }

    /** The declared indices that wait for their build to begin. */
    public List<String> unbuilt() {
        IndexStates known = indices();
        return comparison().indices().entrySet().stream()
                .filter(each -> !known.maintained().containsKey(each.getKey())
                        && !known.problems().containsKey(each.getKey()))
                .filter(each -> isStored() || StoredRelations.hasData(store.table(), each.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The indices whose entries are wrong on this replica for one cause. */
    public List<String> stale(Stale cause) {
        IndexStates known = indices();
        Map<String, Stale> all = new TreeMap<>(known.stale());
        mismatched.stream()
                .filter(known.maintained()::containsKey)
                .forEach(id -> all.putIfAbsent(id, Stale.MISMATCHED));
        all.values().removeIf(each -> each != cause);
        return List.copyOf(all.keySet());
    }

    public SchemaReport report(long applied, boolean asks, String digest) {
        return new SchemaReport(
                applied,
                asks,
                List.copyOf(kinds.indexIds()),
                List.copyOf(dropping()),
                stale(Stale.OUTDATED),
                stale(Stale.MISMATCHED),
                digest);
    }

    List<String> undeclaredData() {
        if (undeclaredData == null) {
            undeclaredData = StoredRelations.in(store.table()).stream()
                    .filter(name -> !kinds.declares(name))
                    .toList();
        }
        return undeclaredData;
    }

    /** The fields that this release could drop, so that it may not overwrite the values of their types. */
    public List<TypeHistory.Loss> unacceptedLosses() {
        return types().superseded().values().stream()
                .filter(loss -> !codec.mayDropFieldsOf(loss.id()))
                .toList();
    }

    /** Whether the state has the {@link DeclaredSchema#FACTS} of another release. */
    public boolean hasOtherFacts() {
        return comparison().otherFacts();
    }

    /** The change that records this release's {@link DeclaredSchema#SAMPLES}, or null if none is needed. */
    public @Nullable SchemaChange sampling() {
        return comparison().sampling();
    }

    /** Whether the state has a description. */
    public boolean isStored() {
        return comparison().stored();
    }

    /** Whether that is this release's. */
    public boolean isCurrent() {
        return comparison().current();
    }

    /** How this release's fingerprints differ from the stored ones. */
    public TypeHistory.Standing types() {
        return comparison().types();
    }

    /** The relations that this release asks to drop, and that are still there. */
    public Set<String> dropping() {
        return comparison().dropping();
    }

    /** The declared relations that the description lacks. */
    public Set<String> undescribed() {
        return comparison().undescribed();
    }

    /** Whether this release declares more or fewer relations than the description has. */
    public boolean hasOtherRelations() {
        return comparison().otherRelations();
    }

    public Set<String> dropped() {
        return comparison().dropped();
    }

    public Set<String> mismatched() {
        return mismatched;
    }

    /** The last index whose command may have used a relation that was dropped, or 0. */
    public long obsoleteUntil() {
        return Math.max(droppedAt, dropped().isEmpty() ? 0 : restoredAt);
    }

    public long resetAt(String id) {
        return resetAt.getOrDefault(id, restoredAt);
    }

    /** Counts the applied changes. */
    public long changes() {
        return changes;
    }

    public Kinds kinds() {
        return kinds;
    }
}

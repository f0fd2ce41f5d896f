package io.murmuration.core.apply;

import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.rows.RowInput;
import io.murmuration.core.apply.rows.RowOutput;
import io.murmuration.core.apply.rows.RowTimers;
import io.murmuration.core.apply.schema.DeclaredSchema;
import io.murmuration.core.apply.schema.ReplicaSchema;
import io.murmuration.core.apply.tables.ReplyLimits;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState;
import io.murmuration.machine.internal.CellKeys;
import io.murmuration.machine.internal.Cells;
import io.murmuration.machine.internal.Maintenance;
import io.murmuration.machine.internal.SchemaChange;
import io.murmuration.machine.internal.SchemaChange.Step;
import io.murmuration.machine.internal.StoredRelations;
import io.murmuration.machine.internal.StoredSchema;
import io.murmuration.machine.spi.EntityRefused;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntFunction;

/** Applies the entries that change the stored schema, and stops a release that would misread the state. */
public final class SchemaEntries {
    /** The timers that one step of erasing a kind cancels. Replay depends on it: never change it. */
    private static final int TIMERS_MAX = 256;

    private SchemaEntries() {}

    static void apply(SchemaChange change, AppliedState<?> state, PreparedEntry next) {
        long index = next.index();
        ReplicaSchema schema = state.schema();
        if (schema == null) {
            throw FoldFailed.misreads(
                    state.blueprint().group(),
                    index,
                    List.of("The group holds entities, but this machine has"
                            + " another kind of state. Give it another name."),
                    null);
        }
        boolean describes = change.step() == Step.DESCRIBE;
        RowTable table = Objects.requireNonNull(state.table());
        if (change.step() == Step.DROP || (describes && isFirstForData(table)) || withdrawsSamples(change, table)) {
            // Later releases are checked against the description in the snapshot.
            state.wantSnapshot();
        }
        schema.apply(change, schema.evaluate(change, index), index);
        state.refreshRules();
        if (describes) {
            state.managed().timers.cancel(Maintenance.INDEX.timer().key());
        } else if (change.step() == Step.UPGRADE && !change.detail().isEmpty()) {
            Encoded command = new RowInput(Base64.getDecoder().decode(change.detail())).encoded();
            state.managed()
                    .timers
                    .schedule(
                            ManagedState.Timer.VERSION + state.managed().version,
                            next.time().elapsedMillis(),
                            command);
        } else if (change.step() == Step.ERASE) {
            timersOf(change.target(), state).forEach(state.managed().timers::cancel);
        }
        if ((describes || change.step() == Step.DROP) && !state.defersSchemaCheck()) {
            requireReadable(state, index);
        }
    }

    /** After a rollback, they must not refuse a corrected release. */
    private static boolean withdrawsSamples(SchemaChange change, RowTable table) {
        return change.step() == Step.ADOPT
                && change.detail().startsWith(DeclaredSchema.SAMPLES)
                && DeclaredSchema.hasSamples(table);
    }

    private static boolean isFirstForData(RowTable table) {
        StoredSchema before = StoredSchema.read(table);
        return before == null ? table.size() > 0 : before.imported();
    }

    /** The keys of the next timers of a relation, which has some only if it is a kind. */
    public static List<String> timersOf(String relation, AppliedState<?> state) {
        List<String> keys = new ArrayList<>();
        if (StoredRelations.isKind(relation) && state.managed().timers instanceof RowTimers timers) {
            timers.scanPrefix(
                    relation + "/", Integer.MAX_VALUE, timer -> keys.add(timer.key()) && keys.size() < TIMERS_MAX);
        }
        return keys;
    }

    /** The name is the id of an index, with or without its machine version. */
    static Reply rebuild(String name, AppliedState<?> state, PreparedEntry next) {
        RowTable table = RowTable.of(state.state());
        StoredSchema stored = table == null ? null : StoredSchema.read(table);
        Set<String> known = stored == null ? Set.of() : stored.indices().keySet();
        List<String> ids = known.stream()
                .filter(id -> id.equals(name) || id.startsWith(name + "@"))
                .toList();
        ids.forEach(id -> apply(new SchemaChange(Step.DISCARD, id), state, next));
        return ids.isEmpty()
                ? new Reply.Declined(ReplyLimits.truncated("The leader's release has no index with this name. It has "
                        + (known.isEmpty() ? "none" : String.join(", ", known)) + "."))
                : Reply.Replied.VOID;
    }

    /** The change that leaves the command of a pending upgrade to a timer. */
    public static SchemaChange upgradeByTimer(Encoded command) {
        return new SchemaChange(
                Step.UPGRADE,
                "",
                Base64.getEncoder()
                        .encodeToString(new RowOutput().encoded(command).finish()));
    }

    /** Compares the values of a result that has just been applied with this release's tables and indices. */
    static void checkResult(Change change, IntFunction<Cells.Cell> replaced, AppliedState<?> state) {
        ReplicaSchema schema = Objects.requireNonNull(state.schema());
        for (int at = 0; at < change.edits().size(); at++) {
            RowTable.Edit edit = change.edits().get(at);
            if (edit.value() != null && edit.value().length > 0 && CellKeys.holdsValue(edit.key())) {
                if (!state.defersSchemaCheck() && schema.isFirstOfOtherRelease(edit.key())) {
                    requireReadable(state, change.meta().index());
                }
            }
        }
        if (schema.findsMismatch(change.edits(), replaced)) {
            state.refreshRules();
        }
    }

    static void requireReadable(AppliedState<?> state, long index) {
        ReplicaSchema schema = Objects.requireNonNull(state.schema());
        List<String> refusals = state.acceptsAnySchema() ? List.of() : schema.refusals();
        if (!refusals.isEmpty()) {
            StoredSchema stored = StoredSchema.read(Objects.requireNonNull(state.table()));
            if (stored != null
                    && (stored.imported() || stored.dropped().stream().anyMatch(schema.kinds()::declares))) {
                throw FoldFailed.misreadsWithoutRollback(state.blueprint().group(), index, refusals);
            }
            throw FoldFailed.misreads(state.blueprint().group(), index, refusals, null);
        }
    }

    /** Returns the failure of a committed entry or of a replay, or the difference of the schema that explains it. */
    static RuntimeException explained(RuntimeException failure, AppliedState<?> state, long index) {
        ReplicaSchema schema = state.schema();
        boolean unrelated = failure instanceof FoldFailed fold
                && fold.foldThrew()
                && (!(fold.getCause() instanceof EntityRefused) || fold.unreadableEntity() != null);
        // A command goes with its kind, but not with a table.
        boolean undecodable = failure instanceof FoldFailed fold && !fold.foldThrew();
        List<String> causes = new ArrayList<>(
                schema == null || unrelated
                        ? List.of()
                        : schema.suspects(name -> !undecodable || StoredRelations.isKind(name)));
        if (causes.isEmpty()) {
            return failure;
        }
        causes.add(
                failure instanceof FoldFailed fold
                        ? "This may explain another failure. " + fold.problem()
                        : "This may explain why a replay has other results, unless a fold has changed.");
        return FoldFailed.misreads(state.blueprint().group(), index, causes, failure);
    }
}

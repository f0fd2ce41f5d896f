package io.murmuration.machine;

import io.murmuration.machine.internal.CallTargets;
import io.murmuration.machine.internal.Calls;
import io.murmuration.machine.internal.Cells;
import io.murmuration.machine.internal.EntityRows;
import io.murmuration.machine.internal.EntityRows.OnRejection;
import io.murmuration.machine.internal.EntitySchema;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.EntityTable;
import io.murmuration.machine.internal.FoldRules;
import io.murmuration.machine.internal.HandledRejections;
import io.murmuration.machine.internal.Incarnations;
import io.murmuration.machine.internal.InvalidKeys;
import io.murmuration.machine.internal.Kind;
import io.murmuration.machine.internal.Kinds;
import io.murmuration.machine.internal.Maintenance;
import io.murmuration.machine.internal.Refusals;
import io.murmuration.machine.internal.Request;
import io.murmuration.machine.internal.Response;
import io.murmuration.machine.internal.TimerKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Applies the fold of one entity to the table. Replay depends on all of this, including the texts and timer keys. */
record EntityFold<E, C, R>(Rows.Fold<E, C, R> fold) implements Fold<Entities<E>, C, R>, CallTargets.Fold {
    @Override
    public Applied<Entities<E>, R> apply(Entities<E> entities, C command, Meta meta) {
        EntityState<E> state = (EntityState<E>) entities;
        String key = state.schema().keyOf(Objects.requireNonNull(command));
        if (key == null) {
            return FoldWarnings.refused(state, command, InvalidKeys.OF_ENTITY);
        }
        return applyCommand(
                state, Objects.requireNonNull(Kinds.of(state.schema()).ofCommand(command)), key, command, meta);
    }

    /** Applies a command, or an answer whose sender still exists. */
    Applied<Entities<E>, R> applyCommand(EntityState<E> state, Kind kind, String key, C command, Meta meta) {
        Step step = new Step(state, kind, key, command, meta, null);
        step.run(step.stored);
        return step.hasInvalidKey() ? step.refuse() : step.settle().store(null);
    }

    /** Applies a command that another fold has called. A rejection changes nothing. */
    @Override
    @SuppressWarnings("unchecked") // a fold only receives its own commands and entities
    public Applied<?, ?> call(EntityState<?> state, Kind kind, String key, Object command, Meta meta, Calls caller) {
        Step step = new Step((EntityState<E>) state, kind, key, (C) command, meta, caller);
        step.run(step.stored);
        if (step.hasHandledRejection()) {
            caller.handledByCalled();
        }
        Applied<?, ?> result;
        if (step.hasInvalidKey()) {
            result = step.refuse();
        } else {
            result = step.aborted != null ? rejectionIn(state, step.aborted) : step.store(null);
        }
        StateMachine.requireDeclaredRejection(CallTargets.typeOf(command), result.rejection());
        return result;
    }

    /**
     * Applies an answer whose sender, the incarnation {@code former}, has been deleted. Its fold receives the initial
     * entity, and can bring the sender back, unless a successor has the key.
     */
    Applied<Entities<E>, R> answerDeletedSender(
            EntityState<E> state, Kind kind, String key, String former, C answer, Meta meta) {
        Step step = new Step(state, kind, key, answer, meta, null);
        E successor = step.stored;
        if (successor != null) {
            step.rows.hideStored();
        }
        step.run(null);
        if (step.hasInvalidKey()) {
            return step.refuse();
        }
        return (successor == null || step.aborted != null ? step.settle() : step.spare(successor)).store(former);
    }

    /** One application of the fold: it reads the entity, runs the fold, and stores the result. */
    private final class Step {
        private final EntityState<E> state;
        private final Kind kind;
        private final String key;
        private final C command;
        private final Meta meta;
        private final boolean called;
        private final Kinds kinds;
        private final Cells.@Nullable Cell cell;
        private final EntityRows rows;
        private final EntityTable.Slot slot;
        private final @Nullable E stored;

        private @Nullable E before;
        private @Nullable Applied<E, R> folded;

        /** The rejection that undoes an atomic command, or null. */
        private @Nullable Applied<E, R> aborted;

        @SuppressWarnings("unchecked") // the table holds what the folds have returned
        Step(EntityState<E> state, Kind kind, String key, C command, Meta meta, @Nullable Calls caller) {
            this.state = state;
            this.kind = kind;
            this.key = key;
            this.command = command;
            this.meta = meta;
            this.called = caller != null;
            this.kinds = Kinds.of(state.schema());
            this.cell = kinds.arePlain() && !called ? null : kind.cell(state.table(), key);
            this.rows = new EntityRows(state, kind, key, meta, caller);
            if (cell != null && called) {
                rows.countRead(cell.stored().length);
            }
            this.slot = kind.slot(state.table(), key, cell);
            this.stored = (E) slot.entity();
        }

        /** Runs the fold on an entity, or on the initial one. */
        @SuppressWarnings({"unchecked", "ReferenceEquality"}) // a copy of an E; only that very object is shared
        void run(@Nullable E entity) {
            E given = entity != null ? entity : (E) state.table().copyOf(kind.initial());
            Applied<E, R> result = runFold(given, given == kind.initial() && entity == null, rows, command, meta);
            before = given;
            folded = result;
            aborted = !called && rows.calledCommands() == null ? null : rejectionOfAll(rows, result, command, key);
            if (!called && aborted != null && FoldRules.of(state.table()).unattended()) {
                String reason = aborted.reason();
                if (hasHandledRejection()) {
                    throw HandledRejections.refusal(FoldWarnings.nameOf(command), key, reason);
                } else if (result.reason() != null && asksToKeep()) {
                    throw HandledRejections.refusalOfOwn(FoldWarnings.nameOf(command), key, reason);
                }
            }
        }

        /** A changed entity alone does not count, because a fold may rely on its rejection to undo that. */
        private boolean asksToKeep() {
            return !result().actions().isEmpty()
                    || (rows.onRejection() == OnRejection.KEEP && (rows.hasPut() || rows.hasChanges()));
        }

        /** Whether the fold has accepted its command, although it or a called fold has read a rejection. */
        boolean hasHandledRejection() {
            Calls calls = rows.calledCommands();
            return calls != null && calls.isHandled() && result().reason() == null;
        }

        private Applied<E, R> result() {
            return Objects.requireNonNull(folded);
        }

        boolean hasInvalidKey() {
            return aborted != null ? InvalidKeys.isRefusal(aborted) : sendsToInvalidKey(state.schema(), result());
        }

        Applied<Entities<E>, R> refuse() {
            if (command instanceof Response<?, ?>) {
                throw Refusals.of(InvalidKeys.OF_RECEIVER); // keeps the answer pending
            }
            return FoldWarnings.refused(state, command, InvalidKeys.OF_RECEIVER);
        }

        /** Undoes what a rejection must not keep. */
        @SuppressWarnings("unchecked") // the table holds what the folds have returned
        Step settle() {
            if (aborted != null) {
                // The entity is stored as it was, which makes it the owner of the idempotency key and of any answer.
                rows.rollBackTo(state);
                folded = rejectionIn((E) Objects.requireNonNullElse(slot.entity(), kind.initial()), aborted);
            } else if (result().reason() != null && !keepsRows(rows)) {
                checkRollBack(rows, Objects.requireNonNull(before), result(), command, key);
                rows.rollBack();
            }
            return this;
        }

        /** Leaves the entity that now has a deleted sender's key as it is. */
        Step spare(E successor) {
            checkSparing(kind, rows, result(), command, key);
            folded = sparing(successor, rows, result());
            return this;
        }

        /** {@code former} is the incarnation of a deleted sender that this step may bring back, or null. */
        @SuppressWarnings("ReferenceEquality") // a table is immutable, so the same one has had no writes
        Applied<Entities<E>, R> store(@Nullable String former) {
            Applied<E, R> result = result();
            boolean staysAbsent =
                    stored == null && !rows.hasPut() && state.table().isUnchanged(kind.initial(), result.state());
            boolean deleted = result.actions().contains(new Action.Delete());
            E after = staysAbsent || deleted ? null : result.state();
            boolean tracked =
                    kind.sendsRequests() && FoldRules.of(state.table()).keepsWork();
            String sender =
                    former != null || (tracked && (stored != null || after != null)) ? former : Incarnations.ANY;
            List<Action> actions = result.actions().isEmpty()
                    ? List.of()
                    : scoped(result.actions(), key, sender, kind, kinds, rows, meta);
            if (deleted && rows.deleteAll()) {
                actions.add(Maintenance.SWEEP.timer());
            }
            if (tracked && stored != null && deleted) {
                rows.updateIncarnation(Incarnations.after(meta));
            } else if (tracked && command instanceof Response<?, ?>) {
                rows.updateIncarnation(stored == null && after != null ? former : null);
            }
            if (cell != null) {
                rows.reindexEntity(cell, after, meta.version());
            }
            EntityTable.Slot current = rows.table() == state.table() ? slot : kind.slot(rows.table(), key, cell);
            return finish(
                    state.with(current.with(after, meta.index())), rows, result, actions, called ? meta.step() : 0);
        }
    }

    private Applied<Entities<E>, R> finish(
            EntityState<E> written, EntityRows rows, Applied<E, R> result, List<Action> own, int step) {
        EntityState<E> state = written;
        if (step > 0) {
            Cells cells = (Cells) written.table();
            rows.settle(cells.writtenBytes());
            int effects = 0;
            for (Action action : own) {
                effects += action instanceof Action.Emit ? 1 : 0;
            }
            state = effects == 0 ? written : written.with(cells.endingCall(step, effects));
        }
        Calls calls = rows.calledCommands();
        return new Applied<>(
                state,
                result.reply(),
                result.reason(),
                result.rejection(),
                calls == null ? own : calls.followedBy(own));
    }

    /** The receiver would reject the command after this entity has changed, and its sender would not learn of that. */
    private static boolean sendsToInvalidKey(EntitySchema<?> schema, Applied<?, ?> result) {
        for (Action action : result.actions()) {
            if (action instanceof Action.Emit emit
                    && Kinds.of(schema).ofCommand(Request.unwrap(emit.effect())) != null
                    && schema.keyOf(emit.effect()) == null) {
                return true;
            }
        }
        return false;
    }

    /** For a fold that calls or is called: its own rejection, or else the first that it has ignored, or null. */
    private @Nullable Applied<E, R> rejectionOfAll(EntityRows rows, Applied<E, R> result, C command, String key) {
        Calls calls = rows.calledCommands();
        Applied<?, ?> ignored = calls == null || result.reason() != null ? null : calls.rejection();
        if (result.reason() == null && ignored == null) {
            return null;
        }
        if (rows.onRejection() == OnRejection.KEEP || (ignored != null && command instanceof Response<?, ?>)) {
            FoldWarnings.allDiscarded(rows.table(), command, key);
        } else if (calls != null
                && !calls.isTried()
                && (ignored != null || !result.actions().isEmpty())) {
            FoldWarnings.allDiscardedUnlessAnswered(rows.table(), command, key);
        }
        if (ignored == null) {
            return rejectionIn(result.state(), result);
        }
        Object value = ignored.rejection();
        Class<?> declared = value == null ? null : TypeArguments.of(CallTargets.typeOf(command), Rejects.class);
        return new Applied<>(
                result.state(),
                null,
                ignored.reason(),
                declared != null && declared.isInstance(value) ? value : null,
                List.of());
    }

    private <S> Applied<S, R> rejectionIn(S state, Applied<?, ?> rejected) {
        return new Applied<>(state, null, rejected.reason(), rejected.rejection(), List.of());
    }

    private void checkSparing(Kind kind, EntityRows rows, Applied<E, R> result, C command, String key) {
        if (leavesData(kind, rows, result)) {
            if (rows.calledCommands() != null) {
                // It keeps the answer pending. The calls alone could be the debit of a transfer without its credit.
                throw Refusals.of("The sender " + key + " was deleted, and another entity has its key, so the fold of"
                        + " its answer cannot store an entity, a row or a timer. A fold with calls is all or nothing."
                        + " Deploy one that stores nothing if it receives the initial entity, or discard the answer.");
            }
            FoldWarnings.successorProtected(rows.table(), command, key);
        }
    }

    private static boolean leavesData(Kind kind, EntityRows rows, Applied<?, ?> result) {
        return result.actions().stream().anyMatch(Action.Schedule.class::isInstance)
                || (!result.actions().contains(new Action.Delete())
                        && (rows.hasPut() || !rows.table().isUnchanged(kind.initial(), result.state())));
    }

    /** Keeps only calls, effects and events. The successor is stored as it was, which makes its key their owner. */
    private Applied<E, R> sparing(E successor, EntityRows hidden, Applied<E, R> result) {
        hidden.discardHidden();
        List<Action> outgoing = result.actions().stream()
                .filter(action -> action instanceof Action.Emit || action instanceof Action.Publish)
                .toList();
        return new Applied<>(successor, result.reply(), result.reason(), result.rejection(), outgoing);
    }

    private static boolean keepsRows(EntityRows rows) {
        return rows.onRejection() == OnRejection.KEEP
                && FoldRules.of(rows.table()).keepsWork();
    }

    /** Only a dry run warns, so that no replay repeats the warning. */
    private void checkRollBack(EntityRows rows, E before, Applied<E, R> result, C command, String key) {
        if (!rows.hasChanges()
                || !((Cells) rows.table()).isDryRun()
                || result.actions().contains(new Action.Delete())) {
            return;
        }
        if (rows.onRejection() == OnRejection.UNDECIDED
                && !(result.actions().isEmpty() && rows.table().isUnchanged(before, result.state()))) {
            FoldWarnings.rowsDiscarded(rows.table(), command, key);
        }
    }

    private Applied<E, R> runFold(E before, boolean shared, EntityRows rows, C command, Meta meta) {
        int hash = shared ? before.hashCode() : 0;
        Applied<E, R> result;
        try {
            result = fold.apply(before, rows, command, meta);
        } finally {
            rows.endFold();
        }
        Objects.requireNonNull(
                result, () -> "The fold for " + command.getClass().getSimpleName() + " returned null.");
        if (shared && hash != before.hashCode()) {
            throw new IllegalStateException("The fold for " + command.getClass().getSimpleName()
                    + " has modified the initial entity, which all keys share. Return a new entity instead.");
        }
        return result;
    }

    private static List<Action> scoped(
            List<Action> actions,
            String key,
            @Nullable String sender,
            Kind kind,
            Kinds kinds,
            EntityRows rows,
            Meta meta) {
        String prefix = TimerKey.prefix(kind.name(), key);
        List<Action> scoped = new ArrayList<>(actions.size());
        for (Action action : actions) {
            if (action instanceof Action.Schedule timer) {
                // In a sharded service, a timer fires in the shard that has scheduled it.
                Kind target = kinds.ofCommand(timer.command());
                if (target != null && !(target.equals(kind) && key.equals(kinds.apply(timer.command())))) {
                    throw new IllegalArgumentException("The timer " + timer.key() + " of entity " + key
                            + " has a command for another entity. Schedule one for this entity, and emit it from"
                            + " there.");
                }
                scoped.add(new Action.Schedule(prefix + timer.key(), timer.delay(), timer.command(), timer.at()));
            } else if (action instanceof Action.Cancel) {
                scoped.add(new Action.Cancel(prefix + action.key()));
            } else if (action instanceof Action.Emit emit && emit.effect() instanceof Request<?> asked) {
                var _ = kind.answerFold(asked.commandType());
                String queue = kinds.scoped(key, emit, rows.table()).key();
                Request<?> request = new Request<>(meta.id(scoped.size()), kind.name(), key, queue, asked.command());
                rows.await(request, sender);
                scoped.add(new Action.Emit(queue, request));
            } else if (action instanceof Action.Publish published) {
                kinds.partitions().requirePublishable(key, published.key(), rows.table());
                scoped.add(published.key().isEmpty() ? new Action.Publish(key, published.event()) : published);
            } else if (action instanceof Action.Emit emit) {
                scoped.add(kinds.scoped(key, emit, rows.table()));
            }
        }
        return scoped;
    }
}

package io.murmuration.core.apply;

import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Members;
import io.murmuration.machine.internal.InvalidKeys;
import io.murmuration.machine.internal.Maintenance;
import io.murmuration.machine.internal.PendingUpgrade;
import io.murmuration.machine.internal.Refusals;
import io.murmuration.machine.spi.EntityRefused;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Applies a new configuration, which may activate a feature level or a machine version. Such an entry has no dry run
 * and cannot be refused, so work that needs admission is left to a timer.
 */
final class Activation {
    private Activation() {}

    /** The version never falls, although the configuration of a restored group starts again at 0. */
    static void apply(AppliedState<?> state, PreparedEntry next, Members members) {
        Blueprint<?> blueprint = state.blueprint();
        ManagedTables managed = state.managed();
        ReplayRules rules = new ReplayRules(members.featureLevel());
        if (rules.storesSchema() && state.schema() != null && blueprint.stored()) {
            applyWithoutFold(state, next, members);
            return;
        }
        int from = managed.version;
        Change migration = null;
        if (members.machineVersion() > from) {
            Encoded upgrade = MachineVersions.upgrade(
                    blueprint.group(),
                    next.index(),
                    blueprint.machine(),
                    blueprint.codec(),
                    from,
                    members.machineVersion());
            managed.version = members.machineVersion();
            state.history().version(managed.version);
            if (state.schema() != null) {
                state.schema().activated(managed.version);
            }
            migration = upgrade == null ? null : migration(state, next, upgrade, rules);
        }
        // The reply is not hashed, so a later release may add an upgrade command that does nothing for this version.
        state.outcomes().add(next, OutcomeChain.Kind.MEMBERS, 0);
        if (migration != null) {
            ResultTracker results = state.results();
            if (results != null) {
                results.upgraded(next.index(), migration.fold().result());
            }
            state.install(next, migration);
            state.perform(migration);
        }
        boolean activates = managed.version > from || !state.rules().storesRows();
        if (activates && rules.storesRows() && Maintenance.changesIndices(state.state(), managed.version)) {
            managed.timers.schedule(
                    Maintenance.INDEX.timer().key(),
                    next.time().elapsedMillis(),
                    blueprint.codec().encode(Maintenance.INDEX));
        }
        state.configure(members);
    }

    /** Leaves the command of a machine version, and its indices, to the leader's next entries. */
    private static void applyWithoutFold(AppliedState<?> state, PreparedEntry next, Members members) {
        ManagedTables managed = state.managed();
        if (members.machineVersion() > managed.version) {
            MachineVersions.requireImplemented(
                    state.blueprint().group(),
                    next.index(),
                    state.blueprint().machine().options(),
                    members.machineVersion());
            state.replaceTable((RowTable)
                    PendingUpgrade.begun(Objects.requireNonNull(state.table()), managed.version, next.index()));
            managed.version = members.machineVersion();
            state.history().version(managed.version);
            Objects.requireNonNull(state.schema()).activated(managed.version);
        }
        state.outcomes().add(next, OutcomeChain.Kind.MEMBERS, 0);
        state.configure(members);
    }

    /** Every shard of a service gets the migration, but only one has its entity. */
    private static @Nullable Change migration(
            AppliedState<?> state, PreparedEntry next, Encoded upgrade, ReplayRules rules) {
        try {
            Change change =
                    state.evaluator().evaluate(next, upgrade, state.foldRules().withoutRows());
            if (!needsAdmission(change, rules)) {
                return change;
            }
        } catch (FoldFailed failure) {
            if (failure.getCause() instanceof EntityRefused refused && refused.isElsewhere()) {
                return null;
            }
            if (!Refusals.isOfInput(failure.getCause())) {
                throw failure;
            }
        }
        ManagedTables managed = state.managed();
        managed.timers.schedule(
                ManagedState.Timer.VERSION + managed.version, next.time().elapsedMillis(), upgrade);
        return null;
    }

    /** The leader sets such a migration aside, and reports it. */
    private static boolean needsAdmission(Change change, ReplayRules rules) {
        return (rules.keepsWork() && InvalidKeys.isRefusal(change.fold().result()))
                || LegacyEntries.publishesTooEarly(change, rules);
    }
}

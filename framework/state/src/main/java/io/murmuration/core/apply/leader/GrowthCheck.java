package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.Change;
import io.murmuration.core.apply.HeapData;
import io.murmuration.core.apply.HeapQuota;
import io.murmuration.core.apply.ManagedTables;
import io.murmuration.core.apply.PreparedEntry;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.tables.Timers;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.machine.Action;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.internal.CellKeys;
import io.murmuration.machine.internal.Maintenance;
import io.murmuration.machine.spi.Relayed;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a command in the leader's dry run if it adds {@link HeapData} for which the node has no room. The log holds
 * that decision, so no replica's memory affects a result. Not thread-safe.
 */
public final class GrowthCheck {

    /** How the reason for a refusal begins. */
    public static final String REFUSAL =
            "The command was not applied, because the leader has no memory for what it adds. ";

    private static final long DUPLICATED_BYTES_MIN = 64 << 10;

    private static final long SET_ASIDE_BYTES_MAX = 64 << 20;

    /** In the heap, work that is set aside may take this fraction of the replica's share. */
    private static final int SET_ASIDE_PARTS = 8;

    private final HeapQuota room;
    private final boolean keysYield;

    /** What dry runs have written. The applied state may hold its own copy of that. */
    private long duplicatedBytes;

    GrowthCheck(HeapQuota room, MachineOptions options) {
        this.keysYield = HeapData.keysYield(options);
        this.room = room;
    }

    HeapQuota room() {
        return room;
    }

    /** Whether dry runs should start from the applied state again, to share its objects. */
    boolean needsFreshCopy(AppliedState<?> applied) {
        return duplicatedBytes > Math.max(DUPLICATED_BYTES_MIN, HeapData.of(applied) / 8) && room.isScarce();
    }

    /** Checks a command from a caller or another shard, and counts what it adds if there is room. */
    @Nullable
    Refusal checkCommand(AppliedState<?> before, @Nullable KeyedCommand keyed, Change change) {
        List<ManagedTables.Prepared> actions = change.actions();
        RowTable table = change.fold().table();
        long growth = HeapData.of(table) - HeapData.of(before.table());
        long written = 0;
        if (HeapData.holdsItems(before)) {
            // Events replace older ones, which only the table of the dry runs keeps alive.
            written = addedBy(actions, false);
            duplicatedBytes += table == null ? 0 : addedBy(actions, true);
            growth += written - removedBy(actions, null, before.managed());
            // A key must not keep its command from freeing memory.
            long keys = growth < 0 ? 0 : keyBytes(keyed);
            written += keys;
            // At the limit of the retention, a new key replaces the oldest.
            growth += !keysYield && before.managed().keys.hasRoom(keys, Long.MAX_VALUE) ? keys : 0;
        }
        // Only its delivery frees a sent command, so it has a reserve beyond the limit.
        boolean exempt = change.fold().command() instanceof Relayed<?> && !room.isOverfull();
        String why = !exempt && growth > 0 ? room.growTo(HeapData.of(before) + growth) : null;
        if (why != null) {
            return new Refusal(FailureCause.NO_MEMORY, REFUSAL + why);
        }
        duplicatedBytes += written + editedBytes(change);
        return null;
    }

    /**
     * Like {@link #checkCommand}, for a timer or the result of an effect, which includes a command sent within the
     * group. They may use the reserve of sent commands, but the build of an index may not.
     */
    @Nullable
    Refusal checkWork(AppliedState<?> before, PreparedEntry next, Change change) {
        long growth = HeapData.of(change.fold().table()) - HeapData.of(before.table());
        boolean addsRows = growth > 0
                && change.edits().stream().anyMatch(edit -> CellKeys.isBelowEntity(edit.key()) && edit.bytes() > 0);
        long written = HeapData.holdsItems(before) ? addedBy(change.actions(), false) : 0;
        boolean builds = change.fold().command() == Maintenance.INDEX;
        String why = null;
        if (builds || room.isOverfull()) {
            if (!addsRows) {
                growth += written - freedBy(next, change, before.managed());
            }
            why = growth <= 0 ? null : room.growTo(HeapData.of(before) + growth);
        }
        if (why != null) {
            return new Refusal(FailureCause.NO_MEMORY, REFUSAL + why)
                    .awaiting(builds ? "memory for an index" : "memory");
        }
        duplicatedBytes += written + editedBytes(change);
        return null;
    }

    /** Returns why there is no room for the table after a step of an index's build, or null. */
    @Nullable
    String checkBuild(AppliedState<?> before, RowTable after) {
        long growth = HeapData.of(after) - HeapData.of(before.table());
        if (growth > 0 && room.isNearlyFull()) {
            return "The rest of the budget is kept for commands. Raise the heap, keep the entities on disk, or"
                    + " remove the index.";
        }
        String why = growth > 0 ? room.growTo(HeapData.of(before) + growth) : null;
        duplicatedBytes += why == null ? Math.max(0, growth) : 0;
        return why;
    }

    /** A program may throw on purpose, so what is set aside for that must not crowd out other data. */
    boolean maySetAside(AppliedState<?> state) {
        Timers timers = state.managed().timers;
        long bytesMax = setAsideBytesMax(state);
        // The count alone may decide, which saves reading the rows.
        return HeapData.ofItems(timers.setAsideCount(), 0) <= bytesMax
                && HeapData.ofItems(timers.setAsideCount(), timers.setAsideBytes()) <= bytesMax;
    }

    /**
     * What is left of another half of that room, which is for the partitions that have not filled it. Timers can exceed
     * any room, so a quarter of what they have not {@code taken} always remains. It is no more, because each leader
     * counts that from zero.
     */
    long setAsideReserve(AppliedState<?> state, long taken) {
        Timers timers = state.managed().timers;
        long reserve = setAsideBytesMax(state) / 2;
        return Math.max(
                3 * reserve - HeapData.ofItems(timers.setAsideCount(), timers.setAsideBytes()), (reserve - taken) / 4);
    }

    private long setAsideBytesMax(AppliedState<?> state) {
        return HeapData.holdsItems(state)
                ? Math.min(SET_ASIDE_BYTES_MAX, room.share() / SET_ASIDE_PARTS)
                : SET_ASIDE_BYTES_MAX;
    }

    private static long keyBytes(@Nullable KeyedCommand keyed) {
        return keyed == null
                ? 0
                : keyed.retained().stream()
                        .mapToLong(key -> HeapData.ofItem(key, null))
                        .sum();
    }

    private static long addedBy(List<ManagedTables.Prepared> actions, boolean events) {
        long bytes = 0;
        for (ManagedTables.Prepared each : actions) {
            bytes += each.value() == null || events != (each.action() instanceof Action.Publish)
                    ? 0
                    : HeapData.ofItem(each.action().key(), each.value());
        }
        return bytes;
    }

    private static long editedBytes(Change change) {
        RowTable table = change.fold().table();
        long bytes = 0;
        for (int at = 0;
                table != null && table.backing() == null && at < change.edits().size();
                at++) {
            bytes += change.edits().get(at).bytes();
        }
        return bytes;
    }

    /** The timer or effect that an entry consumes, and the other timers that it removes. */
    private static long freedBy(PreparedEntry next, Change change, ManagedTables managed) {
        ManagedState.Timer timer = next.timer();
        ManagedState.Effect effect = next.effect();
        return removedBy(change.actions(), timer == null ? null : timer.key(), managed)
                + (timer == null ? 0 : HeapData.ofItem(timer.key(), timer.command()))
                + (effect == null ? 0 : HeapData.ofItem(effect.key(), effect.value()));
    }

    /** The timers that are cancelled or replaced. */
    private static long removedBy(
            List<ManagedTables.Prepared> actions, @Nullable String except, ManagedTables managed) {
        return actions.isEmpty()
                ? 0
                : actions.stream()
                        .filter(each ->
                                each.action() instanceof Action.Schedule || each.action() instanceof Action.Cancel)
                        .map(each -> each.action().key())
                        .filter(key -> !key.equals(except))
                        .distinct()
                        .map(managed.timers::get)
                        .filter(Objects::nonNull)
                        .mapToLong(timer -> HeapData.ofItem(timer.key(), timer.command()))
                        .sum();
    }
}

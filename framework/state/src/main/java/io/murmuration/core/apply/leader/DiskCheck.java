package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.Change;
import io.murmuration.core.apply.ManagedTables;
import io.murmuration.core.apply.PreparedEntry;
import io.murmuration.core.apply.StateSize;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.model.DiskLevel;
import io.murmuration.core.model.DiskShortage;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.table.Row;
import io.murmuration.machine.Action;
import io.murmuration.machine.internal.Maintenance;
import io.murmuration.machine.spi.Relayed;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a command in the leader's dry run if it adds data while the group is short of disk space. A command that
 * frees data passes with its key, events and effects, unless it mostly overwrites. Not thread-safe.
 */
public final class DiskCheck {

    /** How the reason for a refusal begins. */
    public static final String REFUSAL =
            "The command was not applied, because the group has no disk space for what it adds. ";

    /** What a deletion may write beyond what it frees, such as the entity of a deleted row. */
    private static final long REWRITE_BYTES_MAX = 4 << 10;

    /** About what a refusal takes in the log, so refusing a smaller command saves nothing. */
    private static final long REFUSAL_BYTES = 512;

    /** A placement map must stay writable, so that shards can move off a full node. */
    private static final String PLACEMENT = "io.murmuration.sharding.placement.";

    private final AppliedState<?> state;
    private DiskShortage shortage = DiskShortage.NONE;
    private long bytesBefore;

    /** The plain state that the last fold has returned, if it was measured. */
    private @Nullable Object measured;

    private long measuredBytes;

    /** The state is the speculative one, before each change. */
    DiskCheck(AppliedState<?> state) {
        this.state = state;
    }

    void limit(DiskShortage current) {
        shortage = current;
    }

    boolean isShort() {
        return shortage.limitsGrowth();
    }

    String remedy() {
        return "Delete data, or free or enlarge the data volume of " + String.join(", ", shortage.nodes()) + ".";
    }

    /** Measures a plain state, which the fold may modify in place. */
    @SuppressWarnings("ReferenceEquality") // no fold has run since that object was measured
    void beforeFold() {
        if (isShort()) {
            bytesBefore = state.state() == measured ? measuredBytes : sizeOf(state.state());
        }
        measured = null;
    }

    private long sizeOf(@Nullable Object plain) {
        return plain == null
                        || state.blueprint().machine().options().entities()
                        || plain.getClass().getName().startsWith(PLACEMENT)
                ? 0
                : StateSize.of(plain).bytes();
    }

    @Nullable
    Refusal check(PreparedEntry next, Change change) {
        return isShort() && refuses(next, change)
                ? new Refusal(FailureCause.NO_DISK_SPACE, REFUSAL + remedy()).awaiting("disk space")
                : null;
    }

    private boolean refuses(PreparedEntry next, Change change) {
        boolean exhausted = shortage.level() == DiskLevel.EXHAUSTED;
        boolean hasCaller =
                next.payload() instanceof Payload.Proposed && !(change.fold().command() instanceof Relayed<?>);
        // Accepted work may use the reserve.
        if (!hasCaller && !exhausted) {
            return false;
        }
        long values = valueGrowth(change);
        if (values < 0 || (values == 0 && deletesRows(change))) {
            return exhausted && writtenBytes(change) > REWRITE_BYTES_MAX - values && !deletesRows(change);
        }
        // Work may leave a timer in its own place, even a somewhat larger one.
        long allowance = hasCaller || values > 0 ? 0 : 2L * change.command().size();
        long growth = values + timerGrowth(change);
        boolean crowdsLog = hasCaller && shortage.logFull() && change.command().size() > REFUSAL_BYTES;
        if (growth > allowance || (crowdsLog && growth == 0)) {
            return true;
        }
        // These leave by themselves, so they too may use the reserve.
        boolean addsTransient = has(change, Action.Publish.class)
                || (hasCaller && (next.keyed() != null || has(change, Action.Emit.class)));
        return exhausted && growth >= 0 && (addsTransient || writtenBytes(change) > 0);
    }

    /** On any member with entities on disk, the old version keeps its space until a compaction. */
    private static long writtenBytes(Change change) {
        return change.fold().table() == null
                ? 0
                : change.valueEdits()
                        .mapToLong(edit -> Objects.requireNonNull(edit.value()).length)
                        .sum();
    }

    /** Leaves out indices and the framework's bookkeeping, which a deletion may enlarge. */
    private long valueGrowth(Change change) {
        if (change.fold().table() != null) {
            return change.valueEdits().mapToLong(DiskCheck::growthOf).sum();
        }
        measured = change.state();
        measuredBytes = sizeOf(measured);
        return measuredBytes - bytesBefore;
    }

    private static long growthOf(RowTable.Edit edit) {
        return (long) Row.size(edit.key(), Objects.requireNonNull(edit.value()))
                - Row.size(edit.key(), edit.lengthBefore());
    }

    private static boolean deletesRows(Change change) {
        return change.actions().stream().anyMatch(each -> each.action().equals(Maintenance.SWEEP.timer()));
    }

    private long timerGrowth(Change change) {
        long bytes = 0;
        Set<String> seen = new HashSet<>();
        for (ManagedTables.Prepared each : change.actions()) {
            if (each.action() instanceof Action.Schedule || each.action() instanceof Action.Cancel) {
                String key = each.action().key();
                ManagedState.Timer replaced =
                        seen.add(key) ? state.managed().timers.get(key) : null;
                bytes += each.value() == null ? 0 : each.value().size();
                bytes -= replaced == null ? 0 : replaced.command().size();
            }
        }
        return bytes;
    }

    private static boolean has(Change change, Class<? extends Action> kind) {
        return change.actions().stream().anyMatch(each -> kind.isInstance(each.action()));
    }
}

package io.murmuration.core.apply;

import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.feed.FeedRows;
import io.murmuration.core.apply.rows.RowKeys;
import io.murmuration.core.apply.schema.ReplicaSchema;
import io.murmuration.core.apply.tables.IdempotencyKeys;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.admin.Holders;
import io.murmuration.machine.internal.CellKeys;
import io.murmuration.machine.internal.Cells;
import io.murmuration.machine.internal.Maintenance;
import io.murmuration.machine.internal.StoredRelations;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Removes from a state what has expired or was deleted, for a purge, and says what remains. Not thread-safe. */
public final class Expiry {
    /** How many entries' worth of expired keys one entry of a purge deletes. Replay depends on it: never change it. */
    private static final int KEY_BATCHES = 128;

    /**
     * Several steps of log time, so that no single outage or clock jump takes the reply of a caller that still waits.
     */
    private static final long REPLY_MILLIS = 3 * LogTime.STEP_MILLIS_MAX;

    private final AppliedState<?> state;
    private long agesUntilMillis = -1;

    Expiry(AppliedState<?> state) {
        this.state = state;
    }

    /** Applies an entry of a purge. */
    Reply purge(LogTime now) {
        state.sessions().eraseRepliesIdleFor(REPLY_MILLIS);
        IdempotencyKeys keys = state.managed().keys;
        for (int batch = 0; batch < KEY_BATCHES && keys instanceof RowKeys rows; batch++) {
            rows.deleteDropped();
        }
        long keyMillis = keys.count() == 0 ? -1 : Math.min(keys.retention().millis(), Long.MAX_VALUE / 2);
        agesUntilMillis =
                now.elapsedMillis() + Math.max(keyMillis, state.sessions().repliesWithData() == 0 ? -1 : REPLY_MILLIS);
        return Reply.Replied.VOID;
    }

    /**
     * Whether log time must pass even without commands, so that the keys and replies which a purge has named do expire.
     */
    public boolean needsTime() {
        return state.time().elapsedMillis() <= agesUntilMillis;
    }

    /** Returns a test that says which deletions from before this call are still going on, or null once none is. */
    public Supplier<@Nullable String> unfinished() {
        long began = state.time().elapsedMillis();
        byte[][] garbage = {CellKeys.firstGarbage()};
        return () -> {
            RowTable table = RowTable.of(state.state());
            // A cell that appears before this position is from a later deletion.
            Cells.Cell next =
                    table == null ? null : table.scan(garbage[0], CellKeys.endOfGarbage(), false, any -> false);
            if (next != null) {
                garbage[0] = next.key();
                return "It deletes the rows of deleted entities.";
            }
            if (table != null
                    && state.managed().timers.get(Maintenance.INDEX.timer().key()) != null) {
                return "It builds or drops an index.";
            }
            ReplicaSchema schema = state.schema();
            if (table != null
                    && schema != null
                    && (!schema.indices().stale().isEmpty()
                            || schema.dropped().stream().anyMatch(name -> StoredRelations.hasCells(table, name)))) {
                return "It deletes a former index, table or kind.";
            }
            return hasExpiredAt(began) ? "It deletes expired events and idempotency keys." : null;
        };
    }

    private boolean hasExpiredAt(long elapsedMillis) {
        ManagedState.Key oldest = oldestKey();
        FeedRows feed = state.storedFeed();
        return (oldest != null
                        && elapsedMillis - oldest.elapsedMillis()
                                > state.managed().keys.retention().millis())
                || (feed != null && feed.isOverdue(elapsedMillis));
    }

    private ManagedState.@Nullable Key oldestKey() {
        IdempotencyKeys keys = state.managed().keys;
        return keys instanceof RowKeys rows ? rows.oldestStored() : keys.oldest();
    }

    /** Counts what may still quote deleted data. */
    public Holders holders() {
        long now = state.time().elapsedMillis();
        ManagedTables managed = state.managed();
        FeedRows feed = state.storedFeed();
        ManagedState.Key oldest = oldestKey();
        return new Holders(
                feed == null ? 0 : feed.count(),
                feed == null ? 0 : feed.view("", true, now).ageMillis(),
                managed.keys.count(),
                oldest == null ? 0 : now - oldest.elapsedMillis(),
                state.sessions().repliesWithData(),
                managed.timers.count(),
                managed.effects.count() + managed.outcomes.unusedCount(),
                false);
    }
}

package io.murmuration.actor.driver;

import io.murmuration.actor.LogMessage;
import io.murmuration.actor.memory.EvictionShares;
import io.murmuration.actor.memory.MemoryPool;
import io.murmuration.actor.memory.MemoryUse;
import io.murmuration.actor.memory.MemoryView;
import io.murmuration.actor.memory.NodeMemory;
import io.murmuration.actor.memory.ResultClaims;
import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.Blueprint;
import io.murmuration.core.apply.Effect;
import io.murmuration.core.apply.HeapData;
import io.murmuration.core.apply.HeapQuota;
import io.murmuration.core.apply.KeptChanges;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.entities.TableMemory;
import io.murmuration.core.apply.feed.FeedRows;
import io.murmuration.core.apply.rows.RowKeys;
import io.murmuration.core.model.table.TableFailed;
import io.murmuration.machine.MachineOptions;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Counts what a {@link Machine} holds against its node's budget, and keeps it within its shares. Not thread-safe. */
final class MachineMemory implements HeapQuota {

    /** The part of the heap that a replica leaves to the others, by stopping. */
    private static final int SPARE_PERCENT = 10;

    /** Beyond its limit, the data grows by this fraction of it between two measurements of the heap. */
    private static final int MEASUREMENTS = 32;

    /** A group with less than this fraction of its share may always grow, so that large ones do not block it. */
    private static final int RESERVED = 16;

    private final Machine<?> core;
    private final ReplicaHost host;
    private final NodeMemory node;
    private final EvictionShares.Part watches;
    private final EvictionShares.Part replies;
    private final EvictionShares.@Nullable Part table;
    private final MemoryPool pool;
    private final MemoryPool.Account data;
    private final ResultClaims results;
    private final boolean alwaysDryRuns;
    private boolean shortOfMemory;
    private long measuredBytes;

    MachineMemory(Machine<?> core, EvictionShares budget, ReplicaHost host, Runnable wake) {
        MachineOptions options = core.blueprint().machine().options();
        this.core = core;
        this.host = host;
        this.node = budget.node();
        this.watches = budget.join(MemoryUse.WATCHES, wake);
        this.replies = budget.join(MemoryUse.REPLIES, wake);
        this.table = Blueprint.hasTable(options) ? budget.join(MemoryUse.TABLES, wake) : null;
        this.pool = node.pool(MemoryUse.DATA);
        this.data = pool.open();
        this.results = new ResultClaims(node);
        this.alwaysDryRuns = options.needsDryRun();
        this.measuredBytes = HeapData.of(core.appliedState());
    }

    /**
     * Called after each message. Returns the Machine's effects.
     *
     * @param latest the state after the leader's last dry run, or else the applied one
     * @throws TableFailed if the data has outgrown the heap
     */
    List<Effect> adjust(AppliedState<?> latest) {
        if (watches.adjust(core.watches().bytes()) != EvictionShares.UNCHANGED) {
            core.watches().keep(watches.share());
            watches.count(core.watches().bytes());
        }
        replies.adjust(core.sessions().replyBytes());
        if (core.sessions().replyBytes() > replies.share()) {
            core.appliedState().evictReplies(replies.share() / 4 * 3);
            replies.count(core.sessions().replyBytes());
        }
        FeedRows feed = core.appliedState().storedFeed();
        if (feed != null) {
            feed.limitHeap(FeedRows.heapBytesOf(pool.share()));
        }
        countData(latest);
        results.retain(core.appliedState().applied().index(), latest.applied().index());
        RowTable rows = table == null ? null : core.appliedState().table();
        if (table == null || rows == null || rows.backing() == null) {
            return List.of();
        }
        TableMemory share = TableMemory.ofTable(rows);
        KeptChanges kept = core.appliedState().kept();
        long keys =
                cachedKeyBytes(core.appliedState()) + (latest.equals(core.appliedState()) ? 0 : cachedKeyBytes(latest));
        boolean scarce = table.adjust(rows.heapBytes() + kept.bytes() + keys) != EvictionShares.UNCHANGED;
        List<Effect> effects = share.takeRecall() || scarce ? core.shrinkTable() : List.of();
        RowTable left = Objects.requireNonNull(core.appliedState().table());
        share.holds(left.heapBytes(), left.changesBytes(), kept.bytesWithRows());
        return effects;
    }

    private static long cachedKeyBytes(AppliedState<?> state) {
        return state.managed().keys instanceof RowKeys keys ? keys.cachedBytes() : 0;
    }

    private void countData(AppliedState<?> latest) {
        long applied = HeapData.of(core.appliedState());
        data.set(Math.max(applied, HeapData.of(latest)) + core.sessions().overheadBytes());
        if (!pool.isFull() || isSmall(applied)) {
            // Dry runs end somewhat below the limit, because each beginning copies the state.
            requireDryRuns(shortOfMemory && pool.held() > pool.limit() - pool.limit() / MEASUREMENTS);
            return;
        }
        requireDryRuns(true);
        // A follower cannot refuse what a leader with a larger heap has accepted.
        if (applied > measuredBytes + pool.share() / MEASUREMENTS && data.bytes() >= pool.share()) {
            measuredBytes = applied;
            if (!node.heap().fits(0, SPARE_PERCENT)) {
                throw TableFailed.heapFull();
            }
        }
    }

    private void requireDryRuns(boolean required) {
        if (required != shortOfMemory && !alwaysDryRuns) {
            shortOfMemory = required;
            host.toLog(new LogMessage.RequireDryRuns(required));
        }
    }

    private boolean isSmall(long bytes) {
        return bytes <= pool.share() / RESERVED;
    }

    @Override
    public @Nullable String growTo(long bytes) {
        if (pool.isFull() && !isSmall(bytes)) {
            return pool.refuse();
        }
        data.set(Math.max(data.bytes(), bytes + core.sessions().overheadBytes()));
        return null;
    }

    @Override
    public boolean claimResult(long index, long bytes) {
        return results.claim(index, bytes);
    }

    @Override
    public void releaseResult(long index) {
        results.release(index);
    }

    @Override
    public boolean isOverfull() {
        return pool.held() - pool.limit() > pool.limit() / 4;
    }

    @Override
    public boolean isScarce() {
        return pool.held() > pool.limit() / 2;
    }

    @Override
    public boolean fits(long bytes) {
        return node.heap().fits(bytes, SPARE_PERCENT);
    }

    @Override
    public long free() {
        return pool.limit() / 8 * 7 - pool.held();
    }

    @Override
    public long share() {
        return pool.share();
    }

    MemoryView view() {
        TableMemory tables = TableMemory.ofTable(core.appliedState().table());
        return node.view(tables.waits(TableMemory.Use.CHANGES) || tables.waits(TableMemory.Use.DRY_RUNS));
    }

    void leave() {
        results.clear();
        watches.leave();
        replies.leave();
        if (table != null) {
            table.leave();
        }
        data.set(0);
        data.close();
    }
}

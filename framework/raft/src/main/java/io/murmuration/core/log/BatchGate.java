package io.murmuration.core.log;

import io.murmuration.core.model.DiskShortage;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.flow.Pipeline;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the leader's next batch may leave its queue, and how large it may be. No other class holds queued
 * commands back. It lasts for one term. On the hot path. Not thread-safe.
 */
final class BatchGate {
    /** The most uncommitted batches under load. Proposals that arrive meanwhile form the next batch. */
    static final int BATCHES_MAX = 2;

    private final LogState state;
    private final Proposals proposals;
    private final Holders holders;
    private final DiskQuorum disks;
    private final DeadlineCheck deadlines;
    private final Pipeline batches = new Pipeline();
    private final LogWindow window;
    private final FoldPacer pacer;

    /** How many entries the last batch of proposals had; 0 if it was full. */
    private int lastSize;

    private @Nullable HoldReason heldBy;

    /**
     * The other work of the leader that a batch must wait for.
     *
     * @param logIsFull receives the time
     */
    record Holders(
            LeadershipTransfer transfer,
            PendingDryRun dryRun,
            Rollout rollout,
            LearnerReleaseCheck promotion,
            LongPredicate logIsFull) {}

    /**
     * The limits of a batch that may leave.
     *
     * @param dryRunUnder the free disk space that its dry run must assume, or null if it is appended without one
     */
    record Permit(int entries, @Nullable DiskShortage dryRunUnder) {}

    /** {@code first} is the index of the term's first entry. */
    BatchGate(
            LogState state,
            Proposals proposals,
            Holders holders,
            DiskQuorum disks,
            DeadlineCheck deadlines,
            long first) {
        this.state = state;
        this.proposals = proposals;
        this.holders = holders;
        this.disks = disks;
        this.deadlines = deadlines;
        this.window = new LogWindow(state.settings().timeoutNanos(), first);
        this.pacer = new FoldPacer(state.settings().timeoutNanos());
    }

    /** Permits the next batch, which must then begin. Returns null if there is none, or {@link #heldBy} holds it. */
    @Nullable
    Permit next(long now) {
        if (proposals.isEmpty()) {
            return hold(null);
        }
        if (holders.transfer().holdsBack()) {
            return hold(HoldReason.TRANSFER);
        }
        if (!mayBegin(now)) {
            return null;
        }
        long last = state.tail().lastIndex();
        long unapplied = last - state.applied();
        int entries = state.measuresFolds() ? window.room(unapplied) : Integer.MAX_VALUE;
        if (entries == 0) {
            return backlog(last - state.commit() > unapplied / 2 ? HoldReason.COMMITS : HoldReason.FOLDS, now);
        }
        DiskShortage shortage = disks.shortage(now);
        boolean dryRuns = state.dryRuns() || shortage.limitsGrowth();
        // With dry runs, the leader has more work than its followers anyway.
        if (!dryRuns && pacer.holdsBack(now)) {
            return backlog(HoldReason.LAGGING_MEMBER, now);
        }
        if (dryRuns && state.members().featureLevel() >= FeatureLevel.MANAGED_STATE) {
            return nextDryRun(entries, shortage, now);
        }
        holders.dryRun().end(state);
        return permit(entries, null, now);
    }

    private @Nullable Permit nextDryRun(int entries, DiskShortage shortage, long now) {
        PendingDryRun dryRun = holders.dryRun();
        HoldReason awaited = awaitedBeforeDryRun();
        if (awaited != null) {
            // The commands of the dry run in flight are still queued, but are no backlog.
            return proposals.size() > dryRun.reserved() ? backlog(awaited, now) : hold(awaited);
        }
        HoldReason noRoom = dryRun.addsResults() ? lackOfRoomForResults(now) : null;
        if (noRoom != null) {
            dryRun.postpone(state.settings().timeoutNanos(), now);
            return backlog(noRoom, now);
        }
        return permit(Math.min(entries, PendingDryRun.ENTRIES_MAX), shortage, now);
    }

    private Permit permit(int entries, @Nullable DiskShortage dryRunUnder, long now) {
        window.began(now);
        return new Permit(entries, dryRunUnder);
    }

    private @Nullable HoldReason awaitedBeforeDryRun() {
        if (holders.dryRun().isWaiting()) {
            return HoldReason.DRY_RUN;
        }
        if (holders.rollout().holdsBack()) {
            return HoldReason.ROLLOUT;
        }
        return holders.promotion().holdsBack() ? HoldReason.LEARNER_CHECK : null;
    }

    private @Nullable HoldReason lackOfRoomForResults(long now) {
        if (holders.logIsFull().test(now)) {
            return HoldReason.LOG_FULL;
        }
        return state.limits().admitsResults() ? null : HoldReason.UNCOMMITTED_RESULTS;
    }

    /**
     * Whether it is worth asking for the {@link #next} batch. Unless the pipeline admits it, the second uncommitted
     * batch must have at least as many entries as the first. A batch's cost barely depends on its size, and small
     * batches would keep each other small.
     */
    boolean mayBegin(long now) {
        if (state.members().deleted()) {
            heldBy = HoldReason.DELETION;
        } else if (!batches.admits(now) && (batches.size() >= BATCHES_MAX || proposals.size() < lastSize)) {
            heldBy = HoldReason.PIPELINE;
        } else {
            return true;
        }
        return false;
    }

    /** These reasons mean that commands arrive faster than they are served, which {@link DeadlineCheck} measures. */
    private @Nullable Permit backlog(HoldReason reason, long now) {
        deadlines.backlogged(now);
        return hold(reason);
    }

    private @Nullable Permit hold(@Nullable HoldReason reason) {
        heldBy = reason;
        return null;
    }

    /** Why the queue was last held back, or null if it is empty. */
    @Nullable
    HoldReason heldBy() {
        return proposals.isEmpty() ? null : heldBy;
    }

    /** A batch of this many proposals has left the queue. */
    void taken(int size) {
        lastSize = proposals.isEmpty() ? size : 0;
    }

    /** The log has grown, by proposals or by the leader's own entries. */
    void appended(long now) {
        long last = state.tail().lastIndex();
        batches.sent(last, now);
        window.appended(last, state.applied(), now);
    }

    void committed(long commit, long now) {
        batches.answered(commit, now);
        window.committed(commit, now);
    }

    /** The Machine has spent this time on folds. Returns whether a batch has waited for them. */
    boolean folded(long busyNanos, long now) {
        boolean waited = window.isFull();
        window.applied(state.applied(), busyNanos, now);
        pacer.folded(busyNanos, now);
        return waited;
    }

    /** Sets whether any member lags behind. */
    void lagging(boolean any, long now) {
        pacer.lagging(any, now);
    }

    /** Whether a pause for a lagging member has ended. */
    boolean resumes(long now) {
        return pacer.resumes(now);
    }

    long wakeAt() {
        return pacer.wakeAt();
    }

    /** The time from leaving the queue to being applied. */
    long latency() {
        return window.latency();
    }
}

package io.murmuration.core.log;

import io.murmuration.core.log.QueuedMessage.Kind;
import io.murmuration.core.model.DiskShortage;
import io.murmuration.core.model.flow.Pipeline;
import io.murmuration.core.model.time.Deadline;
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

    /** How many entries the last batch of proposals had; 0 if it was full. */
    private int lastSize;

    private @Nullable HoldReason heldBy;

    /** When to try again after a hold whose end no message announces. */
    private long resumeAt = Deadline.NEVER;

    private boolean quorumLags;

    /** When the folds so far will have taken no more than three quarters of the time. */
    private long evenAt;

    /** The kind of work at the head of the queue, and until when it may stay there under a backlog. */
    private Kind turn = Kind.CALLER;

    private long turnUntil;
    private long permittedAt;

    /** The kind before it, and its last entry if that was still to be folded. */
    private Kind formerTurn = Kind.CALLER;

    private long formerTurnTo;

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
            long first,
            long now) {
        this.state = state;
        this.proposals = proposals;
        this.holders = holders;
        this.disks = disks;
        this.deadlines = deadlines;
        this.window = new LogWindow(
                state.settings().timeoutNanos(), first, state.recentFolds().entryNanos());
        this.turnUntil = now;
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
        DiskShortage shortage = disks.shortage(now);
        boolean dryRuns = state.dryRuns() || shortage.limitsGrowth();
        int entries = state.measuresFolds() ? room(unapplied, dryRuns, now) : Integer.MAX_VALUE;
        if (entries == 0) {
            return backlog(last - state.commit() > unapplied / 2 ? HoldReason.COMMITS : HoldReason.FOLDS, now);
        }
        // Followers fold no faster than a saturated leader without dry runs, so they would never catch up.
        long pausedUntil = evenAt - state.settings().timeoutNanos() / 10;
        if (quorumLags && !dryRuns && pausedUntil - now > 0) {
            resumeAt = pausedUntil;
            return backlog(HoldReason.LAGGING_MEMBER, now);
        }
        if (dryRuns) {
            return nextDryRun(entries, shortage, now);
        }
        holders.dryRun().end(state);
        return permit(entries, null, now);
    }

    /** A dry run ends by itself after a short time. Other batches must be sized by the cost of their kind. */
    private int room(long unapplied, boolean dryRuns, long now) {
        if (proposals.firstKind() != turn) {
            formerTurn = turn;
            turn = proposals.firstKind();
            formerTurnTo = dryRuns ? 0 : state.tail().lastIndex();
        }
        int entries = window.room(dryRuns ? Kind.CALLER : turn, unapplied);
        return dryRuns || !proposals.takeTurns(now) ? entries : Math.min(entries, proposals.leadingOfFirstKind());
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
            // The Machine, a snapshot or another group may free some room at any time.
            resumeAt = Deadline.earlier(
                    resumeAt, Deadline.after(now, state.settings().timeoutNanos() / 50));
            return backlog(noRoom, now);
        }
        return permit(Math.min(entries, PendingDryRun.ENTRIES_MAX), shortage, now);
    }

    private Permit permit(int entries, @Nullable DiskShortage dryRunUnder, long now) {
        window.began(now);
        proposals.beginBatch(now);
        permittedAt = now;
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
            deadlines.backlogged(now);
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

    /**
     * A batch of this many proposals has left the queue. Under a backlog, the next kind of work gets as much time as
     * the last batch takes, which may be that of many batches of its own.
     */
    void taken(int size, long now) {
        lastSize = proposals.isEmpty() ? size : 0;
        if (proposals.lastTaken() != turn || (state.applied() >= formerTurnTo && now - turnUntil >= 0)) {
            // A plain state folds the batch again after its dry run.
            turnUntil = now + 2 * (now - permittedAt);
            proposals.passTurn(now);
        }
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
        boolean former = window.measuredTo() < formerTurnTo;
        turnUntil = former ? now + Math.max(0, turnUntil - now) + busyNanos : turnUntil;
        Kind kind = state.dryRuns() ? Kind.CALLER : former ? formerTurn : turn;
        window.applied(kind, state.applied(), busyNanos, now);
        evenAt = now + Math.max(evenAt - now + busyNanos, 0) + busyNanos / 3;
        return waited;
    }

    void quorumLags(boolean lags, long now) {
        quorumLags = lags;
        evenAt = now;
    }

    /** Returns true once, when it is time to try again. */
    boolean resumes(long now) {
        boolean due = Deadline.due(resumeAt, now);
        resumeAt = due ? Deadline.NEVER : resumeAt;
        return due;
    }

    long wakeAt() {
        return resumeAt;
    }

    /** The time from leaving the queue to being applied. */
    long latency() {
        return window.latency();
    }
}

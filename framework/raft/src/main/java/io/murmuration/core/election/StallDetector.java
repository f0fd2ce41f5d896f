package io.murmuration.core.election;

import io.murmuration.core.model.ElectionRpc.Slowness;
import io.murmuration.core.model.EntryId;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Detects stalls of this replica's Log, disk and Machine, and keeps their latest answers to health probes. The results
 * go into heartbeat replies and trigger leadership transfers, but never decide a vote. Not thread-safe.
 *
 * <p>A stall is a probe that stays unanswered for {@link #STALL_TIMEOUTS} T, or work that waits that long without
 * progress. Any progress counts, however slow: a disk that takes 3 T per write is not stalled, nor is an actor that
 * works through a long mailbox. A Machine whose folds each take more than T, or a disk that stays a stall behind the
 * quorum, crawls instead. Time in which this node neither led nor heard a leader, or was paused, is not counted.
 *
 * <p>A component is probed again only after it has answered, so that a hung actor's mailbox does not fill up, and at
 * most every T/20, so that read rounds add no load.
 */
final class StallDetector {
    /** How many election timeouts without progress make a stall. */
    static final int STALL_TIMEOUTS = 4;
    /** How many election timeouts without a commit indicate a gray failure of the replication path. */
    static final int GREY_TIMEOUTS = 5;

    /** After this many answers to probes, whatever was waiting in the actor's mailbox has been handled. */
    private static final int ANSWERS_MAX = 4;

    /** After this many slow steps in a row, the Machine crawls. Fewer may be due to the commands. */
    private static final int CRAWLING_STEPS = 3;

    private final long timeout;
    private final Probe log = new Probe();
    private final Probe machine = new Probe();
    private final Waiting disk = new Waiting();
    private final Waiting backlog = new Waiting();
    private final Waiting fold = new Waiting();
    private final Waiting majority = new Waiting();
    private EntryId last = EntryId.NONE;
    private long commit;
    private long durable = Long.MAX_VALUE;
    private long pieces;
    private long applied;
    private long appliedReportedAt;
    private boolean ever;
    private long checkedAt;
    private Supplier<String> currentFold = () -> "";

    /** What a starved node adds to the time that makes a stall. */
    private long extension;
    /** When the Machine was last probed, ended a step, or was seen outside a fold. */
    private long steppedAt;
    /** How many of its steps in a row have taken more than T, and until when the next one continues that series. */
    private int slowSteps;

    private long slowUntil;

    /** Waits while it is unanswered, since it was sent or the actor was last seen to work. */
    private final class Probe extends Waiting {
        boolean ever;
        boolean answered;
        long at;
    }

    /** Tracks an index that must advance while work is waiting. */
    private class Waiting {
        boolean waits;
        long index;
        long since;
        long answers;

        void at(long now, long reached, boolean more) {
            if (!waits || reached != index) {
                since = now;
                answers = 0;
            }
            waits = more;
            index = reached;
        }

        /** The message that ends the wait may still be in the mailbox of a busy actor. */
        void excuse() {
            since = answers < ANSWERS_MAX ? checkedAt : since;
        }

        long span(long now) {
            return waits ? now - since : 0;
        }

        boolean lasts(int timeouts, long now) {
            discountGap(now);
            return waits && now - since >= timeouts * timeout + extension;
        }
    }

    StallDetector(long timeout) {
        this.timeout = timeout;
    }

    void extendTimeouts(long allowance) {
        extension = STALL_TIMEOUTS * allowance;
    }

    boolean asksLog(long now) {
        return asks(log, now);
    }

    boolean asksMachine(long now) {
        boolean asks = asks(machine, now);
        steppedAt = asks ? now : steppedAt;
        return asks;
    }

    /** A large entry may take longer than any timeout to commit, and would take as long under another leader. */
    void pieceProgress(long count) {
        pieces = count;
    }

    void durableIs(long index) {
        durable = index;
    }

    void logAnswered(EntryId end, long committed, boolean writing, long written, long now) {
        discountGap(now);
        log.waits = false;
        log.answered = true;
        disk.answers++;
        backlog.answers++;
        majority.answers++;
        last = end;
        commit = committed;
        disk.at(now, written, writing);
        backlog.at(now, durable < backlog.index ? backlog.index : commit, durable < commit);
        fold.at(now, applied, commit > applied);
        majority.at(now, commit + pieces, end.index() > commit);
    }

    void machineAnswered(long index, long now) {
        discountGap(now);
        machineStepped(now);
        machine.waits = false;
        machine.answered = true;
        fold.answers++;
        applied = index;
        appliedReportedAt = now;
        fold.at(now, applied, commit > applied);
    }

    /** Log has handled other messages than its probe. Work counts as of the last check, as a gap may follow that. */
    void logWorked(long now) {
        if (isLate(log, now)) {
            log.since = checkedAt;
            disk.excuse();
            backlog.excuse();
            majority.excuse();
        }
    }

    /** Takes whether the Machine has done other work than its probe, and whether it is in a fold that may be slow. */
    void machineWorked(boolean stepped, BooleanSupplier toleratesFold, long now) {
        if (stepped) {
            machineStepped(checkedAt);
        }
        boolean folds = isLate(machine, now) && toleratesFold.getAsBoolean();
        if (folds || (stepped && isLate(machine, now))) {
            machine.since = checkedAt;
            fold.answers = folds ? 0 : fold.answers;
            fold.excuse();
        }
    }

    /** A query, or a wait for a thread, would take as long on any other node that had this one's load. */
    void machineIsNotFolding(long now) {
        steppedAt = now;
    }

    private void machineStepped(long at) {
        long took = machine.waits ? at - steppedAt : 0;
        steppedAt = at;
        if (took >= timeout + extension) {
            slowSteps = machineIsSlow(at - took) ? Math.min(CRAWLING_STEPS, slowSteps + 1) : 1;
            slowUntil = at + Math.min(took, STALL_TIMEOUTS * timeout);
        }
    }

    /** Whether the Machine has just ended a step that took more than T. */
    boolean machineIsSlow(long now) {
        return slowSteps > 0 && now - slowUntil < 0;
    }

    boolean foldsCrawl(long now) {
        return slowSteps == CRAWLING_STEPS && machineIsSlow(now);
    }

    boolean diskCrawls(long now) {
        return backlog.lasts(STALL_TIMEOUTS, now);
    }

    /** Reports one fold or one T before a leader would give way, so that its successor has heard of it. */
    Slowness slowness(long now) {
        long step = Math.max(machine.span(now), now - steppedAt) - extension;
        if (machine.waits && step >= (STALL_TIMEOUTS - 1) * timeout) {
            return Slowness.LONG_STEP;
        }
        return slowSteps >= CRAWLING_STEPS - 1 && machineIsSlow(now) ? Slowness.SLOW_FOLDS : Slowness.NONE;
    }

    void nameFoldsBy(Supplier<String> sentence) {
        currentFold = sentence;
    }

    /** A sentence that names the fold that the Machine is in, or else empty. */
    String currentFold() {
        return currentFold.get();
    }

    /** Records the end of the log, which Log has reported outside a health probe. */
    void lastIs(EntryId end) {
        last = end;
    }

    /** Restarts the commit timer on becoming leader, because this node could not commit anything before. */
    void leads(long now) {
        majority.since = now;
    }

    boolean logHasAnswered() {
        return log.answered;
    }

    EntryId last() {
        return last;
    }

    long commit() {
        return commit;
    }

    long applied() {
        return applied;
    }

    /** When {@link #applied} was last current. A Machine in a slow fold may have applied more without saying so. */
    long appliedAsOf(long now) {
        return isLate(machine, now) ? appliedReportedAt : now;
    }

    boolean logHangs(long now) {
        return log.lasts(STALL_TIMEOUTS, now);
    }

    boolean diskHangs(long now) {
        return disk.lasts(STALL_TIMEOUTS, now);
    }

    boolean machineHangs(long now) {
        return machine.lasts(STALL_TIMEOUTS, now) || fold.lasts(STALL_TIMEOUTS, now);
    }

    /** Whether entries have waited too long without a commit. Meaningful only on a leader. */
    boolean nothingCommits(long now) {
        return majority.lasts(GREY_TIMEOUTS, now);
    }

    /** How long each component has kept work waiting. Has no side effects. */
    Health health(long now) {
        long at = ever && now - checkedAt > timeout ? checkedAt : now;
        return new Health(log.span(at), disk.span(at), machine.span(at), fold.span(at), majority.span(at));
    }

    /** Whether Log, disk and Machine are all free of stalls. */
    boolean healthy(long now) {
        return !logHangs(now) && !diskHangs(now) && !machineHangs(now);
    }

    /**
     * Whether no work is waiting, and Log and Machine have both answered. Call it before the other methods at a given
     * time: a quiescent group probes rarely, and the gap must count neither against an unanswered probe nor toward the
     * next probe.
     */
    boolean settled(long now) {
        log.ever &= log.waits || now - log.at < timeout / 20;
        machine.ever &= machine.waits || now - machine.at < timeout / 20;
        return !waits() && log.answered && machine.answered && !isLate(log, now) && !isLate(machine, now);
    }

    /** Whether work is known to be waiting for the disk, a majority or the fold. */
    boolean waits() {
        return disk.waits || fold.waits || majority.waits;
    }

    private boolean isLate(Probe probe, long now) {
        return probe.waits && now - probe.at >= timeout / 2;
    }

    private boolean asks(Probe probe, long now) {
        discountGap(now);
        if (probe.waits || (probe.ever && now - probe.at < timeout / 20)) {
            return false;
        }
        probe.ever = true;
        probe.waits = true;
        probe.at = now;
        probe.since = now;
        return true;
    }

    /** Discounts a gap of more than T since the last call: no heartbeat arrived, or the process was paused. */
    private void discountGap(long now) {
        long gap = now - checkedAt;
        if (ever && gap > timeout) {
            log.at += gap;
            machine.at += gap;
            steppedAt += gap;
            List.of(log, machine, disk, backlog, fold, majority).forEach(each -> each.since += gap);
        }
        ever = true;
        checkedAt = now;
    }
}

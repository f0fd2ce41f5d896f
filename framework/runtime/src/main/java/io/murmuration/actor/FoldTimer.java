package io.murmuration.actor;

import io.murmuration.core.apply.FoldFailed;
import io.murmuration.core.apply.FoldMonitor;
import io.murmuration.core.apply.PreparedEntry;
import io.murmuration.core.model.MachineRpc.StillFolding;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.text.Printable;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tells a slow fold from one that hangs, and names it. A leadership transfer discards a dry run, and the next leader
 * repeats it, so a slow one that counted as a stall would never be logged. Thread-safe; on the hot path.
 *
 * <p>A fold is tolerated for a while if it computes, because it would take as long on any member. One that blocks may
 * wait for this node's disk, so it is tolerated only after a dry run or query has been slow here and has ended, and
 * only if no voter would do better. A query needs just the former, because its load would follow the leadership.
 */
public final class FoldTimer implements FoldMonitor {
    /** After this time, the Machine turns to its other messages. */
    static final long TURN_NANOS = 100_000_000;

    /** From how many T on a step is slow. */
    static final int SLOW_TIMEOUTS = 3;

    /** For how many T a fold may compute. */
    static final int COMPUTING_TIMEOUTS = 40;

    /** A slow dry run is remembered for this many times its duration, in which every other voter can try it. */
    static final int REMEMBERED = 50;

    /** From how many T on the other members learn of a dry run. That leaves several tries before a transfer. */
    private static final int REPORTED_TIMEOUTS = 2;

    /** For how many T the caller of a reported dry run waits. Its node's later commands may have to wait with it. */
    private static final int AWAITED_TIMEOUTS = 20;

    /** A report holds for as long as the fold has run, up to this many T, so that it outlasts a restart with a fix. */
    private static final int VALID_TIMEOUTS_MAX = 120;

    private static final String REMEDY = " If it never returns, stop sending that command, or discard its timer or"
            + " effect, and restart this node. To apply it, restart this node with a corrected fold, and transfer"
            + " the leadership to it.";

    /** For how many T the report of a query holds. It is made from T on, before a client asks a third member. */
    private static final int QUERY_VALID_TIMEOUTS = 4;

    private static final int KEY_CHARS_MAX = 200;

    private final LongSupplier clock;
    private final long timeout;
    private final Predicate<Thread> computes;
    private final ActorProgress progress = new ActorProgress();

    /** Null between messages. */
    private @Nullable Thread thread;

    private long turnAt;
    private long stepAt;
    private long workedAt;
    private boolean folding;

    /** How long a fold or query may block, and until when that holds. */
    private long allowance;

    private long allowedUntil;
    private @Nullable Fold fold;
    private @Nullable String slow;

    /** The type of the query whose function is running, and since when. */
    private @Nullable Class<?> query;

    private long queryAt;

    /** Null unless the machine has entities. */
    private volatile @Nullable Function<PreparedEntry, String> fingerprints;

    private record Fold(PreparedEntry entry, Object command, boolean dryRun) {
        String name() {
            ManagedState.Timer timer = entry.timer();
            ManagedState.Effect effect = entry.effect();
            return FoldFailed.nameOf(command)
                    + (timer == null ? "" : " for the timer " + Printable.of(timer.key(), KEY_CHARS_MAX))
                    + (effect == null ? "" : " for the effect " + effect.id());
        }
    }

    public FoldTimer(LongSupplier clock, long timeoutNanos) {
        this(clock, timeoutNanos, FoldTimer::computes);
    }

    FoldTimer(LongSupplier clock, long timeoutNanos, Predicate<Thread> computes) {
        this.clock = clock;
        this.timeout = timeoutNanos;
        this.computes = computes;
    }

    /** A thread that reads from a disk or a socket is runnable too, but in native code. */
    private static boolean computes(Thread thread) {
        ThreadInfo info = ManagementFactory.getThreadMXBean().getThreadInfo(thread.threadId());
        return info != null && info.getThreadState() == Thread.State.RUNNABLE && !info.isInNative();
    }

    /** Counts the Machine's messages, folds and reads. */
    public ActorProgress progress() {
        return progress;
    }

    synchronized void beginTurn() {
        turnAt = clock.getAsLong();
        step(false, turnAt);
        thread = Thread.currentThread();
    }

    synchronized void endTurn() {
        if (fold != null) {
            step(false, clock.getAsLong());
        }
        thread = null;
    }

    /** Ends a step and begins the next. Applying logged results counts as folding. */
    synchronized void step(boolean folds, long now) {
        long nanos = now - stepAt;
        if (thread != null && nanos >= SLOW_TIMEOUTS * timeout) {
            slow = fold == null ? slow : String.format(Locale.ROOT, "%s took %,d ms", fold.name(), nanos / 1_000_000);
            if (fold == null ? !folding : fold.dryRun()) {
                // It grows in steps, so that one long hang does not hide the next for as long.
                long before = now - allowedUntil < 0 ? allowance : 0;
                long limit = Math.max(2 * COMPUTING_TIMEOUTS * timeout, 4 * before);
                allowance = Math.max(before, Math.min(2 * nanos, limit));
                allowedUntil = now + REMEMBERED * nanos;
            }
        }
        fold = null;
        folding = folds;
        stepAt = now;
        workedAt = now;
        progress.step();
    }

    @Override
    public synchronized void folds(PreparedEntry entry, Object command, boolean dryRun) {
        if (thread != null) {
            step(true, clock.getAsLong());
            fold = new Fold(entry, command, dryRun);
        }
    }

    /** The function of a query begins, or with null has ended. */
    public synchronized void queries(@Nullable Class<?> type) {
        query = type;
        queryAt = type == null ? queryAt : clock.getAsLong();
    }

    /** The type of the query that has been running for T or longer, or null. */
    public synchronized @Nullable Class<?> longQuery() {
        return query != null && clock.getAsLong() - queryAt >= timeout ? query : null;
    }

    @Override
    public synchronized boolean isTurnOver() {
        return thread != null && clock.getAsLong() - turnAt >= TURN_NANOS;
    }

    /** Whether the Machine is in a long step that is no stall, given whether another voter could do better. */
    public synchronized boolean toleratesFold(boolean replaceable) {
        long now = clock.getAsLong();
        long nanos = now - stepAt;
        boolean recurs = (!folding || (fold != null && !replaceable)) && nanos < allowance && now - allowedUntil < 0;
        boolean tolerates = thread != null
                && nanos >= timeout / 2
                && (recurs || (folding && nanos < COMPUTING_TIMEOUTS * timeout && computes.test(thread)));
        workedAt = tolerates ? now : workedAt;
        return tolerates;
    }

    /** Whether the Machine is folding, rather than answering a query or waiting for a message or a thread. */
    public synchronized boolean isFolding() {
        return thread != null && folding;
    }

    /** Whether the Machine is handling a message, and makes progress. */
    public synchronized boolean isBusy() {
        return toleratesFold(true) || (thread != null && clock.getAsLong() - workedAt < SLOW_TIMEOUTS * timeout);
    }

    /** Enables {@link #report}, on whose thread the function runs. */
    public void identifyBy(Function<PreparedEntry, String> fingerprint) {
        fingerprints = fingerprint;
    }

    /** What the other members must know about a long dry run or query, or null if there is none. */
    public @Nullable StillFolding report() {
        Class<?> type = longQuery();
        if (type != null) {
            return new StillFolding(StillFolding.subject("", type.getName()), QUERY_VALID_TIMEOUTS * timeout, false);
        }
        Function<PreparedEntry, String> fingerprint = fingerprints;
        PreparedEntry entry;
        long nanos;
        synchronized (this) {
            entry = evaluated();
            nanos = clock.getAsLong() - stepAt;
        }
        return fingerprint == null || entry == null || nanos < REPORTED_TIMEOUTS * timeout
                ? null
                : new StillFolding(
                        fingerprint.apply(entry),
                        Math.max(AWAITED_TIMEOUTS * timeout, Math.min(nanos, VALID_TIMEOUTS_MAX * timeout)),
                        nanos >= AWAITED_TIMEOUTS * timeout);
    }

    /** The entry of the current dry run, unless that is an upgrade, which no other command may overtake. */
    private @Nullable PreparedEntry evaluated() {
        return fold != null && fold.dryRun() && fold.entry().command() != null ? fold.entry() : null;
    }

    /** A sentence that names the current fold or query if it is a long one, or else empty. */
    public synchronized String sentence() {
        Class<?> type = longQuery();
        if (type != null) {
            return String.format(
                    Locale.ROOT,
                    "The query %s has run for %,d ms. If it never returns, stop sending it, and restart this node.",
                    type.getName(),
                    (clock.getAsLong() - queryAt) / 1_000_000);
        }
        long nanos = clock.getAsLong() - stepAt;
        return fold == null || nanos < TURN_NANOS
                ? ""
                : String.format(Locale.ROOT, "The fold of %s has run for %,d ms.", fold.name(), nanos / 1_000_000)
                        + (evaluated() == null ? "" : REMEDY);
    }

    /** Returns once a clause about the last slow fold that has ended, and otherwise null. */
    public synchronized @Nullable String takeSlow() {
        String taken = slow;
        slow = null;
        return taken;
    }
}

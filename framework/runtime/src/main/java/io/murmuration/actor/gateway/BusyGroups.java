package io.murmuration.actor.gateway;

import com.typesafe.config.Config;
import io.murmuration.actor.dispatch.NodeTimers;
import io.murmuration.core.client.BatchRounds;
import io.murmuration.core.client.Crowd;
import io.murmuration.core.model.time.Deadline;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * Counts the Gateways of a node that have commands in flight, and lets them take turns when together they have more
 * than a window. More would only queue at the members, in small batches, whereas a group that waits here gathers a
 * large one. Holds at most one entry per Gateway. Thread-safe.
 *
 * <p>While groups wait, a timer ticks every T/4. At its second tick a waiting group is admitted regardless, and an
 * admitted one stops counting, so that slow groups do not hold up the others.
 *
 * <p>It also drives the node's {@link BatchRounds}, which batch the commands of lighter loads.
 */
public final class BusyGroups implements Extension {
    public static final String KEY = "murmuration.batching.min-busy-groups";

    /** The number of commands in flight from which groups wait: twice the window of a single group. */
    static final int WINDOW = 2_048;

    private static final int ROUND_COMMANDS_MIN = 16;
    private static final long ROUND_NANOS_MAX = 100_000_000;

    /**
     * The loads from which groups wait.
     *
     * @param denseFrom the value of {@link #KEY}
     * @param window the commands in flight from which groups take turns
     * @param roundFrom the commands in flight from which they form rounds
     */
    public record Limits(int denseFrom, int window, int roundFrom) {
        /** {@return the limits of a production node} */
        public static Limits of(int denseFrom) {
            return new Limits(denseFrom, WINDOW, ROUND_COMMANDS_MIN);
        }
    }

    private final int denseFrom;
    private final int window;
    private final long tickNanos;
    private final NodeTimers timers;

    // Guarded by this. The sets are in the order of arrival.
    private final Set<Member> admitted = new LinkedHashSet<>();
    private final Set<Member> waiting = new LinkedHashSet<>();
    private final Set<Member> busy = new LinkedHashSet<>();
    private final BatchRounds rounds;
    private long roundTimerAt = Deadline.NEVER;
    private int admittedCommands;
    private long ticks;
    private boolean ticking;

    // Read without the lock.
    private volatile boolean dense;

    public BusyGroups(Limits limits, long electionTimeoutNanos, NodeTimers timers) {
        int denseFrom = limits.denseFrom();
        if (denseFrom < 0) {
            throw new IllegalArgumentException(
                    KEY + " is " + denseFrom + "; it must be a positive number of groups, or 0 to disable gathering.");
        }
        this.denseFrom = denseFrom == 0 ? Integer.MAX_VALUE : denseFrom;
        this.window = limits.window();
        this.tickNanos = electionTimeoutNanos / 4;
        this.timers = timers;
        this.rounds = new BatchRounds(new BatchRounds.Limits(
                denseFrom == 0 ? Integer.MAX_VALUE : limits.roundFrom(),
                window / 4,
                Math.min(electionTimeoutNanos / 10, ROUND_NANOS_MAX)));
    }

    /** Returns the node's instance. */
    public static BusyGroups of(ActorSystem<?> system) {
        return system.registerExtension(Id.INSTANCE);
    }

    /** Returns one Gateway's view. {@code flush} is called on any thread when its wait ends, and must not block. */
    public Crowd member(Runnable flush) {
        return new Member(flush);
    }

    private boolean isFull() {
        return admitted.size() >= denseFrom && admittedCommands >= window;
    }

    private void admit(Member member) {
        admitted.add(member);
        admittedCommands += member.commands;
        member.since = ticks;
    }

    private void release(Member member) {
        if (admitted.remove(member)) {
            admittedCommands -= member.commands;
        }
    }

    private void advance() {
        while (!waiting.isEmpty() && (!isFull() || isOverdue(first(waiting)))) {
            Member next = first(waiting);
            waiting.remove(next);
            admit(next);
            next.flush.run();
        }
        dense = busy.size() + waiting.size() >= denseFrom;
    }

    private synchronized void tick() {
        ticks++;
        while (!admitted.isEmpty() && isOverdue(first(admitted))) {
            release(first(admitted));
        }
        advance();
        ticking = false;
        tickIfNeeded();
    }

    private void tickIfNeeded() {
        if (!ticking && !waiting.isEmpty()) {
            ticking = true;
            timers.schedule(tickNanos, this::tick);
        }
    }

    private synchronized void wakeRounds(long timerAt) {
        if (timerAt != roundTimerAt) {
            return; // An earlier timer has replaced this one.
        }
        roundTimerAt = Deadline.NEVER;
        rounds.wake(timers.nanos());
        roundsChanged();
    }

    private void roundsChanged() {
        long at = Deadline.earlier(roundTimerAt, rounds.wakeAt());
        if (at != roundTimerAt) {
            roundTimerAt = at;
            timers.scheduleShort(Math.max(0, at - timers.nanos()), () -> wakeRounds(at));
        }
    }

    private boolean isOverdue(Member member) {
        return ticks - member.since >= 2;
    }

    private static Member first(Set<Member> members) {
        return members.iterator().next();
    }

    private final class Member implements Crowd {
        private final Runnable flush;
        private final BatchRounds.Member round;
        /** The size of the batch for which it waits or was admitted. */
        private int commands;
        /** The tick after which it began to wait or was admitted. */
        private long since;

        Member(Runnable flush) {
            this.flush = flush;
            this.round = rounds.member(flush);
        }

        @Override
        public boolean isDense() {
            return dense;
        }

        @Override
        public boolean admits(int count) {
            synchronized (BusyGroups.this) {
                if (admitted.contains(this)) {
                    return true;
                }
                commands = count;
                if (!isFull()) {
                    admit(this);
                } else if (waiting.add(this)) {
                    since = ticks;
                    tickIfNeeded();
                }
                return admitted.contains(this);
            }
        }

        @Override
        public void join() {
            synchronized (BusyGroups.this) {
                busy.add(this);
                waiting.remove(this); // A full batch does not wait for its turn.
                advance();
            }
        }

        @Override
        public void leave() {
            synchronized (BusyGroups.this) {
                busy.remove(this);
                round.idle();
                roundsChanged();
                release(this);
                advance();
            }
        }

        @Override
        public boolean isInRound() {
            return rounds.isRunning();
        }

        @Override
        public boolean awaitsRound(int count, long now) {
            if (!rounds.isRunning()) {
                return false;
            }
            synchronized (BusyGroups.this) {
                boolean waits = round.waits(count, now);
                if (waits && !busy.contains(this)) {
                    // It may stop or time out before it sends, and would then never give up its turn.
                    release(this);
                    advance();
                }
                roundsChanged();
                return waits;
            }
        }

        @Override
        public void sent(int inFlight, long now) {
            synchronized (BusyGroups.this) {
                round.sent(inFlight, now);
                roundsChanged();
            }
        }

        @Override
        public void answered(long tripNanos, int inFlight, long now) {
            synchronized (BusyGroups.this) {
                round.answered(tripNanos, inFlight, now);
                roundsChanged();
            }
        }
    }

    private static final class Id extends ExtensionId<BusyGroups> {
        private static final Id INSTANCE = new Id();

        @Override
        public BusyGroups createExtension(ActorSystem<?> system) {
            Config config = system.settings().config();
            Duration timeout = config.getDuration("murmuration.election-timeout");
            int groups = config.getInt(KEY);
            return new BusyGroups(Limits.of(groups), timeout.toNanos(), NodeTimers.of(system));
        }
    }
}

package io.murmuration.core.client;

import io.murmuration.core.model.flow.RoundTrips;
import io.murmuration.core.model.time.Deadline;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Keeps the busy groups of a node in step, so that their batches share frames, thread wake-ups and fsyncs on every
 * member. Once enough commands of several groups are in flight, they form a round. New commands wait until that is
 * answered, and then leave together.
 *
 * <p>A round does not wait for a group that is distant, that is much slower than the fastest, or that has been silent
 * since an earlier round. It waits for its last group, or the last ninth of many, only until their answers are usually
 * due, or a quarter of a trip after the others, in case they have stalled. A single command of a group that has been
 * idle for longer than any round does not wait.
 *
 * <p>It affects only when a command is sent. Holds at most two references per group. Not thread-safe.
 */
public final class BatchRounds {
    /** A round lasts at most this many usual trips of its fastest group. */
    static final int TRIPS_MAX = 3;

    /** A group is slow if its usual trip is more than this many times that of another. */
    static final int SLOW_FACTOR = 2;

    private static final int ANSWERED_PER_STRAGGLER = 8;

    /** Within a region, two round trips and an fsync take less. */
    private static final long DISTANT_NANOS = 5_000_000;

    /** How much of a trip each command in flight on the node explains. Otherwise, steady rounds look like distance. */
    private static final long COMMAND_NANOS = 250_000;

    /** No load explains a whole period of longer trips, because distance too keeps many commands in flight. */
    private static final long EXPLAINED_NANOS_MAX = 15_000_000;

    /** The first trips include class loading and connecting. */
    private static final int COLD_TRIPS = 3;

    /**
     * When groups form rounds.
     *
     * @param commandsMin the fewest commands of a round; half as many must be outside its largest group
     * @param commandsMax this many waiting commands leave at once, and none wait while twice as many are in flight
     * @param nanosMax the longest round
     */
    public record Limits(int commandsMin, int commandsMax, long nanosMax) {}

    private final Limits limits;

    /** The groups that the round waits for, or that may form the next one. */
    private final Set<Member> awaited = new LinkedHashSet<>();

    private final Set<Member> waiting = new LinkedHashSet<>();
    private int commandsInFlight;
    private int commandsWaiting;
    private volatile boolean running;
    private long beganAt;

    /** The usual trip of the round's fastest group. */
    private long paceNanos;

    /** When the round's last answer is expected, counted from its beginning. */
    private long expectedNanos;

    private int groupsAnswered;

    public BatchRounds(Limits limits) {
        this.limits = limits;
    }

    /** Adds a group. {@code flush} is called when its wait ends, and must not call this class. */
    public Member member(Runnable flush) {
        return new Member(flush);
    }

    /** May be called on any thread. */
    public boolean isRunning() {
        return running;
    }

    /**
     * When to call {@link #wake}. An answered round is due at once, but lasts until that call, so that the callers who
     * were answered last can still join the next one.
     */
    public long wakeAt() {
        if (running && awaited.isEmpty()) {
            return Deadline.after(beganAt, 0);
        }
        return waiting.isEmpty() ? Deadline.NEVER : Deadline.after(beganAt, lengthNanos());
    }

    /** Ends the round if it is answered or overdue. Additional calls are harmless. */
    public void wake(long now) {
        if (Deadline.due(wakeAt(), now)) {
            end();
        }
    }

    /** Many late groups share a cause, such as one member's fsync. Leaving them behind would split most rounds. */
    private long lengthNanos() {
        boolean stragglers = !awaited.isEmpty() && groupsAnswered > (awaited.size() - 1) * ANSWERED_PER_STRAGGLER;
        return stragglers ? Math.min(expectedNanos, limitNanos()) : limitNanos();
    }

    private long limitNanos() {
        return Math.min(TRIPS_MAX * paceNanos, limits.nanosMax());
    }

    private void beginIfShared(long now) {
        paceNanos = limits.nanosMax();
        for (Member member : awaited) {
            paceNanos = Math.min(paceNanos, member.trips.usualNanos());
        }
        awaited.removeIf(member -> !member.keepsPace(now));
        int commands = 0;
        int largest = 0;
        expectedNanos = 0;
        groupsAnswered = 0;
        for (Member member : awaited) {
            expectedNanos = Math.max(expectedNanos, member.trips.usualNanos());
            commands += member.inFlight;
            largest = Math.max(largest, member.inFlight);
        }
        running = commands >= limits.commandsMin() && commands - largest >= limits.commandsMin() / 2;
        beganAt = now;
    }

    private void end() {
        running = false;
        awaited.forEach(member -> member.silent = true);
        awaited.clear();
        for (Member member : waiting) {
            member.unsent = 0;
            member.released = true;
            member.flush.run();
        }
        waiting.clear();
        commandsWaiting = 0;
    }

    /** One group's part in the rounds. */
    public final class Member {
        private final Runnable flush;
        private final RoundTrips trips = new RoundTrips(8, COLD_TRIPS);
        private int inFlight;
        private int unsent;

        /** The commands that the node had in flight when this group last sent. */
        private int load;

        /** The time of its last answer, or of its first batch after a pause. */
        private long progressAt;

        /** Whether a round has ended without its answer, and none has arrived since. */
        private boolean silent;

        /** Whether it has waited, and may send even if others have begun the next round. */
        private boolean released;

        private Member(Runnable flush) {
            this.flush = flush;
        }

        /** Whether these unsent commands wait. If so, the group is flushed when the round ends, and may then send. */
        public boolean waits(int commands, long now) {
            boolean single = commands == 1 && inFlight == 0 && now - progressAt > limits.nanosMax();
            if (!running || released || single || !isNear()) {
                return false;
            }
            commandsWaiting += commands - unsent;
            unsent = commands;
            boolean full = commandsWaiting >= limits.commandsMax() || commandsInFlight / 2 >= limits.commandsMax();
            boolean faster = SLOW_FACTOR * trips.usualNanos() < paceNanos;
            if (full || faster || now - beganAt >= lengthNanos()) {
                stopWaiting();
                end();
                return false;
            }
            waiting.add(this);
            return true;
        }

        /** Records a batch, also one that did not have to wait, and how many commands are now in flight. */
        public void sent(int commands, long now) {
            progressAt = inFlight == 0 ? now : progressAt;
            setInFlight(commands);
            load = commandsInFlight;
            released = false;
            stopWaiting();
            if (silent || !isNear()) {
                return;
            }
            if (!running) {
                awaited.add(this);
                beginIfShared(now);
            } else if (keepsPace(now)) {
                if (awaited.add(this)) {
                    expectedNanos = Math.max(expectedNanos, now - beganAt + trips.usualNanos());
                }
                if (trips.usualNanos() < paceNanos) {
                    paceNanos = trips.usualNanos();
                    awaited.removeIf(member -> !member.keepsPace(now));
                }
            }
        }

        /** Records the answer to a batch, and for how many commands an answer is still expected. */
        public void answered(long tripNanos, int commands, long now) {
            long explained = Math.min(Math.max(load, commandsInFlight) * COMMAND_NANOS, EXPLAINED_NANOS_MAX);
            trips.add(tripNanos, tripNanos <= explained, now);
            progressAt = now;
            silent = false;
            if (awaited.contains(this)) {
                // The answers of a slow round still arrive close together.
                expectedNanos = Math.max(expectedNanos, now - beganAt + paceNanos / 4);
            }
            setInFlight(commands);
        }

        /** Nothing is in flight any more, be it answered, refused or timed out. */
        public void idle() {
            setInFlight(0);
        }

        /** Whether the group has answered, and is close or spends most of a trip in queues. */
        boolean isNear() {
            return trips.usualNanos() >= 0 && (trips.base() < DISTANT_NANOS || trips.usualNanos() > 2 * trips.base());
        }

        private boolean keepsPace(long now) {
            return trips.usualNanos() <= Math.min(SLOW_FACTOR * paceNanos, limits.nanosMax())
                    && now - progressAt <= limitNanos();
        }

        private void setInFlight(int commands) {
            commandsInFlight += commands - inFlight;
            inFlight = commands;
            if (commands == 0 && awaited.remove(this)) {
                groupsAnswered++;
            }
        }

        private void stopWaiting() {
            waiting.remove(this);
            commandsWaiting -= unsent;
            unsent = 0;
        }
    }
}

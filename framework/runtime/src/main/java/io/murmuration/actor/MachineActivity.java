package io.murmuration.actor;

import io.murmuration.core.apply.Machine;
import io.murmuration.core.model.Entry;
import java.util.List;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Records what a replica's Machine spends its time on, so that the Gateway can explain why a read missed its deadline.
 * This is shared memory, because a Machine that runs slow application code answers no message. Thread-safe.
 */
@SuppressWarnings("EnumOrdinal") // The totals are an array of primitives, because every message updates them.
public final class MachineActivity {
    /** What the Machine is doing. */
    public enum Kind {
        /** Waiting for a message, or for a thread to handle one. */
        IDLE,
        /** Waiting for a snapshot to start from. */
        WITHOUT_STATE,
        /** Not folding, because a mutable state is being snapshotted. */
        PAUSED,
        /** Running read functions and queries. */
        READING,
        /** Decoding and folding commands. */
        FOLDING,
        /** Decoding commands for watchers. */
        WATCHING
    }

    /** The Machine's progress, and the total time of each kind of activity, at one moment. */
    public static final class Sample {
        public final long takenAt;
        public final long applied;

        /** The last committed index that the Machine has been given. */
        public final long received;

        private final long[] totalNanos;

        private Sample(long takenAt, long applied, long received, long[] totalNanos) {
            this.takenAt = takenAt;
            this.applied = applied;
            this.received = received;
            this.totalNanos = totalNanos;
        }

        public long nanosSince(Sample earlier, Kind kind) {
            return totalNanos[kind.ordinal()] - earlier.totalNanos[kind.ordinal()];
        }
    }

    private final LongSupplier clock;
    private final FoldTimer folds;
    private final long[] totalNanos = new long[Kind.values().length];
    private Kind kind = Kind.IDLE;
    private long since;
    private long applied;
    private long received;

    /** For a Machine whose folds are not timed. */
    public MachineActivity(LongSupplier clock) {
        this(clock, 0);
    }

    public MachineActivity(LongSupplier clock, long timeoutNanos) {
        this.folds = new FoldTimer(clock, timeoutNanos);
        this.clock = clock;
        this.since = clock.getAsLong();
    }

    public FoldTimer folds() {
        return folds;
    }

    /** Starts an activity, and returns the previous one. */
    public synchronized Kind begin(Kind next) {
        Kind ended = kind;
        if (next != ended) {
            long now = clock.getAsLong();
            totalNanos[ended.ordinal()] += now - since;
            since = now;
            kind = next;
            folds.step(next == Kind.FOLDING, now);
        }
        return ended;
    }

    /** Records that the Machine has handled a message, and waits for the next one in the given state. */
    public synchronized void waits(Kind state, long appliedIndex, long receivedIndex) {
        begin(state);
        applied = appliedIndex;
        received = Math.max(received, Math.max(appliedIndex, receivedIndex));
    }

    /** {@return how long this activity has lasted without a break, or 0 if it is not the current one} */
    public synchronized long ongoingNanos(Kind asked) {
        return kind == asked ? clock.getAsLong() - since : 0;
    }

    public synchronized Sample sample() {
        long now = clock.getAsLong();
        long[] totals = totalNanos.clone();
        totals[kind.ordinal()] += now - since;
        return new Sample(now, applied, received, totals);
    }

    /**
     * Wraps a Machine's actor to record its activity. The Gateway's reader records reads, because they can also run
     * within the message that applies their index.
     *
     * @param core the actor's Machine, which is read only on the actor's thread
     */
    public Behavior<MachineMessage> of(Behavior<MachineMessage> actor, Machine<?> core) {
        return Behaviors.intercept(() -> new Recorder(core), actor);
    }

    private final class Recorder extends BehaviorInterceptor<MachineMessage, MachineMessage> {
        private final Machine<?> core;

        Recorder(Machine<?> core) {
            super(MachineMessage.class);
            this.core = core;
        }

        @Override
        public Behavior<MachineMessage> aroundReceive(
                TypedActorContext<MachineMessage> context,
                MachineMessage message,
                ReceiveTarget<MachineMessage> target) {
            folds.beginTurn();
            long last = 0;
            if (message instanceof MachineMessage.Committed committed) {
                List<Entry> entries = committed.entries();
                last = entries.isEmpty() ? 0 : entries.get(entries.size() - 1).index();
                begin(Kind.FOLDING);
            } else if (message instanceof MachineMessage.Slice
                    || message instanceof MachineMessage.RunDry
                    || message instanceof MachineMessage.Restore) {
                begin(Kind.FOLDING);
            } else if (message instanceof MachineMessage.Watch) {
                begin(Kind.WATCHING);
            }
            Behavior<MachineMessage> next = target.apply(context, message);
            Kind withState = core.isPaused() ? Kind.PAUSED : Kind.IDLE;
            waits(
                    core.hasState() ? withState : Kind.WITHOUT_STATE,
                    core.applied().index(),
                    last);
            folds.endTurn();
            return next;
        }
    }
}

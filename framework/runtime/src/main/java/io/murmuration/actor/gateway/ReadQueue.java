package io.murmuration.actor.gateway;

import io.murmuration.NotAppliedException;
import io.murmuration.actor.MachineActivity;
import io.murmuration.core.apply.InternalQuery;
import io.murmuration.core.apply.ReadContext;
import io.murmuration.core.model.flow.LoadShedder;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Runs the reads whose index has been applied, in order, and refuses those that would be answered too late. After a
 * short turn it lets the Machine handle its other messages, so reads cannot keep commands out. Bounded by the reads
 * that the client may hand over. It belongs to one Machine, and runs on its thread.
 */
final class ReadQueue {
    private final String group;
    private final Duration electionTimeout;
    private final MachineActivity machine;
    private final LongSupplier clock;

    /** Has the Machine run a reader after the messages that are waiting. Called on any thread. */
    private final Consumer<Consumer<ReadContext>> later;

    private final LoadShedder shedder;
    private final ArrayDeque<ReadBatch> batches = new ArrayDeque<>(2);
    private int waiting;
    private boolean paused;

    /** The time that reads have taken since the last pause. */
    private long spent;

    private long now;

    ReadQueue(
            String group,
            Duration electionTimeout,
            MachineActivity machine,
            LongSupplier clock,
            Consumer<Consumer<ReadContext>> later) {
        this.group = group;
        this.electionTimeout = electionTimeout;
        this.machine = machine;
        this.clock = clock;
        this.later = later;
        this.shedder = new LoadShedder(electionTimeout.toNanos());
    }

    void add(ReadBatch batch, ReadContext context) {
        now = clock.getAsLong();
        if (batch.admit(now)) {
            batches.add(batch);
            run(context);
        }
    }

    /** Judges a new read, and counts it if it may wait. */
    boolean admits(PendingRead read) {
        // Another node sends a query again elsewhere if it has no answer after an election timeout.
        long overloadWaitMax = read.isRemote() ? electionTimeout.toNanos() / 2 : Long.MAX_VALUE;
        boolean refused = paused
                && mayRefuse(read)
                && shedder.refuses(waiting, waitMax(read), read.timeout(), overloadWaitMax, now);
        waiting += refused ? 0 : 1;
        return !refused;
    }

    /** Takes a read out of the queue, and returns whether it should give its turn to the later ones. */
    boolean isLate(PendingRead read, long queuedAt) {
        waiting--;
        boolean late = waiting > 0
                && now - queuedAt > read.timeout() / 2
                && mayRefuse(read)
                && shedder.interval(now) > 0
                && waitMax(read) < 0;
        if (late) {
            shedder.missed(read.timeout(), now);
        }
        return late;
    }

    private static boolean mayRefuse(PendingRead read) {
        return !(read.request().query() instanceof InternalQuery);
    }

    private long waitMax(PendingRead read) {
        return read.request().deadline() - now - shedder.needed(shedder.interval(now), read.timeout());
    }

    NotAppliedException refusal(PendingRead read) {
        return new NotAppliedException.Overloaded(
                "This node gets more reads of group " + group + " than it can answer within their timeout ("
                        + read.timeout() / 1_000_000 + " ms). Retry in " + electionTimeout.toMillis()
                        + " ms or later, read on another node, or make the queries faster.",
                electionTimeout);
    }

    /** A read has just run. */
    void served(long queuedAt) {
        long before = now;
        now = clock.getAsLong();
        spent += now - before;
        shedder.served(1, now - queuedAt, now);
    }

    boolean isTurnOver() {
        return spent >= electionTimeout.toNanos() / 10;
    }

    /** Ends a pause. Called on any thread, once for each. */
    void resume() {
        later.accept(context -> {
            paused = false;
            spent = 0;
            now = clock.getAsLong();
            run(context);
        });
    }

    private void run(ReadContext context) {
        MachineActivity.Kind interrupted = machine.begin(MachineActivity.Kind.READING);
        try {
            while (!paused && !batches.isEmpty()) {
                // A batch that throws must never be reported as done, because the next Machine repeats its reads.
                ReadBatch next = batches.remove();
                paused = !next.run(context);
                if (paused) {
                    batches.push(next);
                }
            }
        } finally {
            machine.begin(interrupted);
        }
    }
}

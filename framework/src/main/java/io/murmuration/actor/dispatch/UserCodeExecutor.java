package io.murmuration.actor.dispatch;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Runs users' code on the {@link EventLoop} that has it run, since another thread would have to be woken for it; and
 * elsewhere while there is a reason to: some of it took long a moment ago, or the loop has more to do and there are
 * cores for both. Thread-safe.
 */
final class UserCodeExecutor implements Executor {
    /** Work of several parts that several threads can do. */
    interface Shared extends Runnable {
        /** The thread that runs it is held up by one of the parts; on another thread. */
        void heldUp();
    }

    /** So long after some code took long all of it runs elsewhere. */
    static final long APART_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** What else is on the loop waits meanwhile. */
    static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** Fewer in a row may be the garbage collector or a busy machine; so many are the code. */
    static final int SLOW_IN_A_ROW = 3;

    /** With fewer cores, whatever runs beside a loop takes its time from the loops. */
    private static final int CORES_MIN = 4;

    private final Executor elsewhere;
    private final boolean coresLeft;
    private final LongSupplier clock;
    private volatile int slowInARow;
    private volatile long apartUntil;

    UserCodeExecutor(Executor elsewhere) {
        this(elsewhere, Runtime.getRuntime().availableProcessors(), System::nanoTime);
    }

    /**
     * Runs users' code.
     *
     * @param elsewhere has threads of its own
     * @param cores that this process has
     * @param clock in nanoseconds
     */
    UserCodeExecutor(Executor elsewhere, int cores, LongSupplier clock) {
        this.elsewhere = elsewhere;
        this.coresLeft = cores >= CORES_MIN;
        this.clock = clock;
        this.apartUntil = clock.getAsLong();
    }

    @Override
    public void execute(Runnable task) {
        EventLoop loop = EventLoop.current();
        if (loop == null || (coresLeft && loop.isBusy()) || isApart(loop, clock.getAsLong())) {
            elsewhere.execute(task);
        } else {
            loop.execute(new Visit(loop, task));
        }
    }

    private boolean isApart(EventLoop loop, long now) {
        return now - apartUntil < 0 || loop.barsGuests(now);
    }

    private void stayApart() {
        apartUntil = clock.getAsLong() + APART_NANOS;
    }

    private final class Visit implements EventLoop.Guest {
        private final EventLoop loop;
        private final Runnable task;

        Visit(EventLoop loop, Runnable task) {
            this.loop = loop;
            this.task = task;
        }

        @Override
        public void run() {
            long began = clock.getAsLong();
            if (loop.barsGuests(began) && movedElsewhere()) {
                return;
            }
            task.run();
            int slow = clock.getAsLong() - began > SLOW_NANOS ? slowInARow + 1 : 0;
            if (slow >= SLOW_IN_A_ROW) {
                stayApart();
            }
            slowInARow = slow;
        }

        private boolean movedElsewhere() {
            try {
                elsewhere.execute(task);
                return true;
            } catch (RejectedExecutionException terminated) {
                return false;
            }
        }

        @Override
        public void outstayed() {
            stayApart();
            loop.barGuestsUntil(apartUntil);
            if (task instanceof Shared shared) {
                shared.heldUp();
            }
        }
    }
}

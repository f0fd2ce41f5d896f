package io.murmuration.actor.dispatch;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Runs user code on the submitting {@link EventLoop}, which avoids waking another thread. It uses a fallback pool
 * instead if the submitter is not a loop, if user code was recently slow, or if the loop has a backlog and there are
 * spare cores. Thread-safe.
 */
final class UserCodeExecutor implements Executor {
    /** A task whose parts several threads can run. */
    interface Shared extends Runnable {
        /** Called on another thread when one part has stalled the thread that runs this task. */
        void onStall();
    }

    /** How long user code stays on the fallback pool after slow tasks are detected. */
    static final long FALLBACK_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A task that takes longer is slow: it delays everything else on the loop. */
    static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** This many consecutive slow tasks trigger the fallback. Fewer may be due to GC pauses or a busy machine. */
    static final int SLOW_IN_A_ROW = 3;

    /** With fewer cores, the fallback pool would only take CPU time from the loops. */
    private static final int CORES_MIN = 4;

    private final Executor fallback;
    private final boolean coresLeft;
    private final LongSupplier clock;
    private volatile int slowInARow;
    private volatile long fallbackUntil;

    UserCodeExecutor(Executor fallback) {
        this(fallback, Runtime.getRuntime().availableProcessors(), System::nanoTime);
    }

    /**
     * Creates an executor.
     *
     * @param cores the number of cores available to this process
     * @param clock returns the time in nanoseconds
     */
    UserCodeExecutor(Executor fallback, int cores, LongSupplier clock) {
        this.fallback = fallback;
        this.coresLeft = cores >= CORES_MIN;
        this.clock = clock;
        this.fallbackUntil = clock.getAsLong();
    }

    @Override
    public void execute(Runnable task) {
        EventLoop loop = EventLoop.current();
        if (loop == null || (coresLeft && loop.isBusy()) || usesFallback(loop, clock.getAsLong())) {
            fallback.execute(task);
        } else {
            loop.execute(new LoopTask(loop, task));
        }
    }

    private boolean usesFallback(EventLoop loop, long now) {
        return now - fallbackUntil < 0 || loop.barsUserTasks(now);
    }

    private void startFallback() {
        fallbackUntil = clock.getAsLong() + FALLBACK_NANOS;
    }

    private final class LoopTask implements EventLoop.UserTask {
        private final EventLoop loop;
        private final Runnable task;

        LoopTask(EventLoop loop, Runnable task) {
            this.loop = loop;
            this.task = task;
        }

        @Override
        public void run() {
            long began = clock.getAsLong();
            if (loop.barsUserTasks(began) && movedToFallback()) {
                return;
            }
            task.run();
            int slow = clock.getAsLong() - began > SLOW_NANOS ? slowInARow + 1 : 0;
            if (slow >= SLOW_IN_A_ROW) {
                startFallback();
            }
            slowInARow = slow;
        }

        private boolean movedToFallback() {
            try {
                fallback.execute(task);
                return true;
            } catch (RejectedExecutionException terminated) {
                return false;
            }
        }

        @Override
        public void onStall() {
            startFallback();
            loop.barUserTasksUntil(fallbackUntil);
            if (task instanceof Shared shared) {
                shared.onStall();
            }
        }
    }
}

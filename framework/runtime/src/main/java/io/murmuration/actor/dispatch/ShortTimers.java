package io.murmuration.actor.dispatch;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The timers of an {@link EventLoop}, for delays far below the tick of Pekko's scheduler. All have the same delay, so
 * they expire in order. Holds one entry per task. Thread-safe, because the loop may move to another thread.
 */
public final class ShortTimers {
    /** The least delay. The loop sleeps in whole milliseconds, so a timer can fire that much later. */
    public static final long DELAY_NANOS = 500_000;

    private final Map<Runnable, Long> deadlines = new LinkedHashMap<>();
    private final Runnable wakeLoop;

    ShortTimers(Runnable wakeLoop) {
        this.wakeLoop = wakeLoop;
    }

    /** Starts or restarts a task's timer. */
    public synchronized void start(Runnable task) {
        deadlines.remove(task);
        deadlines.put(task, System.nanoTime() + DELAY_NANOS);
        wakeLoop.run();
    }

    /** Cancels a task's timer, unless it has fired. */
    public synchronized void cancel(Runnable task) {
        deadlines.remove(task);
    }

    synchronized boolean isEmpty() {
        return deadlines.isEmpty();
    }

    synchronized void expire(long now, Consumer<Runnable> due) {
        for (Iterator<Map.Entry<Runnable, Long>> each = deadlines.entrySet().iterator(); each.hasNext(); ) {
            Map.Entry<Runnable, Long> timer = each.next();
            if (timer.getValue() - now > 0) {
                return;
            }
            due.accept(timer.getKey());
            each.remove();
        }
    }
}

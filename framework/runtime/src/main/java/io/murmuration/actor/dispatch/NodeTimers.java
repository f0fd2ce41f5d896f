package io.murmuration.actor.dispatch;

import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;

/** The monotonic clock and the timers of a component that belongs to no actor. Tasks run later, on any thread. */
public interface NodeTimers {
    long nanos();

    void schedule(long delayNanos, Runnable task);

    /** For delays below a scheduler's tick. It may fire early. Without a delay, it follows the work that is queued. */
    default void scheduleShort(long delayNanos, Runnable task) {
        schedule(delayNanos, task);
    }

    /** {@return timers that use the caller's event loop for short delays, and otherwise the system's scheduler} */
    static NodeTimers of(ActorSystem<?> system) {
        var threads = system.dispatchers().lookup(DispatcherSelector.fromConfig("murmuration.node-dispatcher"));
        return new NodeTimers() {
            @Override
            public long nanos() {
                return System.nanoTime();
            }

            @Override
            public void schedule(long delayNanos, Runnable task) {
                system.scheduler().scheduleOnce(Duration.ofNanos(delayNanos), task, threads);
            }

            @Override
            public void scheduleShort(long delayNanos, Runnable task) {
                EventLoop loop = EventLoop.current();
                if (loop == null) {
                    schedule(delayNanos, task);
                } else if (delayNanos == 0) {
                    loop.executeWhenIdle(task);
                } else {
                    loop.timers().start(task);
                }
            }
        };
    }
}

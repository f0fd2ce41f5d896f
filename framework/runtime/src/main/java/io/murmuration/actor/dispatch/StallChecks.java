package io.murmuration.actor.dispatch;

import java.time.Duration;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.Scheduler;
import org.apache.pekko.dispatch.ExecutionContexts;
import org.jspecify.annotations.Nullable;

/** Schedules an executor's stall checks. They run on the scheduler's thread, which wakes regularly anyway. */
final class StallChecks {
    private StallChecks() {}

    /**
     * Returns null if the scheduler has stopped. Pekko creates an executor even for a task that arrives after the
     * ActorSystem has terminated, and shuts it down after that task. An exception here would lose the task, and leave
     * threads that keep the JVM alive.
     */
    static @Nullable Cancellable schedule(Scheduler scheduler, Duration every, Runnable check) {
        try {
            return scheduler.scheduleWithFixedDelay(every, every, check, ExecutionContexts.fromExecutor(Runnable::run));
        } catch (IllegalStateException stopped) {
            return null;
        }
    }
}

package io.murmuration.actor.dispatch;

import com.typesafe.config.Config;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.jspecify.annotations.Nullable;

/**
 * Hands the tasks that one turn of an {@link EventLoop} submits to one thread of a pool, because waking a thread costs
 * more than a small batch of folds. The tasks may block: those that have not started when the loop's short timer fires
 * go to the pool one by one. Holds at most one task per actor. Thread-safe.
 */
public final class TurnExecutor extends ForwardingExecutor {
    @SuppressWarnings("ThreadLocalUsage") // Several dispatchers can share a loop, and each has its own pool.
    private final ThreadLocal<Batch> batches = new ThreadLocal<>();

    TurnExecutor(ExecutorService pool) {
        super(pool);
    }

    @Override
    public void execute(Runnable task) {
        EventLoop loop = EventLoop.current();
        if (loop == null || isShutdown()) {
            super.execute(task);
            return;
        }
        Batch batch = batches.get();
        if (batch == null || !batch.add(task)) {
            batch = new Batch(loop, task);
            batches.set(batch);
            loop.soon(batch::start);
        }
    }

    /** A task that was accepted must run, even if the pool has been shut down since. */
    private void toPool(Runnable task) {
        try {
            super.execute(task);
        } catch (RejectedExecutionException terminated) {
            task.run();
        }
    }

    private final class Batch {
        private final EventLoop loop;
        private final Runnable timer = this::spread;

        // Guarded by this.
        private final Queue<Runnable> tasks = new ArrayDeque<>();
        private boolean closed;

        Batch(EventLoop loop, Runnable first) {
            this.loop = loop;
            tasks.add(first);
        }

        synchronized boolean add(Runnable task) {
            return !closed && tasks.add(task);
        }

        private synchronized int close() {
            closed = true;
            return tasks.size();
        }

        private synchronized @Nullable Runnable next() {
            return tasks.poll();
        }

        void start() {
            if (close() == 1) {
                spread();
            } else {
                loop.timers().start(timer);
                toPool(() -> loop.assist(this::runAll));
            }
        }

        private void runAll() {
            for (Runnable task = next(); task != null; task = next()) {
                task.run();
                // One group's fold must not interrupt the next one's.
                var _ = Thread.interrupted();
            }
            loop.timers().cancel(timer);
        }

        private void spread() {
            for (Runnable task = next(); task != null; task = next()) {
                toPool(task);
            }
        }
    }

    /** Instantiated by Pekko for {@code executor = "io.murmuration.actor.dispatch.TurnExecutor$Configurator"}. */
    public static final class Configurator extends PoolConfigurator {
        /**
         * Configures the pool from the dispatcher's {@code fork-join-executor} section.
         *
         * @param config the dispatcher's configuration
         * @param prerequisites the ActorSystem's dispatcher prerequisites
         */
        public Configurator(Config config, DispatcherPrerequisites prerequisites) {
            super(config, prerequisites, TurnExecutor::new);
        }
    }
}

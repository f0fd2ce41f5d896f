package io.murmuration.actor.dispatch;

import com.typesafe.config.Config;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.Scheduler;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutionContexts;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;
import org.apache.pekko.dispatch.Mailbox;
import org.apache.pekko.dispatch.MonitorableThreadFactory;
import org.apache.pekko.dispatch.ThreadPoolConfig;
import org.jspecify.annotations.Nullable;

/**
 * The executor of a dispatcher whose threads are {@link EventLoop}s. The actors of one group run on one of them, as do
 * all children of one parent: they speak to each other without waking another thread.
 */
public class EventLoopGroup extends AbstractExecutorService {
    /** So often it is looked whether a task keeps a loop from going on. */
    private static final Duration LOOK = Duration.ofMillis(10);

    /** The Elections, and the actor that carries their heartbeats. */
    private static final Set<String> URGENT = Set.of(ActorNames.ELECTION, ActorNames.HEARTBEATS);

    private final ThreadFactory factory;
    private final List<EventLoop> loops = new ArrayList<>();
    private @Nullable Cancellable looking;
    private volatile boolean ended;

    /**
     * Starts its threads.
     *
     * @param threads how many, at least one
     * @param factory makes them
     */
    protected EventLoopGroup(int threads, ThreadFactory factory) {
        this(threads, factory, Long.MAX_VALUE);
    }

    /** The same, with loops that attend to their sockets after running tasks for at most this long. */
    EventLoopGroup(int threads, ThreadFactory factory, long turnNanos) {
        this.factory = factory;
        try {
            for (int i = 0; i < threads; i++) {
                loops.add(new EventLoop(factory, turnNanos));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("A dispatcher of type Loops cannot be started: " + e.getMessage(), e);
        }
        loops.forEach(EventLoop::start);
    }

    /**
     * From now on no task holds up a loop for long. What looks runs on the scheduler's thread, which is awake anyway.
     */
    private EventLoopGroup lookedAfterBy(Scheduler scheduler) {
        looking =
                scheduler.scheduleWithFixedDelay(LOOK, LOOK, this::look, ExecutionContexts.fromExecutor(Runnable::run));
        return this;
    }

    /** See {@link EventLoop#look}. */
    void look() {
        loops.forEach(EventLoop::look);
    }

    @Override
    public void execute(Runnable task) {
        if (ended) {
            throw new RejectedExecutionException("This dispatcher has ended.");
        }
        ActorCell cell = task instanceof Mailbox mailbox ? mailbox.actor() : null;
        if (cell != null && isUrgent(cell)) {
            loopOf(cell).executeFirst(task);
        } else {
            loopOf(cell).execute(task);
        }
    }

    /**
     * A busy node is not to be taken for a dead one, nor the leader that it hears: these have little to do, and soon.
     */
    private static boolean isUrgent(ActorCell cell) {
        return URGENT.contains(cell.self().path().name());
    }

    private EventLoop loopOf(@Nullable ActorCell cell) {
        if (loops.size() == 1) {
            return loops.get(0);
        }
        if (cell != null) {
            return loops.get(Math.floorMod(System.identityHashCode(cell.parent()), loops.size()));
        }
        EventLoop current = EventLoop.current();
        return current != null && loops.contains(current) ? current : loops.get(0);
    }

    @Override
    public void shutdown() {
        ended = true;
        if (looking != null) {
            looking.cancel();
        }
        loops.forEach(EventLoop::end);
        factory.newThread(this::lookToTheEnd).start();
    }

    /**
     * Pekko's scheduler has ended by now, as a rule, and callers who are told last that their node stops may wait for
     * each other.
     */
    private void lookToTheEnd() {
        while (!isTerminated()) {
            LockSupport.parkNanos(LOOK.toNanos());
            look();
        }
    }

    @Override
    public List<Runnable> shutdownNow() {
        shutdown();
        return List.of();
    }

    @Override
    public boolean isShutdown() {
        return ended;
    }

    @Override
    public boolean isTerminated() {
        return loops.stream().allMatch(EventLoop::isEnded);
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        long until = System.nanoTime() + unit.toNanos(timeout);
        for (EventLoop loop : loops) {
            if (!loop.await(until - System.nanoTime())) {
                return false;
            }
        }
        return true;
    }

    /** Made by Pekko for {@code executor = "io.murmuration.actor.dispatch.EventLoopGroup$Configurator"}. */
    public static class Configurator extends ExecutorServiceConfigurator {
        private final int threads;
        private final long turnNanos;
        private final Scheduler scheduler;

        /**
         * Reads {@code loops.parallelism-min}, {@code -factor}, {@code -max} and {@code loops.turn-max}.
         *
         * @param config the dispatcher's
         * @param prerequisites the system's
         */
        public Configurator(Config config, DispatcherPrerequisites prerequisites) {
            super(config, prerequisites);
            this.scheduler = prerequisites.scheduler();
            Config loops = config.getConfig("loops");
            // A dispatcher that an application defined for an earlier release has no such key.
            this.turnNanos = loops.withFallback(
                            prerequisites.settings().config().getConfig("murmuration.loops.loops"))
                    .getDuration("turn-max", TimeUnit.NANOSECONDS);
            this.threads = ThreadPoolConfig.scaledPoolSize(
                    loops.getInt("parallelism-min"),
                    loops.getDouble("parallelism-factor"),
                    loops.getInt("parallelism-max"));
        }

        @Override
        public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threadFactory) {
            ThreadFactory named = threadFactory instanceof MonitorableThreadFactory pekkos
                    ? pekkos.withName(pekkos.name() + "-" + id)
                    : threadFactory;
            return new ExecutorServiceFactory() {
                @Override
                public ExecutorService createExecutorService() {
                    return new EventLoopGroup(threads, named, turnNanos).lookedAfterBy(scheduler);
                }
            };
        }
    }
}

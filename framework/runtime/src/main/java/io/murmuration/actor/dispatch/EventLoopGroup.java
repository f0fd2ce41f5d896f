package io.murmuration.actor.dispatch;

import com.typesafe.config.Config;
import io.murmuration.pekko.PekkoInternals;
import io.murmuration.persistence.pekko.PekkoAssumption;
import io.murmuration.persistence.pekko.PekkoVersion;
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
import org.apache.pekko.actor.ActorContext;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.Scheduler;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;
import org.apache.pekko.dispatch.MonitorableThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * Executes a dispatcher's tasks on {@link EventLoop}s. All children of one parent, such as the actors of a group, share
 * a loop, so their messages to each other wake no other thread.
 */
public final class EventLoopGroup extends AbstractExecutorService {
    /** The interval between stall checks. */
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(10);

    /** The election actors and the heartbeat batcher. */
    private static final Set<String> URGENT = Set.of(ActorNames.ELECTION, ActorNames.HEARTBEATS);

    /** A dispatcher submits an actor's {@code Mailbox} as the task, which leads to the actor's name and parent. */
    private static final PekkoAssumption ACTOR_TASKS = new PekkoAssumption(
            "tell which actor a task belongs to",
            "All groups share one event loop and heartbeats lose their priority, so load may cause elections.");

    private static volatile boolean recognizedActor;

    private final ThreadFactory factory;
    private final List<EventLoop> loops = new ArrayList<>();
    private @Nullable Cancellable checking;
    private volatile boolean ended;

    /**
     * Starts the loops.
     *
     * @param threads the number of loops, at least one
     * @param factory creates their threads
     */
    public EventLoopGroup(int threads, ThreadFactory factory) {
        this(threads, factory, Long.MAX_VALUE);
    }

    /** Starts loops that poll their sockets after running tasks for at most {@code turnNanos}. */
    EventLoopGroup(int threads, ThreadFactory factory, long turnNanos) {
        this.factory = factory;
        try {
            for (int i = 0; i < threads; i++) {
                loops.add(new EventLoop(factory, turnNanos));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot start the dispatcher's event loops: " + e.getMessage(), e);
        }
        loops.forEach(EventLoop::start);
    }

    private EventLoopGroup checkedBy(Scheduler scheduler) {
        checking = StallChecks.schedule(scheduler, CHECK_INTERVAL, this::checkForStall);
        return this;
    }

    /** See {@link EventLoop#checkForStall}. */
    void checkForStall() {
        loops.forEach(EventLoop::checkForStall);
    }

    @Override
    public void execute(Runnable task) {
        if (ended) {
            throw new RejectedExecutionException("This dispatcher has been shut down.");
        }
        if (!executeIfActor(task)) {
            EventLoop current = EventLoop.current();
            (current != null && loops.contains(current) ? current : loops.get(0)).execute(task);
        }
    }

    /** Runs for every message, so it does without the lambdas of {@link PekkoAssumption#attempt}. */
    private boolean executeIfActor(Runnable task) {
        boolean urgent;
        int parent;
        try {
            ActorContext actor = ACTOR_TASKS.holds() ? PekkoInternals.actorOf(task) : null;
            if (actor == null) {
                return false;
            }
            // These actors have little work and run first, so that load does not make this node appear dead.
            urgent = URGENT.contains(actor.self().path().name());
            parent = loops.size() == 1 ? 0 : System.identityHashCode(actor.parent());
        } catch (LinkageError changed) {
            ACTOR_TASKS.fail(changed.toString());
            return false;
        }
        if (!recognizedActor) {
            recognizedActor = true;
        }
        EventLoop loop = loops.get(Math.floorMod(parent, loops.size()));
        if (urgent) {
            loop.executeFirst(task);
        } else {
            loop.execute(task);
        }
        return true;
    }

    /** Warns if the caller, which must be an actor, runs on a loop without having been recognized as an actor. */
    public static void checkRecognizesActors() {
        if (EventLoop.current() != null && !recognizedActor) {
            ACTOR_TASKS.fail("an actor's task is not its mailbox");
        }
    }

    @Override
    public void shutdown() {
        ended = true;
        if (checking != null) {
            checking.cancel();
        }
        loops.forEach(EventLoop::end);
        factory.newThread(this::checkUntilTerminated).start();
    }

    /**
     * Continues the stall checks during shutdown. Pekko's scheduler has usually stopped by then, and the continuations
     * of the last failed requests may block on each other.
     */
    private void checkUntilTerminated() {
        while (!isTerminated()) {
            LockSupport.parkNanos(CHECK_INTERVAL.toNanos());
            checkForStall();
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

    /** Instantiated by Pekko for {@code executor = "io.murmuration.actor.dispatch.EventLoopGroup$Configurator"}. */
    public static final class Configurator extends ExecutorServiceConfigurator {
        private final int threads;
        private final long turnNanos;
        private final Scheduler scheduler;

        /**
         * Reads {@code loops.parallelism-min}, {@code -factor}, {@code -max} and {@code loops.turn-max}.
         *
         * @param config the dispatcher's configuration
         * @param prerequisites the ActorSystem's dispatcher prerequisites
         */
        public Configurator(Config config, DispatcherPrerequisites prerequisites) {
            super(config, prerequisites);
            PekkoVersion.requireSupported();
            this.scheduler = prerequisites.scheduler();
            Config loops = config.getConfig("loops");
            // An application's own dispatcher may lack this key.
            this.turnNanos = loops.withFallback(
                            prerequisites.settings().config().getConfig("murmuration.loops.loops"))
                    .getDuration("turn-max", TimeUnit.NANOSECONDS);
            this.threads = ElasticPool.Configurator.scaled(loops, "parallelism");
        }

        @Override
        public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threadFactory) {
            ThreadFactory named = threadFactory instanceof MonitorableThreadFactory pekkos
                    ? pekkos.withName(pekkos.name() + "-" + id)
                    : threadFactory;
            return new ExecutorServiceFactory() {
                @Override
                public ExecutorService createExecutorService() {
                    return new EventLoopGroup(threads, named, turnNanos).checkedBy(scheduler);
                }
            };
        }
    }
}

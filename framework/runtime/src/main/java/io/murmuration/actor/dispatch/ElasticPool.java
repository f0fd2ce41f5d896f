package io.murmuration.actor.dispatch;

import com.typesafe.config.Config;
import io.murmuration.persistence.pekko.PekkoAssumption;
import io.murmuration.persistence.pekko.PekkoVersion;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinPool.ForkJoinWorkerThreadFactory;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.RecursiveAction;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.Scheduler;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;
import org.apache.pekko.dispatch.ForkJoinExecutorConfigurator;
import org.apache.pekko.dispatch.MonitorableThreadFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A fork-join pool whose waiting tasks still run when application code holds all its threads. If tasks wait and none
 * has started since the last {@link #check}, the held threads are left to their tasks and the queue moves to a new
 * pool: at once and with twice the threads if they are blocked, later and with as many if they compute, since more
 * threads would then only take processor time from elections and replication.
 *
 * <p>Threads that wait for a processor are neither blocked nor computing, and more of them would not help. The pool
 * then waits much longer.
 *
 * <p>Thread-safe. It stops adding threads at {@link Settings#threadsMax}.
 */
public final class ElasticPool extends AbstractExecutorService {
    /** A pool that has grown returns to its configured size after this many checks without a stall. */
    static final int SHRINK_AFTER_CHECKS = 200;

    /** The threads count as blocked if together they used less CPU time than this between two checks. */
    private static final long BLOCKED_CPU_NANOS = 200_000;

    /** How many times longer a stall must last while the threads wait for a processor. */
    private static final int STARVED_FACTOR = 20;

    /** Threads that could run count as starved if together they get less than this share of a core. */
    private static final double STARVED_CORES = 0.25;

    /** How many tasks of other threads a busy worker adds to its own after each task. */
    private static final int ADMITTED_MAX = 64;

    private static final long WARN_EVERY_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final Logger LOG = LoggerFactory.getLogger(ElasticPool.class);

    /**
     * The size of a pool and when it grows.
     *
     * @param parallelism the number of threads while none is held
     * @param threadsMax no threads are added beyond this many, including those that are held
     * @param busyChecks after how many stalled checks threads that compute are replaced
     * @param fifo whether a thread runs the tasks that it submits in order
     */
    record Settings(int parallelism, int threadsMax, long busyChecks, boolean fifo) {}

    private final String name;
    private final Settings settings;
    private final ForkJoinWorkerThreadFactory threads;
    private volatile Generation current;

    /** Whether a task has started since the last check. */
    private volatile boolean started;

    // Guarded by this.
    private final List<Generation> retired = new ArrayList<>();
    private @Nullable Cancellable checking;
    private long stalledChecks;
    private long healthyChecks;
    private long cpuNanos;
    private long stalledAt;
    private long cpuNanosAtStall;
    private long warnedAt = System.nanoTime() - WARN_EVERY_NANOS;

    ElasticPool(String name, Settings settings, ForkJoinWorkerThreadFactory threads) {
        this.name = name;
        this.settings = settings;
        this.threads = threads;
        this.current = generation(settings.parallelism());
    }

    private Generation generation(int parallelism) {
        return new Generation(parallelism, threads, settings.fifo(), ConcurrentHashMap.newKeySet());
    }

    private synchronized ElasticPool checkedBy(Scheduler scheduler, Duration every) {
        checking = StallChecks.schedule(scheduler, every, this::check);
        return this;
    }

    @Override
    public void execute(Runnable work) {
        Task task = new Task(work);
        while (true) {
            Generation pool = current;
            try {
                pool.execute(task);
                return;
            } catch (RejectedExecutionException rejected) {
                if (pool.equals(current)) {
                    throw rejected;
                }
            }
        }
    }

    /** Checks for a stall. Called at a fixed interval by a thread that runs no application code. */
    synchronized void check() {
        if (isShutdown()) {
            return;
        }
        retired.removeIf(Generation::isTerminated);
        // A held thread can queue a task in its own pool at the moment that pool is retired.
        retired.forEach(pool -> pool.moveQueueTo(current));
        boolean stalled = !started && current.hasQueue();
        started = false;
        if (stalled) {
            onStall();
            return;
        }
        stalledChecks = 0;
        if (++healthyChecks >= SHRINK_AFTER_CHECKS && current.getParallelism() != settings.parallelism()) {
            replace(settings.parallelism());
        }
    }

    private void onStall() {
        healthyChecks = 0;
        long before = cpuNanos;
        cpuNanos = current.cpuNanos();
        if (++stalledChecks == 1) {
            stalledAt = System.nanoTime();
            cpuNanosAtStall = cpuNanos;
        }
        boolean runnable = current.wantsProcessor();
        boolean blocked = stalledChecks > 1 && !runnable && cpuNanos - before < BLOCKED_CPU_NANOS;
        double cores = (cpuNanos - cpuNanosAtStall) / (System.nanoTime() - stalledAt + 1.0);
        boolean starved = runnable && cpuNanos > 0 && cores < STARVED_CORES;
        double pace = starved ? Math.max(cores / STARVED_CORES, 1.0 / STARVED_FACTOR) : 1;
        if (!blocked && (long) (stalledChecks * pace) < settings.busyChecks()) {
            return;
        }
        int held = current.getPoolSize()
                + retired.stream().mapToInt(Generation::getPoolSize).sum();
        int wanted = blocked ? 2 * current.getParallelism() : settings.parallelism();
        int added = Math.max(0, Math.min(wanted, settings.threadsMax() - held));
        warn(starved, held, added);
        if (added > 0) {
            replace(added);
        }
    }

    /** Logs from a separate thread, since a log appender may block too. */
    private void warn(boolean starved, int held, int added) {
        long now = System.nanoTime();
        if (now - warnedAt < WARN_EVERY_NANOS) {
            return;
        }
        warnedAt = now;
        String problem = starved
                ? "are busy and starved of CPU. Raise the container's CPU limit, or reduce the load on the machine."
                : "are held by tasks that block or run long. Find them in a thread dump, and move that work to an"
                        + " executor of the application.";
        Thread warning = new Thread(() -> LOG.warn(
                "All threads of {} {} held={} added={} threads-max={}",
                name,
                problem,
                held,
                added,
                settings.threadsMax()));
        warning.setDaemon(true);
        warning.start();
    }

    private void replace(int parallelism) {
        Generation old = current;
        current = generation(parallelism);
        retired.add(old);
        old.shutdown();
        old.moveQueueTo(current);
        stalledChecks = 0;
    }

    /** {@return the number of threads that new tasks can use} */
    int parallelism() {
        return current.getParallelism();
    }

    @Override
    public synchronized void shutdown() {
        if (checking != null) {
            checking.cancel();
        }
        current.shutdown();
    }

    @Override
    public List<Runnable> shutdownNow() {
        shutdown();
        pools().forEach(Generation::shutdownNow);
        return List.of();
    }

    @Override
    public boolean isShutdown() {
        return current.isShutdown();
    }

    @Override
    public boolean isTerminated() {
        return pools().stream().allMatch(Generation::isTerminated);
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        long until = System.nanoTime() + unit.toNanos(timeout);
        for (Generation pool : pools()) {
            if (!pool.awaitTermination(until - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                return false;
            }
        }
        return true;
    }

    private synchronized List<Generation> pools() {
        return Stream.concat(retired.stream(), Stream.of(current)).toList();
    }

    /** One fork-join pool, which takes tasks until it is replaced. */
    private static final class Generation extends ForkJoinPool {
        private final Set<Thread> workers;

        Generation(int parallelism, ForkJoinWorkerThreadFactory threads, boolean fifo, Set<Thread> workers) {
            super(parallelism, pool -> track(threads.newThread(pool), workers), null, fifo);
            this.workers = workers;
        }

        private static ForkJoinWorkerThread track(ForkJoinWorkerThread worker, Set<Thread> workers) {
            workers.removeIf(thread -> thread.getState() == Thread.State.TERMINATED);
            workers.add(worker);
            return worker;
        }

        boolean hasQueue() {
            return hasQueuedSubmissions() || getQueuedTaskCount() > 0;
        }

        void moveQueueTo(Generation next) {
            List<ForkJoinTask<?>> waiting = new ArrayList<>();
            drainTasksTo(waiting);
            waiting.forEach(next::execute);
        }

        /** Whether a worker would make progress if it had a processor. Call only while tasks are waiting. */
        boolean wantsProcessor() {
            ThreadMXBean bean = ManagementFactory.getThreadMXBean();
            for (Thread worker : workers) {
                // An idle worker has been woken for those tasks. A read from a socket is runnable, but in native code.
                if (worker.getState() == Thread.State.NEW || equals(LockSupport.getBlocker(worker))) {
                    return true;
                }
                ThreadInfo info =
                        worker.getState() == Thread.State.RUNNABLE ? bean.getThreadInfo(worker.threadId()) : null;
                if (info != null && !info.isInNative()) {
                    return true;
                }
            }
            return false;
        }

        /** The workers' total CPU time, or 0 if the JVM does not measure it. */
        long cpuNanos() {
            ThreadMXBean bean = ManagementFactory.getThreadMXBean();
            if (!bean.isThreadCpuTimeSupported()) {
                return 0;
            }
            return workers.stream()
                    .mapToLong(worker -> Math.max(0, bean.getThreadCpuTime(worker.threadId())))
                    .sum();
        }
    }

    /** Handles failures as Pekko's pool does: the thread's uncaught exception handler decides whether the JVM exits. */
    @SuppressWarnings("serial") // never serialized
    private final class Task extends RecursiveAction {
        private final Runnable work;

        Task(Runnable work) {
            this.work = work;
        }

        @Override
        protected void compute() {
            // Read first: threads that all wrote it for each task would contend for its cache line.
            if (!started) {
                started = true;
            }
            // The JDK can leave the pool as a worker's blocker, so a task that blocks would look like an idle worker.
            LockSupport.setCurrentBlocker(null);
            try {
                work.run();
            } catch (Throwable failure) {
                Thread thread = Thread.currentThread();
                if (failure instanceof InterruptedException) { // Scala throws it without declaring it.
                    thread.interrupt();
                } else {
                    thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
                }
            }
            admitSubmissions();
        }

        /**
         * A worker prefers the tasks that it has submitted itself, and an actor with a full mailbox keeps submitting
         * itself. As many such actors as threads would keep all others out.
         */
        private void admitSubmissions() {
            for (int left = getQueuedTaskCount() > 0 ? ADMITTED_MAX : 0; left > 0; left--) {
                ForkJoinTask<?> waiting = pollSubmission();
                if (waiting == null) {
                    return;
                }
                var _ = waiting.fork();
            }
        }
    }

    /** Instantiated by Pekko for {@code executor = "io.murmuration.actor.dispatch.ElasticPool$Configurator"}. */
    public static final class Configurator extends ExecutorServiceConfigurator {
        /** Pekko passes a {@code MonitorableThreadFactory}, and tells whether a dispatcher uses virtual threads. */
        private static final PekkoAssumption OWN_THREADS = new PekkoAssumption(
                "add threads to a blocked dispatcher",
                "Its pools have a fixed size, so application code that blocks can stall other work.");

        private final Config config;
        private final DispatcherPrerequisites prerequisites;

        /**
         * Reads the dispatcher's {@code elastic} section, and its size from the section that {@code elastic.sized-by}
         * names.
         *
         * @param config the dispatcher's configuration
         * @param prerequisites the ActorSystem's dispatcher prerequisites
         */
        public Configurator(Config config, DispatcherPrerequisites prerequisites) {
            super(config, prerequisites);
            PekkoVersion.requireSupported();
            this.config = config;
            this.prerequisites = prerequisites;
        }

        @Override
        public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threadFactory) {
            // An application's dispatcher inherits its executor from the default one, but must keep its own bound.
            boolean inherited = !id.startsWith("murmuration.") && !id.startsWith("pekko.actor.");
            ForkJoinExecutorConfigurator plain =
                    new ForkJoinExecutorConfigurator(config.getConfig("fork-join-executor"), prerequisites);
            Supplier<ExecutorServiceFactory> fixed = () -> plain.createExecutorServiceFactory(id, threadFactory);
            return OWN_THREADS.attempt(
                    () -> inherited || plain.isVirtualized() ? fixed.get() : elastic(id, threadFactory), fixed);
        }

        private ExecutorServiceFactory elastic(String id, ThreadFactory threadFactory) {
            MonitorableThreadFactory factory = (MonitorableThreadFactory) threadFactory;
            Config defaults = prerequisites.settings().config().getConfig("murmuration.elastic");
            Config elastic =
                    config.hasPath("elastic") ? config.getConfig("elastic").withFallback(defaults) : defaults;
            Duration every = elastic.getDuration("check-interval");
            if (every.isNegative() || every.isZero()) {
                throw new IllegalArgumentException(
                        "elastic.check-interval of " + id + " is " + every + "; it must be positive.");
            }
            Settings settings = new Settings(
                    parallelism(elastic.getString("sized-by")),
                    elastic.getInt("threads-max"),
                    elastic.getString("busy-timeout").equals("off")
                            ? Long.MAX_VALUE
                            : elastic.getDuration("busy-timeout").dividedBy(every),
                    config.getString("fork-join-executor.task-peeking-mode").equals("FIFO"));
            MonitorableThreadFactory named = factory.withName(factory.name() + "-" + id);
            return new ExecutorServiceFactory() {
                @Override
                public ExecutorService createExecutorService() {
                    return new ElasticPool(id, settings, named).checkedBy(prerequisites.scheduler(), every);
                }
            };
        }

        private int parallelism(String section) {
            Config size = config.getConfig(section);
            if (section.equals("thread-pool-executor")) {
                return size.getString("fixed-pool-size").equals("off")
                        ? scaled(size, "core-pool-size")
                        : size.getInt("fixed-pool-size");
            }
            return scaled(size, "parallelism");
        }

        /** Sizes a pool as Pekko does. */
        static int scaled(Config size, String key) {
            int wanted = (int) Math.ceil(Runtime.getRuntime().availableProcessors() * size.getDouble(key + "-factor"));
            return Math.min(Math.max(wanted, size.getInt(key + "-min")), size.getInt(key + "-max"));
        }
    }
}

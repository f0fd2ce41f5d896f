package io.murmuration.actor.dispatch;

import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs actors and polls their sockets on one thread at a time, so the thread that reads a message also handles it. A
 * stalled task keeps its thread but does not stop the loop: {@link #checkForStall} moves the loop to a new thread.
 */
public final class EventLoop implements Executor {
    /** Handles the readiness events of a channel. */
    @FunctionalInterface
    public interface Handler {
        /** Called on the loop's thread when the channel is ready. */
        void ready(SelectionKey key);
    }

    /**
     * Application code, which may be slow and which nothing else waits for. Protocol tasks run first, so that other
     * nodes and disks can work while it runs.
     */
    interface UserTask extends Runnable {
        /** Called on another thread when this task has stalled and the loop has abandoned its thread. */
        void onStall();
    }

    private static final Logger LOG = LoggerFactory.getLogger(EventLoop.class);

    private static final ThreadLocal<Worker> CURRENT = new ThreadLocal<>();
    private static final ThreadLocal<EventLoop> ASSISTED = new ThreadLocal<>();

    /** The most tasks that run between two polls of the sockets. */
    private static final int TASKS_PER_TURN = 64;

    /** The same limit for user tasks, which take longer. */
    private static final int USER_TASKS_PER_TURN = 16;

    /**
     * A lone user task yields to other tasks for up to this many turns. Several waiting user tasks indicate many
     * groups, and do not yield: finishing work then comes before starting more, and commands that wait meanwhile are
     * batched.
     */
    private static final int YIELD_TURNS = 4;

    /** The most turns for which a task waits for the loop to become idle. */
    private static final int IDLE_TURNS_MAX = 8;

    /** A blocked task counts as stalled after this many checks. */
    private static final int STALL_CHECKS_BLOCKED = 3;

    /**
     * The limit for a runnable task. It is higher because the task may be waiting for a core, as a new thread would.
     */
    private static final int STALL_CHECKS_RUNNABLE = 10;

    /** The longest wait of an idle loop, and the interval of the {@link #eachSecond} tasks. */
    private static final long TICK_MILLIS = 1_000;

    /** A busy loop polls its sockets at most this often, because each poll is a system call. */
    private static final long POLL_NANOS = 50_000;

    private final ThreadFactory threads;

    /**
     * A turn also ends after this time. Tasks are slow in a JVM that has just started, and elections would otherwise
     * time out while the heartbeats that they wait for lie unread in a socket, or unsent in a buffer.
     */
    private final long turnNanos;

    private final Selector selector;
    private final Queue<Runnable> first = new ConcurrentLinkedQueue<>();
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final Queue<UserTask> userTasks = new ConcurrentLinkedQueue<>();
    private final Queue<Runnable> remoting = new ConcurrentLinkedQueue<>();
    private final Queue<Runnable> ends = new ConcurrentLinkedQueue<>();
    private final List<Runnable> eachSecond = new CopyOnWriteArrayList<>();
    private final ShortTimers timers = new ShortTimers(this::wake);
    private final AtomicBoolean asleep = new AtomicBoolean();
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile boolean ended;
    private volatile Worker worker;

    /** Whether the loop sleeps for a millisecond at most, because a short timer is set. */
    private volatile boolean wakesSoon;

    /**
     * The time, on the clock of {@link UserCodeExecutor}, until which no user task may run here. Null if none has
     * stalled the loop.
     */
    private volatile @Nullable Long userTasksBarredUntil;

    // Accessed only by the loop's thread.
    private long turns;
    private long polledAt = System.nanoTime();
    private boolean behind;
    private int turnsYielded;
    private boolean userTasksOverran;

    // Accessed only by the thread that checks for stalls.
    private long seen;
    private int stalledChecks;

    public EventLoop(ThreadFactory threads) throws IOException {
        this(threads, Long.MAX_VALUE);
    }

    EventLoop(ThreadFactory threads, long turnNanos) throws IOException {
        this.turnNanos = turnNanos;
        this.threads = threads;
        this.selector = Selector.open();
        this.worker = new Worker();
    }

    public void start() {
        worker.thread.start();
    }

    /** The loop that the current thread runs. Null on other threads, including one that its loop has abandoned. */
    public static @Nullable EventLoop current() {
        Worker worker = CURRENT.get();
        return worker == null || worker.step.get() == Worker.ABANDONED ? null : worker.loop();
    }

    /** Like {@link #current}, but also returns the loop on a thread that the loop has abandoned. */
    public static @Nullable EventLoop home() {
        Worker worker = CURRENT.get();
        return worker == null ? null : worker.loop();
    }

    /** Queues a task for the loop's thread. Callable from any thread. */
    @Override
    public void execute(Runnable task) {
        if (task instanceof UserTask userTask) {
            userTasks.add(userTask);
        } else {
            tasks.add(task);
        }
        wake();
    }

    /** Like {@link #execute}, but ahead of all ordinary tasks. */
    void executeFirst(Runnable task) {
        first.add(task);
        wake();
    }

    /**
     * Queues a step of Pekko's remoting. These steps run between turns: the messages of one turn share a socket write,
     * and neither a backlog of tasks nor a flood of messages can hold up the other.
     */
    public void executeRemoting(Runnable task) {
        remoting.add(task);
        wake();
    }

    /** Runs a task after the queued ones and those that they cause, or after a few turns if the loop stays busy. */
    void executeWhenIdle(Runnable task) {
        executeWhenIdle(task, IDLE_TURNS_MAX);
    }

    private void executeWhenIdle(Runnable task, int turnsLeft) {
        soon(() -> execute(turnsLeft > 0 && !behind && isBusy() ? () -> executeWhenIdle(task, turnsLeft - 1) : task));
    }

    /**
     * Runs work for several of this loop's groups on the calling thread. The tasks that it queues here wake the loop
     * only at its end, so that they share a turn. That delays them by a millisecond at most, even if the work blocks.
     */
    void assist(Runnable work) {
        ASSISTED.set(this);
        try {
            work.run();
        } finally {
            ASSISTED.remove();
            if (isBusy()) {
                wake();
            }
        }
    }

    /** The loop that the current thread runs, or for whose groups it runs a batch of tasks. Otherwise null. */
    public static @Nullable EventLoop currentOrAssisted() {
        EventLoop loop = current();
        return loop == null ? ASSISTED.get() : loop;
    }

    private void wake() {
        if (asleep.get() && !(wakesSoon && ASSISTED.get() == this) && asleep.compareAndSet(true, false)) {
            selector.wakeup();
        }
    }

    /** Registers a channel. A registration from another thread takes effect within a second. */
    public SelectionKey register(SelectableChannel channel, int interest, Handler handler)
            throws ClosedChannelException {
        return channel.register(selector, interest, handler);
    }

    /**
     * Runs a task before the loop waits, before a {@link UserTask} runs, and at the latest at the end of the turn. This
     * lets many tasks share one action, such as a socket write.
     *
     * @param task runs on the loop's thread
     */
    public void soon(Runnable task) {
        ends.add(task);
        if (Thread.currentThread() != worker.thread) {
            execute(() -> {}); // The loop has moved to another thread, which may be asleep.
        }
    }

    /** Counts the turns, each of which ends by running the tasks passed to {@link #soon}. */
    public long turns() {
        return turns;
    }

    /** Whether the last turn ended at its task or time limit. Call on the loop's thread. */
    public boolean isBehind() {
        return behind;
    }

    /** Timers whose tasks run on this loop. */
    public ShortTimers timers() {
        return timers;
    }

    /** Runs a task about once a second on the loop's thread. */
    public void eachSecond(Runnable task) {
        eachSecond.add(task);
    }

    /** Stops the loop after it has run the queued tasks. */
    public void end() {
        ended = true;
        selector.wakeup();
    }

    boolean isEnded() {
        return closed.getCount() == 0;
    }

    boolean await(long nanos) throws InterruptedException {
        return closed.await(nanos, TimeUnit.NANOSECONDS);
    }

    /**
     * Moves the loop to a new thread if a task has stalled it. Called every few milliseconds by one other thread. Only
     * tasks are monitored, since nothing else on the loop can take long.
     */
    void checkForStall() {
        Worker now = worker;
        long step = now.step.get();
        stalledChecks = step == seen && step % 2 == 1 ? stalledChecks + 1 : 0;
        seen = step;
        if (stalledChecks >= STALL_CHECKS_BLOCKED
                && (stalledChecks >= STALL_CHECKS_RUNNABLE || now.thread.getState() != Thread.State.RUNNABLE)
                && now.step.compareAndSet(step, Worker.ABANDONED)) {
            Runnable stalled = now.task;
            seen = 0;
            worker = new Worker();
            try {
                // Before the new thread starts, so that it does not run the next user task.
                if (stalled instanceof UserTask userTask) {
                    userTask.onStall();
                }
            } finally {
                worker.thread.start();
            }
        }
    }

    /**
     * Keeps user tasks of all groups off this loop after a stall. They may block for the same reason, and would stall
     * it one after another.
     */
    void barUserTasksUntil(long nanos) {
        userTasksBarredUntil = nanos;
    }

    boolean barsUserTasks(long nanos) {
        Long until = userTasksBarredUntil;
        return until != null && nanos - until < 0;
    }

    /** Whether any task is queued. */
    boolean isBusy() {
        return othersWait() || !userTasks.isEmpty();
    }

    private boolean othersWait() {
        return !tasks.isEmpty() || !first.isEmpty() || !remoting.isEmpty();
    }

    private @Nullable Runnable next() {
        Runnable urgent = first.poll();
        return urgent == null ? tasks.poll() : urgent;
    }

    /** Runs the loop on one thread, until the loop ends or abandons that thread. */
    private final class Worker implements Runnable {
        private static final long ABANDONED = -1;

        private final Thread thread = threads.newThread(this);
        /** Odd while a task runs. */
        private final AtomicLong step = new AtomicLong();

        private volatile @Nullable Runnable task;

        @Override
        public void run() {
            CURRENT.set(this);
            long tickedAt = System.nanoTime();
            while (!ended || isBusy()) {
                if (!turn() || !runRemoting()) {
                    return;
                }
                endTurn();
                try {
                    await();
                } catch (IOException | ClosedSelectorException e) {
                    LOG.error("An event loop of murmuration.loops cannot poll its connections", e);
                }
                if (!runRemoting() || !runUserTasks()) {
                    return;
                }
                long now = System.nanoTime();
                if (now - tickedAt >= TimeUnit.MILLISECONDS.toNanos(TICK_MILLIS)) {
                    tickedAt = now;
                    eachSecond.forEach(EventLoop::runSafely);
                }
            }
            endTurn();
            close();
        }

        private EventLoop loop() {
            return EventLoop.this;
        }

        /** Runs queued tasks other than user tasks. Returns false if the loop has abandoned this thread. */
        private boolean turn() {
            long began = System.nanoTime();
            for (int i = 0; i < TASKS_PER_TURN && (i == 0 || System.nanoTime() - began < turnNanos); i++) {
                Runnable next = next();
                if (next == null) {
                    behind = false;
                    return true;
                }
                if (!run(next)) {
                    return false;
                }
            }
            behind = true;
            return true;
        }

        /** Runs steps of remoting, within the limits of a turn. Returns false if the loop has abandoned this thread. */
        private boolean runRemoting() {
            if (remoting.isEmpty()) {
                return true;
            }
            long began = System.nanoTime();
            for (int i = 0; i < TASKS_PER_TURN && (i == 0 || System.nanoTime() - began < turnNanos); i++) {
                Runnable next = remoting.poll();
                if (next == null) {
                    return true;
                }
                if (!run(next)) {
                    return false;
                }
            }
            return true;
        }

        /**
         * Runs user tasks if it is their turn, until an urgent task arrives or the time of a turn is up. In that case
         * they skip the next round, in which the heartbeats that arrived meanwhile are read, so that those are answered
         * first. Returns false if the loop has abandoned this thread.
         */
        private boolean runUserTasks() {
            if (userTasksOverran) {
                userTasksOverran = false;
                return true;
            }
            int waiting = userTasks.size();
            if (waiting == 0 || (waiting == 1 && othersWait() && ++turnsYielded < YIELD_TURNS)) {
                return true;
            }
            turnsYielded = 0;
            endTurn();
            int left = Math.min(waiting, USER_TASKS_PER_TURN);
            long began = System.nanoTime();
            do {
                UserTask userTask = userTasks.poll();
                if (userTask != null && !run(userTask)) {
                    return false;
                }
                left--;
                userTasksOverran = System.nanoTime() - began >= turnNanos;
            } while (left > 0 && first.isEmpty() && !userTasksOverran);
            return true;
        }

        /** Runs a task. Returns false if another thread took over meanwhile, and now owns all of the loop's state. */
        private boolean run(Runnable next) {
            task = next;
            long odd = step.get() + 1;
            step.set(odd);
            runSafely(next);
            // User code may leave the interrupt flag set, which would close the next socket that this thread writes to.
            var _ = Thread.interrupted();
            return step.compareAndSet(odd, odd + 1);
        }
    }

    private void endTurn() {
        for (Runnable end = ends.poll(); end != null; end = ends.poll()) {
            runSafely(end);
        }
        turns++;
    }

    private void close() {
        try {
            selector.close();
        } catch (IOException e) {
            LOG.debug("Cannot close the selector", e);
        }
        closed.countDown();
    }

    /**
     * Polls the sockets, and blocks only if no task is queued. A task submitted after that check wakes the selector.
     */
    private void await() throws IOException {
        if (isBusy() && System.nanoTime() - polledAt < POLL_NANOS) {
            return;
        }
        asleep.set(true);
        if (!isBusy() && !ended) {
            wakesSoon = !timers.isEmpty();
            try {
                selector.select(this::ready, wakesSoon ? 1 : TICK_MILLIS);
            } finally {
                wakesSoon = false;
            }
        } else {
            selector.selectNow(this::ready);
        }
        asleep.set(false);
        polledAt = System.nanoTime();
        timers.expire(polledAt, tasks::add);
    }

    /**
     * Clears {@code asleep} first: tasks that the handler submits run next anyway, and a wakeup costs a system call.
     */
    private void ready(SelectionKey key) {
        asleep.setPlain(false);
        if (key.isValid()) {
            runSafely(() -> ((Handler) key.attachment()).ready(key));
        }
    }

    /** Handles failures as a pool does: the thread's uncaught exception handler decides whether the JVM exits. */
    @SuppressWarnings("PMD.AvoidCatchingThrowable")
    private static void runSafely(Runnable task) {
        try {
            task.run();
        } catch (Throwable e) {
            Thread thread = Thread.currentThread();
            thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
        }
    }
}

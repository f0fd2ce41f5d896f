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
 * One thread at a time that runs actors and waits for their sockets: what arrives is handled by the thread that read
 * it, where a pool would wake another one. A task that does not end keeps its thread and not the loop: at {@link #look}
 * the loop goes on with a new one.
 */
public final class EventLoop implements Executor {
    /** Something that waits for a channel. */
    @FunctionalInterface
    public interface Handler {
        /**
         * The channel is ready, on the loop's thread.
         *
         * @param key what for
         */
        void ready(SelectionKey key);
    }

    /**
     * A task that may take long, and for which nothing else waits. What other nodes and disks wait for goes before it:
     * they work while it runs.
     */
    interface Guest extends Runnable {
        /** It has taken so long that the loop goes on without this thread; on another one. */
        void outstayed();
    }

    private static final Logger LOG = LoggerFactory.getLogger(EventLoop.class);

    private static final ThreadLocal<Shift> CURRENT = new ThreadLocal<>();

    /** So many tasks are run before the sockets are looked at again. */
    private static final int TURN = 64;

    /** The same for guests, which take longer. */
    private static final int GUESTS_TURN = 16;

    /**
     * A guest that waits alone lets others go first for so many turns. Where several wait there are many groups, and
     * what is brought to its end comes before what begins: commands that wait meanwhile go together.
     */
    private static final int TURNS_POLITE = 4;

    /** A task that is seen so often while it waits for something is not waited for. */
    private static final int LOOKS_WAITING = 3;

    /** The same while it could go on: on a busy machine it may be waiting for a core, as another thread would. */
    private static final int LOOKS_RUNNING = 10;

    /** A loop that has nothing to do looks around so often. */
    private static final long LOOK_MILLIS = 1_000;

    private final ThreadFactory threads;

    /**
     * A turn also ends after this time. Tasks are slow in a JVM that has just started, and elections would otherwise
     * time out while the heartbeats that they wait for lie unread in a socket, or unsent in a buffer.
     */
    private final long turnNanos;

    private final Selector selector;
    private final Queue<Runnable> first = new ConcurrentLinkedQueue<>();
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final Queue<Guest> guests = new ConcurrentLinkedQueue<>();
    private final Queue<Runnable> ends = new ConcurrentLinkedQueue<>();
    private final List<Runnable> eachSecond = new CopyOnWriteArrayList<>();
    private final AtomicBoolean asleep = new AtomicBoolean();
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile boolean ended;
    private volatile Shift shift;

    /**
     * Until when no guest is to run here, on the clock of {@link UserCodeExecutor}; null if none has ever held the loop
     * up.
     */
    private volatile @Nullable Long guestsBarredUntil;

    // Of the loop's thread.
    private long turns;
    private boolean behind;
    private int turnsWithoutGuest;

    // Of whoever looks.
    private long seen;
    private int looks;

    public EventLoop(ThreadFactory threads) throws IOException {
        this(threads, Long.MAX_VALUE);
    }

    EventLoop(ThreadFactory threads, long turnNanos) throws IOException {
        this.turnNanos = turnNanos;
        this.threads = threads;
        this.selector = Selector.open();
        this.shift = new Shift();
    }

    public void start() {
        shift.thread.start();
    }

    /** The loop whose thread this is; null on any other, and on one without which the loop has gone on. */
    public static @Nullable EventLoop current() {
        Shift shift = CURRENT.get();
        return shift == null || shift.step.get() == Shift.RELIEVED ? null : shift.loop();
    }

    /** The same, and on such a thread the loop that has gone on without it. */
    public static @Nullable EventLoop home() {
        Shift shift = CURRENT.get();
        return shift == null ? null : shift.loop();
    }

    /** Runs the task on the loop's thread, on any thread. */
    @Override
    public void execute(Runnable task) {
        if (task instanceof Guest guest) {
            guests.add(guest);
        } else {
            tasks.add(task);
        }
        wake();
    }

    /** The same, before all that is not said to be so urgent. */
    void executeFirst(Runnable task) {
        first.add(task);
        wake();
    }

    private void wake() {
        if (asleep.get() && asleep.compareAndSet(true, false)) {
            selector.wakeup();
        }
    }

    /** Waits for the channel from now on; at the latest in a second, if another thread says so. */
    public SelectionKey register(SelectableChannel channel, int interest, Handler handler)
            throws ClosedChannelException {
        return channel.register(selector, interest, handler);
    }

    /**
     * Runs the task before the loop waits, before a {@link Guest} runs, and after some tasks in any case: so that what
     * many tasks do in the same way is done once for all of them.
     *
     * @param task on the loop's thread
     */
    public void soon(Runnable task) {
        ends.add(task);
        if (Thread.currentThread() != shift.thread) {
            execute(() -> {}); // Another thread has gone on meanwhile, and may wait already.
        }
    }

    /** How often what was to be run {@link #soon} has been run. */
    public long turns() {
        return turns;
    }

    /** Whether its last turn was too short for all that waited. On the loop's thread. */
    public boolean isBehind() {
        return behind;
    }

    /** Runs the task each second or so, on the loop's thread. */
    public void eachSecond(Runnable look) {
        eachSecond.add(look);
    }

    /** Runs what was to be run, and ends. */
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
     * Called each few milliseconds by one thread that is not the loop's: whether a task keeps it from going on. Nothing
     * else that runs here can take long.
     */
    void look() {
        Shift now = shift;
        long step = now.step.get();
        looks = step == seen && step % 2 == 1 ? looks + 1 : 0;
        seen = step;
        if (looks >= LOOKS_WAITING
                && (looks >= LOOKS_RUNNING || now.thread.getState() != Thread.State.RUNNABLE)
                && now.step.compareAndSet(step, Shift.RELIEVED)) {
            Runnable late = now.task;
            seen = 0;
            shift = new Shift();
            try {
                // First, so that the new thread does not run the next guest.
                if (late instanceof Guest guest) {
                    guest.outstayed();
                }
            } finally {
                shift.thread.start();
            }
        }
    }

    /**
     * A guest has held the loop up: others, of any group, would each do so in turn if they block for the same reason.
     */
    void barGuestsUntil(long nanos) {
        guestsBarredUntil = nanos;
    }

    boolean barsGuests(long nanos) {
        Long until = guestsBarredUntil;
        return until != null && nanos - until < 0;
    }

    /** Whether more waits to be run. */
    boolean isBusy() {
        return othersWait() || !guests.isEmpty();
    }

    private boolean othersWait() {
        return !tasks.isEmpty() || !first.isEmpty();
    }

    private @Nullable Runnable next() {
        Runnable urgent = first.poll();
        return urgent == null ? tasks.poll() : urgent;
    }

    /** The time for which a thread is the loop's. */
    private final class Shift implements Runnable {
        private static final long RELIEVED = -1;

        private final Thread thread = threads.newThread(this);
        /** Odd while a task runs. */
        private final AtomicLong step = new AtomicLong();

        private volatile @Nullable Runnable task;

        @Override
        public void run() {
            CURRENT.set(this);
            long looked = System.nanoTime();
            while (!ended || isBusy()) {
                if (!turn()) {
                    return;
                }
                endTurn();
                try {
                    await();
                } catch (IOException | ClosedSelectorException e) {
                    LOG.error("A thread of murmuration.loops cannot wait for its connections", e);
                }
                if (!receive()) {
                    return;
                }
                long now = System.nanoTime();
                if (now - looked >= TimeUnit.MILLISECONDS.toNanos(LOOK_MILLIS)) {
                    looked = now;
                    eachSecond.forEach(EventLoop::runSafely);
                }
            }
            endTurn();
            close();
        }

        private EventLoop loop() {
            return EventLoop.this;
        }

        /** Runs what waits, but for guests; false if this thread is not the loop's any more. */
        private boolean turn() {
            long began = System.nanoTime();
            for (int i = 0; i < TURN && (i == 0 || System.nanoTime() - began < turnNanos); i++) {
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

        /**
         * Runs guests if it is their turn, until something urgent comes; false if this thread is not the loop's any
         * more.
         */
        private boolean receive() {
            int waiting = guests.size();
            if (waiting == 0 || (waiting == 1 && othersWait() && ++turnsWithoutGuest < TURNS_POLITE)) {
                return true;
            }
            turnsWithoutGuest = 0;
            endTurn();
            int left = Math.min(waiting, GUESTS_TURN);
            do {
                Guest guest = guests.poll();
                if (guest != null && !run(guest)) {
                    return false;
                }
                left--;
            } while (left > 0 && first.isEmpty());
            return true;
        }

        /** Runs the task; false if another thread has gone on meanwhile, which owns all of the loop since. */
        private boolean run(Runnable next) {
            task = next;
            long odd = step.get() + 1;
            step.set(odd);
            runSafely(next);
            // Users' code may leave it so, and whoever writes to a socket next would close it by that.
            boolean unused = Thread.interrupted();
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
            LOG.debug("Cannot close", e);
        }
        closed.countDown();
    }

    /** Waits only if there is nothing to run; who brings something after that has been seen wakes it. */
    private void await() throws IOException {
        asleep.set(true);
        if (!isBusy() && !ended) {
            selector.select(this::ready, LOOK_MILLIS);
        } else {
            selector.selectNow(this::ready);
        }
        asleep.set(false);
    }

    /**
     * What a handler brings is run next in any case: nobody need wake this thread for it, which costs a system call.
     */
    private void ready(SelectionKey key) {
        asleep.setPlain(false);
        if (key.isValid()) {
            runSafely(() -> ((Handler) key.attachment()).ready(key));
        }
    }

    /** As a pool does it: the thread's handler decides whether the process goes on. */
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

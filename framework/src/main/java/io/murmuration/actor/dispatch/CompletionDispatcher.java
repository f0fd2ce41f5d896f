package io.murmuration.actor.dispatch;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.jspecify.annotations.Nullable;

/**
 * Tells callers what has become of what they asked, several at once, as a task of its own: their code may do what it
 * likes, and also wait for what another one is told. Mutable, of one thread at a time.
 */
public final class CompletionDispatcher {
    private final Executor elsewhere;
    private final Executor executor;
    private List<Runnable> decided = new ArrayList<>();

    /**
     * Begins.
     *
     * @param elsewhere runs callers' code that takes long
     */
    public CompletionDispatcher(Executor elsewhere) {
        this(elsewhere, new UserCodeExecutor(elsewhere));
    }

    /** {@return threads for callers' code that takes long, which nothing else needs} */
    public static Executor threads(ActorSystem<?> system) {
        return system.dispatchers().lookup(DispatcherSelector.fromConfig("murmuration.callers-dispatcher"));
    }

    /** {@return the same threads, or the submitting one once they have been shut down} */
    public static Executor orInline(Executor threads) {
        return task -> {
            try {
                threads.execute(task);
            } catch (RejectedExecutionException terminated) {
                task.run();
            }
        };
    }

    private CompletionDispatcher(Executor elsewhere, Executor executor) {
        this.elsewhere = elsewhere;
        this.executor = executor;
    }

    /** The same for what is decided on another thread. */
    public CompletionDispatcher forAnotherThread() {
        return new CompletionDispatcher(elsewhere, executor);
    }

    /** It is decided what this caller is told. */
    public void decided(@Nullable PendingResult caller, Consumer<PendingResult.Claim> outcome) {
        PendingResult.Claim claim = caller == null ? null : caller.claim();
        if (claim != null) {
            decided.add(() -> tell(claim, outcome));
        }
    }

    /** Runs other application code with the next {@link #tell}. The task must catch its own failures. */
    public void run(Runnable task) {
        decided.add(task);
    }

    /** Nobody else completes what has been claimed. */
    private static void tell(PendingResult.Claim claim, Consumer<PendingResult.Claim> outcome) {
        try {
            outcome.accept(claim);
        } catch (Throwable failure) {
            claim.fail(failure);
            if (failure instanceof OutOfMemoryError fatal) {
                throw fatal;
            }
        }
    }

    /** Tells them. */
    public void tell() {
        if (decided.isEmpty()) {
            return;
        }
        Telling telling = new Telling(decided);
        decided = new ArrayList<>();
        try {
            executor.execute(telling);
        } catch (RejectedExecutionException ended) {
            telling.run();
        }
    }

    /**
     * Tells each of them once, however many threads run it. While the code of one of them runs there is another thread
     * for the rest: a {@link EventLoop} sees to that itself.
     */
    private final class Telling implements UserCodeExecutor.Shared {
        private final List<Runnable> all;
        private final AtomicInteger next = new AtomicInteger();
        private final AtomicBoolean helpIsComing = new AtomicBoolean();

        Telling(List<Runnable> all) {
            this.all = all;
        }

        @Override
        public void run() {
            boolean alone = EventLoop.current() == null;
            for (int i = next.getAndIncrement(); i < all.size(); i = next.getAndIncrement()) {
                if (alone && i + 1 < all.size()) {
                    heldUp();
                }
                all.get(i).run();
            }
        }

        /** Or it might be. */
        @Override
        public void heldUp() {
            if (helpIsComing.compareAndSet(false, true)) {
                try {
                    elsewhere.execute(() -> {
                        helpIsComing.set(false);
                        run();
                    });
                } catch (RejectedExecutionException ended) {
                    // Then this thread tells them all.
                }
            }
        }
    }
}

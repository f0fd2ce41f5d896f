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
 * Completes callers' results in batches, each as a separate task. A caller's continuation may block, even on another
 * result of the same batch. Not thread-safe.
 */
public final class CompletionDispatcher {
    private final Executor fallback;
    private final Executor executor;
    private List<Runnable> decided = new ArrayList<>();

    /**
     * Creates a dispatcher.
     *
     * @param fallback runs slow continuations
     */
    public CompletionDispatcher(Executor fallback) {
        this(fallback, new UserCodeExecutor(fallback));
    }

    /** {@return the pool that is reserved for callers' slow continuations} */
    public static Executor threads(ActorSystem<?> system) {
        return system.dispatchers().lookup(DispatcherSelector.fromConfig("murmuration.callers-dispatcher"));
    }

    /** {@return an executor that uses the pool, or the submitting thread once the pool has been shut down} */
    public static Executor orInline(Executor threads) {
        return task -> {
            try {
                threads.execute(task);
            } catch (RejectedExecutionException terminated) {
                task.run();
            }
        };
    }

    private CompletionDispatcher(Executor fallback, Executor executor) {
        this.fallback = fallback;
        this.executor = executor;
    }

    /** Creates a dispatcher with the same executors, for use by another thread. */
    public CompletionDispatcher forAnotherThread() {
        return new CompletionDispatcher(fallback, executor);
    }

    /**
     * Claims a result and queues its completion for the next {@link #tell}. Ignores one that is null or already
     * claimed.
     */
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

    /** Fails the result if {@code outcome} throws, because only the claimant can complete it. */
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

    /** Submits the queued completions as one batch. */
    public void tell() {
        if (decided.isEmpty()) {
            return;
        }
        Batch batch = new Batch(decided);
        decided = new ArrayList<>();
        try {
            executor.execute(batch);
        } catch (RejectedExecutionException ended) {
            batch.run();
        }
    }

    /**
     * Runs each completion exactly once, however many threads take part. A blocked continuation never delays the rest:
     * on a pool a helper is requested in advance, and on an {@link EventLoop} when the loop detects the stall.
     */
    private final class Batch implements UserCodeExecutor.Shared {
        private final List<Runnable> all;
        private final AtomicInteger next = new AtomicInteger();
        private final AtomicBoolean helperRequested = new AtomicBoolean();

        Batch(List<Runnable> all) {
            this.all = all;
        }

        @Override
        public void run() {
            boolean offLoop = EventLoop.current() == null;
            for (int i = next.getAndIncrement(); i < all.size(); i = next.getAndIncrement()) {
                if (offLoop && i + 1 < all.size()) {
                    onStall();
                }
                // Replaced, because a completion holds its reply, and all of them together may not fit in the heap.
                all.set(i, () -> {}).run();
            }
        }

        /** Requests a helper thread, unless one is already requested. */
        @Override
        public void onStall() {
            if (helperRequested.compareAndSet(false, true)) {
                try {
                    fallback.execute(() -> {
                        helperRequested.set(false);
                        run();
                    });
                } catch (RejectedExecutionException ended) {
                    // The pool has shut down, so the running thread completes the rest.
                }
            }
        }
    }
}

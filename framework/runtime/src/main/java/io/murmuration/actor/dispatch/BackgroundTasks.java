package io.murmuration.actor.dispatch;

import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Runs an actor's long-running work on other threads, and its continuation on the actor's thread. Thread-safe. */
public final class BackgroundTasks {
    private final Executor threads;
    private final Consumer<Runnable> onActor;

    /**
     * Creates the task runner of one actor.
     *
     * @param threads runs the work
     * @param onActor runs a continuation on the actor's thread; callable from any thread
     */
    public BackgroundTasks(Executor threads, Consumer<Runnable> onActor) {
        this.threads = threads;
        this.onActor = onActor;
    }

    /**
     * Starts a task. An {@link Error} fails only the task, not the process: a missing class, or a failed allocation for
     * a large state, does not affect other work.
     *
     * @param work runs in the background and returns the continuation
     * @param failed receives the message of what {@code work} threw and returns the continuation
     */
    public void run(Supplier<Runnable> work, Function<String, Runnable> failed) {
        threads.execute(() -> {
            Runnable next;
            try {
                next = work.get();
            } catch (RuntimeException | Error e) {
                next = failed.apply(e.getMessage() == null ? e.toString() : e.getMessage());
            }
            onActor.accept(next);
        });
    }
}

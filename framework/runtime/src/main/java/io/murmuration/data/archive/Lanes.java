package io.murmuration.data.archive;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** Runs a few blocking tasks at a time, and waits for them. Their number bounds the archiver's heap. */
record Lanes(Executor executor) {
    private static final int COUNT = 4;

    interface Task<T> {
        /** Returns whether the item needs another turn. */
        boolean run(T item) throws IOException;
    }

    /** Gives the items turns until they are done, or a pause is due. Returns those that are not done. */
    <T> Queue<T> run(Collection<T> items, BooleanSupplier pauses, Task<T> task) throws IOException {
        Queue<T> left = new ConcurrentLinkedQueue<>(items);
        await(CompletableFuture.allOf(IntStream.range(0, Math.min(COUNT, items.size()))
                .mapToObj(lane -> CompletableFuture.runAsync(() -> drain(left, pauses, task), executor))
                .toArray(CompletableFuture<?>[]::new)));
        return left;
    }

    private static <T> void drain(Queue<T> left, BooleanSupplier pauses, Task<T> task) {
        try {
            T item;
            while (!pauses.getAsBoolean() && (item = left.poll()) != null) {
                if (task.run(item)) {
                    left.add(item);
                }
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Throws what the task has thrown. */
    static void await(CompletableFuture<?> task) throws IOException {
        try {
            task.join();
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof UncheckedIOException local) {
                throw local.getCause();
            }
            throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
        }
    }
}

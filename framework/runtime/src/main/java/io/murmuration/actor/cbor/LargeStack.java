package io.murmuration.actor.cbor;

import com.fasterxml.jackson.databind.util.ClassUtil;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Repeats a read that has overflowed its thread's stack on a larger one. Interpreted code needs several times the stack
 * of compiled code, so a node that has just started could otherwise fail to read a deep value that it has verified.
 */
final class LargeStack {
    private static final long STACK_BYTES = 64L << 20;

    /** It must be repeatable. */
    @FunctionalInterface
    interface Read {
        Object run() throws IOException;
    }

    private LargeStack() {}

    static Object ifNeeded(Read read) throws IOException {
        try {
            return read.run();
        } catch (IOException | RuntimeException | StackOverflowError failure) {
            // Jackson wraps what a constructor throws.
            if (!(ClassUtil.getRootCause(failure) instanceof StackOverflowError)) {
                throw failure;
            }
        }
        CompletableFuture<Object> result = new CompletableFuture<>();
        Runnable task = () -> {
            try {
                result.complete(read.run());
            } catch (Throwable failure) {
                result.completeExceptionally(new CompletionException(failure));
            }
        };
        Thread thread = new Thread(null, task, "murmuration-deep-value", STACK_BYTES);
        thread.setDaemon(true);
        thread.start();
        try {
            return result.join();
        } catch (CompletionException failed) {
            Throwable cause = failed.getCause();
            if (cause instanceof IOException unreadable) {
                throw unreadable;
            } else if (cause instanceof Error error) {
                throw error;
            }
            throw cause instanceof RuntimeException unchecked ? unchecked : failed;
        }
    }
}

package io.murmuration.examples.support;

import io.murmuration.GroupClient;
import io.murmuration.OutcomeUnknownException;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Blocking calls that outlast a failover. */
public final class Calls {
    public static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final Duration ATTEMPT = Duration.ofSeconds(20);

    private Calls() {}

    /** Applies a command once, by repeating it with one idempotency key until its outcome is definite. */
    public static <R> R ask(GroupClient client, Command<R> command) {
        String key = UUID.randomUUID().toString();
        return retried(timeout -> client.ask(key, command, timeout));
    }

    public static <R> R query(GroupClient client, Query<R> query) {
        return retried(timeout -> client.query(query, timeout));
    }

    /** The request must be safe to repeat, and receives the timeout of its attempt. */
    public static <R> R retried(Function<Duration, CompletionStage<R>> request) {
        Attempts attempts = new Attempts(TIMEOUT);
        while (true) {
            try {
                return request.apply(ATTEMPT).toCompletableFuture().join();
            } catch (CompletionException failure) {
                Throwable cause = failure.getCause();
                boolean passes = cause instanceof OutcomeUnknownException
                        || cause instanceof TimeoutException
                        || Attempts.isTransientRefusal(cause);
                if (!passes || !attempts.awaitNext()) {
                    throw cause instanceof RuntimeException unchecked ? unchecked : failure;
                }
            }
        }
    }

    /** Polls a value until it satisfies a condition. */
    public static <T> T until(String otherwise, Supplier<T> read, Predicate<T> holds) {
        Attempts attempts = new Attempts(TIMEOUT);
        while (true) {
            T value = read.get();
            if (holds.test(value)) {
                return value;
            } else if (!attempts.awaitNext()) {
                throw new IllegalStateException(otherwise + ": " + value);
            }
        }
    }
}

package io.murmuration.examples.inventory.demo;

import io.murmuration.examples.support.Attempts;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Waits for conditions instead of fixed times, so that the demo also works on a slow machine. */
final class Await {
    static final Duration LIMIT = Duration.ofMinutes(2);

    private Await() {}

    static void until(String what, Callable<Boolean> holds) throws Exception {
        value(what, () -> Optional.of(holds.call()).filter(held -> held));
    }

    static <T> T value(String what, Callable<Optional<T>> attempt) throws Exception {
        Attempts attempts = new Attempts(LIMIT);
        do {
            Optional<T> result = attempt.call();
            if (result.isPresent()) {
                return result.get();
            }
        } while (attempts.awaitNext());
        throw new IllegalStateException("Waited " + LIMIT.toSeconds() + " s for " + what + ".");
    }
}

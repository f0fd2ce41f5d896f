package io.murmuration.compatibility.life;

import static org.awaitility.Awaitility.await;

import io.murmuration.MurmurationException;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ThrowingRunnable;

/** Waits in the calling thread. Only a failing test reaches the time limit. */
public final class Waits {
    public static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("life.patience", 120));

    private Waits() {}

    /** Throws the framework's own exception if the stage fails with one. */
    public static <T> T join(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture()
                    .orTimeout(2 * TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .join();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof MurmurationException cause ? cause : failed;
        }
    }

    /** Repeats the assertions until they hold. Any other exception, such as a {@link WrongAnswer}, ends the wait. */
    public static void eventually(ThrowingRunnable assertions) {
        await().atMost(TIMEOUT)
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval((count, previous) -> Duration.ofMillis(Math.min(100L * count, 1000)))
                .untilAsserted(assertions);
    }
}

package io.murmuration.compatibility.life.verdict;

import static io.murmuration.compatibility.life.Waits.eventually;
import static io.murmuration.compatibility.life.Waits.join;

import io.murmuration.FeedException;
import io.murmuration.MurmurationException;
import io.murmuration.NotAppliedException;
import io.murmuration.OutcomeUnknownException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** How much of a service a caller may expect. Whatever a call returns must match the model in any case. */
enum Calls {
    /** After temporary errors, the call must succeed. */
    SERVED,
    /** The same, but a query may also fail for a while, as one of an index does during its build. */
    SERVED_LATER,
    /** The call may fail, but not with an error that tells the caller to give up. */
    POSTPONABLE,
    /** The call may fail with any of the framework's errors. */
    REFUSABLE;

    private static final Duration ATTEMPT = Duration.ofSeconds(10);
    private static final Duration ONLY_ATTEMPT = Duration.ofSeconds(2);

    /** Makes a call, which gets its timeout and must be safe to repeat. Empty if it has failed as it may. */
    <T> Optional<T> make(String request, Function<Duration, CompletionStage<? extends T>> call) {
        boolean mustSucceed = this == SERVED || this == SERVED_LATER;
        List<T> result = new ArrayList<>();
        eventually(() -> {
            try {
                result.add(join(call.apply(mustSucceed ? ATTEMPT : ONLY_ATTEMPT)));
            } catch (MurmurationException | CompletionException failure) {
                Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                if (!tolerates(cause)) {
                    throw new IllegalStateException(request + " has failed for good: " + cause, cause);
                } else if (mustSucceed) {
                    throw new AssertionError(request + " is not served: " + cause, cause);
                }
            }
        });
        return result.stream().findFirst();
    }

    private boolean tolerates(Throwable cause) {
        return cause instanceof NotAppliedException.Overloaded
                || cause instanceof NotAppliedException.NoLeader
                || cause instanceof NotAppliedException.SessionEnded
                || cause instanceof TimeoutException
                || (cause instanceof OutcomeUnknownException && !(cause instanceof OutcomeUnknownException.ReplyLost))
                || (this == SERVED_LATER && cause instanceof NotAppliedException.QueryFailed)
                || (this == REFUSABLE && (cause instanceof MurmurationException || cause instanceof FeedException));
    }
}

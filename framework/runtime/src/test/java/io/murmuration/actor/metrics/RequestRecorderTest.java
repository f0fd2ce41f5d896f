package io.murmuration.actor.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.noop.NoopTimer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.murmuration.actor.dispatch.CompletionDispatcher;
import io.murmuration.actor.dispatch.PendingResult;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class RequestRecorderTest {
    private final RequestRecorder recorder = new RequestRecorder(true);
    private final Timer timer = new SimpleMeterRegistry().timer("latency");
    private final CompletionDispatcher completions = new CompletionDispatcher(Runnable::run);

    @Test
    void countsAllRequestsAndTimesASampleOfThoseBeyondTheLimit() {
        recorder.latency().add(timer);
        long askedAt = System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(1);
        int requests = RequestRecorder.TIMED_PER_SECOND + 1_000 * RequestRecorder.SAMPLE_ONE_IN;

        for (int i = 0; i < requests; i++) {
            complete(observed(askedAt));
        }

        assertThat(recorder.counter(RequestOutcome.OK).sum()).isEqualTo(requests);
        // More than ten standard deviations.
        assertThat(timer.count() - RequestRecorder.TIMED_PER_SECOND).isBetween(600L, 1_400L);
    }

    @Test
    void recordsBeforeTheCallersContinuationRunsAndEvenIfTheCallerHasCancelled() {
        PendingResult result = observed(System.nanoTime());
        CompletionStage<Long> seen = result.stage()
                .thenApply(reply -> recorder.counter(RequestOutcome.OK).sum());
        PendingResult cancelled = observed(System.nanoTime());
        cancelled.stage().toCompletableFuture().cancel(false);

        complete(result);
        complete(cancelled);

        assertThat(seen).isCompletedWithValue(1L);
        assertThat(recorder.counter(RequestOutcome.OK).sum()).isEqualTo(2);
    }

    @Test
    void completesARequestAlthoughARegistryThrows() {
        recorder.latency().add(new NoopTimer(timer.getId()) {
            @Override
            public void record(long amount, TimeUnit unit) {
                throw new IllegalStateException("A bug in a registry.");
            }
        });
        recorder.latency().add(timer);
        PendingResult result = observed(System.nanoTime());

        complete(result);

        assertThat(result.<String>stage()).isCompletedWithValue("reply");
        assertThat(timer.count()).isEqualTo(1);
    }

    private PendingResult observed(long askedAt) {
        PendingResult result = new PendingResult();
        recorder.observe(result, askedAt);
        return result;
    }

    private void complete(PendingResult result) {
        completions.decided(result, caller -> caller.complete("reply"));
        completions.tell();
    }
}

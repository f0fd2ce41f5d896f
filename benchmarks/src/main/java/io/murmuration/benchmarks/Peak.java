package io.murmuration.benchmarks;

import io.murmuration.NotAppliedException;
import io.murmuration.benchmarks.measure.OpenLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The outcomes of calls at a fixed rate.
 *
 * @param answered per second in the second half, because a group that refuses nothing also answers at first
 * @param shares of all calls
 * @param p50 in milliseconds from the time at which a call was due, or NaN if none was answered
 */
record Peak(long offered, double answered, Map<Peak.Outcome, Double> shares, double p50, double p99) {
    enum Outcome {
        ANSWERED,
        OVERLOADED,
        /** Not applied for another reason, such as a timeout before the command was sent. */
        FAILED,
        UNKNOWN;

        static Outcome of(@Nullable Throwable failure) {
            if (failure instanceof CompletionException) {
                return of(failure.getCause());
            } else if (failure instanceof NotAppliedException) {
                return failure instanceof NotAppliedException.Overloaded ? OVERLOADED : FAILED;
            }
            return failure == null ? ANSWERED : UNKNOWN;
        }
    }

    /** Times are in nanoseconds since the start. */
    record Call(long due, long ended, Outcome outcome) {}

    /** Returns when the last call has begun, so that the next load follows without a pause. */
    static CompletableFuture<Peak> offer(Supplier<CompletableFuture<Outcome>> caller, long perSecond, Duration time) {
        List<CompletableFuture<Call>> calls = new ArrayList<>();
        long start = System.nanoTime();
        OpenLoop.pace(
                start,
                perSecond,
                offset -> offset < time.toNanos(),
                due -> calls.add(
                        caller.get().thenApply(outcome -> new Call(due - start, System.nanoTime() - start, outcome))));
        return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
                .thenApplyAsync(
                        all -> of(calls.stream().map(CompletableFuture::join).toList(), perSecond, time.toNanos()));
    }

    static Peak of(List<Call> calls, long offered, long nanos) {
        Map<Outcome, Double> shares = new EnumMap<>(Outcome.class);
        calls.forEach(call -> shares.merge(call.outcome(), 1.0, Double::sum));
        shares.replaceAll((outcome, count) -> count / calls.size());
        List<Call> answers = calls.stream()
                .filter(call -> call.outcome() == Outcome.ANSWERED)
                .toList();
        long inSecondHalf = answers.stream()
                .filter(call -> call.ended() >= nanos / 2 && call.ended() < nanos)
                .count();
        double[] millis = answers.stream()
                .mapToDouble(call -> (call.ended() - call.due()) / 1e6)
                .sorted()
                .toArray();
        return new Peak(offered, inSecondHalf * 2e9 / nanos, shares, quantile(millis, 0.5), quantile(millis, 0.99));
    }

    private static double quantile(double[] sorted, double share) {
        return sorted.length == 0 ? Double.NaN : sorted[(int) (share * sorted.length)];
    }

    double percent(Outcome outcome) {
        return 100 * shares.getOrDefault(outcome, 0.0);
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%,5d offered and %,4.0f answered per second; %4.1f%% overloaded, %.2f%% failed, %.2f%% unknown;"
                        + " p50 %,.0f ms, p99 %,.0f ms",
                offered,
                answered,
                percent(Outcome.OVERLOADED),
                percent(Outcome.FAILED),
                percent(Outcome.UNKNOWN),
                p50,
                p99);
    }
}

package io.murmuration.chaos;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A history's throughput and latency in each second. A call counts in the second in which it ended. Latencies are in
 * milliseconds, and null in a second without an answer.
 */
record Timeline(
        List<Integer> commands,
        List<Integer> reads,
        List<Integer> unanswered,
        List<@Nullable Double> median,
        List<@Nullable Double> slowest) {

    static Timeline of(List<Call> calls) {
        List<List<Call>> seconds = new ArrayList<>();
        for (Call call : calls) {
            int second = (int) (call.returnNanos() / 1_000_000_000);
            while (seconds.size() <= second) {
                seconds.add(new ArrayList<>());
            }
            seconds.get(second).add(call);
        }
        Timeline timeline = new Timeline(
                new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        seconds.forEach(timeline::add);
        return timeline;
    }

    private void add(List<Call> second) {
        long[] nanos = second.stream()
                .filter(Call::isAnswered)
                .mapToLong(call -> call.returnNanos() - call.callNanos())
                .toArray();
        Arrays.sort(nanos);
        int read = (int)
                second.stream().filter(Call::isAnswered).filter(Call::isRead).count();
        commands.add(nanos.length - read);
        reads.add(read);
        unanswered.add(second.size() - nanos.length);
        median.add(nanos.length == 0 ? null : millis(nanos[nanos.length / 2]));
        slowest.add(nanos.length == 0 ? null : millis(nanos[nanos.length - 1]));
    }

    private static Double millis(long nanos) {
        return Math.max(1, nanos / 10_000) / 100.0;
    }
}

package io.murmuration.chaos;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;

/**
 * The longest time for which the callers on a node got no service. It runs from a call until that call, or a later one
 * of the same kind for the same shard, is answered. Refusals and timeouts are not answers.
 */
record Outage(String node, boolean reads, long nanos) {
    private record Lane(String node, boolean reads, int shard) {}

    /**
     * Returns each node's outages of commands and of reads in a period.
     *
     * @param calls the calls of the period, in the order in which they were made
     * @param shards gives the shard of the call at a position
     */
    static List<Outage> of(List<Call> calls, IntUnaryOperator shards, long endNanos) {
        Map<Lane, Long> answeredAt = new HashMap<>();
        Map<Lane, Outage> longest = new HashMap<>();
        for (int position = calls.size() - 1; position >= 0; position--) {
            Call call = calls.get(position);
            Lane lane = new Lane(call.node(), call.isRead(), shards.applyAsInt(position));
            long end = answeredAt.merge(lane, call.isAnswered() ? call.returnNanos() : endNanos, Math::min);
            longest.merge(
                    new Lane(call.node(), call.isRead(), 0),
                    new Outage(call.node(), call.isRead(), end - call.callNanos()),
                    Outage::longer);
        }
        return longest.values().stream()
                .sorted(Comparator.comparing(Outage::node).thenComparing(Outage::reads))
                .toList();
    }

    /** Names the longest of these outages for commands, and for reads. */
    static String longest(List<Outage> outages) {
        Map<Boolean, Outage> longest = new TreeMap<>();
        outages.forEach(outage -> longest.merge(outage.reads(), outage, Outage::longer));
        return longest.values().stream().map(Outage::toString).collect(Collectors.joining(", "));
    }

    private Outage longer(Outage other) {
        return other.nanos > nanos ? other : this;
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%.1f s for %s on %s", nanos / 1e9, reads ? "reads" : "commands", node);
    }
}

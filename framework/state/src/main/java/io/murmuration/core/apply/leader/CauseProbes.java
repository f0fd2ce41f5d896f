package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.model.Payload;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides when to try the timers that are parked for another cause than the backlog. Only a dry run shows whether such
 * a cause has ended, so the first timer of each is tried at intervals, and twice as many after each success. Not
 * thread-safe.
 */
final class CauseProbes {
    /** In elapsed log time, which the ticks of an idle group advance every few seconds. */
    private static final long INTERVAL_MILLIS = 1_000;

    private static final int WAVE_MAX = 256;

    private final AppliedState<?> state;

    /** By queue, in the order of their turns. */
    private final Map<String, Probe> probes = new LinkedHashMap<>();

    private record Probe(long dueMillis, int timers) {}

    CauseProbes(AppliedState<?> state) {
        this.state = state;
        state.managed().timers.awaitingQueues().forEach(this::add);
    }

    void add(String queue) {
        if (!queue.equals(TimerHold.QUEUE)) {
            probes.putIfAbsent(queue, new Probe(state.time().elapsedMillis() + INTERVAL_MILLIS, 1));
        }
    }

    boolean isEmpty() {
        return probes.isEmpty();
    }

    /** Returns the entries of one queue whose turn has come. Unless there are none, {@link #ended} must follow. */
    List<Payload> nextWave() {
        if (probes.isEmpty()) {
            return List.of();
        }
        for (var each = probes.entrySet().iterator(); each.hasNext(); ) {
            Map.Entry<String, Probe> probe = each.next();
            if (probe.getValue().dueMillis() <= state.time().elapsedMillis()) {
                int parked = state.managed().timers.countIn(probe.getKey());
                if (parked > 0) {
                    return Collections.nCopies(
                            Math.min(parked, probe.getValue().timers()), new Payload.Resume(probe.getKey()));
                }
                each.remove();
            }
        }
        return List.of();
    }

    /** The entries of a wave are applied, and some of them have moved a timer. */
    void ended(String queue, int entries, int used) {
        probes.remove(queue);
        if (used == entries) {
            probes.put(queue, new Probe(0, Math.min(2 * used, WAVE_MAX)));
        } else {
            add(queue);
        }
    }
}

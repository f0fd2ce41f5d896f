package io.murmuration.chaos;

import io.murmuration.testkit.history.Operation.Status;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the call behind each entry of the applied log, which is not obvious when clients send equal commands.
 *
 * <p>A call can come next if it began before every answered operation that is still to come had returned. Among those,
 * the answered call with the entry's result that returned first is the best choice, and one with an unknown outcome the
 * next best: a call that can come next stays able to, so any valid assignment can be changed into this one. If there is
 * neither, any call of that command is taken, and the checker reports what is wrong with it. The checker verifies every
 * assignment, so a wrong one cannot make a run pass.
 */
final class Attribution {
    /** The position of an entry that no client sent, such as a timer's command. */
    static final int NO_CALL = -1;

    private final List<Call> calls;
    private final Map<Key, Set<Integer>> unassigned = new HashMap<>();
    private final Map<String, Integer> lastAssigned = new HashMap<>();
    private final Set<Integer> assigned = new HashSet<>();
    private final List<Integer> byReturn;
    private int returned;

    private record Key(String identity, Status status) {}

    /** Takes the calls in the order in which they began. */
    Attribution(List<Call> calls) {
        this.calls = calls;
        for (int position = 0; position < calls.size(); position++) {
            Call call = calls.get(position);
            if (!call.isRead()) {
                unassigned
                        .computeIfAbsent(new Key(call.identity(), call.status()), first -> new LinkedHashSet<>(2))
                        .add(position);
            }
        }
        byReturn = IntStream.range(0, calls.size())
                .filter(position -> calls.get(position).isAnswered())
                .boxed()
                .sorted(Comparator.comparingLong(position -> calls.get(position).returnNanos()))
                .toList();
    }

    /** Returns the position of the next entry's call. A position that is returned twice was applied twice. */
    int next(AppliedEntry entry) {
        long horizon = horizon(entry.meta().index());
        Integer position = answered(entry, horizon);
        if (position == null) {
            position = first(entry, Status.UNKNOWN, horizon);
        }
        for (Status status : List.of(Status.OK, Status.UNKNOWN, Status.FAIL)) {
            position = position != null ? position : first(entry, status, Long.MAX_VALUE);
        }
        if (position == null) {
            return lastAssigned.getOrDefault(entry.identity(), NO_CALL);
        }
        candidates(entry, calls.get(position).status()).remove(position);
        lastAssigned.put(entry.identity(), position);
        assigned.add(position);
        return position;
    }

    /** The earliest return of an answered operation that does not come before this index. */
    private long horizon(long index) {
        for (; returned < byReturn.size(); returned++) {
            Call call = calls.get(byReturn.get(returned));
            if (call.isRead() ? call.index() >= index : !assigned.contains(byReturn.get(returned))) {
                return call.returnNanos();
            }
        }
        return Long.MAX_VALUE;
    }

    private @Nullable Integer answered(AppliedEntry entry, long horizon) {
        Integer best = null;
        for (int position : candidates(entry, Status.OK)) {
            Call call = calls.get(position);
            if (call.callNanos() > horizon) {
                break;
            }
            boolean fits = call.result().equals(entry.result())
                    && (call.index() == 0 || call.index() == entry.meta().index());
            if (fits && (best == null || call.returnNanos() < calls.get(best).returnNanos())) {
                best = position;
            }
        }
        return best;
    }

    private @Nullable Integer first(AppliedEntry entry, Status status, long horizon) {
        return candidates(entry, status).stream()
                .findFirst()
                .filter(position -> calls.get(position).callNanos() <= horizon)
                .orElse(null);
    }

    private Set<Integer> candidates(AppliedEntry entry, Status status) {
        return unassigned.getOrDefault(new Key(entry.identity(), status), Set.of());
    }
}

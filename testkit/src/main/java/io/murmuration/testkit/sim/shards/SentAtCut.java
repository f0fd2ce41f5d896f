package io.murmuration.testkit.sim.shards;

import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.shards.Restorer.Restored;
import io.murmuration.testkit.sim.shards.TracedService.Parcel;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Checks the commands between the shards of a cut. It reads the restored states, and no dependency. */
final class SentAtCut {
    private final Map<Long, Parcel> sent = new LinkedHashMap<>();
    private final List<Parcel> received = new ArrayList<>();
    private final Set<Long> receivedIds = new HashSet<>();

    private SentAtCut(List<History> shards) {
        for (History shard : shards) {
            for (History step : shard.steps()) {
                step.sent.forEach(parcel -> sent.put(parcel.id(), parcel));
                if (step.command instanceof Parcel parcel) {
                    received.add(parcel);
                    require(receivedIds.add(parcel.id()), parcel, "is applied twice");
                }
            }
        }
    }

    /**
     * Requires that each sent command is applied or pending, and that each applied one was sent.
     *
     * @param later what the timeline has of each shard after the cut
     * @param rewrittenAlone whether a shard may have lost commands that the others know of
     * @return whether a command is in flight
     */
    static boolean requireClosed(List<Restored> cut, List<History> later, IntPredicate rewrittenAlone) {
        SentAtCut now = new SentAtCut(cut.stream().map(Restored::history).toList());
        SentAtCut end = new SentAtCut(later);
        boolean whole = IntStream.range(0, cut.size()).noneMatch(rewrittenAlone);
        Set<Long> pending = new HashSet<>();
        for (Restored shard : cut) {
            for (Parcel parcel : shard.pending()) {
                require(pending.add(parcel.id()), parcel, "is pending twice");
                require(now.sent.containsKey(parcel.id()), parcel, "is pending, but was not sent");
            }
        }
        for (Parcel parcel : now.received) {
            boolean lost = !whole && !end.sent.containsKey(parcel.id());
            require(now.sent.containsKey(parcel.id()) || lost, parcel, "is applied, but was not sent");
        }
        for (Parcel parcel : now.sent.values()) {
            boolean kept = now.receivedIds.contains(parcel.id()) || pending.contains(parcel.id());
            require(kept || rewrittenAlone.test(parcel.shard()), parcel, "is neither applied nor pending");
        }
        return !pending.isEmpty();
    }

    private static void require(boolean holds, Parcel parcel, String otherwise) {
        if (!holds) {
            throw Invariant.CUT_CLOSED.violatedBy(parcel.command() + " from index "
                    + parcel.sending().index() + " for shard " + parcel.shard() + " " + otherwise + ".");
        }
    }
}

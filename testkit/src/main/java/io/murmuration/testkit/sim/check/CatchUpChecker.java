package io.murmuration.testkit.sim.check;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.Rpc;
import io.murmuration.core.model.SnapshotRpc;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.SimNode;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Counts the entries and snapshot chunks that are sent again although none was lost. Not thread-safe. */
public final class CatchUpChecker {
    private static final double WASTE_MAX = 1.5;

    /** One repeated message says nothing about a transfer of fewer entries than this. */
    private static final int ENTRIES_MIN = 20;

    private static final int CHUNKS_MIN = 3;

    private final Map<Route, Transfer> transfers = new LinkedHashMap<>();

    /**
     * A new leader or a restart of the receiver begins another transfer. Snapshots have term 0. Committed entries are
     * also counted apart, so that ordinary replication does not hide their waste.
     */
    private record Route(SimNode from, SimNode to, long instance, long term, boolean committed) {}

    private static final class Transfer {
        final Set<Object> parts = new HashSet<>();
        long missingBytes;
        long sentBytes;
    }

    /** A message is on its way to a running replica that can reply. */
    public void sent(SimNode from, SimNode to, Rpc message) {
        long instance = to.instanceOf(ActorKind.LOG);
        if (message instanceof LogRpc.AppendEntries append) {
            for (Entry entry : append.entries()) {
                count(new Route(from, to, instance, append.term(), false), entry.id(), entry.size());
                if (entry.id().index() <= append.commit()) {
                    count(new Route(from, to, instance, append.term(), true), entry.id(), entry.size());
                }
            }
        } else if (message instanceof SnapshotRpc.SnapshotChunk chunk) {
            count(
                    new Route(from, to, instance, 0, true),
                    List.of(chunk.id(), chunk.offset()),
                    chunk.bytes().size());
        }
    }

    private void count(Route route, Object part, long bytes) {
        Transfer transfer = transfers.computeIfAbsent(route, first -> new Transfer());
        transfer.missingBytes += transfer.parts.add(part) ? bytes : 0;
        transfer.sentBytes += bytes;
    }

    /** Checks the messages since the last call. */
    public void check() {
        transfers.forEach((route, transfer) -> {
            if (transfer.parts.size() >= (route.term() == 0 ? CHUNKS_MIN : ENTRIES_MIN)
                    && transfer.sentBytes > WASTE_MAX * transfer.missingBytes) {
                throw Invariant.CATCH_UP_WASTE.violatedBy(route.from().label() + " sent " + transfer.sentBytes
                        + " bytes to " + route.to().name() + ", which lacked " + transfer.missingBytes
                        + (route.term() == 0 ? " of a snapshot." : " of the log of term " + route.term() + "."));
            }
        });
        transfers.clear();
    }
}

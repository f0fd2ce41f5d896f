package io.murmuration.testkit.sim.node;

import io.murmuration.actor.memory.Heap;
import io.murmuration.actor.memory.MemoryUse;
import io.murmuration.actor.memory.NodeMemory;
import io.murmuration.core.apply.HeapData;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.apply.tables.ReplyLimits;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.testkit.sim.model.Invariant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/** Compares what the Machines of one process hold with its memory budget. Not thread-safe. */
final class MemoryChecker {

    /** No placeholder is larger, so a larger reply can be evicted. */
    private static final int PLACEHOLDER_BYTES = ReplyLimits.size(Reply.Unencodable.EVICTED) + 64;

    private final NodeMemory counted;

    /** The same budget without data, in which each use has its largest part. */
    private final NodeMemory empty;

    private final List<Machine<?>> machines = new ArrayList<>();

    MemoryChecker(NodeMemory counted) {
        this.counted = counted;
        this.empty = new NodeMemory(counted::bytesMax, Long.MAX_VALUE, true, Heap.UNLIMITED, () -> 0);
    }

    void started(Machine<?> machine) {
        machines.add(machine);
    }

    void stopped(Machine<?> machine) {
        machines.remove(machine);
    }

    /** Called when a Machine has handled a message. */
    void check(SimNode node, Machine<?> machine) {
        if (counted.bytesMax() == Long.MAX_VALUE) {
            return;
        }
        long watches = sum(each -> each.watches().bytes());
        long replies = sum(each -> each.sessions().replyBytes());
        long data = sum(each -> HeapData.of(each.appliedState()));
        require(held(MemoryUse.WATCHES) == watches, node, MemoryUse.WATCHES, watches);
        require(held(MemoryUse.REPLIES) == replies, node, MemoryUse.REPLIES, replies);
        require(held(MemoryUse.DATA) >= data, node, MemoryUse.DATA, data);
        long own = machine.sessions().replyBytes();
        require(own <= limit(MemoryUse.REPLIES) || !canEvict(machine), node, MemoryUse.REPLIES, own);
    }

    /** Called when a Gateway has admitted a request, which may pass the limit only as the last one. */
    void admitted(SimNode node, long heldBefore) {
        // The reserved quarter stays available after a large request has filled the rest. A lone group's callers
        // share it with the queries of other nodes.
        long bytes = held(MemoryUse.REQUESTS) - heldBefore;
        long limit = limit(MemoryUse.REQUESTS);
        require(
                heldBefore <= limit || bytes <= (node.host().several() ? limit / 4 : limit / 8),
                node,
                MemoryUse.REQUESTS,
                heldBefore + bytes);
    }

    private static boolean canEvict(Machine<?> machine) {
        return machine.appliedState().rules().evictsRepliesLocally()
                && machine.sessions().contents().stream()
                        .flatMap(session -> session.outcomes().stream())
                        .anyMatch(outcome -> ReplyLimits.size(outcome.reply()) > PLACEHOLDER_BYTES);
    }

    private long sum(ToLongFunction<Machine<?>> bytes) {
        return machines.stream().mapToLong(bytes).sum();
    }

    long held(MemoryUse use) {
        return counted.pool(use).held();
    }

    private long limit(MemoryUse use) {
        return empty.pool(use).limit();
    }

    private void require(boolean holds, SimNode node, MemoryUse use, long bytes) {
        if (!holds) {
            throw Invariant.MEMORY_BOUNDED.violatedBy(node.name() + " holds " + bytes + " bytes of " + use
                    + ". Its budget counts " + held(use) + " and allows " + limit(use) + ".");
        }
    }
}

package io.murmuration.core.election;

import io.murmuration.core.model.ClientRpc;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Queues reads until a heartbeat round confirms them (thesis 6.4). A read is confirmed only by a round that started
 * after it arrived, and many reads share one round. Bounded. Not thread-safe.
 */
final class ReadIndexQueue {
    /** The most queued reads. Gateways batch theirs, so this is ample. */
    static final int WAITING_MAX = 10_000;

    private record Waiting(String gateway, UUID gatewayId, long id, long index, long round) {}

    private Deque<Waiting> waiting = new ArrayDeque<>();

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Whether a read needs this round, which is the next. */
    boolean await(long round) {
        return !waiting.isEmpty() && waiting.getLast().round() == round;
    }

    boolean isFull() {
        return waiting.size() >= WAITING_MAX;
    }

    /** Queues a read for this round, which has not started yet. */
    void add(String gateway, UUID gatewayId, long id, long index, long round) {
        waiting.add(new Waiting(gateway, gatewayId, id, index, round));
    }

    /** A majority has answered this round or a later one. The queue is ordered by round. */
    void confirmed(long round, ElectionState state) {
        while (!waiting.isEmpty() && waiting.peek().round() <= round) {
            Waiting read = waiting.remove();
            ready(state, read.gateway(), read.gatewayId(), read.id(), read.index());
        }
    }

    /** Moves all reads to this round after a configuration change, because earlier replies may no longer count. */
    void waitFor(long round) {
        Deque<Waiting> moved = new ArrayDeque<>(waiting.size());
        for (Waiting read : waiting) {
            moved.add(new Waiting(read.gateway(), read.gatewayId(), read.id(), read.index(), round));
        }
        waiting = moved;
    }

    /** Refuses all reads after leadership is lost. */
    void refuseAll(ElectionState state) {
        waiting.forEach(
                read -> refuse(state, read.gateway(), read.gatewayId(), read.id(), ClientRpc.Refusal.NOT_LEADER, null));
        waiting.clear();
    }

    static void ready(ElectionState state, String gateway, UUID gatewayId, long id, long index) {
        state.emit(new Effect.Answer(gateway, new ClientRpc.ReadReady(gatewayId, id, index)));
    }

    static void refuse(
            ElectionState state,
            String gateway,
            UUID gatewayId,
            long id,
            ClientRpc.Refusal refusal,
            @Nullable String leader) {
        state.emit(new Effect.Answer(gateway, new ClientRpc.ReadRefused(gatewayId, id, refusal, leader)));
    }
}

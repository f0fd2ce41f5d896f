package io.murmuration.benchmarks.peers.aeron;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.logbuffer.Header;
import io.murmuration.benchmarks.peers.CounterStore;
import java.nio.ByteOrder;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The counters as a clustered service. A request is a correlation id (8 bytes), then a command or read of
 * {@link CounterStore}. A reply is the id and the value. Not thread-safe.
 */
final class CounterService implements ClusteredService {
    private final CounterStore store = new CounterStore();
    private final UnsafeBuffer reply = new UnsafeBuffer(new byte[2 * Long.BYTES]);
    private @Nullable Cluster cluster;

    @Override
    public void onStart(Cluster started, @Nullable Image snapshot) {
        cluster = started;
    }

    @Override
    public void onSessionMessage(
            @Nullable ClientSession session,
            long timestamp,
            DirectBuffer buffer,
            int offset,
            int length,
            Header header) {
        long key = buffer.getLong(offset + Long.BYTES, ByteOrder.BIG_ENDIAN);
        long value = length == 2 * Long.BYTES
                ? store.get(key)
                : store.add(key, buffer.getLong(offset + 2 * Long.BYTES, ByteOrder.BIG_ENDIAN));
        if (session == null) {
            return;
        }
        reply.putLong(0, buffer.getLong(offset));
        reply.putLong(Long.BYTES, value);
        Cluster started = Objects.requireNonNull(cluster);
        while (session.offer(reply, 0, reply.capacity()) < 0
                && !session.isClosing()
                && started.role() == Cluster.Role.LEADER) {
            started.idleStrategy().idle();
        }
    }

    @Override
    public void onTakeSnapshot(ExclusivePublication publication) {
        throw new UnsupportedOperationException("The benchmark takes no snapshots.");
    }

    @Override
    public void onSessionOpen(ClientSession session, long timestamp) {}

    @Override
    public void onSessionClose(ClientSession session, long timestamp, CloseReason reason) {}

    @Override
    public void onTimerEvent(long correlationId, long timestamp) {}

    @Override
    public void onRoleChange(Cluster.Role role) {}

    @Override
    public void onTerminate(Cluster terminated) {}
}

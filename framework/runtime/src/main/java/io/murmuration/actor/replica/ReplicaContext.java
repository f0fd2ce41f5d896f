package io.murmuration.actor.replica;

import io.murmuration.GroupSettings;
import io.murmuration.actor.driver.ReplicaId;
import io.murmuration.actor.memory.EvictionShares;
import io.murmuration.actor.metrics.GroupRecorder;
import io.murmuration.actor.transport.OutboundRoutes;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.time.PeerClocks;
import java.util.UUID;

/**
 * What the actors of one replica are started with.
 *
 * @param recovered what the Store read from the journal
 * @param memory the budget that all groups of this node share
 * @param placed whether the application chooses the group's members
 */
public record ReplicaContext(
        String group,
        UUID id,
        Peer self,
        GroupSettings settings,
        Recovered recovered,
        EvictionShares memory,
        OutboundRoutes routes,
        GroupRecorder recorder,
        boolean placed,
        PeerClocks clocks) {
    /** For a replica without metrics. */
    public ReplicaContext(
            String group,
            UUID id,
            Peer self,
            GroupSettings settings,
            Recovered recovered,
            EvictionShares memory,
            OutboundRoutes routes) {
        this(group, id, self, settings, recovered, memory, routes, GroupRecorder.disabled(), false, new PeerClocks());
    }

    public ReplicaId replica() {
        return new ReplicaId(group, id, self);
    }

    /** Returns a copy with other journal content. */
    public ReplicaContext with(Recovered other) {
        return new ReplicaContext(group, id, self, settings, other, memory, routes, recorder, placed, clocks);
    }
}

package io.murmuration.sharding.service;

import io.murmuration.GroupAdmin;
import io.murmuration.PurgeResult;
import io.murmuration.data.DataAccess;
import io.murmuration.data.Purge;
import io.murmuration.sharding.LocalShards;
import io.murmuration.sharding.Placement;
import io.murmuration.sharding.ShardAdmin;
import io.murmuration.sharding.node.ServiceNode;
import io.murmuration.sharding.routing.GroupSlot;
import io.murmuration.sharding.shard.DeliveryPause;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/** Combines the placement's admin requests with the pause of deliveries. */
record ServiceAdmin(ServiceNode node, DeliveryPause pause, List<GroupSlot> slots, DataAccess data)
        implements ShardAdmin {
    @Override
    public GroupAdmin shard(int shard) {
        return new SlotAdmin(slots.get(shard));
    }

    @Override
    public CompletionStage<Placement> placement(Duration timeout) {
        return node.placement(timeout);
    }

    @Override
    public LocalShards local() {
        return node.local();
    }

    @Override
    public CompletionStage<Void> drain(String name, Duration timeout) {
        return node.drain(name, timeout);
    }

    @Override
    public CompletionStage<Void> cancelDrain(String name, Duration timeout) {
        return node.cancelDrain(name, timeout);
    }

    @Override
    public void avoidLeadership(boolean avoid) {
        node.avoidLeadership(avoid);
    }

    @Override
    public CompletionStage<Void> pauseDeliveries(UUID id, Duration lease, Duration timeout) {
        return pause.pause(id, lease, timeout);
    }

    @Override
    public CompletionStage<Optional<String>> resumeDeliveries(UUID id, Duration timeout) {
        return pause.resume(id, timeout);
    }

    @Override
    public CompletionStage<PurgeResult> purge(Duration timeout) {
        return Purge.start(data, timeout, progress -> {});
    }
}

package io.murmuration.sharding.service;

import io.murmuration.DeclinedException;
import io.murmuration.GroupAdmin;
import io.murmuration.MembersView;
import io.murmuration.Membership;
import io.murmuration.PurgeResult;
import io.murmuration.sharding.routing.GroupSlot;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The admin requests of one shard that leave its placement as it is. */
record SlotAdmin(GroupSlot slot) implements GroupAdmin, Membership {
    @Override
    public Membership members() {
        return this;
    }

    @Override
    public CompletionStage<MembersView> transferLeadership(String node, Duration timeout) {
        return slot.transferLeadership(node, timeout);
    }

    @Override
    public CompletionStage<MembersView> replace(String node, Duration timeout) {
        return slot.replace(node, timeout);
    }

    @Override
    public CompletionStage<MembersView> add(Collection<String> nodes, Duration timeout) {
        return set(nodes, timeout);
    }

    @Override
    public CompletionStage<MembersView> remove(Collection<String> nodes, Duration timeout) {
        return set(nodes, timeout);
    }

    @Override
    public CompletionStage<MembersView> set(Collection<String> nodes, Duration timeout) {
        return CompletableFuture.failedFuture(new DeclinedException("The service places its own replicas. Start it on"
                + " a node to add that one, or drain a node to remove it."));
    }

    @Override
    public CompletionStage<PurgeResult> purge(Duration timeout) {
        return slot.await(timeout, (client, left) -> ((GroupAdmin) client).purge(left));
    }
}

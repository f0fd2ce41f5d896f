package io.murmuration.sharding.node;

import io.murmuration.sharding.placement.NodeEntry;
import io.murmuration.sharding.placement.NodeEntry.Health;
import io.murmuration.sharding.placement.PlacementCommand.Observe;
import io.murmuration.sharding.placement.PlacementMap;
import io.murmuration.sharding.placement.Sizes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Compares the map with the placement leader's settings and its view of the Pekko cluster. Pure. */
final class Observer {
    private Observer() {}

    /** Returns the command that corrects the map, or null if it is correct. */
    static @Nullable Observe differences(
            PlacementMap map, ShardingSettings settings, Set<String> reachable, Instant now) {
        List<String> appeared = new ArrayList<>();
        List<String> vanished = new ArrayList<>();
        List<String> forget = new ArrayList<>();
        for (NodeEntry node : map.nodes().values()) {
            boolean seen = reachable.contains(node.name()) || node.name().equals(settings.node());
            if (seen != node.inCluster()) {
                (seen ? appeared : vanished).add(node.name());
            }
            if (node.health() == Health.DEAD
                    && now.isAfter(node.since().plus(settings.forgetAfter()))
                    && !map.uses(node.name())) {
                forget.add(node.name());
            }
        }
        if (appeared.isEmpty()
                && vanished.isEmpty()
                && forget.isEmpty()
                && map.header().rules().equals(settings.rules())) {
            return null;
        }
        int bytes = settings.bytes() / 3;
        return new Observe(
                settings.rules(),
                Sizes.prefix(appeared, bytes, Sizes::of),
                Sizes.prefix(vanished, bytes, Sizes::of),
                Sizes.prefix(forget, bytes, Sizes::of));
    }
}

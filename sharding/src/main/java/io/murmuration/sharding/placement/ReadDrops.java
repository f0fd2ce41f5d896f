package io.murmuration.sharding.placement;

import io.murmuration.machine.Query;
import java.util.List;

/** Asks whether the whole service is ready to drop the tables and kinds that a node's release drops. */
public record ReadDrops(String node, List<String> names) implements Query<ReadDrops.Tally> {
    /**
     * The answer.
     *
     * @param begun whether any node is ready for a drop. A node of 0.6.0 reports nothing before that, unless it is a
     *     member of the placement group
     * @param counted whether the asking node is ready for these
     * @param agreed whether all are
     * @param awaited names some of those that are not
     */
    public record Tally(boolean begun, boolean counted, boolean agreed, String awaited) {}

    /** A restored map knows all nodes with replicas only once every shard has reported. */
    Tally answer(PlacementMap map) {
        List<String> awaited = map.nodes().values().stream()
                .filter(each -> each.alive() ? !isReady(each) : each.hosts() || map.uses(each.name()))
                .map(NodeEntry::name)
                .toList();
        NodeEntry own = map.nodes().get(node);
        return new Tally(
                map.nodes().values().stream().anyMatch(each -> each.drops().isPresent()),
                own != null && isReady(own),
                awaited.isEmpty() && map.allShardsExist(),
                PlacementView.some(awaited));
    }

    private boolean isReady(NodeEntry entry) {
        return entry.drops().orElse(List.of()).containsAll(names);
    }
}

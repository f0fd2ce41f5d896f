package io.murmuration.sharding.placement;

import io.murmuration.machine.internal.HeldWork;
import java.time.Duration;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The state of the placement group, or a node's copy of it.
 *
 * @param shards by number, with the placement group itself under {@link #PLACEMENT}
 */
public record PlacementMap(Header header, TreePMap<String, NodeEntry> nodes, TreePMap<Integer, ShardEntry> shards)
        implements HeldWork.Exempt {
    /** The number that stands for the placement group, whose replicas move like those of a shard. */
    public static final int PLACEMENT = -1;

    /** The map before the first command. */
    public static final PlacementMap EMPTY = new PlacementMap(Header.EMPTY, TreePMap.empty(), TreePMap.empty());

    /** {@return the map of a service whose shards all exist, on nodes that it has yet to learn} */
    public static PlacementMap ofExisting(ServiceIdentity identity, UUID lineage) {
        return new PlacementMap(
                new Header(lineage, 1, 1, 1, identity, Rules.NONE, identity.shards(), false, null, Duration.ZERO, 0, 0),
                TreePMap.empty(),
                TreePMap.empty());
    }

    /** {@return a shard's entry, which is empty if nothing is known about it} */
    public ShardEntry shard(int number) {
        ShardEntry known = shards.get(number);
        return known == null ? ShardEntry.unknown(number) : known;
    }

    /** {@return whether a node is known and alive} */
    public boolean isAlive(String node) {
        NodeEntry known = nodes.get(node);
        return known != null && known.alive();
    }

    /** {@return a shard's reported leader, or null if there is none or its node is not alive} */
    public @Nullable String leader(ShardEntry shard) {
        ReportedConfiguration known = shard.configuration();
        return known != null && isAlive(known.leader()) ? known.leader() : null;
    }

    /** {@return whether a node is, or is to become, a member of any group} */
    public boolean uses(String node) {
        return shards.values().stream().anyMatch(shard -> shard.uses(node));
    }

    /**
     * {@return whether a draining node leads a shard that it can pass only to this voter} A voter that already accepts
     * leaderships stays needed, or two that have offered themselves at once would both withdraw.
     */
    public boolean needsAsLeader(String node) {
        return shards.values().stream()
                .filter(shard ->
                        shard.number() != PLACEMENT && shard.voters().contains(node) && isLedByDrainingNode(shard))
                .anyMatch(shard -> mayLead(node)
                        || shard.voters().stream()
                                .noneMatch(
                                        voter -> mayLead(voter) && !shard.lost().contains(voter)));
    }

    private boolean isLedByDrainingNode(ShardEntry shard) {
        String leader = leader(shard);
        NodeEntry known = leader == null ? null : nodes.get(leader);
        return known != null && !known.hosts();
    }

    /** {@return whether the planner may give a node leaderships} */
    public boolean mayLead(String node) {
        NodeEntry known = nodes.get(node);
        return known != null
                && known.alive()
                && known.hosts()
                && !known.profile().avoidsLeadership();
    }

    /** {@return whether a leader of every shard has reported} */
    public boolean allShardsExist() {
        ServiceIdentity identity = header.identity();
        return identity != null
                && IntStream.range(0, identity.shards())
                        .allMatch(each -> shard(each).configuration() != null);
    }
}

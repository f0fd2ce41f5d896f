package io.murmuration.sharding.node;

import io.murmuration.sharding.placement.NodeEntry;
import io.murmuration.sharding.placement.PlacementMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.UniqueAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The Pekko cluster's members, by node name. Not thread-safe. */
final class ClusterNodes implements ClusterView {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterNodes.class);
    private static final String ROLE = "murmuration-node-";

    /** While a member is unreachable, a restarted node gets no further than joining or weakly up. */
    private static final Set<MemberStatus> RUNNING =
            Set.of(MemberStatus.joining(), MemberStatus.weaklyUp(), MemberStatus.up());

    private final Cluster cluster;
    private final String node;
    private final boolean downs;
    private final Map<UniqueAddress, Long> unreachableSince = new HashMap<>();

    ClusterNodes(ActorSystem<?> system, String node) {
        this.cluster = Cluster.get(system.classicSystem());
        this.node = node;
        this.downs = system.settings()
                .config()
                .getString("pekko.cluster.downing-provider-class")
                .isEmpty();
        if (!cluster.getSelfRoles().contains(ROLE + node)) {
            LOG.warn(
                    "[{}] the Pekko cluster cannot tell whether this node is reachable, so it writes periodic reports"
                            + " to the placement map instead (add \"{}\" to pekko.cluster.roles)",
                    node,
                    ROLE + node);
        }
    }

    @Override
    public Set<String> reachable() {
        ClusterEvent.CurrentClusterState state = cluster.state();
        Set<Member> unreachable = state.getUnreachable();
        Set<String> names = new HashSet<>();
        for (Member member : state.getMembers()) {
            if (RUNNING.contains(member.status()) && !unreachable.contains(member)) {
                name(member).ifPresent(names::add);
            }
        }
        return names;
    }

    @Override
    public Duplicate duplicate() {
        ClusterEvent.CurrentClusterState state = cluster.state();
        Member self = cluster.selfMember();
        Duplicate found = Duplicate.NONE;
        for (Member member : state.getMembers()) {
            if (RUNNING.contains(member.status())
                    && !member.address().equals(self.address())
                    && name(member).filter(node::equals).isPresent()
                    && !state.getUnreachable().contains(member)) {
                if (isUp(member) && (!isUp(self) || member.isOlderThan(self))) {
                    return Duplicate.OLDER;
                }
                found = Duplicate.NEWER;
            }
        }
        return found;
    }

    private static boolean isUp(Member member) {
        return member.status().equals(MemberStatus.up());
    }

    @Override
    public void note(long now) {
        Set<UniqueAddress> unreachable = cluster.state().getUnreachable().stream()
                .map(Member::uniqueAddress)
                .collect(Collectors.toSet());
        unreachableSince.keySet().retainAll(unreachable);
        unreachable.forEach(member -> unreachableSince.putIfAbsent(member, now));
    }

    /**
     * Downs the members of dead nodes, which would keep restarted nodes from rejoining the cluster. The member itself
     * must have been unreachable for long: a dead node's new process can be unreachable for a moment as it joins.
     */
    @Override
    public void downDead(PlacementMap map, long now) {
        long limit = map.header().rules().replaceAfter().toNanos();
        for (Member member : cluster.state().getUnreachable()) {
            NodeEntry known = name(member).map(map.nodes()::get).orElse(null);
            if (downs
                    && now - unreachableSince.getOrDefault(member.uniqueAddress(), now) >= limit
                    && known != null
                    && known.health() == NodeEntry.Health.DEAD
                    && !member.status().equals(MemberStatus.down())) {
                LOG.info(
                        "[{}] removing a dead node from the Pekko cluster (unreachable for longer than"
                                + " murmuration.sharding.replace-after) node={} at={}",
                        node,
                        known.name(),
                        member.address());
                cluster.down(member.address());
            }
        }
    }

    private static Optional<String> name(Member member) {
        return member.getRoles().stream()
                .filter(role -> role.startsWith(ROLE))
                .map(role -> role.substring(ROLE.length()))
                .findFirst();
    }
}

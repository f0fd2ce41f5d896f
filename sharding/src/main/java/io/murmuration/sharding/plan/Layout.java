package io.murmuration.sharding.plan;

import io.murmuration.sharding.Placement.MoveKind;
import io.murmuration.sharding.plan.NodeInfo.Availability;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The placement as it will be once the steps in progress, and those planned so far, are complete. Planning against it
 * keeps concurrent steps from correcting the same imbalance twice.
 */
final class Layout {
    final int replicationFactor;
    final Limits limits;
    final List<Shard> shards = new ArrayList<>();
    final List<Step> steps = new ArrayList<>();

    /** The nodes that can take replicas, by name. */
    final List<Node> up = new ArrayList<>();

    /** One of the nodes that are unreachable, if there are any. */
    @Nullable
    String unreachableNode;

    /** Whether some shard's voters are unknown. Counts are then too low, and nodes may be missing. */
    boolean incomplete;

    int replicaMoves;
    int leaderMoves;

    private final Map<String, Node> nodes = new HashMap<>();
    private final Map<String, Zone> namedZones = new HashMap<>();
    private final List<Zone> zones = new ArrayList<>();
    private final int required;

    /** Starts without shards; {@code shardCount} is the number that will be added. */
    Layout(int replicationFactor, List<NodeInfo> nodeInfos, int shardCount, Limits limits) {
        if (replicationFactor < 1) {
            throw new IllegalArgumentException(
                    "The replication factor is " + replicationFactor + "; it must be at least 1.");
        }
        this.replicationFactor = replicationFactor;
        this.limits = limits;
        nodeInfos.stream().sorted(Comparator.comparing(NodeInfo::name)).forEach(this::addNode);
        Zone.setBounds(zones, shardCount, Math.min(replicationFactor, up.size()));
        required = zones.stream().mapToInt(zone -> zone.fewest).sum();
    }

    private Node addNode(NodeInfo info) {
        Zone zone = info.zone().isEmpty() ? addZone() : namedZones.computeIfAbsent(info.zone(), name -> addZone());
        Node node = new Node(info, zone);
        if (nodes.put(node.name, node) != null) {
            throw new IllegalArgumentException("The node " + node.name + " is listed twice.");
        }
        if (node.isUp()) {
            up.add(node);
            zone.nodes++;
        } else if (node.isUnreachable() && unreachableNode == null) {
            unreachableNode = node.name;
        }
        return node;
    }

    private Zone addZone() {
        Zone zone = new Zone();
        zones.add(zone);
        return zone;
    }

    Node node(String name) {
        Node node = nodes.get(name);
        return node != null ? node : addNode(new NodeInfo(name, "", Availability.UNREACHABLE, false));
    }

    void add(ShardInfo info) {
        Shard shard = new Shard(info, new ArrayList<>(info.voters().size() + 1));
        for (String name : info.voters()) {
            Node voter = node(name);
            shard.voters.add(voter);
            voter.replicas++;
            if (name.equals(info.leader()) && shard.isLive(voter)) {
                lead(shard, voter);
            }
        }
        shard.problem = Problem.of(shard, this);
        incomplete |= shard.problem == Problem.UNKNOWN_VOTERS;
        shards.add(shard);
        Step step = info.inProgress();
        if (step != null) {
            if (shard.problem == Problem.TOO_MANY_VOTERS && step.kind() == MoveKind.REPLICA) {
                shard.problem = null; // Joint consensus lists the old voters and the new.
            }
            String from = step.from();
            String to = step.to();
            apply(shard, step.kind(), from == null ? null : node(from), to == null ? null : node(to));
        }
    }

    /** Whether a shard whose voters are all up, and as many as they should be, is spread evenly over the zones. */
    boolean isSpread(Shard shard) {
        int met = 0;
        for (int i = 0; i < shard.voters.size(); i++) {
            Zone zone = shard.voters.get(i).zone;
            int earlier = 0;
            for (int j = 0; j < i; j++) {
                earlier += shard.voters.get(j).zone == zone ? 1 : 0;
            }
            if (earlier >= zone.most) {
                return false;
            }
            met += earlier < zone.fewest ? 1 : 0;
        }
        return met == required;
    }

    /** Whether replicas may move only to be spread or balanced. */
    boolean isStable() {
        return unreachableNode == null && !incomplete;
    }

    boolean mayMoveReplica() {
        return replicaMoves < limits.replicaMoves();
    }

    boolean mayMoveLeader() {
        return leaderMoves < limits.leaderMoves();
    }

    boolean hasCapacity(@Nullable Node node) {
        return node == null || !node.runs() || node.replicaMoves < limits.replicaMovesPerNode();
    }

    void start(Shard shard, MoveKind kind, @Nullable Node from, @Nullable Node to) {
        steps.add(new Step(shard.info.number(), kind, from == null ? null : from.name, to == null ? null : to.name));
        apply(shard, kind, from, to);
    }

    private void apply(Shard shard, MoveKind kind, @Nullable Node from, @Nullable Node to) {
        shard.busy = true;
        if (kind == MoveKind.LEADER) {
            leaderMoves++;
            if (to != null) {
                to.arriving++;
            }
            lead(shard, to);
            return;
        }
        replicaMoves++;
        if (to != null) {
            to.replicaMoves++;
            to.refills |= kind == MoveKind.REPAIR;
            if (!shard.voters.contains(to)) {
                shard.voters.add(to);
                to.replicas++;
            }
        }
        if (from != null && kind == MoveKind.REPLICA) {
            from.replicaMoves++;
            if (shard.voters.remove(from)) {
                from.replicas--;
            }
            if (shard.leader == from) {
                lead(shard, null);
            }
        }
    }

    private static void lead(Shard shard, @Nullable Node leader) {
        if (shard.leader != null) {
            shard.leader.leaders--;
        }
        shard.leader = leader;
        if (leader != null) {
            leader.leaders++;
        }
    }
}

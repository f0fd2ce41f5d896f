package io.murmuration.sharding.node;

import io.murmuration.Status;
import io.murmuration.sharding.placement.Holding;
import io.murmuration.sharding.placement.NodeEntry;
import io.murmuration.sharding.placement.PlacementCommand.Held;
import io.murmuration.sharding.placement.PlacementCommand.Led;
import io.murmuration.sharding.placement.PlacementCommand.ReportLeaders;
import io.murmuration.sharding.placement.PlacementCommand.ReportNode;
import io.murmuration.sharding.placement.PlacementMap;
import io.murmuration.sharding.placement.Profile;
import io.murmuration.sharding.placement.ServiceIdentity;
import io.murmuration.sharding.placement.ShardEntry;
import io.murmuration.sharding.placement.Sizes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reconciles this node with the map. Each round compares the two, and reports or corrects the differences, so nothing
 * has to be remembered across a crash. It has no clock or thread of its own. Not thread-safe.
 */
final class Agent {
    private static final Set<String> VOTING_ROLES = Set.of("leader", "follower", "candidate", "pre-candidate");
    private static final int HELD_BYTES = 32;
    private static final int REPORTS_PER_LEASE = 4;

    private final String node;
    private final ServiceIdentity identity;
    private final int bytes;
    private final Replicas replicas;
    private final ReplicaTasks tasks;
    private final LeaderReports leaders;
    private final MapClient client;

    /** The running replicas that were seen to vote, and so have not lost their disk. */
    private final Set<Integer> voting = new HashSet<>();

    /**
     * Whether the last report was accepted, which voids all earlier ones, also those of an earlier process. Until then
     * the agent changes nothing, because a late report could make this node a target while it erases that replica.
     */
    private boolean fenced;

    private long reportedAt;
    private PlacementMap indexed = PlacementMap.EMPTY;
    private Set<Integer> mentioning = Set.of();

    Agent(
            ShardingSettings settings,
            ServiceIdentity identity,
            Replicas replicas,
            ReplicaTasks tasks,
            MapClient client,
            long now) {
        this.node = settings.node();
        this.identity = identity;
        this.bytes = settings.bytes();
        this.replicas = replicas;
        this.tasks = tasks;
        this.leaders = new LeaderReports(node, replicas, now);
        this.client = client;
    }

    /**
     * Runs one round.
     *
     * @param map the result of a linearizable read that began after the previous round
     * @return whether the next round should follow at once
     */
    boolean round(PlacementMap map, Profile profile, long now) {
        tasks.collect(now);
        Set<Integer> running = replicas.running();
        voting.retainAll(running);
        NodeEntry self = map.nodes().get(node);
        if (!profile.host() && (map.header().identity() == null || (self == null && running.isEmpty()))) {
            return false; // A client is not listed, and only a host may define the service.
        }
        Set<Integer> groups = new TreeSet<>(running);
        groups.addAll(mentioning(map));
        List<Held> changes = changes(map, groups, running);
        if (!fenced || !changes.isEmpty() || self == null || !isCurrent(map, self, profile, now)) {
            List<Held> first = Sizes.prefix(changes, bytes, held -> HELD_BYTES);
            fenced = false;
            fenced = client.ask(new ReportNode(identity, node, self == null ? 0 : self.version(), profile, first));
            reportedAt = now;
            return true;
        }
        for (int shard : groups) {
            tasks.follow(map.shard(shard), running.contains(shard), now);
        }
        List<Led> led = leaders.due(map, running, now);
        if (!led.isEmpty()) {
            client.ask(new ReportLeaders(
                    identity, Sizes.prefix(led, bytes, each -> 32 + Sizes.of(each.configuration()))));
        }
        return !led.isEmpty() || leaders.awaitsCommit();
    }

    /** While the Pekko cluster does not see this node, its reports keep it alive. */
    private boolean isCurrent(PlacementMap map, NodeEntry self, Profile profile, long now) {
        long interval = map.header().rules().reportLease().toNanos() / REPORTS_PER_LEASE;
        return self.running()
                && self.alive()
                && self.profile().equals(profile)
                && (self.inCluster() || now - reportedAt < interval);
    }

    @SuppressWarnings("ReferenceEquality") // An unchanged map is the same instance, and need not be searched again.
    private Set<Integer> mentioning(PlacementMap map) {
        if (map != indexed) {
            indexed = map;
            mentioning = map.shards().values().stream()
                    .filter(shard -> shard.needs(node) || shard.holders().contains(node))
                    .map(ShardEntry::number)
                    .collect(Collectors.toSet());
        }
        return mentioning;
    }

    private List<Held> changes(PlacementMap map, Set<Integer> groups, Set<Integer> running) {
        voting.removeIf(shard -> !map.shard(shard).voters().contains(node));
        Map<Integer, Status> statuses = replicas.statuses(running.stream()
                .filter(shard ->
                        !voting.contains(shard) && map.shard(shard).voters().contains(node))
                .toList());
        List<Held> changes = new ArrayList<>();
        for (int number : groups) {
            ShardEntry shard = map.shard(number);
            Status status = statuses.get(number);
            if (status != null && VOTING_ROLES.contains(status.role())) {
                voting.add(number);
            }
            Holding holding = holding(shard, running.contains(number), status);
            if (!tasks.isActive(number) && holding != shard.holding(node)) {
                changes.add(new Held(number, holding));
            }
        }
        return changes;
    }

    private Holding holding(ShardEntry shard, boolean running, @Nullable Status status) {
        Holding reported = shard.holding(node);
        if (!shard.voters().contains(node)) {
            return running ? Holding.HELD : Holding.NONE;
        }
        if (!running) {
            return reported == Holding.NONE ? Holding.NONE : Holding.LOST;
        }
        if (voting.contains(shard.number())) {
            return Holding.HELD;
        }
        // The group lists this name as a voter, but under another incarnation.
        boolean replaced = status != null
                && (status.role().equals("waiting") || status.role().equals("learner"))
                && status.members().contains(node);
        return replaced || reported == Holding.LOST ? Holding.LOST : Holding.HELD;
    }
}

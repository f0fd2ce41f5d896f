package io.murmuration.sharding.node;

import io.murmuration.GroupChange;
import io.murmuration.machine.Command;
import io.murmuration.sharding.placement.Holding;
import io.murmuration.sharding.placement.NodeEntry;
import io.murmuration.sharding.placement.PlacementCommand.Held;
import io.murmuration.sharding.placement.PlacementCommand.ReportNode;
import io.murmuration.sharding.placement.PlacementMap;
import io.murmuration.sharding.placement.Profile;
import io.murmuration.sharding.placement.ReportedConfiguration;
import io.murmuration.sharding.placement.ServiceIdentity;
import io.murmuration.sharding.placement.ShardEntry;
import io.murmuration.sharding.placement.Sizes;
import java.util.ArrayList;
import java.util.HashMap;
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
    private static final int HELD_BYTES = 32;
    private static final int REPORTS_PER_LEASE = 4;

    private final String node;
    private final ServiceIdentity identity;
    private final int bytes;
    private final long probationNanos;
    private final Replicas replicas;
    private final ReplicaTasks tasks;
    private final LeaderReports leaders;
    private final Fence fence;

    /** The last inspection of each running replica that was seen to vote, and so has not lost its disk. */
    private final Map<Integer, Inspection> voting = new HashMap<>();

    /**
     * Whether the last report was accepted, which voids all earlier ones, also those of an earlier process. Until then
     * the agent changes nothing, because a late report could make this node a target while it erases that replica.
     */
    private boolean fenced;

    private long reportedAt;

    /** When this process first read the map, or null. */
    private @Nullable Long firstReadAt;

    private long rounds;
    private Set<Integer> running = Set.of();
    private PlacementMap indexed = PlacementMap.EMPTY;
    private Set<Integer> mentioning = Set.of();

    /**
     * The result of a round.
     *
     * @param reports the commands to send to the placement group
     * @param again whether the next round should follow at once
     */
    record Round(List<Command<?>> reports, boolean again) {
        static final Round IDLE = new Round(List.of(), false);
    }

    Agent(ShardingSettings settings, ServiceIdentity identity, Replicas replicas, ReplicaTasks tasks, long now) {
        this.node = settings.node();
        this.identity = identity;
        this.bytes = settings.bytes();
        this.probationNanos = settings.probation().toNanos();
        this.replicas = replicas;
        this.tasks = tasks;
        this.leaders = new LeaderReports(settings, identity, replicas, now);
        this.fence = new Fence(settings.settle(), replicas::halt);
    }

    /**
     * Begins a round.
     *
     * @param map the result of a linearizable read that began after the previous round
     * @return the replicas to inspect. In a balanced service that is one, in turn
     */
    Set<Integer> begin(PlacementMap map, long now) {
        firstReadAt = firstReadAt == null ? Long.valueOf(now) : firstReadAt;
        tasks.collect(now);
        running = replicas.running();
        voting.keySet().retainAll(running);
        Set<Integer> doubtful = new TreeSet<>(leaders.differing(map, running, now));
        long turn = rounds++ % Math.max(1, running.size());
        for (int shard : running) {
            if (turn-- == 0 || !isSettled(map.shard(shard))) {
                doubtful.add(shard);
            }
        }
        return doubtful;
    }

    /** Whether a replica is known to be a voter of the group that the map has, and to have a leader. */
    private boolean isSettled(ShardEntry shard) {
        Inspection last = voting.get(shard.number());
        GroupChange view = replicas.view(shard.number());
        return last != null
                && view != null
                && view.leader() != null
                && shard.voters().contains(node)
                && !isOfAnotherGroup(last, shard)
                && !(node.equals(view.leader()) && LeaderReports.lacksAncestry(shard, last));
    }

    /** Whether a quorum must confirm this replica's inspection. */
    boolean needsConfirmation(int shard) {
        return leaders.isBehind(shard);
    }

    /** Completes the round, with the answers of the replicas that {@link #begin} has named. */
    Round round(PlacementMap map, Map<Integer, Inspection> inspections, Profile profile, long now) {
        fence.check(map, inspections, now);
        NodeEntry self = map.nodes().get(node);
        if (!profile.host() && (map.header().identity() == null || (self == null && running.isEmpty()))) {
            return Round.IDLE; // A client is not listed, and only a host may define the service.
        }
        Set<Integer> groups = new TreeSet<>(running);
        groups.addAll(mentioning(map));
        List<Held> changes = changes(map, groups, inspections);
        if (isOnProbation(now) && changes.stream().anyMatch(held -> held.holding() == Holding.LOST)) {
            return Round.IDLE;
        }
        if (!fenced || !changes.isEmpty() || self == null || !isCurrent(map, self, profile, now)) {
            List<Held> first = Sizes.prefix(changes, bytes, held -> HELD_BYTES);
            fenced = false;
            reportedAt = now;
            return new Round(
                    List.of(new ReportNode(identity, node, self == null ? 0 : self.version(), profile, first)), true);
        }
        for (int shard : groups) {
            tasks.follow(map, map.shard(shard), running.contains(shard), inspections.get(shard), now);
        }
        List<Command<?>> reports = leaders.due(map, inspections);
        return new Round(reports, !reports.isEmpty() || leaders.awaitsCommit());
    }

    /** Whether the map holds this process's latest report. */
    boolean isFenced() {
        return fenced;
    }

    /** The placement group has replied to a report. */
    void answered(Command<?> report, @Nullable Object reply) {
        if (report instanceof ReportNode) {
            fenced = Boolean.TRUE.equals(reply);
        }
    }

    /**
     * Only one process of a name receives replies. A new one must have done so for as long as a group waits before it
     * replaces a silent voter, because the process with the data may only have been cut off for a moment.
     */
    private boolean isOnProbation(long now) {
        return firstReadAt == null || now - firstReadAt < probationNanos;
    }

    /** Another process has this node's name, so the probation starts again when this one next reads the map. */
    void standBy() {
        firstReadAt = null;
        fenced = false;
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

    private List<Held> changes(PlacementMap map, Set<Integer> groups, Map<Integer, Inspection> inspections) {
        List<Held> changes = new ArrayList<>();
        for (int number : groups) {
            ShardEntry shard = map.shard(number);
            Inspection replica = inspections.get(number);
            if (!shard.voters().contains(node)
                    || (replica != null && (replica.isHalted() || replica.isReplacement()))) {
                voting.remove(number);
            } else if (replica != null && replica.votes()) {
                voting.put(number, replica);
            }
            Holding holding = holding(shard, running.contains(number), replica);
            if (!tasks.isActive(number) && holding != shard.holding(node)) {
                changes.add(new Held(number, holding));
            }
        }
        return changes;
    }

    private Holding holding(ShardEntry shard, boolean runs, @Nullable Inspection replica) {
        Holding reported = shard.holding(node);
        if (!shard.voters().contains(node)) {
            return runs ? Holding.HELD : Holding.NONE;
        }
        if (!runs) {
            return reported == Holding.NONE ? Holding.NONE : Holding.LOST;
        }
        Inspection voted = voting.get(shard.number());
        if (voted != null) {
            return isOfAnotherGroup(voted, shard) ? Holding.LOST : Holding.HELD;
        }
        boolean useless = replica != null && (replica.isHalted() || replica.isReplacement());
        return useless || reported == Holding.LOST ? Holding.LOST : Holding.HELD;
    }

    private static boolean isOfAnotherGroup(Inspection replica, ShardEntry shard) {
        ReportedConfiguration known = shard.configuration();
        return known != null && !known.groupId().equals(replica.status().groupId());
    }
}

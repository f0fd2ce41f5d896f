package io.murmuration.sharding.node;

import io.murmuration.GroupChange;
import io.murmuration.Status;
import io.murmuration.sharding.placement.PlacementCommand.Led;
import io.murmuration.sharding.placement.PlacementMap;
import io.murmuration.sharding.placement.ReportedConfiguration;
import io.murmuration.sharding.placement.ShardEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Finds the groups that this node leads and that differ from the map. Not thread-safe. */
final class LeaderReports {
    /** How often an unchanged configuration is reported with a later index, while a node fails to erase its replica. */
    private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final String node;
    private final Replicas replicas;

    /** A status shows the last configuration in the log, which is reported once a later status shows it committed. */
    private Map<Integer, ReportedConfiguration> uncommitted = Map.of();

    private long repeatedAt;

    LeaderReports(String node, Replicas replicas, long now) {
        this.node = node;
        this.replicas = replicas;
        this.repeatedAt = now;
    }

    boolean awaitsCommit() {
        return !uncommitted.isEmpty();
    }

    List<Led> due(PlacementMap map, Set<Integer> running, long now) {
        boolean repeat = now - repeatedAt >= REPEAT_NANOS;
        repeatedAt = repeat ? now : repeatedAt;
        List<Integer> differing = running.stream()
                .filter(shard -> differs(map, map.shard(shard), repeat))
                .toList();
        List<Led> due = new ArrayList<>();
        Map<Integer, ReportedConfiguration> waiting = new HashMap<>();
        new TreeMap<>(replicas.statuses(differing)).forEach((shard, status) -> {
            if (!isSettledLeader(status)) {
                return;
            }
            ReportedConfiguration seen = configuration(status, status.last());
            ReportedConfiguration earlier = uncommitted.get(shard);
            if (earlier != null && earlier.equals(configuration(status, earlier.index()))) {
                seen = earlier;
            }
            if (status.commit() < seen.index()) {
                waiting.put(shard, seen);
            } else if (seen.supersedes(map.shard(shard).configuration())) {
                due.add(new Led(shard, seen));
            }
        });
        uncommitted = waiting;
        return due;
    }

    private boolean differs(PlacementMap map, ShardEntry shard, boolean repeat) {
        GroupChange view = replicas.view(shard.number());
        ReportedConfiguration known = shard.configuration();
        if (view == null || !node.equals(view.leader())) {
            return false;
        }
        return known == null
                || known.term() != view.term()
                || !known.leader().equals(node)
                || !known.voters().equals(view.members().voters())
                || !known.learners().equals(view.members().learners())
                || uncommitted.containsKey(shard.number())
                || (repeat && shard.holders().stream().anyMatch(each -> shard.releases(each) && map.isAlive(each)));
    }

    private boolean isSettledLeader(Status status) {
        return status.role().equals("leader")
                && status.last() > 0
                && status.outgoing().isEmpty()
                && status.members().contains(node);
    }

    private ReportedConfiguration configuration(Status status, long index) {
        return new ReportedConfiguration(
                status.groupId(), status.term(), index, node, status.members(), status.learners());
    }
}

package io.murmuration.sharding.node;

import io.murmuration.GroupChange;
import io.murmuration.Status;
import io.murmuration.machine.Command;
import io.murmuration.sharding.placement.PlacementCommand.Adopt;
import io.murmuration.sharding.placement.PlacementCommand.Led;
import io.murmuration.sharding.placement.PlacementCommand.ReportLeaders;
import io.murmuration.sharding.placement.PlacementMap;
import io.murmuration.sharding.placement.ReportedConfiguration;
import io.murmuration.sharding.placement.ServiceIdentity;
import io.murmuration.sharding.placement.ShardEntry;
import io.murmuration.sharding.placement.Sizes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Reports the groups that this node leads and that differ from the map. Not thread-safe. */
final class LeaderReports {
    /** How often an unchanged configuration is reported with a later index, while a node fails to erase its replica. */
    private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final String node;
    private final ServiceIdentity identity;
    private final int bytes;
    private final Replicas replicas;

    /** A status shows the last configuration in the log, which is reported once a later status shows it committed. */
    private Map<Integer, ReportedConfiguration> uncommitted = Map.of();

    /** The groups whose leader seemed to be behind the map. Either it was deposed, or its group was rolled back. */
    private Set<Integer> behind = Set.of();

    private long repeatedAt;

    LeaderReports(ShardingSettings settings, ServiceIdentity identity, Replicas replicas, long now) {
        this.node = settings.node();
        this.identity = identity;
        this.bytes = settings.bytes();
        this.replicas = replicas;
        this.repeatedAt = now;
    }

    boolean awaitsCommit() {
        return !uncommitted.isEmpty();
    }

    /** Whether a quorum must confirm the replica's next status. */
    boolean isBehind(int shard) {
        return behind.contains(shard);
    }

    /** The groups whose status the next report may need. */
    List<Integer> differing(PlacementMap map, Set<Integer> running, long now) {
        boolean repeat = now - repeatedAt >= REPEAT_NANOS;
        repeatedAt = repeat ? now : repeatedAt;
        return running.stream()
                .filter(shard -> differs(map, map.shard(shard), repeat))
                .toList();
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
                || isBehind(shard.number())
                || (repeat && awaitsErasure(map, shard));
    }

    private static boolean awaitsErasure(PlacementMap map, ShardEntry shard) {
        return shard.holders().stream().anyMatch(each -> shard.releases(each) && map.isAlive(each));
    }

    /** The commands that correct the map. */
    List<Command<?>> due(PlacementMap map, Map<Integer, Inspection> inspections) {
        List<Command<?>> due = new ArrayList<>();
        List<Led> led = new ArrayList<>();
        Map<Integer, ReportedConfiguration> waiting = new HashMap<>();
        Set<Integer> doubtful = new HashSet<>();
        new TreeMap<>(inspections).forEach((number, replica) -> {
            if (!replica.isSettledLeader()) {
                return;
            }
            ShardEntry shard = map.shard(number);
            ReportedConfiguration seen = configuration(number, replica.status());
            ReportedConfiguration known = shard.configuration();
            boolean sameGroup = known != null && known.groupId().equals(seen.groupId());
            if (replica.status().commit() < seen.index()) {
                waiting.put(number, seen);
                if (isBehind(number)) {
                    doubtful.add(number);
                }
            } else if (known != null && sameGroup && !seen.continues(known)) {
                doubtful.add(number);
                if (replica.confirmed() && isRewound(replica.status(), known)) {
                    adopt(map, shard, replica, seen, due, led);
                }
            } else if (!sameGroup || lacksAncestry(shard, replica)) {
                adopt(map, shard, replica, seen, due, led);
            } else if (known != null
                    && (!seen.hasMembersOf(known) || awaitsErasure(map, shard))
                    && !seen.equals(known)) {
                led.add(new Led(number, seen));
            }
        });
        uncommitted = waiting;
        behind = doubtful;
        if (!led.isEmpty()) {
            due.add(new ReportLeaders(identity, Sizes.prefix(led, bytes, each -> 32 + Sizes.of(each.configuration()))));
        }
        return due;
    }

    /** Whether a status that a quorum has confirmed after the map was read cannot follow what the map has. */
    static boolean isRewound(Status status, ReportedConfiguration known) {
        return !configurationAt(status, status.last()).continues(known);
    }

    /** Whether the map has yet to learn which groups this one has superseded. */
    static boolean lacksAncestry(ShardEntry shard, Inspection replica) {
        return !shard.predecessors().containsAll(replica.ancestry().predecessors());
    }

    private void adopt(
            PlacementMap map,
            ShardEntry shard,
            Inspection replica,
            ReportedConfiguration seen,
            List<Command<?>> due,
            List<Led> led) {
        ReportedConfiguration known = shard.configuration();
        boolean current = known != null && seen.continues(known);
        if (!current && Succession.of(map, shard, replica.status(), replica.ancestry()) != Succession.ADOPT) {
            return;
        }
        Set<String> predecessors = new LinkedHashSet<>(shard.predecessors());
        if (known != null) {
            predecessors.add(known.groupId());
        }
        // Those of the ancestry come last, because the map drops the oldest.
        predecessors.removeAll(replica.ancestry().predecessors());
        predecessors.addAll(replica.ancestry().predecessors());
        predecessors.remove(seen.groupId());
        if (known != null || !predecessors.isEmpty()) {
            due.add(new Adopt(identity, shard.number(), shard.revision(), seen, List.copyOf(predecessors)));
        } else if (shard.accepts(seen)) {
            led.add(new Led(shard.number(), seen));
        }
    }

    private ReportedConfiguration configuration(int shard, Status status) {
        @Nullable ReportedConfiguration earlier = uncommitted.get(shard);
        return earlier != null && earlier.equals(configurationAt(status, earlier.index()))
                ? earlier
                : configurationAt(status, status.last());
    }

    private static ReportedConfiguration configurationAt(Status status, long index) {
        return new ReportedConfiguration(
                status.groupId(), status.term(), index, status.node(), status.members(), status.learners());
    }
}

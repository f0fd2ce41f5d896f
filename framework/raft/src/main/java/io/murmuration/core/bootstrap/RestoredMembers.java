package io.murmuration.core.bootstrap;

import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.RestorePoint;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks, on a node that holds a restored backup, which of the other initial members hold the same one. The first of
 * them by name bootstraps the group once all do. Not thread-safe.
 */
final class RestoredMembers {
    /** The announcements that precede a bootstrap, so that a group that has already started can object. */
    private static final int ROUNDS = 3;

    /** An objection outlasts lost messages, but not a node that the operator has stopped or emptied. */
    private static final int CONFLICT_ROUNDS = 20;

    /** Names come from other nodes, so their number needs a bound. */
    private static final int CONFLICTS_MAX = 64;

    private final Peer self;
    private final RestorePoint point;

    /** The other members that hold the backup. One that has fallen silent may return with another incarnation. */
    private final Map<String, Report<Peer>> ready = new TreeMap<>();

    /** What each node last reported against a bootstrap. */
    private final Map<String, Report<String>> conflicts = new TreeMap<>();

    private long round;

    private record Report<T>(T value, long round) {}

    RestoredMembers(Peer self, RestorePoint point) {
        this.self = self;
        this.point = point;
    }

    RestorePoint point() {
        return point;
    }

    FoundingRpc announcement() {
        return new FoundingRpc.HoldsBackup(self.incarnation(), point.origin());
    }

    /** Begins a round of announcements, and drops the reports that were not repeated. */
    void nextRound() {
        round++;
        ready.values().removeIf(report -> round - report.round() > ROUNDS);
        conflicts.values().removeIf(report -> round - report.round() > CONFLICT_ROUNDS);
    }

    List<String> others() {
        return point.nodes().stream().filter(node -> !node.equals(self.node())).toList();
    }

    /** A node holds a backup and no group. */
    void heardBackup(Peer from, long origin) {
        forget(from.node());
        if (others().contains(from.node())) {
            if (origin == point.origin()) {
                ready.put(from.node(), new Report<>(from, round));
            } else {
                conflict(from.node(), BootstrapMessages.otherBackup(from.node()));
            }
        }
    }

    /** A node belongs to a group that does not list this one. A former member of the predecessor is no obstacle. */
    void heardGroup(String node, UUID group) {
        forget(node);
        if (point.isStartOf(group) && conflicts.size() < CONFLICTS_MAX) {
            conflict(node, BootstrapMessages.restoredBefore(self.node(), node, group));
        } else if (others().contains(node)) {
            conflict(node, BootstrapMessages.notRestored(node, group));
        }
    }

    private void conflict(String node, String sentence) {
        conflicts.put(node, new Report<>(sentence, round));
    }

    private void forget(String node) {
        ready.remove(node);
        conflicts.remove(node);
    }

    /** The initial members if this node is to bootstrap the group now, otherwise null. */
    @Nullable
    Members initialMembers() {
        boolean due = point.nodes().get(0).equals(self.node()) && round > ROUNDS + 1;
        if (!due || !conflicts.isEmpty() || !missing().isEmpty()) {
            return null;
        }
        return Members.voting(
                Stream.concat(Stream.of(self), ready.values().stream().map(Report::value))
                        .toList());
    }

    boolean hasConflict() {
        return !conflicts.isEmpty();
    }

    String obstacle() {
        return conflicts.values().stream()
                .map(Report::value)
                .findFirst()
                .orElse(BootstrapMessages.restoring(missing()));
    }

    private List<String> missing() {
        return others().stream().filter(node -> !ready.containsKey(node)).toList();
    }
}

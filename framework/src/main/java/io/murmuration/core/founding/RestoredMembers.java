package io.murmuration.core.founding;

import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.RestorePoint;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Tracks, on a node that holds a restored backup, which of the other initial members hold the same one. The first of
 * them by name bootstraps the group once all do. Not thread-safe.
 */
final class RestoredMembers {
    /** The announcements that precede a bootstrap, so that a group that has already started can object. */
    private static final int ROUNDS = 3;

    /** Names come from other nodes, so their number needs a bound. */
    private static final int CONFLICTS_MAX = 64;

    private final Peer self;
    private final RestorePoint point;
    private final Map<String, Peer> ready = new TreeMap<>();

    /** What each node last reported against a bootstrap. */
    private final Map<String, String> conflicts = new TreeMap<>();

    private int rounds;

    RestoredMembers(Peer self, RestorePoint point) {
        this.self = self;
        this.point = point;
        ready.put(self.node(), self);
    }

    RestorePoint point() {
        return point;
    }

    FoundingRpc announcement() {
        return new FoundingRpc.HoldsBackup(self.incarnation(), point.origin());
    }

    /** Counts a round of announcements, and returns the other initial members. */
    List<String> nextRound() {
        rounds = Math.min(rounds + 1, ROUNDS + 1);
        return others();
    }

    List<String> others() {
        return point.nodes().stream().filter(node -> !node.equals(self.node())).toList();
    }

    /** A node holds a backup and no group. */
    void heardBackup(Peer from, long origin) {
        forget(from.node());
        if (others().contains(from.node())) {
            if (origin == point.origin()) {
                ready.put(from.node(), from);
            } else {
                conflicts.put(from.node(), BootstrapMessages.otherBackup(from.node()));
            }
        }
    }

    /** A node belongs to a group that does not list this one. A former member of the predecessor is no obstacle. */
    void heardGroup(String node, UUID group) {
        forget(node);
        if (point.isStartOf(group) && conflicts.size() < CONFLICTS_MAX) {
            conflicts.put(node, BootstrapMessages.restoredBefore(self.node(), node, group));
        } else if (others().contains(node)) {
            conflicts.put(node, BootstrapMessages.notRestored(node, group));
        }
    }

    private void forget(String node) {
        if (!node.equals(self.node())) {
            ready.remove(node);
            conflicts.remove(node);
        }
    }

    /** The initial members if this node is to bootstrap the group now, otherwise null. */
    @Nullable
    Members founders() {
        boolean due = point.nodes().get(0).equals(self.node()) && rounds > ROUNDS;
        return due && conflicts.isEmpty() && missing().isEmpty() ? Members.voting(ready.values()) : null;
    }

    boolean hasConflict() {
        return !conflicts.isEmpty();
    }

    String obstacle() {
        return conflicts.values().stream().findFirst().orElse(BootstrapMessages.restoring(missing()));
    }

    private List<String> missing() {
        return point.nodes().stream().filter(node -> !ready.containsKey(node)).toList();
    }
}

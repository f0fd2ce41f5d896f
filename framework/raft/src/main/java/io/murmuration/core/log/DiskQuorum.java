package io.murmuration.core.log;

import io.murmuration.core.model.DiskLevel;
import io.murmuration.core.model.DiskShortage;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Quorum;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides for one term whether the group may grow: it may while a quorum of running voters has disk space. A member
 * that announces no level counts as having space. Not thread-safe.
 */
final class DiskQuorum {

    private final LogState state;
    private final Replication replication;
    private final long electedAt;

    /** The other members whose disks are full. */
    private final Map<Peer, DiskLevel> full = new TreeMap<>();

    DiskQuorum(LogState state, Replication replication, long now) {
        this.state = state;
        this.replication = replication;
        this.electedAt = now;
    }

    void announced(Peer peer, DiskLevel level) {
        full.put(peer, level);
        full.entrySet()
                .removeIf(each -> !each.getValue().reaches(DiskLevel.FULL)
                        || !state.members().contains(each.getKey()));
    }

    DiskShortage shortage(long now) {
        if (state.disk().isExempt() || hasQuorumBelow(DiskLevel.FULL, now)) {
            return DiskShortage.NONE;
        }
        return new DiskShortage(
                hasQuorumBelow(DiskLevel.EXHAUSTED, now) ? DiskLevel.FULL : DiskLevel.EXHAUSTED,
                votersAt(DiskLevel.FULL).stream().map(Peer::node).toList(),
                state.limits().overdraws(0));
    }

    /** Whether a full log accepts these bytes nevertheless. Only a dry run can tell a deletion from growth. */
    boolean overdraws(long added, long now) {
        return state.limits().overdraws(added) && shortage(now).limitsGrowth();
    }

    /** Whether a log that refuses these bytes does so for lack of disk space. */
    boolean explainsRefusal(long added, long now) {
        return (state.disk().level().reaches(DiskLevel.FULL) || shortage(now).limitsGrowth())
                && state.limits().usage(added).isExceeded();
    }

    List<Peer> votersAt(DiskLevel level) {
        return state.members()
                .everyone()
                .filter(peer -> state.members().votes(peer) && levelOf(peer).reaches(level))
                .distinct()
                .toList();
    }

    /** Whether a node would give the leadership away again. */
    boolean wouldReturn(@Nullable String node, long now) {
        return votersAt(DiskLevel.EXHAUSTED).stream()
                        .anyMatch(peer -> peer.node().equals(node))
                && hasQuorumBelow(DiskLevel.EXHAUSTED, now);
    }

    private boolean hasQuorumBelow(DiskLevel level, long now) {
        if (full.isEmpty() && !state.disk().level().reaches(level)) {
            return true;
        }
        Predicate<Peer> runs = peer -> peer.equals(state.self()) || replication.answers(peer, now);
        // Silence means nothing just after an election, or if no entry can commit without a silent voter.
        boolean allCount = now - electedAt < state.settings().timeoutNanos() || !Quorum.reached(state.members(), runs);
        return Quorum.reached(
                state.members(),
                peer -> (allCount || runs.test(peer)) && !levelOf(peer).reaches(level));
    }

    private DiskLevel levelOf(Peer peer) {
        return peer.equals(state.self()) ? state.disk().level() : full.getOrDefault(peer, DiskLevel.AMPLE);
    }
}

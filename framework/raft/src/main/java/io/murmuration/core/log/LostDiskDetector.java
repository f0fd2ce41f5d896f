package io.murmuration.core.log;

import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.time.Deadline;
import java.util.Optional;

/**
 * Finds the lost disks that a leader replaces with {@code murmuration.replace-lost = automatic}: a voter has been
 * silent for a long time, and another incarnation answers under its name. Not thread-safe.
 */
final class LostDiskDetector {
    /** How long a voter must be silent before it can be replaced, in T. */
    static final long LOST_TIMEOUTS = 10;
    /** The minimum interval between automatic replacements, in T. */
    static final long REPLACE_TIMEOUTS = 20;
    /** The interval at which silent voters are asked for their incarnation, in T. */
    static final long LOOK_TIMEOUTS = 2;

    private final LogState state;
    private final Replication replication;
    private long replaceAt;

    LostDiskDetector(LogState state, Replication replication, long now) {
        this.state = state;
        this.replication = replication;
        this.replaceAt = now;
    }

    /** Whether automatic replacement is enabled. */
    boolean replaced() {
        return state.settings().replaceLost();
    }

    /** Whether this peer is a new incarnation of a long-silent voter, and may replace it now. */
    boolean succeeds(Peer peer, long now) {
        Members members = state.members();
        return mayBegin(now)
                && !members.contains(peer)
                && members.voters().stream().anyMatch(old -> old.node().equals(peer.node()) && lost(old, now));
    }

    /** A learner that an earlier leader added to replace a disk that is still lost. No client would resume that. */
    Optional<Peer> begun(long now) {
        Members members = state.members();
        return members.learners().stream()
                .filter(learner -> mayBegin(now))
                .filter(learner -> members.voters().stream()
                        .anyMatch(old -> old.node().equals(learner.node()) && !old.equals(learner) && lost(old, now)))
                .findFirst();
    }

    /** Records the start of a replacement. */
    void begin(long now) {
        replaceAt = now + REPLACE_TIMEOUTS * state.settings().timeoutNanos();
    }

    /** Asks the nodes of silent voters for their incarnation. */
    void look(long now) {
        if (replaced()) {
            state.members().voters().stream()
                    .filter(voter -> lost(voter, now))
                    .forEach(voter -> state.emit(new Effect.Identify(voter.node())));
        }
    }

    private boolean mayBegin(long now) {
        return replaced() && Deadline.due(replaceAt, now);
    }

    private boolean lost(Peer voter, long now) {
        return replication.silence(voter, now)
                >= LOST_TIMEOUTS * state.settings().timeoutNanos();
    }
}

package io.murmuration.core.election;

import io.murmuration.core.model.ElectionRpc;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.time.Deadline;
import java.time.Duration;

/**
 * Stops a replica that meets a member which still runs the group below {@link FeatureLevel#FLOOR}. That member could
 * not read the activation, so a rolling upgrade would end without a quorum. Not thread-safe.
 *
 * <p>No message names a release. But this one always sends its clock with heartbeats, their replies and votes, whereas
 * older ones do so only in a group at the floor.
 */
public final class OlderPeerCheck {
    /** For how many election timeouts a new group may lack the clocks, because 0.6.0 begins one without them too. */
    static final int NEW_GROUP_TIMEOUTS = 20;

    private final long graceNanos;
    private long refuseAt = Deadline.NEVER;

    /** The replica stops, and tries again after a pause. A stack trace would add nothing to the message. */
    public static final class OlderPeer extends RuntimeException {
        private static final long serialVersionUID = 1;

        OlderPeer(String node) {
            super(
                    node + " runs this group below feature level " + FeatureLevel.FLOOR
                            + ". Stop all nodes, and start this version of Murmuration on each.",
                    null,
                    false,
                    false);
        }
    }

    public OlderPeerCheck(Recovered journal, Duration electionTimeout) {
        boolean stored = journal.members().featureLevel() < FeatureLevel.FLOOR && holdsWork(journal);
        this.graceNanos = stored ? 0 : NEW_GROUP_TIMEOUTS * electionTimeout.toNanos();
    }

    private static boolean holdsWork(Recovered journal) {
        return journal.base().index() > 0
                || !journal.evicted().spans().isEmpty()
                || !journal.entries().stream()
                        .map(Entry::payload)
                        .allMatch(payload -> payload instanceof Payload.NoOp
                                || payload instanceof Payload.MembersSet
                                || payload instanceof Payload.OpenSession);
    }

    /**
     * Called before Election handles a message, so that an older member's vote is never counted.
     *
     * @param members the current configuration. Once it has the floor, a member without a clock only lags
     * @throws OlderPeer if the sender runs the group below the floor
     */
    public void received(Peer from, ElectionRpc message, Members members, long now) {
        if (members.featureLevel() >= FeatureLevel.FLOOR || !lacksClock(message)) {
            return;
        }
        if (refuseAt == Deadline.NEVER) {
            refuseAt = Deadline.after(now, graceNanos);
        }
        if (Deadline.due(refuseAt, now)) {
            throw new OlderPeer(from.node());
        }
    }

    private static boolean lacksClock(ElectionRpc message) {
        return message.clockMillis() == 0
                && (message instanceof ElectionRpc.Heartbeat
                        || message instanceof ElectionRpc.HeartbeatReply
                        || message instanceof ElectionRpc.VoteReply);
    }
}

package io.murmuration.core.election;

import io.murmuration.core.model.ElectionRpc.HeartbeatReply;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Peer;

/**
 * The leader's view of another voter that it has heard within T.
 *
 * @param stays whether it remains a voter after any membership change in progress
 */
record VoterStatus(Peer peer, HeartbeatReply said, boolean stays) {
    /** Whether it is eligible as a successor. */
    boolean fit() {
        return stays && said.healthy();
    }

    EntryId last() {
        return said.last();
    }
}

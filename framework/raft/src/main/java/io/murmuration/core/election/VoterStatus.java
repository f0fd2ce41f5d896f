package io.murmuration.core.election;

import io.murmuration.core.model.ElectionRpc.HeartbeatReply;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Peer;

/** The leader's view of another voter that it has heard within T. */
record VoterStatus(Peer peer, HeartbeatReply said, Standing standing) {

    /** How well a voter would lead, the best first. Every choice of a successor goes by this. */
    enum Standing {
        FIT,
        /** It has returned, and its other groups take most of its CPU time. */
        CATCHING_UP_ELSEWHERE,
        /** It has recently stalled, is starved or drained, or would return the leadership for its disk or release. */
        UNFIT,
        /** It would answer no caller until it has applied its log. */
        BEHIND,
        /** It is stalled, shutting down or being removed, and is never chosen. */
        UNABLE
    }

    boolean isFit() {
        return standing == Standing.FIT;
    }

    boolean canLead() {
        return standing != Standing.UNABLE;
    }

    EntryId last() {
        return said.last();
    }
}

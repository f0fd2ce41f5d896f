package io.murmuration.core.election;

import io.murmuration.core.model.Peer;

/**
 * Another member's status, as the leader knows it from heartbeat replies.
 *
 * @param silence the time since its last heartbeat reply, in nanoseconds
 * @param well whether it reports that its disk, Log and fold are not stalled; true before its first reply
 * @param unapplied how many stored entries it has yet to apply if its folds do not keep up, and otherwise 0
 */
public record Heard(Peer peer, long silence, boolean well, long unapplied) {
    /** The status of a member whose folds keep up. */
    public Heard(Peer peer, long silence, boolean well) {
        this(peer, silence, well, 0);
    }
}

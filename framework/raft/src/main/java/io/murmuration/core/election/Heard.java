package io.murmuration.core.election;

import io.murmuration.core.model.Peer;

/**
 * Another member's status, as the leader knows it from heartbeat replies.
 *
 * @param silence the time since its last heartbeat reply, in nanoseconds
 * @param well whether it reports that its disk, Log and fold are not stalled; true before its first reply
 */
public record Heard(Peer peer, long silence, boolean well) {}

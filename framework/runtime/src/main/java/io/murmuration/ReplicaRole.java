package io.murmuration;

import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** What a replica is doing: its Raft role, or why it is not participating. Later releases may add constants. */
public enum ReplicaRole {
    /** Was elected by a majority. */
    LEADER,
    /** Votes, and follows or waits for a leader. */
    FOLLOWER,
    /** Asks for votes. */
    CANDIDATE,
    /** Asks whether it would be elected. */
    PRE_CANDIDATE,
    /** Does not vote, because it is being added or was removed. */
    LEARNER,
    /** Reads its journal. */
    RECOVERING,
    /** Waits for the other initial members. Its label is {@code founding}. */
    BOOTSTRAPPING,
    /** Waits to be added to a group that exists, because it is new or has lost its disk. */
    WAITING,
    /** Is not running. */
    STOPPED,
    /** Is running, but does not report its status. */
    STALLED,
    /** Has halted, because members have conflicting histories. */
    FORKED,
    /** Has halted, because its group was bootstrapped by mistake. */
    DUPLICATE,
    /** Has halted, because its group was recovered from another member. */
    SUPERSEDED,
    /** Has no replica, and passes requests to the members. */
    CLIENT,
    /** Has a role that this release does not know. */
    UNKNOWN;

    private static final Map<String, ReplicaRole> BY_LABEL =
            Arrays.stream(values()).collect(Collectors.toUnmodifiableMap(ReplicaRole::toString, role -> role));

    /**
     * {@return the role with this label, or {@link #UNKNOWN}}
     *
     * @param label as in {@link Status#role}, the admin API and metrics
     */
    public static ReplicaRole of(String label) {
        return BY_LABEL.getOrDefault(label, UNKNOWN);
    }

    /** {@return whether the replica takes part in elections} */
    public boolean votes() {
        return this == LEADER || this == FOLLOWER || this == CANDIDATE || this == PRE_CANDIDATE;
    }

    /** {@return whether the replica runs Raft, as a voter or a learner} */
    public boolean participates() {
        return votes() || this == LEARNER;
    }

    /** {@return whether the replica has not begun to participate yet} */
    public boolean isStarting() {
        return this == RECOVERING || this == BOOTSTRAPPING || this == WAITING;
    }

    /** {@return whether the replica stays down and keeps its data for an operator} */
    public boolean isHalted() {
        return this == FORKED || this == DUPLICATE || this == SUPERSEDED;
    }

    /** Returns the label, such as {@code pre-candidate}. */
    @Override
    public String toString() {
        return this == BOOTSTRAPPING
                ? "founding"
                : name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}

package io.murmuration.core.model;

/** Messages between the Elections of a group's replicas. */
public sealed interface ElectionRpc extends Rpc {
    /**
     * The term in which the message was sent. For a {@link PreVote} it is a proposal and never adopted.
     *
     * @return a term
     */
    long term();

    /**
     * The sender's wall clock in milliseconds since 1970, or 0 if this kind of message has none; see
     * {@code OlderPeerCheck}.
     */
    default long clockMillis() {
        return 0;
    }

    /** Returns this message with the sender's wall clock, if it is of a kind that carries one. */
    default ElectionRpc withClock(long millis) {
        return this;
    }

    /**
     * Asks whether the receiver would vote for the sender (thesis 9.6). Changes no state on either side.
     *
     * @param term the term in which the sender would campaign: its current term plus one
     * @param last the last entry of the sender's log
     */
    record PreVote(long term, EntryId last) implements ElectionRpc {}

    /**
     * The response to a {@link PreVote}.
     *
     * @param term the responder's current term, which the requester adopts if it is higher
     * @param proposed the term that the request proposed
     * @param granted whether the responder would grant its vote
     */
    record PreVoteReply(long term, long proposed, boolean granted) implements ElectionRpc {}

    /**
     * A candidate's request for a vote (§5.2).
     *
     * @param term the candidate's term
     * @param last the last entry of its log (§5.4.1)
     * @param transfer whether the campaign is part of a leadership transfer, which overrides leader stickiness (thesis
     *     3.10)
     */
    record RequestVote(long term, EntryId last, boolean transfer) implements ElectionRpc {}

    /**
     * The response to a {@link RequestVote}. A granted vote is sent only after it is durable.
     *
     * @param term the responder's term
     * @param granted whether the responder voted for the candidate in that term
     */
    record VoteReply(long term, boolean granted, long clockMillis) implements ElectionRpc {
        /** A response without a clock. */
        public VoteReply(long term, boolean granted) {
            this(term, granted, 0);
        }

        @Override
        public VoteReply withClock(long millis) {
            return new VoteReply(term, granted, millis);
        }
    }

    /**
     * The leader's heartbeat (§5.2). It carries no commit index; only AppendEntries does.
     *
     * @param term the leader's term
     * @param round the number of the heartbeat round within this term
     * @param doze whether the group is idle and the leader wants to become quiescent: it then sends heartbeats rarely,
     *     and its node's liveness messages replace them
     * @param slow how the leader is slow
     */
    record Heartbeat(long term, long round, boolean doze, Slowness slow, long clockMillis) implements ElectionRpc {
        /** A heartbeat without a clock. */
        public Heartbeat(long term, long round, boolean doze, Slowness slow) {
            this(term, round, doze, slow, 0);
        }

        /** A heartbeat of a leader that is not slow. */
        public Heartbeat(long term, long round, boolean doze) {
            this(term, round, doze, Slowness.NONE);
        }

        /** A heartbeat of a group that is not quiescent. */
        public Heartbeat(long term, long round) {
            this(term, round, false);
        }

        @Override
        public Heartbeat withClock(long millis) {
            return new Heartbeat(term, round, doze, slow, millis);
        }
    }

    /** What is about to make a leader give way. The order is part of the wire format. */
    enum Slowness {
        NONE,
        /** One fold or query takes long. */
        LONG_STEP,
        /** Several folds in a row are slow. */
        SLOW_FOLDS,
        /** Callers wait long or are refused, whatever the cause. */
        SLOW_ANSWERS,
        /** Callers wait at least half as long as for {@link #SLOW_ANSWERS}. */
        DELAYED_ANSWERS
    }

    /**
     * The response to a {@link Heartbeat}, even to one of a lower term.
     *
     * @param term the responder's term
     * @param round the round being answered
     * @param last the end of the responder's log
     * @param applied the responder's last applied index
     * @param healthy whether the responder may be chosen as leader: its Log, disk and Machine make progress, and it is
     *     not shutting down
     * @param priority the responder's preference for leadership among healthy voters ({@code murmuration.priority}), or
     *     {@link #UNFIT} or {@link #CATCHING_UP}
     * @param dozes whether the responder is quiescent, and so treats messages from the leader's node as heartbeats
     */
    record HeartbeatReply(
            long term,
            long round,
            EntryId last,
            long applied,
            boolean healthy,
            int priority,
            boolean dozes,
            long clockMillis)
            implements ElectionRpc {
        /** The priority of a node that should lead only if no other can. */
        public static final int UNFIT = -1;

        /** The priority of a node on which a replica is catching up after its start. */
        public static final int CATCHING_UP = -2;

        /** {@return whether the responder should lead only if no other voter can} */
        public boolean isUnfit() {
            return priority == UNFIT;
        }

        /** A response from a replica that is not quiescent. */
        public HeartbeatReply(long term, long round, EntryId last, long applied, boolean healthy, int priority) {
            this(term, round, last, applied, healthy, priority, false);
        }

        /** A response without a clock. */
        public HeartbeatReply(
                long term, long round, EntryId last, long applied, boolean healthy, int priority, boolean dozes) {
            this(term, round, last, applied, healthy, priority, dozes, 0);
        }

        @Override
        public HeartbeatReply withClock(long millis) {
            return new HeartbeatReply(term, round, last, applied, healthy, priority, dozes, millis);
        }
    }

    /**
     * Tells the target of a leadership transfer to start an election at once (thesis 3.10). A voter obeys only if it is
     * in exactly this term and received that heartbeat round less than T ago, because a delayed message would cause a
     * needless election.
     *
     * @param term the leader's term
     * @param round the latest round that the leader knows this voter has answered
     */
    record CampaignNow(long term, long round) implements ElectionRpc {}
}

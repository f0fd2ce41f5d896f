package io.murmuration.core.model;

import io.murmuration.core.model.admin.AdminRequest;
import io.murmuration.core.model.admin.AdminResponse;
import io.murmuration.core.model.admin.Ticket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Client requests from Gateways, and the responses to them (§8, thesis 6.3 and 6.4). Each message carries the id of a
 * Gateway instance, called its life. A Gateway drops responses that are addressed to another instance.
 */
public sealed interface ClientRpc extends Rpc {
    /**
     * How long a session may be idle before it expires, measured in elapsed log time. It is a constant because all
     * replicas must expire sessions alike. A Gateway renews its session well before this timeout.
     */
    Duration SESSION_IDLE_MAX = Duration.ofHours(1);

    /** The random 128-bit id that the Gateway chose when it started. */
    UUID gatewayId();

    /**
     * Requests a session for this Gateway instance. Sent to the leader's Log.
     *
     * @param batch the message's number among those that the Gateway has proposed
     */
    record Open(UUID gatewayId, long batch) implements ClientRpc {}

    /**
     * Proposes commands. Sent to the leader's Log.
     *
     * @param batch the message's number among those that the Gateway has proposed; identifies this copy of the commands
     *     in a refusal
     * @param lowest the session's lowest unanswered sequence number
     * @param proposals the commands, by ascending sequence number
     */
    record Propose(UUID gatewayId, long batch, long session, long lowest, List<Proposal> proposals)
            implements ClientRpc {
        public Propose {
            proposals = List.copyOf(proposals);
        }
    }

    /**
     * One command of a {@link Propose}.
     *
     * @param sequence its sequence number within the session
     */
    record Proposal(long sequence, Encoded command) {}

    /** The reason why a request is refused. */
    enum Refusal {
        /** This node is not the leader. The response names the leader, if it is known. */
        NOT_LEADER,
        /** A limit is reached; retry later. */
        OVERLOADED,
        /** The group is shutting down on that node. */
        CLOSED,
        /** The leader, or a majority, does not know the command's type. Such replicas would stop at that entry. */
        UNKNOWN_TYPE,
        /** The command would be answered after its deadline. Only a Gateway that has sent that gets this. */
        TOO_LATE
    }

    /**
     * Refuses one copy of some proposals. From Log to Gateway.
     *
     * @param batch the number of the refused {@link Propose} or {@link Open}
     * @param sequences the sequence numbers of the refused commands; empty for an {@link Open}
     * @param leader the leader's node, or null if it is unknown; with {@link Refusal#TOO_LATE}, a clause that says what
     *     the queue waits for, or null
     * @param surely true if this copy was never appended, or can never commit because another entry is committed at its
     *     index; false if the node lost leadership with the entry in its log, so that it may still commit
     */
    record Refused(
            UUID gatewayId,
            long batch,
            List<Long> sequences,
            Refusal refusal,
            @Nullable String leader,
            boolean surely) implements ClientRpc {
        public Refused {
            sequences = List.copyOf(sequences);
        }

        /** The log has no disk space. An empty name marks that, because no Gateway follows this hint. */
        public static Refused forDiskSpace(UUID gatewayId, long batch, List<Long> sequences) {
            return new Refused(gatewayId, batch, sequences, Refusal.OVERLOADED, "", true);
        }

        /** {@return whether this comes from {@link #forDiskSpace}} */
        public boolean lacksDiskSpace() {
            return refusal == Refusal.OVERLOADED && "".equals(leader);
        }

        /** The log has reached its limit. The lack of a name marks that. */
        public static Refused forFullLog(UUID gatewayId, long batch, List<Long> sequences) {
            return new Refused(gatewayId, batch, sequences, Refusal.OVERLOADED, null, true);
        }

        /** {@return whether this comes from {@link #forFullLog}} */
        public boolean hasFullLog() {
            return refusal == Refusal.OVERLOADED && leader == null && surely;
        }

        /**
         * A member cannot decode the commands, although the feature level allows them. The lack of a name marks that
         * the members' releases differ, and an empty one that they do not.
         */
        public static Refused forTypes(UUID gatewayId, long batch, List<Long> sequences, boolean mixed) {
            return new Refused(gatewayId, batch, sequences, Refusal.UNKNOWN_TYPE, mixed ? null : "", true);
        }

        /** {@return whether this comes from {@link #forTypes}} */
        public boolean isForTypes() {
            return refusal == Refusal.UNKNOWN_TYPE && (leader == null || leader.isEmpty());
        }

        /** {@return whether this comes from {@link #forTypes}, of members whose releases differ} */
        public boolean isOfMixedReleases() {
            return refusal == Refusal.UNKNOWN_TYPE && leader == null;
        }

        /** Asks for the {@link Deadlines} of queued commands. It names no message. */
        public static Refused askingForDeadlines(UUID gatewayId, List<Long> sequences) {
            return new Refused(gatewayId, 0, sequences, Refusal.OVERLOADED, null, false);
        }

        /** {@return whether this comes from {@link #askingForDeadlines}, and refuses nothing} */
        public boolean asksForDeadlines() {
            return batch == 0 && refusal == Refusal.OVERLOADED && !surely;
        }
    }

    /**
     * Lets the leader refuse queued commands that it cannot answer in time. Sent to a Log that has asked for it.
     *
     * @param missedTimeoutMillis always 0, and ignored
     */
    record Deadlines(UUID gatewayId, long missedTimeoutMillis, List<TimeLeft> commands) implements ClientRpc {
        public Deadlines {
            commands = List.copyOf(commands);
        }
    }

    /** One command of {@link Deadlines}. Both times are 0 if its caller no longer waits. */
    record TimeLeft(long sequence, long leftMillis, long timeoutMillis) {}

    /** The session is open. From the leader's Machine to the Gateway. */
    record Opened(UUID gatewayId, long session) implements ClientRpc {}

    /**
     * The outcomes of committed commands. From the leader's Machine to the Gateway.
     *
     * @param outcomes one for each command
     */
    record Outcomes(UUID gatewayId, long session, List<Outcome> outcomes) implements ClientRpc {
        public Outcomes {
            outcomes = List.copyOf(outcomes);
        }
    }

    /**
     * The outcome of one command.
     *
     * @param index the index at which the command took effect, not that of a retry
     * @param reply the fold's reply, or the reason why the command was not applied
     */
    record Outcome(long sequence, long index, Reply reply) {}

    /** The Machine's response to a command. */
    sealed interface Reply {
        /** The fold replied. */
        record Replied(Encoded value) implements Reply {
            /** The reply to a {@code Command<Void>}. Pekko reserves serializer 0 for null. */
            public static final Replied VOID = new Replied(new Encoded(0, "", new byte[0]));

            /** {@return whether this equals {@link #VOID}} */
            public boolean isVoid() {
                return value.equals(VOID.value);
            }
        }

        /**
         * The fold rejected the command ({@code Applied.rejected}).
         *
         * @param reason the reason that the fold gave
         * @param value the encoded value of a typed rejection, or null
         */
        record Declined(String reason, @Nullable Encoded value) implements Reply {
            /** Creates a rejection without a value. */
            public Declined(String reason) {
                this(reason, null);
            }
        }

        /**
         * The command was committed but not folded.
         *
         * @param cause the kind of reason
         * @param why the reason, for the caller
         */
        record Aborted(Cause cause, String why) implements Reply {
            /** Ends the reason for {@link Cause#KEY_REUSED}. */
            public static final String KEY_ADVICE = " That command differs from this one, or comes from a release that"
                    + " encodes it differently. It may have been this request, so check its result before you send"
                    + " the request again.";

            /** Ends that reason below feature level 5. A caller who follows it can pay twice. */
            public static final String FORMER_KEY_ADVICE = " Use a new key for each new request.";

            /** Why a command was not folded. */
            public enum Cause {
                /** Its fold threw in the leader's dry run. */
                FOLD_THREW,
                /** It would have emitted an effect while the backlog was full. */
                BACKLOG_FULL,
                /** Its idempotency key belongs to another command. */
                KEY_REUSED
            }
        }

        /** The command took effect, but its reply cannot be encoded. */
        record Unencodable(String why) implements Reply {
            /** Replaces the reply of an idempotency key when the table is full. Snapshots hold the text. */
            public static final Unencodable EVICTED = new Unencodable("evicted");
        }

        /** The session is unknown (expired): this copy was not applied; an earlier copy may have been. */
        record SessionUnknown() implements Reply {}

        /**
         * The sequence number is below the session's lowest: this copy was not applied; an earlier copy may have been.
         */
        record Forgotten() implements Reply {}
    }

    /**
     * Requests the index that must be applied before a linearizable read (thesis 6.4). Sent to the leader's Log. Writes
     * nothing to the log.
     *
     * @param id the Gateway's number for the batch of reads that wait for the response
     */
    record ReadIndex(UUID gatewayId, long id) implements ClientRpc {
        /**
         * An id that tells the leader that callers on the sender's node wait for new states. The sender ignores the
         * response.
         */
        public static final long WAITERS = 1L << 48;
    }

    /**
     * Returns the read index, after a majority has confirmed the leader in a heartbeat round that started after the
     * request arrived. From the leader's Election to the Gateway.
     *
     * @param index the index that must be applied before reading
     */
    record ReadReady(UUID gatewayId, long id, long index) implements ClientRpc {}

    /**
     * This node cannot serve the read. From Log or Election to the Gateway.
     *
     * @param id the id of the {@link ReadIndex} request
     * @param leader the leader's node, or null if it is unknown
     */
    record ReadRefused(
            UUID gatewayId,
            long id,
            Refusal refusal,
            @Nullable String leader) implements ClientRpc {}

    /**
     * A query from a node without a replica. Sent to the Gateway of a replica, which reads on its own node. A query has
     * no side effects, so it may be retried on any node.
     *
     * @param id the Gateway's number for this query, the same in each retry
     * @param timeoutMillis the time left until the client's deadline
     */
    record Query(UUID gatewayId, long id, Encoded query, long timeoutMillis) implements ClientRpc {
        private static final Encoded NOTHING = new Encoded(0, "", new byte[0]);

        /** Asks the node not to run the query with this id. */
        public static Query cancelling(UUID gatewayId, long id) {
            return new Query(gatewayId, id, NOTHING, 0);
        }

        /** {@return whether this comes from {@link #cancelling}} */
        public boolean isCancellation() {
            return timeoutMillis == 0 && query.equals(NOTHING);
        }
    }

    /**
     * The response to a {@link Query}. From Gateway to Gateway.
     *
     * @param index the last index that the state included; 0 if nothing was read
     * @param reply the reply; {@code Declined} if no node can answer the query; {@code Unencodable} if the reply cannot
     *     be sent
     */
    record Answer(UUID gatewayId, long id, long index, Reply reply) implements ClientRpc {}

    /**
     * This node cannot answer the {@link Query} now, but another node may. From Gateway to Gateway.
     *
     * @param refusal {@code OVERLOADED} if a limit is reached, otherwise {@code CLOSED}
     * @param why the problem on that node, as a sentence
     */
    record QueryRefused(UUID gatewayId, long id, Refusal refusal, String why) implements ClientRpc {
        /**
         * Says that the function of the query with this id is running on the sender, which repeats this meanwhile. The
         * negated id marks that.
         */
        public static QueryRefused running(UUID gatewayId, long id) {
            return new QueryRefused(gatewayId, -id, Refusal.CLOSED, "");
        }

        /** {@return the id that was passed to {@link #running}, or 0 if this is a refusal} */
        public long runningId() {
            return Math.max(0, -id);
        }
    }

    /**
     * Announces the address of a node without a replica. Its ClientActor sends this to Gateways periodically, because a
     * member may have restarted in a different cluster from the one that the client joined.
     *
     * @param gatewayId a random id chosen by the sender
     * @param address the sender's {@code host:port}
     */
    record IsAt(UUID gatewayId, String address) implements ClientRpc {}

    /**
     * An admin request. Sent to the leader's Log, and repeated until it is settled.
     *
     * @param id the Gateway's number for this request, the same in each retry
     * @param adminRequest the desired result
     * @param timeoutMillis the time left until the operator's deadline
     * @param ticket the ticket that the leader issued for the request, or null if none was received
     */
    record Control(
            UUID gatewayId,
            long id,
            AdminRequest adminRequest,
            long timeoutMillis,
            @Nullable Ticket ticket) implements ClientRpc {
        /**
         * Identifies the admin request.
         *
         * @return an id that is the same in each retry
         */
        public OrderId which() {
            return new OrderId(gatewayId, id);
        }
    }

    /**
     * The response to an admin request. From a Log to the Gateway.
     *
     * @param response the leader's result, or that this node is not the leader
     * @param term the term that the sender leads, or 0; a result is valid only if the request was last confirmed in
     *     that term
     */
    record ControlReply(UUID gatewayId, long id, AdminResponse response, long term) implements ClientRpc {}

    /**
     * A request or response that travels through other members' Gateways, because the link between its ends is down.
     * Sent only on a path on which a {@link RouteProbe} has returned.
     *
     * @param path the sender, the relays and the receiver
     */
    record Relayed(List<String> path, ClientRpc message) implements ClientRpc {
        public Relayed {
            path = List.copyOf(path);
            if (!isPath(path)) {
                throw new IllegalArgumentException("A path needs two or more nodes and no loop, but is " + path + ".");
            }
        }

        static boolean isPath(List<String> nodes) {
            return nodes.size() >= 2 && Set.copyOf(nodes).size() == nodes.size();
        }

        /** {@return the message inside, or the given one if it is not relayed} */
        public static Rpc unwrap(Rpc body) {
            return body instanceof Relayed relayed ? relayed.message() : body;
        }

        @Override
        public UUID gatewayId() {
            return message.gatewayId();
        }

        /** {@return the path of a response} */
        public List<String> wayBack() {
            List<String> back = new ArrayList<>(path);
            Collections.reverse(back);
            return List.copyOf(back);
        }
    }
}

package io.murmuration.actor;

import io.murmuration.ReplicaRole;
import io.murmuration.actor.dispatch.PendingResult;
import io.murmuration.core.apply.ReadHandler;
import io.murmuration.core.client.HashCollector;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.admin.AdminRequest;
import io.murmuration.spi.Ancestry;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The messages of a gateway. */
public interface GatewayMessage {
    /** From the gateway to itself: send the requests that have accumulated. */
    record Flush() implements GatewayMessage {}

    /** The gateway's timer has fired. */
    record Wake() implements GatewayMessage {}

    /**
     * From Election: the leader, as far as this node knows.
     *
     * @param leader the leader's name, or null if none is known
     */
    record LeaderIs(long term, @Nullable String leader) implements GatewayMessage {}

    /**
     * The replica has started or restarted, and reads go to its Machine from now on. A Gateway sends nothing to other
     * nodes until it has the group's id, from this message or from {@link GroupIs}.
     *
     * @param activity what its Machine spends time on
     */
    record ReplicaUp(UUID group, ReplicaRefs refs, MachineActivity activity) implements GatewayMessage {}

    /**
     * The replica is not running. Reads on this node wait for it until their deadline; commands continue.
     *
     * @param stop why it has stopped, or null in any role but {@link ReplicaRole#STOPPED}
     * @param why the reason, as a sentence
     * @param voters those that its journal names, or empty
     */
    record ReplicaDown(ReplicaRole role, @Nullable StopReason stop, String why, List<String> voters)
            implements GatewayMessage {
        public ReplicaDown(ReplicaRole role, @Nullable StopReason stop, String why) {
            this(role, stop, why, List.of());
        }

        public ReplicaDown(ReplicaRole role, String why) {
            this(role, null, why);
        }
    }

    /**
     * This node's release cannot use the stored data. That holds until its replica has applied the index.
     *
     * @param stops whether the replica stops because of it, so that only a later run can apply the index
     * @param why the difference and the remedy, as sentences
     */
    record Incompatible(long index, boolean stops, String why) implements GatewayMessage {}

    /** The group's id is known although this node is not a member. Commands go to the other nodes. */
    record GroupIs(UUID group) implements GatewayMessage {}

    /**
     * The members among which the Gateway looks for the leader.
     *
     * @param members the current configuration, as far as this node knows
     * @param voter false if this replica is joining, leaving or removed, so that its state may not catch up
     */
    record MembersAre(Members members, boolean voter) implements GatewayMessage {}

    /**
     * The group is closed on this node: all pending and later requests fail.
     *
     * @param why the reason, as a sentence
     * @param ends whether the Gateway also stops, instead of staying to refuse later requests. Stopping it from outside
     *     would overtake this message, and waiting callers would not get the reason
     */
    record Close(String why, boolean ends) implements GatewayMessage {}

    /**
     * Requests are waiting.
     *
     * @param inbox holds the requests
     */
    record Mail(RequestInbox inbox) implements GatewayMessage {}

    /** A caller's request, which waits in a {@link RequestInbox}. */
    sealed interface Asked {
        /** {@return the time of the call ({@code System.nanoTime})} */
        long askedAt();

        /** {@return when the caller stops waiting, on the same clock} */
        long deadline();

        /** {@return the result that the caller waits for} */
        PendingResult outcome();
    }

    /**
     * A command.
     *
     * @param askedAt the time of the call ({@code System.nanoTime})
     * @param deadline when the caller stops waiting, on the same clock
     * @param outcome completed with the decoded reply
     * @param essential whether it is never refused for lack of time
     */
    record Ask(Encoded command, long askedAt, long deadline, PendingResult outcome, boolean essential)
            implements Asked {
        /** Creates the command of an ordinary caller. */
        public Ask(Encoded command, long askedAt, long deadline, PendingResult outcome) {
            this(command, askedAt, deadline, outcome, false);
        }
    }

    /**
     * A read of this node's state.
     *
     * @param local whether the read may return stale data
     * @param askedAt the time of the call ({@code System.nanoTime})
     * @param deadline when the caller stops waiting, on the same clock
     * @param forward resubmits the read as a {@link Query} with the given outcome, on a thread for application code;
     *     null for a read function
     */
    record Read(
            ReadHandler query,
            boolean local,
            long askedAt,
            long deadline,
            PendingResult outcome,
            @Nullable Consumer<PendingResult> forward)
            implements Asked {
        /** A read that only this node can answer. */
        public Read(ReadHandler query, boolean local, long askedAt, long deadline, PendingResult outcome) {
            this(query, local, askedAt, deadline, outcome, null);
        }
    }

    /**
     * A query for another node to answer.
     *
     * @param internal whether the outcome is an {@code IndexedReply} instead of the decoded reply
     * @param askedAt the time of the call ({@code System.nanoTime})
     * @param deadline when the caller stops waiting, on the same clock
     */
    record Query(Encoded query, boolean internal, long askedAt, long deadline, PendingResult outcome)
            implements Asked {}

    /**
     * A wait for the answer to a query.
     *
     * @param condition what the answer must satisfy, or null to wait for another version
     * @param version the version that the caller has, or null
     */
    record Await(
            Encoded query,
            @Nullable String partition,
            @Nullable Predicate<Object> condition,
            @Nullable String version,
            long askedAt,
            long deadline,
            PendingResult outcome)
            implements Asked {}

    /** An event of the Gateway's waiters, which must be handled on its thread. */
    record Task(String name, Runnable action) implements GatewayMessage {
        @Override
        public String toString() {
            return name;
        }
    }

    /** The nodes to which a Gateway without a replica sends requests: the members, as reported by one of them. */
    record AskThese(List<String> nodes) implements GatewayMessage {}

    /** The voters that other nodes report to a replica without a leader, and that its own log lacks. */
    record VotersReported(List<String> nodes) implements GatewayMessage {}

    /**
     * An admin request.
     *
     * @param askedAt the time of the call ({@code System.nanoTime})
     * @param deadline when the caller stops waiting, on the same clock
     * @param outcome completed with the resulting configuration
     */
    record AdminCall(AdminRequest adminRequest, long askedAt, long deadline, PendingResult outcome) implements Asked {}

    /**
     * A comparison of the members' states.
     *
     * @param askedAt the time of the call ({@code System.nanoTime})
     * @param deadline when the caller stops waiting, on the same clock
     * @param progress receives the progress of tables of entities, on the Gateway's thread
     */
    record Verify(long askedAt, long deadline, PendingResult outcome, Consumer<String> progress) implements Asked {}

    /** From Log: compare the members' states, for as long as an activation awaits that. Neither function may block. */
    record CompareStates(BooleanSupplier awaited, Consumer<HashCollector.Result> done) implements GatewayMessage {
        @Override
        public String toString() {
            return "CompareStates";
        }
    }

    /** Runs the first phase of a purge, or with an id for the journals the second. {@code progress} must not block. */
    record Purge(@Nullable UUID scrub, long askedAt, long deadline, PendingResult outcome, Consumer<String> progress)
            implements Asked {}

    /** Makes a client look for its group until the deadline. The outcome is whether it has found it by now. */
    record FindGroup(long askedAt, long deadline, PendingResult outcome) implements Asked {}

    /** Take a snapshot of this node's state. */
    record RequestSnapshot() implements GatewayMessage {}

    /** Discard this node's state and fetch another member's. */
    record Reseed() implements GatewayMessage {}

    /**
     * Requests the status of the group on this node.
     *
     * @param parts completed within two seconds
     */
    record AskStatus(CompletableFuture<StatusReplies> parts) implements GatewayMessage {}

    /** The replica has learned which groups its own replaces. */
    record AncestryIs(Ancestry ancestry) implements GatewayMessage {}

    /** Requests the last {@link AncestryIs}. */
    record AskAncestry(CompletableFuture<Ancestry> answer) implements GatewayMessage {}

    /** A message for the group actor, from a caller that knows only the gateway. */
    record ToGroup(GroupMessage message) implements GatewayMessage {}
}

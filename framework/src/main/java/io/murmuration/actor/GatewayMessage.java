package io.murmuration.actor;

import io.murmuration.actor.dispatch.CompletionDispatcher;
import io.murmuration.actor.dispatch.PendingResult;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Order;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** The messages of a gateway. */
public interface GatewayMessage {
    /** From the gateway to itself: send the requests that have accumulated. */
    record Flush() implements GatewayMessage {}

    /** The gateway's timer has fired. */
    record Wake() implements GatewayMessage {}

    /**
     * Election says who leads, as far as this node knows.
     *
     * @param term the term
     * @param leader the node that leads it, or null if none is known
     */
    record LeaderIs(long term, @Nullable String leader) implements GatewayMessage {}

    /**
     * The replica's trio runs (again): reads go to this Machine from now on. Nothing is sent to other nodes before the
     * first of these, since only a founded group has an id.
     *
     * @param group the group's id
     * @param refs the actors of the replica
     * @param activity what its Machine spends its time on
     */
    record ReplicaUp(UUID group, ReplicaRefs refs, MachineActivity activity) implements GatewayMessage {}

    /**
     * The replica does not run: reads on this node wait for its return until their deadline. Commands go on.
     *
     * @param role what the replica is doing instead, as {@link Status#role} says it: {@code recovering},
     *     {@code founding}, {@code waiting} or {@code stopped}
     * @param why what happened, as a sentence
     */
    record ReplicaDown(String role, String why) implements GatewayMessage {}

    /**
     * The group is known although this node has no part in it: commands go to its other nodes.
     *
     * @param group the group's id
     */
    record GroupIs(UUID group) implements GatewayMessage {}

    /**
     * The group has these members: one of them leads.
     *
     * @param members the members in force as far as this node knows
     */
    record MembersAre(Members members) implements GatewayMessage {}

    /**
     * The group is being stopped on this node: everything open fails honestly, and so does what comes later.
     *
     * @param why what is being stopped, as a sentence
     * @param ends whether the Gateway ends too. To stop it instead would overtake this, and who waits would not hear
     *     why. If not, it stays to say so
     */
    record Close(String why, boolean ends) implements GatewayMessage {}

    /**
     * Callers have asked.
     *
     * @param inbox what waits in it
     */
    record Mail(RequestInbox inbox) implements GatewayMessage {}

    /** What callers want, as it waits in an {@link RequestInbox}. */
    sealed interface Asked {
        /** {@return when the caller asked ({@code System.nanoTime})} */
        long askedAt();

        /** {@return when the caller stops waiting, on the same clock} */
        long deadline();

        /** {@return what the caller holds the other end of} */
        PendingResult outcome();
    }

    /**
     * Carry out a command.
     *
     * @param command the command
     * @param askedAt when the caller asked ({@code System.nanoTime})
     * @param deadline when the caller stops waiting, on the same clock
     * @param outcome completed with the decoded reply
     */
    record Ask(Encoded command, long askedAt, long deadline, PendingResult outcome) implements Asked {}

    /**
     * Read the state.
     *
     * @param query given the state and the index that it is at; runs on the Machine's thread
     * @param local whether whatever this node has applied is good enough
     * @param askedAt when the caller asked ({@code System.nanoTime})
     * @param deadline when the caller stops waiting, on the same clock
     * @param outcome completed with what the query returns
     */
    record Read(
            BiFunction<Object, Long, Object> query, boolean local, long askedAt, long deadline, PendingResult outcome)
            implements Asked {
        /** On the Machine's thread. Whatever the caller's function does wrong is told to the caller alone. */
        public void carryOut(Object state, long applied, CompletionDispatcher completions) {
            if (outcome.isSettled()) {
                return;
            }
            try {
                Object value = query.apply(state, applied);
                completions.decided(outcome, caller -> caller.complete(value));
            } catch (Throwable failure) {
                completions.decided(outcome, caller -> caller.fail(failure));
                if (failure instanceof OutOfMemoryError fatal) {
                    throw fatal;
                }
            }
        }
    }

    /**
     * Have another node answer a query.
     *
     * @param query the query
     * @param askedAt when the caller asked ({@code System.nanoTime})
     * @param deadline when the caller stops waiting, on the same clock
     * @param outcome completed with the decoded reply
     */
    record Query(Encoded query, long askedAt, long deadline, PendingResult outcome) implements Asked {}

    /**
     * Who is to be asked, on a node without a replica: the members of the group, as one of them told.
     *
     * @param nodes their names
     */
    record AskThese(List<String> nodes) implements GatewayMessage {}

    /**
     * An operator orders something of the group.
     *
     * @param order what is to be
     * @param askedAt when the operator asked ({@code System.nanoTime})
     * @param deadline when the operator stops waiting, on the same clock
     * @param outcome completed with the members in force
     */
    record Orders(Order order, long askedAt, long deadline, PendingResult outcome) implements Asked {}

    /** Take a snapshot of this node's state. */
    record RequestSnapshot() implements GatewayMessage {}

    /** Throw this node's state away and take another member's. */
    record Reseed() implements GatewayMessage {}

    /**
     * How does this node see the group?
     *
     * @param parts completed within two seconds
     */
    record AskStatus(CompletableFuture<StatusReplies> parts) implements GatewayMessage {}
}

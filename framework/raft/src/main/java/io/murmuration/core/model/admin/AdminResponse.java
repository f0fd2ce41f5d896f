package io.murmuration.core.model.admin;

import io.murmuration.core.model.Members;
import org.jspecify.annotations.Nullable;

/** The leader's response to an admin request ({@link AdminRequest}). */
public sealed interface AdminResponse {
    /** The request is complete: an entry that records its result and its id is committed. */
    record Completed(Members members) implements AdminResponse {}

    /**
     * The request is new to this leader, which does nothing until it is repeated with this ticket.
     *
     * @param ticket proves that the client still wants the request during this leadership
     */
    record TicketIssued(Ticket ticket) implements AdminResponse {}

    /**
     * The request is in progress. Sent in response to each retry.
     *
     * @param how what the leader is waiting for, as a sentence
     */
    record InProgress(String how) implements AdminResponse {}

    /**
     * The request is refused, and leaves no partial change.
     *
     * @param why the problem and its remedy, in full sentences
     */
    record Declined(String why) implements AdminResponse {}

    /**
     * This node is not the leader. The next leader may finish a change that this node started.
     *
     * @param leader the leader's node, or null if it is unknown
     */
    record NotLeader(@Nullable String leader) implements AdminResponse {}
}

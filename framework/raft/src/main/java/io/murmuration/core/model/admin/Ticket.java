package io.murmuration.core.model.admin;

/**
 * A token that a leader issues for an admin request that is new to it. The leader starts only when the request returns
 * with the ticket, so a delayed copy of an abandoned request has no effect.
 */
public record Ticket(long term, long number) {
    /**
     * Whether this ticket was issued after another one.
     *
     * @param other another ticket for the same request
     * @return true if it has a later term, or the same term and a higher number
     */
    public boolean after(Ticket other) {
        return term > other.term || (term == other.term && number > other.number);
    }
}

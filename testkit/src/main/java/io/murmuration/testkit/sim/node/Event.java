package io.murmuration.testkit.sim.node;

import org.jspecify.annotations.Nullable;

/**
 * A scheduled event: a message, a timer, a completed fsync or an action of the environment.
 *
 * @param at the time, in nanoseconds since the start of the run
 * @param order orders events with the same time
 * @param node the node, or null for a global event
 * @param instance the receiver's instance, or {@link #ANY_INSTANCE}
 * @param from the sender's name, or null if there is none
 * @param to the receiver, or null for an event that is not addressed to an actor
 */
public record Event(
        long at,
        long order,
        @Nullable SimNode node,
        long instance,
        @Nullable String from,
        @Nullable ActorKind to,
        Object message)
        implements Comparable<Event> {
    /** Addresses whichever instance of the receiver is running at delivery. */
    public static final long ANY_INSTANCE = -1;

    /**
     * An action of the environment.
     *
     * @param what its description in the trace, or empty to omit it
     */
    public record ScheduledAction(String what, Runnable act) {
        @Override
        public String toString() {
            return what;
        }
    }

    /** An actor's timer, with its deadline on the node's clock. */
    public record Ring(long local) {
        @Override
        public String toString() {
            return "timer";
        }
    }

    public Event postponed(long until) {
        return new Event(until, order, node, instance, from, to, message);
    }

    /** Holds the event in the mailbox of one instance of the receiver, so that it is lost if that instance stops. */
    public Event keptFor(long receiver, long until) {
        return new Event(until, order, node, receiver, from, to, message);
    }

    @Override
    public int compareTo(Event other) {
        return at != other.at ? Long.compare(at, other.at) : Long.compare(order, other.order);
    }
}

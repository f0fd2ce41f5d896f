package io.murmuration.core.log;

import io.murmuration.core.model.ClientRpc.Control;
import io.murmuration.core.model.ClientRpc.Ruled;
import io.murmuration.core.model.OrderId;
import io.murmuration.core.model.Ruling;
import io.murmuration.core.model.Ticket;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the admin requests of one leadership and their results, so that a repeated request gets the same result. A
 * delayed copy starts nothing: the client must repeat the request with the ticket issued here, which it does only while
 * it is still waiting. Forgetting a request is harmless, because it then needs a new ticket. Not thread-safe.
 */
final class AdminRequestDeduplicator {
    /** The maximum number of remembered requests. The oldest is evicted first. */
    static final int ORDERS_MAX = 128;

    private final LogState state;
    private final long term;
    private final Map<OrderId, Known> known = new LinkedHashMap<>();
    private long tickets;

    private record Known(Ticket ticket, @Nullable Ruling ruling) {}

    AdminRequestDeduplicator(LogState state, long term) {
        this.state = state;
        this.term = term;
    }

    /** Whether to act on this copy. If not, it has already been answered. */
    boolean admits(String node, Control message) {
        OrderId order = message.which();
        Known seen = known.get(order);
        if (seen == null || !seen.ticket().equals(message.ticket())) {
            Ticket ticket = seen == null ? new Ticket(term, ++tickets) : seen.ticket();
            remember(order, new Known(ticket, seen == null ? null : seen.ruling()));
            send(node, order, new Ruling.StillWanted(ticket));
            return false;
        }
        if (seen.ruling() != null) {
            send(node, order, seen.ruling());
            return false;
        }
        return true;
    }

    /** Sends the result of an admitted request, and remembers it if it is final. */
    void rule(String node, OrderId order, Ruling ruling) {
        Known seen = known.get(order);
        if (seen != null && !(ruling instanceof Ruling.Underway)) {
            known.put(order, new Known(seen.ticket(), ruling));
        }
        send(node, order, ruling);
    }

    private void send(String node, OrderId order, Ruling ruling) {
        state.emit(new Effect.Answer(node, new Ruled(order.life(), order.number(), ruling, term)));
    }

    private void remember(OrderId order, Known what) {
        known.put(order, what);
        if (known.size() > ORDERS_MAX) {
            known.remove(known.keySet().iterator().next());
        }
    }
}

package io.murmuration.core.log;

import io.murmuration.core.model.ClientRpc.Control;
import io.murmuration.core.model.ClientRpc.ControlReply;
import io.murmuration.core.model.OrderId;
import io.murmuration.core.model.admin.AdminResponse;
import io.murmuration.core.model.admin.Ticket;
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
    static final int ADMIN_REQUESTS_MAX = 128;

    private final LogState state;
    private final long term;
    private final Map<OrderId, Known> known = new LinkedHashMap<>();
    private long tickets;

    private record Known(
            Ticket ticket, boolean inherited, @Nullable AdminResponse response) {}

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
            boolean inherited = isInherited(order)
                    || (message.ticket() != null && message.ticket().term() < term);
            remember(order, new Known(ticket, inherited, seen == null ? null : seen.response()));
            send(node, order, new AdminResponse.TicketIssued(ticket));
            return false;
        }
        if (seen.response() != null) {
            send(node, order, seen.response());
            return false;
        }
        return true;
    }

    /** Whether the request has reached an earlier leader. */
    boolean isInherited(OrderId order) {
        Known seen = known.get(order);
        return seen != null && seen.inherited();
    }

    /** Sends the result of an admitted request, and remembers it if it is final. */
    void rule(String node, OrderId order, AdminResponse response) {
        Known seen = known.get(order);
        if (seen != null && !(response instanceof AdminResponse.InProgress)) {
            known.put(order, new Known(seen.ticket(), seen.inherited(), response));
        }
        send(node, order, response);
    }

    private void send(String node, OrderId order, AdminResponse response) {
        state.emit(new Effect.Answer(node, new ControlReply(order.life(), order.number(), response, term)));
    }

    private void remember(OrderId order, Known what) {
        known.put(order, what);
        if (known.size() > ADMIN_REQUESTS_MAX) {
            known.remove(known.keySet().iterator().next());
        }
    }
}

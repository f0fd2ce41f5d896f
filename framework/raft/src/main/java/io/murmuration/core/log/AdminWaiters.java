package io.murmuration.core.log;

import io.murmuration.core.model.ClientRpc.Control;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.OrderId;
import io.murmuration.core.model.admin.AdminResponse;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Holds the admin requests that wait for the same operation. They succeed only when a configuration that lists their
 * ids is committed: an isolated leader cannot commit it, and a later leader recognizes the requests by it. Not
 * thread-safe.
 */
final class AdminWaiters {
    /** The oldest waiter beyond this is evicted, and its client retries. A configuration cannot list more ids. */
    static final int WAITERS_MAX = Members.ORDERS_MAX;

    private final AdminRequestDeduplicator deduplicator;
    private final Map<OrderId, String> waiting = new LinkedHashMap<>();

    AdminWaiters(AdminRequestDeduplicator deduplicator) {
        this.deduplicator = deduplicator;
    }

    void add(String node, Control message) {
        waiting.put(message.which(), node);
        if (waiting.size() > WAITERS_MAX) {
            waiting.remove(waiting.keySet().iterator().next());
        }
    }

    Set<OrderId> orders() {
        return waiting.keySet();
    }

    boolean waits(OrderId order) {
        return waiting.containsKey(order);
    }

    /** Whether the configuration lists all waiting requests as settled. */
    boolean allIn(Members members) {
        return members.orders().containsAll(waiting.keySet());
    }

    /** Completes the requests that this committed configuration lists. */
    void settle(Members members) {
        if (!waiting.isEmpty()) {
            waiting.entrySet().removeIf(each -> {
                boolean named = members.orders().contains(each.getKey());
                if (named) {
                    deduplicator.rule(each.getValue(), each.getKey(), new AdminResponse.Completed(members.bare()));
                }
                return named;
            });
        }
    }

    /** Sends the result to all waiting requests and removes them. */
    void answerAll(AdminResponse response) {
        waiting.forEach((order, node) -> deduplicator.rule(node, order, response));
        waiting.clear();
    }
}

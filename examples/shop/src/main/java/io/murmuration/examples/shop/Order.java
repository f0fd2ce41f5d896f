package io.murmuration.examples.shop;

import io.murmuration.machine.Index;
import io.murmuration.machine.Table;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** An order, with its total in cents so far and the number of its items whose answer it still awaits. */
public record Order(String id, Status status, Instant placed, Map<String, Integer> items, int awaited, long total) {
    public enum Status {
        RESERVING,
        UNPAID,
        PAID,
        OUT_OF_STOCK,
        CANCELLED,
        EXPIRED,
        /** A product is missing. The order is out of stock once the other products have their items back. */
        RELEASING;

        public boolean isPending() {
            return this == RESERVING || this == RELEASING;
        }
    }

    // sample table begins
    static final Table<Order> TABLE = Table.of("orders", Order.class);
    static final Index<Order, Instant> BY_TIME = TABLE.index("placed", Order::placed);
    static final Index<Order, List<Object>> BY_STATUS =
            TABLE.index("status-placed", Order::statusAndTime).addedIn(1);
    // sample table ends

    static final Index<Order, Status> BY_STATUS_ALONE =
            TABLE.index("status", Order::status).removedIn(1);

    private List<Object> statusAndTime() {
        return List.of(status, placed);
    }

    boolean isOpen() {
        return status == Status.RESERVING || status == Status.UNPAID;
    }

    Order reserved(long cost) {
        return new Order(id, awaited == 1 ? Status.UNPAID : status, placed, items, awaited - 1, total + cost);
    }

    Order releasing(int left) {
        return new Order(id, left == 0 ? Status.OUT_OF_STOCK : Status.RELEASING, placed, items, left, total);
    }

    Order with(Status next) {
        return new Order(id, next, placed, items, awaited, total);
    }
}

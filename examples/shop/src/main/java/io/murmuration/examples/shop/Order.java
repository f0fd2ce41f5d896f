package io.murmuration.examples.shop;

import io.murmuration.machine.Index;
import io.murmuration.machine.Table;
import java.time.Instant;
import java.util.Map;

/** An order, with its total in cents so far and the number of its items that are not reserved yet. */
public record Order(String id, Status status, Instant placed, Map<String, Integer> items, int awaited, long total) {
    public enum Status {
        RESERVING,
        UNPAID,
        PAID,
        OUT_OF_STOCK,
        CANCELLED,
        EXPIRED
    }

    // sample table begins
    static final Table<Order> TABLE = Table.of("orders", Order.class);
    static final Index<Order, Instant> BY_TIME = TABLE.index("placed", Order::placed);
    static final Index<Order, Status> BY_STATUS = TABLE.index("status", Order::status);
    // sample table ends

    boolean isOpen() {
        return status == Status.RESERVING || status == Status.UNPAID;
    }

    Order reserved(long cost) {
        return new Order(id, awaited == 1 ? Status.UNPAID : status, placed, items, awaited - 1, total + cost);
    }

    Order with(Status next) {
        return new Order(id, next, placed, items, awaited, total);
    }
}

package com.example;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.Table;
import java.math.BigDecimal;
import java.time.Duration;

// sample machine begins
public record Customer(String name) {
    public record Order(BigDecimal total) {}

    public record Place(String customer, String order, BigDecimal total) implements Command<Void> {}

    public record Placed(BigDecimal total) {}

    static final Table<Order> ORDERS = Table.of("orders", Order.class);

    static StateMachine<Entities<Customer>> machine() {
        return Entities.startingFrom(new Customer(""), Place.class, Place::customer)
                .table(ORDERS)
                .onRows(Place.class, (customer, rows, place, meta) -> {
                    if (rows.find(ORDERS, place.order()).isPresent()) {
                        return Applied.rejected(customer, "The order exists already.");
                    }
                    rows.put(ORDERS, place.order(), new Order(place.total()));
                    return Applied.of(customer).publish(new Placed(place.total()));
                })
                .publishing(Placed.class, Duration.ofDays(7), 1L << 20)
                .build();
    }
}
// sample machine ends

package io.murmuration.examples.inventory;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Query;
import io.murmuration.machine.Rejects;
import io.murmuration.machine.StateMachine;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import org.pcollections.PMap;
import org.pcollections.TreePMap;

// sample types begins
/** The available units of each item, and the reservations that have neither expired nor shipped. */
public record Inventory(PMap<String, Long> stock, PMap<UUID, Reservation> reservations) {
    public record Reservation(String item, int quantity, boolean confirmed) {}

    public sealed interface Change {}

    public record Restock(String item, int quantity) implements Change, Command<Long> {}

    public record Reserve(String item, int quantity, Duration hold)
            implements Change, Command<UUID>, Rejects<Shortage> {}

    public record Confirm(UUID id) implements Change, Command<Void> {}

    public record Expire(UUID id) implements Change, Command<Void> {} // sent by a timer

    public record Shipped(UUID id) implements Change, Command<Void> {} // the result of Ship

    public record Ship(UUID id, String item, int quantity) {} // an effect

    public record Shortage(long available) {} // a rejection

    public sealed interface Question {}

    public record Available(String item) implements Question, Query<Long> {}

    public record ReservationOf(UUID id) implements Question, Query<Optional<Reservation>> {}
    // sample types ends

    // sample machine begins
    public static StateMachine<Inventory> machine() {
        return StateMachine.startingFrom(new Inventory(TreePMap.empty(), TreePMap.empty()))
                .on(Restock.class, Inventory::restock)
                .on(Reserve.class, Inventory::reserve)
                .on(Expire.class, Inventory::expire)
                .on(Confirm.class, Inventory::confirm)
                .on(Shipped.class, Inventory::shipped)
                .answering(Available.class, (state, query) -> state.available(query.item()))
                .answering(
                        ReservationOf.class, (state, query) -> Optional.ofNullable(state.reservations.get(query.id())))
                .emitting(Ship.class)
                .rejectingOnException()
                .covering(Change.class, Question.class);
    }

    public long available(String item) {
        return stock.getOrDefault(item, 0L);
    }

    private Applied<Inventory, Long> restock(Restock restock, Meta meta) {
        var next = new Inventory(adding(restock.item(), positive(restock.quantity())), reservations);
        return Applied.of(next, next.available(restock.item()));
    }

    private PMap<String, Long> adding(String item, int units) {
        return stock.plus(item, available(item) + units);
    }

    private static int positive(int quantity) {
        if (quantity < 1) {
            throw new IllegalArgumentException("The quantity is " + quantity + "; it must be positive.");
        }
        return quantity;
    }
    // sample machine ends

    // sample timer begins
    private Applied<Inventory, UUID> reserve(Reserve reserve, Meta meta) {
        if (available(reserve.item()) < positive(reserve.quantity())) {
            return Applied.rejectedWith(this, new Shortage(available(reserve.item())));
        }
        UUID id = meta.id();
        var held = new Reservation(reserve.item(), reserve.quantity(), false);
        var next = new Inventory(adding(held.item(), -held.quantity()), reservations.plus(id, held));
        return Applied.of(next, id).schedule(id.toString(), reserve.hold(), new Expire(id));
    }

    private Applied<Inventory, Void> expire(Expire expire, Meta meta) {
        Reservation held = reservations.get(expire.id());
        if (held == null || held.confirmed()) {
            return Applied.rejected(this, "The reservation is not held.");
        }
        return Applied.of(new Inventory(adding(held.item(), held.quantity()), reservations.minus(expire.id())));
    }
    // sample timer ends

    // sample effect begins
    private Applied<Inventory, Void> confirm(Confirm confirm, Meta meta) {
        UUID id = confirm.id();
        Reservation held = reservations.get(id);
        if (held == null || held.confirmed()) {
            return Applied.rejected(this, "The reservation has expired, is already confirmed, or never existed.");
        }
        var confirmed = new Reservation(held.item(), held.quantity(), true);
        return Applied.of(new Inventory(stock, reservations.plus(id, confirmed)))
                .cancel(id.toString())
                .emit(id.toString(), new Ship(id, held.item(), held.quantity()));
    }

    private Applied<Inventory, Void> shipped(Shipped shipped, Meta meta) {
        return Applied.of(new Inventory(stock, reservations.minus(shipped.id())));
    }
    // sample effect ends
}

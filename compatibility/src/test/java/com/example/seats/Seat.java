// sample file begins
package com.example.seats;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import java.time.Duration;

public record Seat(Status status, String customer) {
    static final Seat FREE = new Seat(Status.FREE, "");

    public enum Status {
        FREE,
        HELD,
        SOLD
    }

    public sealed interface Change {
        String seat();
    }

    public record Hold(String seat, String customer, int seconds) implements Change, Command<Seat> {}

    public record Buy(String seat, String customer) implements Change, Command<Seat> {}

    public record Expire(String seat) implements Change, Command<Void> {}

    public record Find(String seat) implements Query<Seat> {}

    public static StateMachine<Entities<Seat>> machine() {
        return Entities.startingFrom(FREE, Change.class, Change::seat)
                .on(Hold.class, Seat::hold)
                .on(Buy.class, Seat::buy)
                .on(Expire.class, (seat, expire, meta) -> Applied.of(FREE).delete())
                .answering(Find.class, Find::seat, (seat, find) -> seat)
                .rejectingOnException()
                .build(Find.class);
    }

    private Applied<Seat, Seat> hold(Hold hold, Meta meta) {
        if (hold.customer().isBlank() || hold.seconds() < 1 || hold.seconds() > 3600) {
            return Applied.rejected(this, "Name a customer, and hold the seat for 1 to 3600 seconds.");
        }
        if (status != Status.FREE) {
            return Applied.rejected(this, "The seat is taken.");
        }
        Seat held = new Seat(Status.HELD, hold.customer());
        return Applied.of(held, held).schedule("hold", Duration.ofSeconds(hold.seconds()), new Expire(hold.seat()));
    }

    private Applied<Seat, Seat> buy(Buy buy, Meta meta) {
        if (status != Status.HELD || !customer.equals(buy.customer())) {
            return Applied.rejected(this, "You do not hold this seat.");
        }
        Seat sold = new Seat(Status.SOLD, customer);
        return Applied.of(sold, sold).cancel("hold");
    }
}
// sample file ends

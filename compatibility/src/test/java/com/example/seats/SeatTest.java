// sample file begins
package com.example.seats;

import io.murmuration.machine.Entities;
import io.murmuration.testkit.StateMachineTestKit;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class SeatTest {
    private final StateMachineTestKit<Entities<Seat>> heldByAnn =
            StateMachineTestKit.of(Seat.machine()).given(new Seat.Hold("A1", "ann", 60));

    @Test
    void aHeldSeatIsNotAvailableToOthers() {
        heldByAnn.when(new Seat.Hold("A1", "bob", 60)).thenRejected("The seat is taken.");
        heldByAnn.when(new Seat.Buy("A1", "bob")).thenRejected("You do not hold this seat.");
    }

    @Test
    void aHoldExpires() {
        heldByAnn.passing(Duration.ofSeconds(60)).whenAsked(new Seat.Find("A1")).thenAnswer(Seat.FREE);
    }

    @Test
    void aSoldSeatStaysSold() {
        heldByAnn
                .given(new Seat.Buy("A1", "ann"))
                .passing(Duration.ofDays(1))
                .whenAsked(new Seat.Find("A1"))
                .thenAnswer(new Seat(Seat.Status.SOLD, "ann"));
    }
}
// sample file ends

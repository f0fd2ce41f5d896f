package io.murmuration.examples.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.examples.inventory.Inventory.Confirm;
import io.murmuration.examples.inventory.Inventory.Expire;
import io.murmuration.examples.inventory.Inventory.Reserve;
import io.murmuration.examples.inventory.Inventory.Restock;
import io.murmuration.examples.inventory.Inventory.Ship;
import io.murmuration.examples.inventory.Inventory.Shipped;
import io.murmuration.examples.inventory.Inventory.Shortage;
import io.murmuration.testkit.StateMachineTestKit;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class InventoryTest {
    // sample test begins
    private final Reserve reserve = new Reserve("bolt", 3, Duration.ofMinutes(15));
    private final StateMachineTestKit.Then<Inventory, UUID> reserved = StateMachineTestKit.of(Inventory.machine())
            .given(new Restock("bolt", 5))
            .when("order-17", reserve);
    private final UUID id = reserved.reply();

    @Test
    void returnsTheStockWhenAReservationExpires() {
        reserved.and()
                .whenTimePasses(Duration.ofMinutes(14))
                .thenState(inventory -> inventory.available("bolt") == 2)
                .and()
                .whenTimePasses(Duration.ofMinutes(1))
                .thenFired(new Expire(id))
                .thenState(inventory -> inventory.available("bolt") == 5);
    }

    @Test
    void shipsAConfirmedReservation() {
        reserved.and()
                .when(new Confirm(id))
                .thenNoTimer(id.toString())
                .thenEmitted(new Ship(id, "bolt", 3))
                .and()
                .whenDelivered(id.toString(), new Shipped(id))
                .thenState(inventory -> inventory.reservations().isEmpty());
    }
    // sample test ends

    @Test
    void answersARetryWithTheFirstReservation() {
        reserved.and().when("order-17", reserve).thenReply(id).thenState(reserved.state()::equals);
    }

    @Test
    void rejectsAShortageWithTheAvailableUnits() {
        reserved.and().when("order-18", reserve).thenRejectedWith(new Shortage(2));
    }

    @Test
    void shipsNothingForALateOrRepeatedConfirmation() {
        var expired = reserved.and().whenTimePasses(reserve.hold());
        var confirmed = reserved.and().when(new Confirm(id));

        assertThat(expired.state().reservations()).isEmpty();
        for (var kit : List.of(expired.and(), confirmed.and())) {
            kit.when(new Confirm(id))
                    .thenRejected("The reservation has expired, is already confirmed, or never existed.")
                    .thenEmitted();
        }
    }

    @Test
    void rejectsOnlyTheCommandWhoseFoldThrows() {
        reserved.and()
                .when(new Reserve("bolt", -1, reserve.hold()))
                .thenFoldThrew(IllegalArgumentException.class)
                .and()
                .when(new Restock("bolt", 1))
                .thenReply(3L);
    }
}

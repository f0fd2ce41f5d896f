package io.murmuration.examples.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.examples.inventory.Inventory.Confirm;
import io.murmuration.examples.inventory.Inventory.Reservation;
import io.murmuration.examples.inventory.Inventory.Reserve;
import io.murmuration.examples.inventory.Inventory.Restock;
import io.murmuration.examples.inventory.Inventory.Ship;
import io.murmuration.examples.inventory.Inventory.Shipped;
import io.murmuration.machine.Command;
import io.murmuration.testkit.sim.Coverage;
import io.murmuration.testkit.sim.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The inventory on a simulated cluster, which also checks the guarantees of timers, effects and keys. */
final class InventorySimulationTest {
    private static final long SEEDS = Long.getLong("murmuration.seeds", 10);
    private static final int STOCK = 200;

    @Test
    void neverCreatesStockWhateverFails() {
        List<Coverage> runs = LongStream.rangeClosed(1, SEEDS)
                .mapToObj(InventorySimulationTest::run)
                .toList();

        assertThat(runs)
                .anyMatch(run -> run.timersFired() > 0)
                .anyMatch(run -> run.effectsCompleted() > 0)
                .anyMatch(run -> run.keysDeduplicated() > 0)
                .anyMatch(run -> run.exceptions() > 0);
    }

    private static Coverage run(long seed) {
        // A workload sees no replies, so it takes the ids to confirm from the last state that was checked.
        List<UUID> open = new ArrayList<>();
        return SimulatedCluster.of(Inventory.machine())
                .handling(Ship.class, (ship, delivery) -> CompletableFuture.completedFuture(new Shipped(ship.id())))
                .keyed((random, command) -> command instanceof Restock ? "restock" : "order-" + random.nextLong())
                .always("no more is available or reserved than was restocked", inventory -> {
                    open.clear();
                    open.addAll(inventory.reservations().keySet());
                    long reserved = inventory.reservations().values().stream()
                            .mapToLong(Reservation::quantity)
                            .sum();
                    return inventory.available("bolt") >= 0 && inventory.available("bolt") + reserved <= STOCK;
                })
                .lasting(Duration.ofSeconds(5))
                .seed(seed)
                .run((random, caller) -> next(random, open))
                .coverage();
    }

    private static Command<?> next(RandomGenerator random, List<UUID> open) {
        if (random.nextInt(10) == 0) {
            return new Restock("bolt", STOCK); // applied once, because its key never changes
        }
        if (!open.isEmpty() && random.nextInt(3) == 0) {
            return new Confirm(open.get(random.nextInt(open.size())));
        }
        // A quantity of 0 makes the fold throw.
        return new Reserve("bolt", random.nextInt(5), Duration.ofMillis(random.nextInt(2_000)));
    }
}

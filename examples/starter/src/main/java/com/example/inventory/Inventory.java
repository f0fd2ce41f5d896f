package com.example.inventory;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The replicated state and the commands that change it. The state is immutable: a fold returns a new one.
 *
 * @param stock the units in stock, by item
 */
public record Inventory(Map<String, Long> stock) {
    private static final Pattern ITEM = Pattern.compile("[A-Za-z0-9_-]{1,64}");
    private static final long QUANTITY_MAX = 1_000_000;

    public Inventory {
        stock = Collections.unmodifiableMap(stock);
    }

    /** Every command replies with the item's new stock. */
    public sealed interface Change extends Command<Long> permits Restock, Reserve {}

    /** Adds units. */
    public record Restock(String item, long quantity) implements Change {
        public Restock {
            requireValid(item, quantity);
        }
    }

    /** Takes units, or is rejected if there are too few. */
    public record Reserve(String item, long quantity) implements Change {
        public Reserve {
            requireValid(item, quantity);
        }
    }

    /** Asks for the units of an item. */
    public record StockOf(String item) implements Query<Long> {}

    /** Every node runs the same folds in the same order, so they must not read a clock or perform I/O. */
    public static StateMachine<Inventory> machine() {
        return StateMachine.startingFrom(new Inventory(Map.of()))
                .on(Restock.class, (inventory, restock, meta) -> inventory.add(restock.item(), restock.quantity()))
                .on(Reserve.class, (inventory, reserve, meta) -> inventory.add(reserve.item(), -reserve.quantity()))
                .answering(StockOf.class, (inventory, query) -> inventory.stockOf(query.item()))
                .rejectingOnException() // A fold that throws rejects its command, instead of stopping every node.
                .covering(Change.class, StockOf.class);
    }

    public long stockOf(String item) {
        return stock.getOrDefault(item, 0L);
    }

    private Applied<Inventory, Long> add(String item, long units) {
        long left = stockOf(item) + units;
        if (left < 0) {
            return Applied.rejected(this, "Only " + stockOf(item) + " of " + item + " in stock.");
        }
        // Copying suits a small state. For many keys, use a persistent map such as PCollections' TreePMap.
        Map<String, Long> next = new TreeMap<>(stock);
        next.put(item, left);
        return Applied.of(new Inventory(next), left);
    }

    /** Runs in the constructors, so that an invalid command never enters the log. */
    private static void requireValid(String item, long quantity) {
        if (!ITEM.matcher(item).matches()) {
            throw new IllegalArgumentException("An item has 1 to 64 letters, digits, hyphens and underscores.");
        }
        if (quantity < 1 || quantity > QUANTITY_MAX) {
            throw new IllegalArgumentException(
                    "The quantity is " + quantity + "; it must be 1 to " + QUANTITY_MAX + ".");
        }
    }
}

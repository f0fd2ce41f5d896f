package com.example.inventory;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardedGroup;
import java.util.regex.Pattern;

/** The replicated data, with one entity for each item, and the commands that change it. */
public final class Inventory {
    private static final Pattern ITEM = Pattern.compile("[A-Za-z0-9_-]{1,64}");
    private static final long QUANTITY_MAX = 1_000_000;

    private Inventory() {}

    /** The entity that is stored under an item's name. It is immutable: a fold returns a new one. */
    public record Stock(long units) {}

    /** Every command names its item, and replies with the item's new stock. */
    public sealed interface Change extends Command<Long> permits Restock, Reserve {
        String item();
    }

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

    /** Spreads the items over twelve shards, which run on one node and get three replicas once there are three. */
    public static ShardedGroup<Entities<Stock>> service() {
        return ShardedGroup.of("inventory", machine());
    }

    /** A fold may run more than once for a command, so it must not read a clock or perform I/O. */
    public static StateMachine<Entities<Stock>> machine() {
        return Entities.startingFrom(new Stock(0), Change.class, Change::item)
                .on(Restock.class, (stock, restock, meta) -> add(stock, restock.quantity()))
                .on(Reserve.class, (stock, reserve, meta) -> reserve(stock, reserve))
                .answering(StockOf.class, StockOf::item, (stock, query) -> stock.units())
                .rejectingOnException() // A fold that throws fails only its own command.
                .build(StockOf.class);
    }

    private static Applied<Stock, Long> reserve(Stock stock, Reserve reserve) {
        if (reserve.quantity() > stock.units()) {
            return Applied.rejected(stock, "Only " + stock.units() + " of " + reserve.item() + " in stock.");
        }
        return add(stock, -reserve.quantity());
    }

    private static Applied<Stock, Long> add(Stock stock, long units) {
        Stock next = new Stock(stock.units() + units);
        return Applied.of(next, next.units());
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

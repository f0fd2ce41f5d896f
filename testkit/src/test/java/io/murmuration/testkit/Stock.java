package io.murmuration.testkit;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Page;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import java.time.Duration;
import java.util.Optional;

/** A machine of entities for the tests of the kits and the simulator. */
public record Stock(int count) {
    public sealed interface Change {
        String item();
    }

    public record Add(String item, int count) implements Change, Command<Integer> {}

    public record Move(String item, String to, int count) implements Change, Command<Void> {}

    public record ExpireIn(String item, Duration delay) implements Change, Command<Void> {}

    public record Expire(String item) implements Change, Command<Void> {}

    public record Order(String item) implements Change, Command<Void> {}

    public record Ordered(String item) {}

    public record Count(String item) implements Query<Integer> {}

    public record Items(Optional<String> next) implements Query<Page<Stock>> {}

    public static StateMachine<Entities<Stock>> machine() {
        return builder().build();
    }

    public static EntityBuilder<Stock> builder() {
        return Entities.startingFrom(new Stock(0), Change.class, Change::item)
                .on(Add.class, (stock, add, meta) -> {
                    int sum = Math.addExact(stock.count, add.count());
                    return Applied.of(new Stock(sum), sum);
                })
                .on(
                        Move.class,
                        (stock, move, meta) -> Applied.of(new Stock(stock.count - move.count()))
                                .emit(move.to(), new Add(move.to(), move.count())))
                .on(
                        ExpireIn.class,
                        (stock, later, meta) ->
                                Applied.of(stock).schedule("expiry", later.delay(), new Expire(later.item())))
                .on(Expire.class, (stock, expire, meta) -> Applied.of(stock).delete())
                .on(Order.class, (stock, order, meta) -> Applied.of(stock).emit("orders", new Ordered(order.item())))
                .answering(Count.class, Count::item, (stock, query) -> stock.count)
                .paging(
                        Items.class,
                        query -> KeyRange.all().limitedTo(2).continuingAt(query.next()),
                        (page, query) -> page)
                .emitting(Add.class)
                .emitting(Ordered.class);
    }
}

package io.murmuration.examples.shop;

import io.murmuration.examples.shop.Order.Status;
import io.murmuration.examples.shop.Product.Release;
import io.murmuration.examples.shop.Product.Reserve;
import io.murmuration.examples.shop.Product.Sell;
import io.murmuration.machine.Answer;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Query;
import io.murmuration.machine.RowPage;
import io.murmuration.machine.RowRange;
import io.murmuration.machine.Rows;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A customer, with the cents that it has spent. Its orders are its rows.
 *
 * <p>The branches for machine version 0 replay logs from below feature level 7. A new service needs none.
 */
public record Customer(long spent) {
    public sealed interface Change {
        String customer();
    }

    /** Replies with the order's id. */
    public record Place(String customer, Map<String, Integer> items, Duration payWithin)
            implements Change, Command<String> {}

    public record Pay(String customer, String order) implements Change, Command<Void> {}

    public record Cancel(String customer, String order) implements Change, Command<Void> {}

    record Expire(String customer, String order) implements Change, Command<Void> {}

    /** The event of a paid order. */
    public record Sold(String order, Map<String, Integer> items, long total) {}

    public record ShowOrder(String customer, String order) implements Query<Optional<Order>> {}

    // sample queries begins
    public record OrdersOf(String customer, Optional<Status> status, Optional<String> next)
            implements Query<RowPage<Order>> {
        RowRange<Order> range() {
            return status.map(wanted -> Order.BY_STATUS.is(List.of(wanted)))
                    .orElse(Order.BY_TIME.all())
                    .descending()
                    .continuingAt(next);
        }
    }

    public record Orders(Status status, Optional<String> next) implements Query<RowPage<Order>> {
        RowRange<Order> range() {
            return Order.BY_STATUS.is(List.of(status)).descending().continuingAt(next);
        }
    }
    // sample queries ends

    // sample kind begins
    static EntityBuilder<Customer> kind() {
        return Entities.startingFrom(new Customer(0), Change.class, Change::customer)
                .table(Order.TABLE)
                .index(Order.BY_TIME)
                .index(Order.BY_STATUS)
                .index(Order.BY_STATUS_ALONE)
                .onRows(Place.class, Customer::place)
                .onAnswer(Reserve.class, Customer::reserved)
                .onAnswer(Release.class, Customer::released)
                .onRows(Pay.class, Customer::pay)
                .onRows(
                        Cancel.class,
                        (it, rows, cancel, meta) -> it.close(rows, cancel.order(), Status.CANCELLED, meta))
                .onRows(Expire.class, (it, rows, expire, meta) -> it.close(rows, expire.order(), Status.EXPIRED, meta))
                .emitting(Release.class)
                .emitting(Sell.class)
                .answeringRows(ShowOrder.class, ShowOrder::customer, (it, rows, q) -> rows.find(Order.TABLE, q.order()))
                .answeringRows(OrdersOf.class, OrdersOf::customer, (it, rows, query) -> rows.page(query.range()))
                .pagingRows(Orders.class, Orders::range, (page, query) -> page);
    }
    // sample kind ends

    private Applied<Customer, String> place(Rows rows, Place place, Meta meta) {
        Map<String, Integer> items = new TreeMap<>(place.items());
        if (items.isEmpty() || items.size() > 50 || items.values().stream().anyMatch(n -> n < 1 || n > 1_000)) {
            return Applied.rejected(this, "An order needs 1 to 50 products, and 1 to 1,000 of each.");
        } else if (place.payWithin().toSeconds() < 1 || place.payWithin().toDays() >= 7) {
            return Applied.rejected(this, "The time to pay must be from 1 s to below a week.");
        }
        // sample request begins
        String id = meta.id().toString();
        rows.put(Order.TABLE, id, new Order(id, Status.RESERVING, meta.time(), items, items.size(), 0));
        var result = Applied.of(this, id).schedule(id, place.payWithin(), new Expire(place.customer(), id));
        for (var item : items.entrySet()) {
            String key = item.getKey();
            // sample request ends
            key = meta.version() == 0 ? id : key;
            // sample request begins
            result = result.request(key, new Reserve(item.getKey(), id, item.getValue()));
        }
        return result;
        // sample request ends
    }

    // sample answer begins
    private Applied<Customer, Void> reserved(Rows rows, Reserve reserve, Answer<Long> answer, Meta meta) {
        Long cost = answer.reply();
        if (cost == null) { // the product has rejected it, or the outcome is unknown
            return close(rows, reserve.order(), Status.OUT_OF_STOCK, meta);
        }
        Order order =
                rows.find(Order.TABLE, reserve.order()).filter(Order::isOpen).orElse(null);
        if (order != null) {
            rows.put(Order.TABLE, order.id(), order.reserved(cost));
        }
        // sample answer ends
        if (order == null && meta.version() > 0) {
            // A Reserve of version 0 has another key, so its Release can overtake it.
            return Applied.of(this).emit(reserve.product(), new Release(reserve.product(), reserve.order()));
        }
        // sample answer begins
        return Applied.of(this);
    }
    // sample answer ends

    private Applied<Customer, Void> pay(Rows rows, Pay pay, Meta meta) {
        Order order = rows.find(Order.TABLE, pay.order()).orElse(null);
        if (order == null || order.status() != Status.UNPAID) {
            return Applied.rejected(this, "This customer has no such order that awaits payment.");
        }
        rows.put(Order.TABLE, order.id(), order.with(Status.PAID));

        var result = Applied.of(new Customer(spent + order.total()))
                .cancel(order.id())
                .publish(new Sold(order.id(), order.items(), order.total()));
        if (meta.version() > 0) {
            for (String product : new TreeSet<>(order.items().keySet())) {
                result = result.emit(order.id(), new Sell(product, order.id()));
            }
        }
        return result;
    }

    // sample compensate begins
    private Applied<Customer, Void> close(Rows rows, String id, Status status, Meta meta) {
        Order order = rows.find(Order.TABLE, id).filter(Order::isOpen).orElse(null);
        if (order == null) {
            return Applied.rejected(this, "This customer has no such open order.");
        }
        boolean awaits = status == Status.OUT_OF_STOCK;
        // sample compensate ends
        awaits &= meta.version() > 0;
        // sample compensate begins
        rows.put(Order.TABLE, id, awaits ? order.releasing(order.items().size()) : order.with(status));
        var result = Applied.of(this).cancel(id);
        for (String product : new TreeSet<>(order.items().keySet())) {
            String key = product; // that of its Reserve
            // sample compensate ends
            key = meta.version() == 0 ? id : key;
            // sample compensate begins
            Release release = new Release(product, id);
            result = awaits ? result.request(key, release) : result.emit(key, release);
        }
        return result;
    }

    private Applied<Customer, Void> released(Rows rows, Release release, Answer<Void> answer, Meta meta) {
        rows.find(Order.TABLE, release.order())
                .ifPresent(order -> rows.put(Order.TABLE, order.id(), order.releasing(order.awaited() - 1)));
        return Applied.of(this);
    }
    // sample compensate ends
}

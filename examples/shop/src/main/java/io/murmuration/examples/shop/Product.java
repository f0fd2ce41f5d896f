package io.murmuration.examples.shop;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Query;
import io.murmuration.machine.Rejects;
import io.murmuration.machine.Rows;
import io.murmuration.machine.Table;

/** A product, with its price in cents. The stock excludes what orders have reserved. */
public record Product(long price, long stock) {
    public record OutOfStock(String product, long stock) {}

    public sealed interface Change {
        String product();
    }

    public record Restock(String product, int price, int quantity) implements Change, Command<Product> {}

    // sample reserve begins
    record Reserve(String product, String order, int quantity) implements Change, Command<Long>, Rejects<OutOfStock> {}
    // sample reserve ends

    record Release(String product, String order) implements Change, Command<Void> {}

    record Sell(String product, String order) implements Change, Command<Void> {}

    public record ShowProduct(String product) implements Query<Product> {}

    static final Table<Integer> RESERVED = Table.of("reserved", Integer.class); // quantities, by order

    // sample kind begins
    static EntityBuilder<Product> kind() {
        return Entities.startingFrom(new Product(0, 0), Change.class, Change::product)
                .table(RESERVED)
                .on(Restock.class, Product::restock)
                .onRows(Reserve.class, Product::reserve)
                .onRows(Release.class, Product::release)
                .onRows(Sell.class, Product::sell)
                .answering(ShowProduct.class, ShowProduct::product, (product, query) -> product);
    }
    // sample kind ends

    private Applied<Product, Product> restock(Restock restock, Meta meta) {
        if (restock.price() < 1 || restock.quantity() < 0) {
            return Applied.rejected(this, "The price must be positive, and the quantity must not be negative.");
        }
        Product next = new Product(restock.price(), stock + restock.quantity());
        return Applied.of(next, next);
    }

    // sample rows begins
    private Applied<Product, Long> reserve(Rows rows, Reserve reserve, Meta meta) {
        if (reserve.quantity() < 1 || reserve.quantity() > stock) {
            return Applied.rejectedWith(this, new OutOfStock(reserve.product(), stock));
        }
        rows.put(RESERVED, reserve.order(), reserve.quantity());
        return Applied.of(new Product(price, stock - reserve.quantity()), price * reserve.quantity());
    }

    private Applied<Product, Void> release(Rows rows, Release release, Meta meta) {
        int reserved = rows.find(RESERVED, release.order()).orElse(0);
        rows.delete(RESERVED, release.order());
        return Applied.of(new Product(price, stock + reserved));
    }

    private Applied<Product, Void> sell(Rows rows, Sell sell, Meta meta) {
        rows.delete(RESERVED, sell.order());
        return Applied.of(this);
    }
    // sample rows ends
}

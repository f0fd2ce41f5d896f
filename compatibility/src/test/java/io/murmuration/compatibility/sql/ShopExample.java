package io.murmuration.compatibility.sql;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Each customer has one order, and every other has paid. */
final class ShopExample extends Example {
    private static final int PRODUCTS = 5;
    private static final int CUSTOMERS = 30;

    ShopExample() {
        super(
                List.of("Shop", "Customer", "Order", "Product"),
                new Migrated("Product", "products", "price"),
                "reserved");
        columns.putAll(Map.of(
                "entities", "_key, spent",
                "orders", "_key, _row, status, items->>('p' || _key[2:]::int % 5), total",
                "products", "_key, stock, price",
                "reserved", "_key, _row, value"));
    }

    @Override
    void fill(Sender sender) throws IOException {
        sender.send("Restock", "product,price,quantity", lines(PRODUCTS, p -> "p" + p + "," + (p + 1) + ",100"));
        List<String> orders = sender.send(
                "Place",
                "customer,items,pay_within",
                lines(CUSTOMERS, c -> "c" + c + ",\"{\"\"p" + c % PRODUCTS + "\"\":2}\",P6D"));
        sender.send("Pay", "customer,order", lines(CUSTOMERS / 2, half -> "c" + 2 * half + "," + orders.get(2 * half)));
        for (int p = 0; p < PRODUCTS; p++) {
            add("products", "p" + p, 100 - 2 * CUSTOMERS / PRODUCTS, p + 1);
        }
        for (int c = 0; c < CUSTOMERS; c++) {
            boolean paid = c % 2 == 0;
            int total = 2 * (c % PRODUCTS + 1);
            add("entities", "c" + c, paid ? total : 0);
            add("orders", "c" + c, orders.get(c), paid ? "PAID" : "UNPAID", 2, total);
            if (!paid) {
                add("reserved", "p" + c % PRODUCTS, orders.get(c), 2);
                add("_timers", "c" + c, orders.get(c));
            }
        }
    }

    @Override
    void edit(Map<String, String> sources) {
        replace(sources, "Product", ".table(RESERVED)", "");
        replace(sources, "Shop", ".version(1)", ".version(1).droppingTable(\"reserved\")");
        replace(
                sources,
                "Customer",
                "record Expire(",
                "record Forget(String customer) implements Change, Command<Void> {} record Expire(");
        replace(
                sources,
                "Customer",
                ".table(Order.TABLE)",
                ".table(Order.TABLE).on(Forget.class, (it, forget, meta) -> Applied.of(it).delete())");
    }

    @Override
    String forget(int number, Sender sender) throws IOException {
        sender.send("Forget", "customer", List.of("c" + number));
        return "c" + number;
    }
}

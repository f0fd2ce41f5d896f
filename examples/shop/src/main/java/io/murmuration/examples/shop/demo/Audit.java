package io.murmuration.examples.shop.demo;

import io.murmuration.GroupClient;
import io.murmuration.examples.shop.Customer.Orders;
import io.murmuration.examples.shop.Customer.OrdersOf;
import io.murmuration.examples.shop.Customer.ShowOrder;
import io.murmuration.examples.shop.Order;
import io.murmuration.examples.shop.Order.Status;
import io.murmuration.examples.shop.Product;
import io.murmuration.examples.shop.Product.ShowProduct;
import io.murmuration.examples.support.Calls;
import io.murmuration.machine.Query;
import io.murmuration.machine.RowPage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Compares the shop with the model of its buyers. Each check throws at the first difference. */
record Audit(GroupClient shop, Buyers buyers) {
    /** Waits until no order is open, and returns each as its own row has it, newest first. */
    List<RowPage.Entry<Order>> settledOrders() {
        List<RowPage.Entry<Order>> all = new ArrayList<>();
        buyers.model().forEach((id, expected) -> {
            Order order = Calls.until(
                    "An order has not settled",
                    () -> Calls.query(shop, new ShowOrder(expected.customer(), id))
                            .orElseThrow(),
                    now -> !now.status().isPending() && now.status() != Status.UNPAID);
            long total = expected.items().entrySet().stream()
                    .mapToLong(item -> (long) Buyers.price(item.getKey()) * item.getValue())
                    .sum();
            require(
                    expected.ends().contains(order.status())
                            && expected.items().equals(order.items())
                            && (order.status() != Status.PAID || order.total() == total),
                    order + " differs from " + expected + ".");
            all.add(new RowPage.Entry<>(expected.customer(), id, order));
        });
        all.sort(Comparator.comparing(
                        (RowPage.Entry<Order> order) -> order.value().placed())
                .thenComparing(RowPage.Entry::entity)
                .thenComparing(RowPage.Entry::key)
                .reversed());
        return all;
    }

    /** Every item is either paid for or in stock, once the last releases have arrived. */
    void checkStock(List<RowPage.Entry<Order>> orders) {
        for (String product : Buyers.products()) {
            long left = buyers.supply(product)
                    - withStatus(orders, Status.PAID).stream()
                            .mapToLong(order -> order.value().items().getOrDefault(product, 0))
                            .sum();
            require(left >= 0, "The product " + product + " is oversold by " + -left + ".");
            String wrong = "The product " + product + " should have a stock of " + left;
            Product found =
                    Calls.until(wrong, () -> Calls.query(shop, new ShowProduct(product)), now -> now.stock() >= left);
            require(found.stock() == left, wrong + ": " + found);
        }
    }

    /** Both indices list exactly these orders, in order, for each customer and across all shards. */
    void checkIndices(List<RowPage.Entry<Order>> orders) {
        for (Status status : Status.values()) {
            requireListed(next -> new Orders(status, next), withStatus(orders, status));
        }
        orders.stream().collect(Collectors.groupingBy(RowPage.Entry::entity)).forEach((customer, own) -> {
            for (Status status : Status.values()) {
                requireListed(next -> new OrdersOf(customer, Optional.of(status), next), withStatus(own, status));
            }
            requireListed(next -> new OrdersOf(customer, Optional.empty(), next), own);
        });
    }

    private void requireListed(
            Function<Optional<String>, Query<RowPage<Order>>> query, List<RowPage.Entry<Order>> expected) {
        List<RowPage.Entry<Order>> listed = new ArrayList<>();
        Optional<String> next = Optional.empty();
        do {
            RowPage<Order> page = Calls.query(shop, query.apply(next));
            listed.addAll(page.entries());
            next = page.next();
        } while (next.isPresent());
        require(
                listed.equals(expected),
                query.apply(Optional.empty()) + " lists " + listed.size() + " orders, which differ from the "
                        + expected.size() + " of the model.");
    }

    private static List<RowPage.Entry<Order>> withStatus(List<RowPage.Entry<Order>> orders, Status status) {
        return orders.stream().filter(order -> order.value().status() == status).toList();
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalStateException(otherwise);
        }
    }
}

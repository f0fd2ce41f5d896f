package io.murmuration.examples.shop.demo;

import io.murmuration.GroupClient;
import io.murmuration.NotAppliedException;
import io.murmuration.examples.shop.Customer.Cancel;
import io.murmuration.examples.shop.Customer.Pay;
import io.murmuration.examples.shop.Customer.Place;
import io.murmuration.examples.shop.Customer.ShowOrder;
import io.murmuration.examples.shop.Order;
import io.murmuration.examples.shop.Order.Status;
import io.murmuration.examples.shop.Product.Restock;
import io.murmuration.examples.support.Calls;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Places orders from several threads, and pays, cancels or abandons each. It is also the model: it notes how each order
 * must end, from the replies that it has seen, and calls no fold.
 */
final class Buyers {
    static final int PRODUCTS = 20;

    private static final int CUSTOMERS = 25;
    private static final int THREADS = 32;

    /** An order, with the final states that its replies allow. There are two only if a race decides. */
    record Expected(String customer, Map<String, Integer> items, Set<Status> ends) {}

    private final GroupClient shop;
    private final int orders;
    private final long seed;
    private final Map<String, Expected> model = new ConcurrentHashMap<>();
    private final AtomicInteger begun = new AtomicInteger();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private volatile int reserved;

    Buyers(GroupClient shop, int orders, long seed) {
        this.shop = shop;
        this.orders = orders;
        this.seed = seed;
    }

    static int price(String product) {
        return 100 + Integer.parseInt(product);
    }

    /** Half of the products sell out, one after the other. */
    int supply(String product) {
        return orders * (1 + Integer.parseInt(product)) / (6 * PRODUCTS);
    }

    static List<String> products() {
        return IntStream.range(0, PRODUCTS).mapToObj(String::valueOf).toList();
    }

    /** The orders so far, by id. */
    Map<String, Expected> model() {
        return model;
    }

    CompletableFuture<Void> start() {
        products().forEach(product -> Calls.ask(shop, new Restock(product, price(product), supply(product))));
        return CompletableFuture.allOf(IntStream.range(0, THREADS)
                .mapToObj(any -> CompletableFuture.runAsync(this::buyAll, task -> new Thread(task, "buyer").start()))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Holds the last orders back until {@link #release}, so that a later fault also happens under load. */
    void reserve(int last) {
        reserved = last;
    }

    void release() {
        released.complete(true);
    }

    private void buyAll() {
        for (int number = begun.getAndIncrement(); number < orders; number = begun.getAndIncrement()) {
            if (number >= orders - reserved) {
                released.join();
            }
            buy(new SplittableRandom(seed + number));
        }
    }

    /** Customers have the same keys as products, and are other entities. */
    private void buy(SplittableRandom random) {
        String customer = String.valueOf(random.nextInt(CUSTOMERS));
        Map<String, Integer> items = new TreeMap<>();
        for (int count = random.nextInt(1, 4); count > 0; count--) {
            items.put(String.valueOf(random.nextInt(PRODUCTS)), random.nextInt(1, 4));
        }
        int plan = random.nextInt(10);
        String id = Calls.ask(shop, new Place(customer, items, plan == 0 ? Duration.ofSeconds(2) : Duration.ofDays(1)));
        model.put(
                id,
                new Expected(
                        customer,
                        items,
                        plan == 0
                                ? Set.of(Status.EXPIRED, Status.OUT_OF_STOCK)
                                : Set.of(plan == 1 ? cancelAtOnce(customer, id) : finish(customer, id, plan > 3))));
    }

    /** The reservations may still be on their way. */
    private Status cancelAtOnce(String customer, String id) {
        try {
            Calls.ask(shop, new Cancel(customer, id));
            return Status.CANCELLED;
        } catch (NotAppliedException.Rejected closed) {
            return Status.OUT_OF_STOCK;
        }
    }

    private Status finish(String customer, String id, boolean pays) {
        Optional<Order> order = Calls.retried(timeout -> shop.await(
                new ShowOrder(customer, id), now -> !now.orElseThrow().status().isPending(), timeout));
        if (order.orElseThrow().status() == Status.OUT_OF_STOCK) {
            return Status.OUT_OF_STOCK;
        }
        Calls.<Void>ask(shop, pays ? new Pay(customer, id) : new Cancel(customer, id));
        return pays ? Status.PAID : Status.CANCELLED;
    }
}

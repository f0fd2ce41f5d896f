package io.murmuration.examples.shop;

import io.murmuration.GroupClient;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.examples.shop.Customer.Cancel;
import io.murmuration.examples.shop.Customer.Orders;
import io.murmuration.examples.shop.Customer.OrdersOf;
import io.murmuration.examples.shop.Customer.Pay;
import io.murmuration.examples.shop.Customer.Place;
import io.murmuration.examples.shop.Customer.ShowOrder;
import io.murmuration.examples.shop.Product.Restock;
import io.murmuration.examples.shop.Product.ShowProduct;
import io.murmuration.http.HttpApi;
import io.murmuration.http.HttpServer;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.time.Duration;

/** Defines the service, and its HTTP API. */
public final class Shop {
    private Shop() {}

    // sample machine begins
    static StateMachine<Entities<Customer>> machine() {
        return Customer.kind()
                .kind("products", Product.kind())
                .publishing(Customer.Sold.class, Duration.ofDays(7), 1L << 30)
                // sample machine ends
                .version(1)
                // sample machine begins
                .rejectingOnException()
                .build();
    }
    // sample machine ends

    public static ShardedGroup<Entities<Customer>> service(int replicas) {
        return ShardedGroup.of("shop", machine(), ShardSettings.ofShards(4).withReplicationFactor(replicas));
    }

    /** The definition for {@code murmuration export} and {@code import}. */
    public static ShardedGroup<Entities<Customer>> service() {
        return service(3);
    }

    static HttpServer serve(MurmurationNode node, GroupClient shop) {
        // sample api begins
        return HttpApi.of(node.system(), shop)
                .commandThenAwait(
                        Place.class,
                        ShowOrder.class,
                        (place, id) -> new ShowOrder(place.customer(), id),
                        order -> order.isPresent() && !order.get().status().isPending())
                // sample api ends
                .command(Pay.class)
                .command(Cancel.class)
                .command(Restock.class)
                .query(ShowProduct.class)
                .query(ShowOrder.class)
                .query(OrdersOf.class)
                .query(Orders.class)
                .feed("sales", Customer.Sold.class)
                .bind();
    }
}

package shop;

import io.murmuration.Group;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.http.HttpApi;

/** Serves the machines of Kotlin's and Lombok's classes. */
public final class Main {
    public static void main(String[] arguments) {
        MurmurationNode node = MurmurationNode.start(NodeConfig.load(arguments));
        var orders = node.start(Group.of("orders", OrdersKt.machine()));
        var stock = node.start(Group.of("stock", Stock.machine()));
        HttpApi.of(node.system(), orders)
                .command(Place.class)
                .command(Tip.class)
                .command(Close.class)
                .query(Find.class)
                .query(PaidInCash.class)
                .bind(HttpApi.of(node.system(), stock)
                        .command(Stock.Receive.class)
                        .query(Stock.Deliveries.class)
                        .route());
        orders.ready().runAfterBoth(stock.ready(), () -> System.out.println("The service is ready."));
    }
}

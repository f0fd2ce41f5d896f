package io.murmuration.examples.inventory;

import com.typesafe.config.Config;
import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.examples.inventory.Inventory.Available;
import io.murmuration.examples.inventory.Inventory.Confirm;
import io.murmuration.examples.inventory.Inventory.ReservationOf;
import io.murmuration.examples.inventory.Inventory.Reserve;
import io.murmuration.examples.inventory.Inventory.Restock;
import io.murmuration.examples.inventory.Inventory.Ship;
import io.murmuration.http.HttpApi;
import io.murmuration.http.HttpServer;

/** Puts the state machine, the webhook and the HTTP API together. */
public final class Service {
    private Service() {}

    /** Starts the replica and the HTTP API, which run until the node stops. */
    public static Replica<Inventory> start(MurmurationNode node) {
        Config config = node.system().settings().config().getConfig("inventory");
        // sample start begins
        Webhook webhook = new Webhook(config.getString("webhook"));
        Replica<Inventory> inventory =
                node.start(Group.of("inventory", Inventory.machine()).handling(Ship.class, webhook));
        // sample start ends

        // sample api begins
        HttpApi api = HttpApi.of(node.system(), inventory)
                .command(Restock.class)
                .command(Reserve.class)
                .command(Confirm.class)
                .query(Available.class)
                .query(ReservationOf.class)
                .checking(Restock.class, restock -> Limits.check(restock.item(), restock.quantity()))
                .checking(Reserve.class, reserve -> Limits.check(reserve.item(), reserve.quantity(), reserve.hold()));
        // sample api ends
        Config http = config.getConfig("http")
                .withFallback(node.system().settings().config().getConfig("murmuration.http"));
        api.configured(http);
        // ItemRoutes checks no token, rule or origin. Drop it if you restrict access in code.
        HttpServer server =
                http.getString("tokens-file").isEmpty() ? api.bind(new ItemRoutes(inventory).route()) : api.bind();
        System.out.println("Listening on " + server.uri());
        return inventory;
    }
}

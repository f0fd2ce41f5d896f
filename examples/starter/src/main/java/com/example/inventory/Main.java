package com.example.inventory;

import com.typesafe.config.Config;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.http.HttpApi;
import io.murmuration.http.HttpServer;
import io.murmuration.sharding.ShardedService;

/** One node of the service. It runs until SIGTERM. */
public final class Main {
    private Main() {}

    /** Takes {@code --node}, {@code --addresses}, {@code --data-dir}, {@code --bootstrap} and {@code -Dkey=value}. */
    public static void main(String[] options) {
        MurmurationNode.run(options, node -> {
            // sample serve begins
            ShardedService inventory = node.start(Inventory.service());
            HttpApi api = HttpApi.of(node.system(), inventory)
                    .command(Inventory.Restock.class) // POST /restock
                    .command(Inventory.Reserve.class) // POST /reserve
                    .query(Inventory.StockOf.class); // GET /stock-of
            // sample serve ends
            Config config = node.system().settings().config();
            Config http = config.getConfig("inventory.http").withFallback(config.getConfig("murmuration.http"));
            api.configured(http);

            // TextRoutes checks no token, rule or origin. A new service deletes it, and always calls bind().
            HttpServer server =
                    http.getString("tokens-file").isEmpty() ? api.bind(TextRoutes.of(inventory)) : api.bind();
            System.out.println("Listening on " + server.uri());

            // run-cluster waits for one of these lines.
            var _ = inventory
                    .ready()
                    .handle((ready, failure) -> failure == null ? "Ready" : "Not ready: " + failure.getMessage())
                    .thenAccept(System.out::println);
        });
    }
}

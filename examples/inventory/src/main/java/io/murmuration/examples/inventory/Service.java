package io.murmuration.examples.inventory;

import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.Config;
import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.examples.inventory.Inventory.Ship;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Puts the state machine, the webhook and the HTTP API together. */
public final class Service {
    private static final int HTTP_THREADS = 32;

    private Service() {}

    /** Starts the replica and the HTTP API, which run until the node stops. */
    public static Replica<Inventory> start(MurmurationNode node) {
        Config config = node.system().settings().config().getConfig("inventory");
        // sample start begins
        Webhook webhook = new Webhook(config.getString("webhook"));
        Replica<Inventory> inventory =
                node.start(Group.of("inventory", Inventory.machine()).handling(Ship.class, webhook));
        // sample start ends

        HttpServer server = bind(config.getString("http.host"), config.getInt("http.port"));
        ExecutorService threads = Executors.newFixedThreadPool(HTTP_THREADS);
        server.createContext("/", new HttpApi(inventory));
        server.setExecutor(threads);
        server.start();
        node.system().getWhenTerminated().thenRun(() -> {
            server.stop(0);
            threads.shutdown();
        });
        System.out.println("Listening on http://" + config.getString("http.host") + ":" + config.getInt("http.port"));
        return inventory;
    }

    private static HttpServer bind(String host, int port) {
        try {
            return HttpServer.create(new InetSocketAddress(host, port), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "Cannot listen on " + host + ":" + port + " (" + e.getMessage()
                            + "). Choose another port with -Dinventory.http.port.",
                    e);
        }
    }
}

package com.example.inventory;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import java.net.InetSocketAddress;

/** One node of the service. It runs until SIGTERM. */
public final class Main {
    private Main() {}

    /** Takes {@code --node}, {@code --addresses}, {@code --data-dir}, {@code --bootstrap} and {@code -Dkey=value}. */
    public static void main(String[] options) {
        MurmurationNode.run(options, node -> {
            Replica<Inventory> inventory = node.start(Group.of("inventory", Inventory.machine()));

            var http = node.system().settings().config().getConfig("inventory.http");
            HttpApi.serve(inventory, new InetSocketAddress(http.getString("host"), http.getInt("port")));
            System.out.println("Listening on http://" + http.getString("host") + ":" + http.getInt("port"));
        });
    }
}

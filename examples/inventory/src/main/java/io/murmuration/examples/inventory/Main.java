package io.murmuration.examples.inventory;

import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.examples.inventory.demo.Demo;
import io.murmuration.examples.inventory.demo.Warehouse;
import java.io.IOException;
import java.util.Arrays;

/** The command line. */
public final class Main {
    private static final String USAGE = """
            Usage:
              inventory demo             Runs three nodes under faults, and checks the outcome.
              inventory warehouse PORT   Runs a webhook receiver on 127.0.0.1 that prints what it gets.
              inventory node OPTIONS     Runs one node until Ctrl-C.

            Options of a node:
              --node n1 --data-dir DIR -Dinventory.webhook=URL       required
              -Dinventory.http.port=8081 -Dinventory.http.host=HOST  the address of the HTTP API
              --members n1,n2,n3 --addresses n1=HOST:PORT,n2=...     for more than one node
            """;

    private Main() {}

    /** Runs a command. The exit code is 1 if it fails, and 2 if the arguments are wrong. */
    public static void main(String[] arguments) {
        String line = String.join(" ", arguments);
        if (line.equals("demo")) {
            System.exit(Demo.run() ? 0 : 1);
        } else if (line.matches("((demo|warehouse|node) )?(help|--help|-h)")) {
            System.out.print(USAGE);
        } else if (arguments.length > 1 && arguments[0].equals("node")) {
            MurmurationNode.run(Arrays.copyOfRange(arguments, 1, arguments.length), Service::start);
        } else if (arguments.length == 2 && line.matches("warehouse \\d{1,5}")) {
            warehouse(Integer.parseInt(arguments[1]));
        } else {
            System.err.print((line.isEmpty() ? "" : "Cannot run \"" + line + "\".\n") + USAGE);
            System.exit(2);
        }
    }

    private static void warehouse(int port) {
        try {
            Warehouse warehouse = new Warehouse(port, (effectId, ship) -> {
                System.out.println(ship + " Idempotency-Key: " + effectId);
                return 204;
            });
            System.out.println("Listening on " + warehouse.url());
        } catch (IOException | IllegalArgumentException e) {
            System.err.println("Cannot listen on port " + port + " (" + e.getMessage() + "). Choose another port.");
            System.exit(1);
        }
    }
}

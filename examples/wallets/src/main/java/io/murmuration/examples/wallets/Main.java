package io.murmuration.examples.wallets;

import io.murmuration.GroupClient;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.examples.wallets.demo.Demo;
import io.murmuration.examples.wallets.demo.Options;
import java.io.UncheckedIOException;
import java.util.List;

/** The command line. */
public final class Main {
    private static final String USAGE = """
            Usage:
              wallets demo [OPTIONS]     Runs three nodes under faults, and checks every wallet.
              wallets node OPTIONS       Runs one node with the HTTP API until Ctrl-C.
              wallets sharded OPTIONS    The same, with the wallets in four shards.

            Options of the demo:
              --entities N   the number of wallets (10000000), which need 2.4 kB of free disk space each
              --dir DIR      where to put its files (the temporary directory)
              --shuffled     opens the wallets in a scattered order of keys, which needs more compaction
              --plant-bug    changes one wallet without the model, so that the demo must fail
              -Dkey=value    a setting for the nodes

            Options of a node:
              --node n1 --data-dir DIR                             required
              -Dmurmuration.http.port=8080                         the port of the HTTP API
              --members n1,n2,n3 --addresses n1=HOST:PORT,n2=...   for more than one node
            """;

    private Main() {}

    /** Runs a command. The exit code is 1 if it fails, and 2 if the arguments are wrong. */
    public static void main(String[] arguments) {
        String line = String.join(" ", arguments);
        List<String> options = List.of(arguments).stream().skip(1).toList();
        if (line.matches("((demo|node|sharded) )?(help|--help|-h)")) {
            System.out.print(USAGE);
        } else if (line.matches("demo( .*)?")) {
            demo(options);
        } else if (line.matches("(node|sharded) .*")) {
            MurmurationNode.run(options.toArray(String[]::new), node -> serve(node, line.startsWith("sharded")));
        } else {
            refuse(line.isEmpty() ? "Name a command." : "Cannot run \"" + line + "\".");
        }
    }

    private static void demo(List<String> options) {
        try {
            System.exit(Demo.run(Options.parse(options)) ? 0 : 1);
        } catch (IllegalArgumentException | UncheckedIOException unusable) {
            refuse(String.valueOf(unusable.getMessage()));
        }
    }

    private static void serve(MurmurationNode node, boolean sharded) {
        List<String> members = node.system().settings().config().getStringList("murmuration.members");
        GroupClient wallets = sharded ? Service.startSharded(node, Math.min(3, members.size())) : Service.start(node);
        System.out.println("Listening on " + Service.serve(node, wallets).uri());
    }

    private static void refuse(String problem) {
        System.err.print(problem + "\n" + USAGE);
        System.exit(2);
    }
}

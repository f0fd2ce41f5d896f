package io.murmuration.examples.ledger;

import io.murmuration.GroupClient;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.examples.ledger.auth.Issuer;
import io.murmuration.examples.ledger.auth.Tokens;
import io.murmuration.examples.ledger.demo.Demo;
import io.murmuration.examples.ledger.demo.UndoDemo;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The command line. */
public final class Main {
    private static final String USAGE = """
            Usage:
              ledger demo [--operations N]   Runs three nodes, kills a leader, and checks N operations (3000).
                          [--plant-bug]      Plants one bug for each of the three checks, so that all must fail.
              ledger demo --undo             Deploys a release that corrupts balances, and undoes it.
                          [--operations N]
              ledger issuer [--port N]       Gives out tokens for trials on 127.0.0.1 (8090) until Ctrl-C.
              ledger node OPTIONS            Runs one node with the HTTP API until Ctrl-C.

            Options of a node:
              --node n1 --data-dir DIR                             required
              -Dledger.issuer=NAME -Dledger.keys=URL               required: whose tokens to accept
              -Dmurmuration.http.port=8080                         the port of the HTTP API
              --members n1,n2,n3 --addresses n1=HOST:PORT,n2=...   for more than one node
            """;

    private static final Pattern DEMO =
            Pattern.compile("demo(?: --operations ([1-9][0-9]{2,4})| (--plant-bug)| (--undo))*");
    private static final Pattern ISSUER = Pattern.compile("issuer(?: --port ([0-9]{1,5}))?");

    private Main() {}

    /** Runs a command. The exit code is 1 if it fails, and 2 if the arguments are wrong. */
    public static void main(String[] arguments) {
        String line = String.join(" ", arguments);
        Matcher demo = DEMO.matcher(line);
        Matcher issuer = ISSUER.matcher(line);
        if (line.matches("((demo|issuer|node) )?(help|--help|-h)")) {
            System.out.print(USAGE);
        } else if (demo.matches() && (demo.group(2) == null || demo.group(3) == null)) {
            int operations = demo.group(1) == null ? 3_000 : Integer.parseInt(demo.group(1));
            System.getProperties().putIfAbsent("ledger.log-level", "ERROR"); // of the client in this JVM
            boolean passed =
                    demo.group(3) != null ? UndoDemo.run(operations) : Demo.run(operations, demo.group(2) != null);
            System.exit(passed ? 0 : 1);
        } else if (issuer.matches()) {
            issue(issuer.group(1) == null ? 8090 : Integer.parseInt(issuer.group(1)));
        } else if (line.startsWith("node ")) {
            MurmurationNode.run(Arrays.copyOfRange(arguments, 1, arguments.length), Main::serve);
        } else {
            String hint = demo.matches()
                    ? " Choose either --undo or --plant-bug."
                    : line.contains("--operations") ? " --operations takes a number from 100 to 99999." : "";
            System.err.print(
                    (line.isEmpty() ? "Name a command." : "Cannot run \"" + line + "\".") + hint + "\n" + USAGE);
            System.exit(2);
        }
    }

    private static void issue(int port) {
        try {
            Issuer issuer = new Issuer(port);
            System.out.println("Start the nodes with " + String.join(" ", issuer.nodeOptions()));
            System.out.println("Get a token from " + issuer.url() + "/token/TENANT/USER");
        } catch (IOException | IllegalArgumentException failure) {
            System.err.println(
                    "Cannot listen on port " + port + " (" + failure.getMessage() + "). Use another --port.");
            System.exit(1);
        }
    }

    private static void serve(MurmurationNode node) {
        Tokens tokens = Tokens.start(node);
        List<String> members = node.system().settings().config().getStringList("murmuration.members");
        GroupClient ledger = node.start(Ledger.service(Math.min(3, members.size())));
        System.out.println(
                "Listening on " + LedgerApi.of(node, ledger, tokens).bind().uri());
    }
}

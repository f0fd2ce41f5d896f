package io.murmuration.examples.bank.cli;

import io.murmuration.examples.bank.fleet.NodeSpec;
import io.murmuration.examples.bank.node.BankNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs one node, for a process manager. SIGTERM shuts it down gracefully. */
@Command(
        name = "node",
        description = {
            "Runs one node. Without --member, the bank has five: n1 to n5 on this machine, on the default ports.",
            "SIGTERM shuts it down gracefully within ten seconds."
        },
        mixinStandardHelpOptions = true)
final class NodeCommand implements Callable<Integer> {
    private static final String MEMBER = "[A-Za-z0-9_-]{1,64}=[^=,]+:[0-9]{1,5}";
    private static final long HALT_AFTER_MILLIS = 12_000;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Option(
            names = "--id",
            required = true,
            paramLabel = "ID",
            description = "The node's name; one of the members, unless it joins.")
    private String id = "";

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = "bank-data",
            description = "The data directory; the node uses DIR/ID. Default: ${DEFAULT-VALUE}.")
    private Path dir = Path.of("bank-data");

    @Option(
            names = "--member",
            paramLabel = "ID=HOST:PORT",
            description = "An initial member and its remoting address. Repeat it for every member, including this"
                    + " node, identically on all nodes. With discovery, give only the IDs of the other members.")
    private List<String> members = new ArrayList<>();

    @Option(
            names = "--host",
            defaultValue = "127.0.0.1",
            description = "The interface for HTTP. Default: ${DEFAULT-VALUE}.")
    private String host = "127.0.0.1";

    @Option(
            names = "--http-port",
            paramLabel = "PORT",
            description = "Default: 8080 plus the node's position among the members.")
    private int httpPort;

    @Option(names = "--management-port", paramLabel = "PORT", description = "Default: 7625 plus the node's position.")
    private int managementPort;

    @Mixin
    private final OriginOptions origins = new OriginOptions();

    @Mixin
    private final ShardOptions shards = new ShardOptions();

    @Option(
            names = "--join",
            paramLabel = "HOST:PORT",
            description = "Adds this node to a sharded bank, under this remoting address. --member still lists the"
                    + " initial members.")
    private @Nullable String join;

    @Option(names = "--page", hidden = true)
    private @Nullable URI page;

    @Option(names = "--until-stdin-ends", hidden = true)
    private boolean untilStdinEnds;

    @Override
    public Integer call() {
        NodeSpec self = self();
        if (untilStdinEnds) {
            endWithStdin();
        }
        BankNode node = shards.count() == 0
                ? BankNode.start(self, members, dir, origins.list(), page)
                : BankNode.startSharded(shards.count(), self, join, members, dir, origins.list(), page);
        PrintWriter out = spec.commandLine().getOut();
        out.println(
                "READY " + id + " " + self.url() + "/ management http://" + host + ":" + self.managementPort() + "/");
        out.flush();
        node.awaitEnd();
        // After SIGTERM or the launcher's end, the JVM is already exiting. Otherwise the node stopped by itself.
        return Exit.REJECTED;
    }

    private NodeSpec self() {
        if (members.isEmpty()) {
            NodeSpec.list(5, "127.0.0.1", NodeSpec.HTTP_PORT, NodeSpec.REMOTING_PORT, NodeSpec.MANAGEMENT_PORT)
                    .forEach(node -> members.add(node.id() + "=" + node.address()));
        }
        List<String> nodes = new ArrayList<>(members);
        if (join != null) {
            nodes.add(joiner(join));
        }
        shards.requireEnough(members.size(), "--member");
        for (int i = 0; i < nodes.size(); i++) {
            String member = nodes.get(i);
            boolean discovered = !member.equals(id) && !member.contains("=");
            if (!discovered && !member.matches(MEMBER)) {
                throw new ParameterException(
                        spec.commandLine(), "--member \"" + member + "\" must look like n1=127.0.0.1:25521.");
            }
            if (member.startsWith(id + "=")) {
                int remoting = Integer.parseInt(member.substring(member.lastIndexOf(':') + 1));
                return new NodeSpec(
                        id,
                        host,
                        httpPort == 0 ? NodeSpec.HTTP_PORT + i : httpPort,
                        remoting,
                        managementPort == 0 ? NodeSpec.MANAGEMENT_PORT + i : managementPort);
            }
        }
        throw new ParameterException(
                spec.commandLine(),
                "--id " + id + " is not one of the members " + members
                        + (shards.count() == 0 ? "." : "; to add it to the bank, give its address with --join."));
    }

    private String joiner(String address) {
        String node = id + "=" + address;
        if (shards.count() == 0) {
            throw new ParameterException(
                    spec.commandLine(), "--join needs --shards: only a sharded bank grows by itself.");
        }
        if (members.stream().anyMatch(member -> member.equals(id) || member.startsWith(id + "="))) {
            throw new ParameterException(spec.commandLine(), id + " is an initial member; start it without --join.");
        }
        if (!node.matches(MEMBER)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--id " + id + " --join " + address + " must look like --id n4 --join 127.0.0.1:25524.");
        }
        return node;
    }

    /** Exits when the launcher does. The launcher holds the other end of standard input, and never writes to it. */
    private static void endWithStdin() {
        daemon("bank-launcher-watch", () -> {
            try {
                while (System.in.read() >= 0) {
                    // Discard any input.
                }
            } catch (IOException gone) {
                // Treat this as the end of the launcher.
            }
            daemon("bank-halt", () -> {
                try {
                    Thread.sleep(HALT_AFTER_MILLIS);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
                Runtime.getRuntime().halt(Exit.REJECTED);
            });
            System.exit(Exit.DONE);
        });
    }

    private static void daemon(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.start();
    }
}

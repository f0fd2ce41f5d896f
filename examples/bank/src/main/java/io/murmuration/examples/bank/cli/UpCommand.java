package io.murmuration.examples.bank.cli;

import io.murmuration.examples.bank.client.BankClient;
import io.murmuration.examples.bank.client.Books;
import io.murmuration.examples.bank.client.Call;
import io.murmuration.examples.bank.client.Reply;
import io.murmuration.examples.bank.fleet.Fleet;
import io.murmuration.examples.bank.fleet.FleetException;
import io.murmuration.examples.bank.fleet.JavaCommand;
import io.murmuration.examples.bank.fleet.NodeSpec;
import io.murmuration.examples.bank.fleet.Ports;
import io.murmuration.examples.bank.fleet.RunFile;
import io.murmuration.examples.bank.launcher.PageServer;
import io.murmuration.examples.bank.node.StoredShards;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Starts the nodes as child processes and runs until it is stopped. */
@Command(
        name = "up",
        description = "Runs the nodes in the foreground; Ctrl-C shuts them down gracefully. With the same directory,"
                + " a restart recovers all data.",
        mixinStandardHelpOptions = true)
final class UpCommand implements Callable<Integer> {
    static final Duration READY_WITHIN = Duration.ofMinutes(2);
    private static final Duration LEADER_WITHIN = Duration.ofSeconds(30);
    private static final int NODES_MAX = 9;
    private static final long POLL_MILLIS = 200;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Mixin
    private final PortOptions ports = new PortOptions();

    @Mixin
    private final OriginOptions origins = new OriginOptions();

    @Mixin
    private final ShardOptions shards = new ShardOptions();

    @Option(
            names = "--page-port",
            paramLabel = "PORT",
            description = "The port of the page with the fault buttons, on 127.0.0.1. Default: the one last used with"
                    + " this directory, or any free port.")
    private int pagePort;

    @Option(names = "--nodes", defaultValue = "5", description = "The number of nodes. Default: ${DEFAULT-VALUE}.")
    private int nodes = 5;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = "bank-data",
            description = "The data directory. Default: ${DEFAULT-VALUE}.")
    private Path dir = Path.of("bank-data");

    @Override
    public Integer call() throws InterruptedException {
        if (nodes < 1 || nodes > NODES_MAX) {
            throw new ParameterException(spec.commandLine(), "--nodes must be from 1 to " + NODES_MAX + ".");
        }
        shards.requireEnough(nodes, "--nodes");
        ports.nodes(NODES_MAX).forEach(node -> StoredShards.require(dir.resolve(node.id()), shards.count()));
        Console console = Console.of(spec.commandLine().getErr());
        Fleet fleet = Fleet.open(dir, ports.nodes(nodes), command(), console::say);
        fleet.shard(shards.count());
        PageServer page;
        try {
            page = PageServer.start(fleet, pagePort(fleet.nodes()), origins.list(), console::say);
        } catch (FleetException e) {
            fleet.close();
            throw e;
        }
        Thread stop = new Thread(
                () -> {
                    console.say("Stopping the nodes.");
                    page.close();
                    fleet.close();
                },
                "bank-stop");
        Runtime.getRuntime().addShutdownHook(stop);
        fleet.attachPage(page.url(), origins.list());
        console.say("Starting " + nodes + " nodes in " + dir + ".");
        fleet.startAll();
        for (NodeSpec node : fleet.nodes()) {
            fleet.awaitReady(node.id(), READY_WITHIN);
            console.say(node.id() + " is listening at " + node.url() + "/ (management http://" + node.host() + ":"
                    + node.managementPort() + "/)");
        }
        String leader = shards.count() == 0 ? awaitLeader(fleet) : awaitShards(fleet);
        console.say("The page, with buttons for faults, is at " + page.url());
        console.say("All nodes are running. " + leader + " Ctrl-C stops them.");
        while (true) {
            fleet.serveRequests();
            Thread.sleep(POLL_MILLIS);
        }
    }

    private static String awaitLeader(Fleet fleet) throws InterruptedException {
        return Books.awaitLeader(fleet.urls(), LEADER_WITHIN)
                .map(id -> id + " is the leader.")
                .orElse("There is no leader yet; see \"bank status\".");
    }

    private static String awaitShards(Fleet fleet) throws InterruptedException {
        try (BankClient client = new BankClient(fleet.urls(), Duration.ofSeconds(5))) {
            return client.send(Call.get("/total"), READY_WITHIN) instanceof Reply.Answered
                    ? "Every shard has a leader."
                    : "Not every shard has a leader yet; see \"bank status\".";
        }
    }

    /** Prefers the previous port, so that a page that is still open works again and can retry its payment. */
    private int pagePort(List<NodeSpec> specs) {
        int wanted = pagePort == 0 ? previousPagePort() : pagePort;
        boolean ofANode = specs.stream()
                .anyMatch(node -> List.of(node.httpPort(), node.remotingPort(), node.managementPort())
                        .contains(wanted));
        if (pagePort != 0 && ofANode) {
            throw new FleetException("Port " + pagePort + " (the page) is used twice; change it with --page-port.");
        }
        return pagePort != 0 || (!ofANode && Ports.isFree("127.0.0.1", wanted)) ? wanted : 0;
    }

    private int previousPagePort() {
        try {
            return RunFile.read(dir).map(RunFile::pagePort).orElse(0);
        } catch (FleetException unreadable) {
            return 0;
        }
    }

    static JavaCommand command() {
        return JavaCommand.likeThisOne(BankMain.class.getName()).withoutTestKit();
    }
}

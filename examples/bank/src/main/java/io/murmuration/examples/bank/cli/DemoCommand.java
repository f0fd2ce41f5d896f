package io.murmuration.examples.bank.cli;

import io.murmuration.examples.bank.demo.Demo;
import io.murmuration.examples.bank.demo.ShardedDemo;
import io.murmuration.examples.bank.fleet.Fleet;
import io.murmuration.examples.bank.fleet.FleetException;
import io.murmuration.examples.bank.fleet.JavaCommand;
import io.murmuration.examples.bank.fleet.NodeSpec;
import io.murmuration.examples.bank.node.StoredShards;
import io.murmuration.examples.bank.payments.PaymentFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs the demo: five processes execute a file of payments and lose their leader, but no payment. */
@Command(
        name = "demo",
        description = {
            "Starts five nodes in a new directory, executes data/payments.csv, kills the leader under load, pauses"
                    + " another",
            "node, checks every reply, and wipes a node's disk. Exits with 0 only if no payment was lost or",
            "executed twice, and the wiped node did not vote.",
            "With --shards, starts three nodes, grows to five under load, kills one in the middle of a move and drains"
                    + " another. Exits with 0 only if no payment was lost or executed twice, money was conserved, and"
                    + " the placement ends balanced."
        },
        mixinStandardHelpOptions = true)
final class DemoCommand implements Callable<Integer> {
    private static final int NODES = 5;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Mixin
    private final PortOptions ports = new PortOptions();

    @Mixin
    private final ShardOptions shards = new ShardOptions();

    @Option(names = "--file", paramLabel = "FILE", description = "A payment file to use instead of data/payments.csv.")
    private @Nullable Path file;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "A directory to use and keep, instead of a temporary one.")
    private @Nullable Path dir;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Console console = Console.of(spec.commandLine().getErr());
        if (shards.count() > 0 && file != null) {
            throw new ParameterException(
                    spec.commandLine(),
                    "The sharded demo generates payments until its last fault; omit --file, or use \"bank load\".");
        }
        PaymentFile payments = shards.count() == 0 ? payments() : null;
        if (dir != null) {
            requireUsable(dir);
        }
        Path given = dir;
        boolean own = given == null;
        Path directory = given == null ? Files.createTempDirectory("bank-demo-") : given;
        Fleet fleet;
        try {
            JavaCommand java = UpCommand.command().withOptions(payments == null ? ShardedDemo.NODE_OPTIONS : List.of());
            fleet = Fleet.open(directory, ports.nodes(NODES), java, line -> {});
            fleet.shard(shards.count());
        } catch (FleetException e) {
            if (own) {
                delete(directory);
            }
            throw e;
        }
        AtomicBoolean over = new AtomicBoolean();
        Thread stop = new Thread(() -> stop(fleet, directory, own, over), "bank-stop");
        Runtime.getRuntime().addShutdownHook(stop);
        console.say("The nodes' data and logs are in " + directory + ".");
        List<String> failures;
        boolean interrupted;
        try {
            failures =
                    payments == null ? new ShardedDemo(fleet, console).run() : new Demo(fleet, payments, console).run();
        } catch (FleetException e) {
            failures = List.of(e.getMessage() == null ? e.toString() : e.getMessage());
        } finally {
            interrupted = !over.compareAndSet(false, true);
        }
        if (interrupted) {
            return Exit.REJECTED;
        }
        fleet.close();
        return conclude(console, directory, own, failures);
    }

    private void requireUsable(Path directory) {
        for (NodeSpec node : ports.nodes(NODES)) {
            Path data = directory.resolve(node.id());
            StoredShards.require(data, shards.count());
            if (shards.count() > 0 && Files.exists(data)) {
                throw new FleetException(directory + " already holds a bank; give the demo an empty --dir.");
            }
        }
    }

    /** The thread that sets {@code over} first cleans up: Ctrl-C deletes the directory, a failure keeps the logs. */
    private static void stop(Fleet fleet, Path directory, boolean own, AtomicBoolean over) {
        boolean interrupted = over.compareAndSet(false, true);
        fleet.close();
        if (interrupted && own) {
            try {
                delete(directory);
            } catch (IOException | UncheckedIOException e) {
                System.err.println("The directory " + directory + " cannot be deleted (" + e + ").");
            }
        }
    }

    private static int conclude(Console console, Path directory, boolean own, List<String> failures)
            throws IOException {
        console.endProgress();
        if (!failures.isEmpty()) {
            failures.forEach(failure -> console.say("FAILED: " + failure));
            console.say("The nodes' data and logs are kept in " + directory + ".");
            return Exit.REJECTED;
        }
        console.say("All checks passed: no acknowledged payment was lost, and none was executed twice.");
        if (own) {
            delete(directory);
        }
        return Exit.DONE;
    }

    private PaymentFile payments() throws IOException {
        Path path = file == null ? Path.of(System.getProperty("bank.home", "."), "data", "payments.csv") : file;
        if (!Files.isReadable(path) || Files.isDirectory(path)) {
            throw new FleetException("The file " + path + " cannot be read; choose another with --file.");
        }
        return PaymentFile.scan(path);
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path path : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}

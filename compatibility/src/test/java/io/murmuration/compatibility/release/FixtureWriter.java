package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.join;
import static org.awaitility.Awaitility.await;

import io.murmuration.NotAppliedException;
import io.murmuration.Replica;
import io.murmuration.examples.bank.ledger.BankCommand;
import io.murmuration.machine.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionException;

/**
 * Writes the data directories of three nodes, and the state that they hold, into the directory named by its argument.
 * It runs on the release's classes. n1 and n2 end as in a crash; n3 has installed a snapshot and shuts down gracefully.
 */
final class FixtureWriter {
    static final String STATE = "state.txt";
    static final BankCommand.Deposit FIRST_DEPOSIT = new BankCommand.Deposit("alice", 1_000_000, "first");

    private FixtureWriter() {}

    public static void main(String[] arguments) throws IOException {
        haltOnFailure();
        Path data = Path.of(arguments[0]);
        String addresses = FixtureNode.freeAddresses();
        FixtureNode n1 = FixtureNode.start("n1", addresses, data);
        FixtureNode n2 = FixtureNode.start("n2", addresses, data);
        FixtureNode n3 = FixtureNode.start("n3", addresses, data);
        ask(n1.bank(), new BankCommand.Open("alice"));
        ask(n1.bank(), new BankCommand.Open("bob"));
        ask(n1.bank(), FIRST_DEPOSIT);
        write(n3, 0, 20);
        join(n3.node().stop());

        write(n2, 20, 40);
        for (Replica<?> group : List.of(n1.compacted(), n2.compacted(), n1.bank(), n2.bank())) {
            long applied =
                    join(group.readIndexed(state -> true, FixtureNode.TIMEOUT)).index();
            group.admin().requestSnapshot();
            await().atMost(FixtureNode.TIMEOUT).until(() -> join(group.status()).snapshot() >= applied);
        }
        write(n1, 40, 50);

        n3 = FixtureNode.start("n3", addresses, data);
        write(n3, 50, 55);
        join(n1.replayed().admin().members().remove("n3"));
        join(n1.replayed().admin().members().add("n3"));
        for (String leader : List.of("n1", "n2")) {
            join(n1.compacted().admin().transferLeadership(leader, FixtureNode.TIMEOUT));
        }
        write(n2, 55, 60);

        List<String> state = n1.describe();
        if (!state.equals(n2.describe()) || !state.equals(n3.describe())) {
            throw new IllegalStateException("The nodes' states differ.");
        }
        Files.write(data.resolve(STATE), state);
        join(n3.node().stop());
        Runtime.getRuntime().halt(0);
    }

    /** The nodes' threads would keep the JVM alive. */
    static void haltOnFailure() {
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace(System.err);
            Runtime.getRuntime().halt(1);
        });
    }

    private static void write(FixtureNode node, int from, int to) {
        for (int i = from; i < to; i++) {
            ask(node.compacted(), Warehouse.command(i));
            ask(node.replayed(), Warehouse.command(i));
            ask(node.bank(), new BankCommand.Transfer("alice", "bob", i + 1, "p" + i));
        }
    }

    private static void ask(Replica<?> group, Command<?> command) {
        try {
            join(group.ask(command));
        } catch (CompletionException failed) {
            // Rejected commands belong in the log too.
            if (!(failed.getCause() instanceof NotAppliedException.Rejected)) {
                throw failed;
            }
        }
    }
}

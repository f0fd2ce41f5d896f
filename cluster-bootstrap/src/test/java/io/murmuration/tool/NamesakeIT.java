package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.LONG;
import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.ReadyCheck;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.service.RoutedService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A release that replaces a group with a service of its name, or the reverse, never starts it empty, and one that runs
 * both is not held up. The parameter {@code sharded} gives the kind that is stored.
 */
@Tag("slow")
@Tag("parallel")
final class NamesakeIT {
    record Account(long cents) {}

    /** Replies with the previous balance. */
    record Deposit(String id, long cents) implements Command<Long> {}

    private static final String HELD = "which has not started, so an empty";
    private static final StateMachine<Entities<Account>> MACHINE = Entities.startingFrom(
                    new Account(0), Deposit.class, Deposit::id)
            .on(
                    Deposit.class,
                    (account, deposit, meta) ->
                            Applied.of(new Account(account.cents() + deposit.cents()), account.cents()))
            .build();
    private static final Group<?> GROUP = Group.of("bank", MACHINE);
    private static final ShardedGroup<?> SERVICE =
            ShardedGroup.of("bank", MACHINE, ShardSettings.ofShards(2).withReplicationFactor(1));

    @TempDir
    private Path root;

    private static MurmurationNode node(AdminNodes nodes, String name) {
        return nodes.start(name, nodes.seedOption(), "-Dmurmuration.ask-timeout=2s");
    }

    private static GroupClient start(MurmurationNode node, boolean sharded) {
        return sharded ? node.start(SERVICE) : node.start(GROUP);
    }

    private static long deposit(GroupClient bank, long cents) {
        return result(bank.ask(new Deposit("ann", cents), LONG));
    }

    private static boolean isReady(MurmurationNode node) {
        return result(new ReadyCheck(node.system().classicSystem()).get());
    }

    private static void store(AdminNodes nodes, boolean sharded) {
        GroupClient bank = start(node(nodes, "n1"), sharded);
        result(bank.ready());
        deposit(bank, 1250);
        nodes.stop("n1");
    }

    private static void assertRefused(GroupClient empty, String remedy) {
        String[] parts = {HELD, remedy, "choose another name", "removeReplica"};
        assertThat(empty.ready()).failsWithin(LONG).withThrowableThat().withMessageContainingAll(parts);
        assertThat(empty.ask(new Deposit("ann", 0)))
                .failsWithin(LONG)
                .withThrowableThat()
                .withMessageContainingAll(parts);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theOtherKindIsRefusedAtEachStartAndItsRemedyKeepsTheData(boolean sharded) throws IOException {
        Path backup = root.resolve("backup");
        try (AdminNodes nodes = new AdminNodes(root, "n1")) {
            store(nodes, sharded);
            for (int start = 0; start < 2; start++) {
                assertRefused(start(node(nodes, "n1"), !sharded), sharded ? "export the backup" : "--shards");
                nodes.stop("n1");
            }

            GroupClient previous = start(node(nodes, "n1"), sharded);
            result(previous.ready());
            assertThat(deposit(previous, 0)).isEqualTo(1250);
            nodes.run("n1", "backup", sharded ? "--service" : "--group", "bank", "--out", backup)
                    .exits(0);
        }

        String test = getClass().getName();
        Path moved = Files.createDirectory(root.resolve("moved"));
        Stream<Object> source = Stream.of(backup, "--shards", 2, "--definition", test + ".SERVICE");
        if (sharded) {
            Path lines = root.resolve("bank.jsonl");
            Path imported = root.resolve("imported");
            CommandRun.of("export", backup, "--out", lines, "--definition", test + ".SERVICE")
                    .exits(0);
            CommandRun.of("import", lines, "--out", imported, "--definition", test + ".GROUP")
                    .exits(0);
            source = Stream.of(imported);
        }
        CommandRun.of(Stream.of(
                                Stream.of("restore"),
                                source,
                                Stream.of("--data-dir", moved.resolve("n1"), "--node", "n1", "--members", "n1"))
                        .flatMap(words -> words)
                        .toArray())
                .exits(0);
        try (AdminNodes nodes = new AdminNodes(moved, "n1")) {
            assertThat(deposit(start(node(nodes, "n1"), !sharded), 0)).isEqualTo(1250);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReleaseMayAddTheOtherKindFirstAndTheNextMayDropTheStoredOne(boolean sharded) throws IOException {
        try (AdminNodes nodes = new AdminNodes(root, "n1")) {
            store(nodes, sharded);
            MurmurationNode node = node(nodes, "n1");
            var early = start(node, !sharded).ask(new Deposit("ann", 7), LONG);
            nodes.awaitFinding("n1", HELD);

            assertThat(deposit(start(node, sharded), 0)).isEqualTo(1250);
            assertThat(result(early)).isZero();
            nodes.stop("n1");

            assertThat(deposit(start(node(nodes, "n1"), !sharded), 0)).isEqualTo(7);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theOtherKindIsCreatedOnceEachReplicaThatTheNodeNamesIsErased(boolean sharded) throws IOException {
        try (AdminNodes nodes = new AdminNodes(root, "n1")) {
            store(nodes, sharded);
            MurmurationNode node = node(nodes, "n1");
            GroupClient added = start(node, !sharded);

            for (String replica : sharded ? List.of("bank-placement", "bank-0-of-2", "bank-1-of-2") : List.of("bank")) {
                nodes.awaitFinding("n1", "host().removeReplica(\"" + replica + "\", true)");
                result(Murmuration.get(node.system()).host().removeReplica(replica, true));
            }

            assertThat(deposit(added, 0)).isZero();
        }
    }

    @Test
    void aDeletedGroupDoesNotHoldBackAService() throws IOException {
        try (AdminNodes nodes = new AdminNodes(root, "n1")) {
            Replica<?> group = node(nodes, "n1").start(GROUP);
            deposit(group, 1250);
            result(group.admin().deleteGroup(LONG));
            nodes.stop("n1");

            assertThat(deposit(node(nodes, "n1").start(SERVICE), 0)).isZero();
        }
    }

    @Test
    void aGroupThatWasStoppedSinceTheNodeStartedDoesNotHoldBackAService() throws IOException {
        try (AdminNodes nodes = new AdminNodes(root, "n1")) {
            MurmurationNode node = node(nodes, "n1");
            deposit(node.start(GROUP), 1250);
            result(Murmuration.get(node.system()).stop("bank"));

            assertThat(deposit(node.start(SERVICE), 0)).isZero();
        }
    }

    @Test
    void theOneInitialMemberWithDataHoldsBackTheServiceAndStopsARollout() throws IOException {
        try (AdminNodes nodes = new AdminNodes(root, "n2")) {
            deposit(nodes.start("n2").start(GROUP), 1250);
        }
        try (AdminNodes nodes = new AdminNodes(root, "n1,n2")) {
            MurmurationNode empty = node(nodes, "n1");
            MurmurationNode holder = node(nodes, "n2");
            var others = Stream.of(empty, holder)
                    .map(node -> node.start(AdminNodes.counter("other")))
                    .toList();
            others.forEach(other -> result(other.ready()));
            var early = empty.start(SERVICE).ask(new Deposit("ann", 0), LONG);
            RoutedService held = (RoutedService) holder.start(SERVICE);

            assertRefused(held, "--shards");
            await().atMost(LONG).until(() -> held.awaitsCreation() && isReady(empty));
            assertThat(isReady(holder)).isFalse();
            assertThat(early).isNotDone();

            assertThat(deposit(holder.start(GROUP), 0)).isEqualTo(1250);
            assertThat(result(early)).isZero();
            await().atMost(LONG).until(() -> isReady(holder));
        }
    }

    @Test
    void aNodeWithDataOfAServiceJoinsAGroupOfThatNameThatExistsElsewhere() throws IOException {
        try (AdminNodes nodes = new AdminNodes(root, "n1")) {
            store(nodes, true);
        }
        try (AdminNodes nodes = new AdminNodes(root, "n2")) {
            Replica<?> group = nodes.start("n2").start(GROUP);
            deposit(group, 7);
            Replica<?> joining = nodes.start("n1").start(GROUP);

            result(group.admin().members().add(List.of("n1"), LONG));

            await().atMost(LONG)
                    .until(() -> result(joining.status()).replicaRole().votes());
            assertThat(deposit(joining, 0)).isEqualTo(7);
        }
    }
}

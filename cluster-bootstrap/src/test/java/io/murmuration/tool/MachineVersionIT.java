package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.LONG;
import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.machine.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Releases with different machine versions take turns on the same data. */
@Tag("slow")
@Tag("parallel")
class MachineVersionIT {
    private static final String GROUP = "invoices";
    private static final List<String> ALL = List.of("n1", "n2", "n3");
    private static final String[] OPTIONS = {"-Dmurmuration.election-timeout=300ms"};

    private final Map<String, MurmurationNode> nodes = new HashMap<>();
    private final Map<String, Replica<Invoices>> replicas = new HashMap<>();

    @TempDir
    Path root;

    private <S> Replica<S> restart(String node, Group<S> group) {
        Murmuration murmuration = Murmuration.get(nodes.get(node).system());
        if (murmuration.hasGroups()) {
            result(murmuration.stop(GROUP));
        }
        return murmuration.start(group);
    }

    private Replica<Invoices> deploy(String node, StateMachine<Invoices> machine) {
        replicas.put(node, restart(node, Group.of(GROUP, machine)));
        return replicas.get(node);
    }

    private Replica<Invoices> deploy(String node, int version) {
        return deploy(node, Invoices.release(version));
    }

    private static int version(Replica<Invoices> replica) {
        return result(replica.ask(new Invoices.Version(), LONG));
    }

    private static Invoices state(Replica<Invoices> replica) {
        return result(replica.readIndexed(state -> state, LONG)).value();
    }

    private static void awaitWhy(Replica<?> replica, String... parts) {
        await().atMost(LONG)
                .untilAsserted(
                        () -> assertThat(result(replica.status()).problem()).contains(parts));
    }

    @Test
    void aVersionRisesOnceOnAllMembersAndLocksOlderReleasesOut() throws IOException {
        Path backup = root.resolve("backup");
        try (AdminNodes cluster = new AdminNodes(root, "n1,n2,n3")) {
            List.of("n1", "n2", "n3", "n4").forEach(name -> nodes.put(name, cluster.start(name, OPTIONS)));
            ALL.forEach(name -> deploy(name, Invoices.firstFix()));
            assertThat(result(replicas.get("n2").ask(new Invoices.Bill(10), LONG)))
                    .as("the first command is folded at version 1")
                    .isEqualTo(2);

            upgradeOneAtATime();
            rollBackTooLate();
            addAnOldNode();
            cluster.run("n1", "backup", "--group", GROUP, "--out", backup).exits(0);
        }

        CommandRun.of("recover", "--data-dir", root.resolve("n1"), "--group", GROUP, "--confirm", GROUP)
                .exits(0);
        continueAlone(root);

        Path restored = Files.createDirectory(root.resolve("restored"));
        CommandRun.of("restore", backup, "--data-dir", restored.resolve("n1"), "--node", "n1", "--members", "n1")
                .exits(0);
        continueAlone(restored);
    }

    private void upgradeOneAtATime() {
        state(deploy("n1", 3));
        state(deploy("n2", 2));
        Replica<Invoices> n1 = replicas.get("n1");
        result(n1.admin().transferLeadership("n1", LONG));
        await().atMost(LONG)
                .untilAsserted(() ->
                        assertThat(result(n1.explain()).summary()).contains("The next machine version waits for n3."));
        assertThat(version(n1)).isOne();

        deploy("n3", 2);
        await().atMost(LONG).until(() -> version(n1) == 2);
        replicas.values().forEach(each -> assertThat(state(each)).isEqualTo(upgraded()));
    }

    private static Invoices upgraded() {
        return new Invoices(2, List.of("0 to 1", "1 to 2"));
    }

    /** The node meets the version in its log, in a snapshot that it receives, and in its own snapshot. */
    private void rollBackTooLate() {
        Replica<Invoices> old = deploy("n3", 1);
        awaitWhy(old, "is at machine version 2", "has version 1", "deploy a release with version 2 or higher");

        version(replicas.get("n1"));
        long applied = result(replicas.get("n1").status()).applied();
        await().atMost(LONG).until(() -> result(replicas.get("n2").status()).applied() == applied);
        old.admin().reseed();
        awaitWhy(old, "is at machine version 2 at index " + applied + ",");

        Replica<Invoices> current = deploy("n3", 2);
        assertThat(state(current)).isEqualTo(upgraded());
        current.admin().requestSnapshot();
        await().atMost(LONG).until(() -> result(current.status()).snapshot() >= applied);
        awaitWhy(restart("n3", AdminNodes.counter(GROUP)), "is at machine version 2", "has version 0");
        assertThat(state(deploy("n3", 2))).isEqualTo(upgraded());
    }

    private void addAnOldNode() {
        deploy("n4", 1);
        assertThat(replicas.get("n1").admin().members().add("n4"))
                .failsWithin(LONG)
                .withThrowableThat()
                .withMessageContaining("n4 has a state machine of version 1");

        deploy("n4", 2);
        result(replicas.get("n1").admin().members().add("n4"));
        assertThat(state(replicas.get("n4"))).isEqualTo(upgraded());
    }

    private void continueAlone(Path directory) throws IOException {
        try (AdminNodes cluster = new AdminNodes(directory, "n1")) {
            nodes.put("n1", cluster.start("n1", OPTIONS));
            awaitWhy(deploy("n1", 1), "is at machine version 2", "has version 1");

            Replica<Invoices> same = deploy("n1", 2);
            assertThat(version(same)).isEqualTo(2);
            assertThat(state(same)).isEqualTo(upgraded());

            Replica<Invoices> later = deploy("n1", 4);
            await().atMost(LONG).until(() -> version(later) == 4);
            assertThat(state(later).upgrades()).containsExactly("0 to 1", "1 to 2", "2 to 4");
        }
    }
}

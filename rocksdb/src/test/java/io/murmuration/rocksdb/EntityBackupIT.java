package io.murmuration.rocksdb;

import static io.murmuration.rocksdb.Balances.LONG;
import static io.murmuration.rocksdb.Balances.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.machine.Entities;
import io.murmuration.rocksdb.Account.CloseLater;
import io.murmuration.rocksdb.Account.Deposit;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backs up, restores and recovers entities with the command-line tool. */
@Tag("slow")
@Tag("parallel")
final class EntityBackupIT {

    private static final String GROUP = "accounts";
    private static final String TOKEN = "test-token";

    private final Balances balances = new Balances();
    private final List<Integer> managementPorts = FreePorts.take(3);
    private final Map<Integer, Replica<Entities<Account>>> replicas = new HashMap<>();
    private LocalCluster cluster;
    private String members;

    @TempDir
    private Path folder;

    @BeforeEach
    void prepare() throws IOException {
        Files.writeString(folder.resolve("token"), TOKEN);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"disk", "heap"})
    void aBackupIsRestoredOnDiskAndInTheHeapAndReachesANewMember(String storage) throws IOException {
        newCluster("old", "n1");
        fill(start(1, storage));
        Path backup = backUp("--group", 1);
        assertThat(Cli.exits(0, "check-backup", backup)).contains("3,001 entities");

        newCluster("new", "n2,n3");
        restore(backup, 2);
        restore(backup, 3);
        for (int starts = 0; starts < 2; starts++) {
            start(2, "disk");
            start(3, "heap");
            assertRestored(2, 3);
            cluster.stop(3);
            cluster.stop(2);
        }
        assertThat(cluster.tableEntries(3, GROUP, ".rows"))
                .as("before its first snapshot")
                .hasSize(1);
        start(2, "disk");
        start(3, "heap");
        join(replicas.get(3).admin().transferLeadership("n3", LONG));
        start(1, storage);
        join(replicas.get(3).admin().members().add(List.of("n1"), LONG));
        assertRestored(1, 2, 3);

        balances.deposit(replicas.get(1), 2_900, 3_100);
        for (int n : List.of(2, 3)) {
            // A snapshot is local, and none is taken until the node has applied something new.
            join(replicas.get(n).readIndexed(Entities::size, LONG));
            join(replicas.get(n).admin().snapshot(LONG));
            await().atMost(LONG)
                    .until(() -> cluster.tableEntries(n, GROUP, ".rows").isEmpty());
            cluster.stop(n);
            start(n, n == 2 ? "disk" : "heap");
        }
        assertRestored(1, 2, 3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"disk", "heap"})
    void aSurvivorIsRecoveredTwiceAndRefillsANewMember(String storage) throws IOException {
        newCluster("old", "n1,n2");
        start(1, storage);
        fill(start(2, "disk"));
        join(replicas.get(1).readIndexed(Entities::size, LONG));
        join(replicas.get(1).admin().snapshot(LONG));
        balances.deposit(replicas.get(1), 2_990, 3_010);
        cluster.stop(2);
        cluster.stop(1);

        recover(0);
        recover(0);
        assertThat(Cli.exits(0, "journal", "inspect", cluster.dataDirectory(1)))
                .containsPattern("3,001 entities in \\S+" + (storage.equals("disk") ? ".checkpoint" : ".rows"));
        Path away = Files.move(cluster.dataDirectory(1).resolve("tables"), folder.resolve("volume"));
        assertThat(recover(1)).contains("which is missing", "check that it is mounted", "Nothing was changed");
        Files.createSymbolicLink(cluster.dataDirectory(1).resolve("tables"), away);

        start(1, "disk");
        start(3, storage);
        join(replicas.get(1).admin().members().add(List.of("n3"), LONG));
        assertRestored(1, 3);
        Path backup = backUp("--group", 1);
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(cluster.tableEntries(1, GROUP, ""))
                        .filteredOn(entry -> !entry.toString().endsWith(".work"))
                        .hasSize(1));

        newCluster("new", "n2");
        restore(backup, 2);
        start(2, storage);
        assertRestored(2);
    }

    @Test
    void aServiceIsRestoredAndAMoveFreesTheOldDirectory() throws IOException {
        newCluster("old", "n1");
        balances.deposit(startService(1, "disk", 1), 0, 400);
        Path backup = backUp("--service", 1);
        Cli.exits(0, "check-backup", backup);

        newCluster("new", "n1,n2");
        restore(backup, 1);
        restore(backup, 2);
        ShardedService service = startService(1, "disk", 1);
        startService(2, "disk", 1);
        balances.assertEachHeldBy(service);
        assertThat(tables(1)).hasSize(1);
        assertThat(tables(2)).hasSize(1);

        await().atMost(LONG)
                .ignoreExceptions()
                .untilAsserted(() -> join(service.admin().drain("n2", LONG)));
        await().atMost(LONG).until(() -> tables(2).isEmpty() && tables(1).size() == 2);
        balances.deposit(service, 300, 500);
        balances.assertEachHeldBy(service);
    }

    @Test
    void aServiceIsRecoveredFromOneSurvivor() throws IOException {
        newCluster("old", "n1,n2");
        ShardedService service = startService(1, "disk", 2);
        startService(2, "heap", 2);
        await().atMost(LONG)
                .ignoreExceptions()
                .until(() -> join(service.admin().placement(LONG)).balanced());
        balances.deposit(service, 0, 2_000);
        await().atMost(LONG)
                .until(() -> Stream.of("-0-of-2", "-1-of-2")
                        .noneMatch(shard -> cluster.tableEntries(1, GROUP + shard, ".checkpoint")
                                .isEmpty()));
        balances.deposit(service, 1_980, 2_020);
        cluster.stop(2);
        cluster.stop(1);

        Path directory = cluster.dataDirectory(1);
        assertThat(Cli.exits(
                        0, "recover", "--data-dir", directory, "--service", GROUP, "--lost=n2", "--confirm", GROUP))
                .contains("Recovered 3 of 3 groups");

        balances.assertEachHeldBy(startService(1, "disk", 2));
    }

    private List<Path> tables(int n) {
        return LocalCluster.entries(cluster.dataDirectory(n).resolve("tables"), "");
    }

    /** The head of the snapshot gets an idempotency key and a timer. */
    private void fill(Replica<Entities<Account>> replica) {
        balances.deposit(replica, 0, 3_000);
        join(replica.ask("once", new Deposit("a", 10, ""), LONG));
        balances.add("a", 10);
        join(replica.ask(new CloseLater("a", Duration.ofHours(1)), LONG));
    }

    private void assertRestored(int... nodes) {
        Replica<Entities<Account>> first = replicas.get(nodes[0]);
        assertThat(join(first.ask("once", new Deposit("a", 10, ""), LONG))).isEqualTo(10);
        for (int n : nodes) {
            balances.assertHeldBy(replicas.get(n));
            await().atMost(LONG).until(() -> join(replicas.get(n).status()).timers() == 1);
        }
        assertThat(join(first.admin().verify(LONG)))
                .satisfies(result -> assertThat(result.consistent()).isTrue())
                .satisfies(result -> assertThat(result.hashes()).hasSize(nodes.length));
    }

    private void newCluster(String name, String initialMembers) throws IOException {
        if (cluster != null) {
            cluster.close();
        }
        cluster = new LocalCluster(Files.createDirectory(folder.resolve(name)), 3);
        members = initialMembers;
    }

    private MurmurationNode startNode(int n, String storage, String... more) {
        Stream<String> common = Stream.of(
                "--members",
                members,
                "-Dmurmuration.election-timeout=250ms",
                "-Dmurmuration.bootstrap.management=on",
                "-Dmurmuration.admin.token=" + TOKEN,
                "-Dpekko.management.http.hostname=127.0.0.1",
                "-Dpekko.management.http.port=" + managementPorts.get(n - 1));
        return cluster.start(n, storage, Stream.concat(common, Stream.of(more)).toArray(String[]::new));
    }

    private Replica<Entities<Account>> start(int n, String storage) {
        replicas.put(
                n, startNode(n, storage, "-Dpekko.cluster.seed-nodes=[]").start(Group.of(GROUP, Account.machine())));
        return replicas.get(n);
    }

    private ShardedService startService(int n, String storage, int replicationFactor) {
        return startNode(
                        n,
                        storage,
                        "-Dmurmuration.sharding.refresh-interval=200ms",
                        "-Dpekko.cluster.seed-node-timeout=1s")
                .start(ShardedGroup.of(
                        GROUP, Account.machine(), ShardSettings.ofShards(2).withReplicationFactor(replicationFactor)));
    }

    private Path backUp(String kind, int n) {
        Path out = folder.resolve("backup");
        String url = "--url=http://127.0.0.1:" + managementPorts.get(n - 1);
        Cli.exits(0, "backup", kind, GROUP, "--out", out, url, "--token-file", folder.resolve("token"));
        return out;
    }

    private void restore(Path backup, int n) {
        Cli.exits(0, "restore", backup, "--data-dir", cluster.dataDirectory(n), "--node=n" + n, "--members", members);
    }

    private String recover(int exitCode) {
        return Cli.exits(
                exitCode, "recover", "--data-dir", cluster.dataDirectory(1), "--group", GROUP, "--confirm", GROUP);
    }
}

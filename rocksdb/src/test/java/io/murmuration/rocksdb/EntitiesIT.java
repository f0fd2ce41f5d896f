package io.murmuration.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.murmuration.Backup;
import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.NotAppliedException;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Page;
import io.murmuration.rocksdb.Account.Accounts;
import io.murmuration.rocksdb.Account.Balance;
import io.murmuration.rocksdb.Account.CloseLater;
import io.murmuration.rocksdb.Account.Deposit;
import io.murmuration.rocksdb.Account.Transfer;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.javadsl.FileIO;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs entities on real nodes and RocksDB. */
@Tag("extended")
@Tag("parallel")
final class EntitiesIT {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final String GROUP = "accounts";

    private final Map<String, Long> model = new TreeMap<>();
    private final Map<Integer, Replica<Entities<Account>>> replicas = new HashMap<>();
    private LocalCluster cluster;

    @TempDir
    private Path folder;

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void replicasInTheHeapAndOnDiskRefillEachOtherAndChangeTheirStorage() throws IOException {
        cluster = new LocalCluster(folder, 3);
        start(1, "disk");
        start(2, "disk");
        start(3, "heap");
        deposit(replicas.get(1), 0, 8_000);

        refill(3, "heap");
        cluster.stop(2);
        deposit(replicas.get(1), 4_000, 12_000);
        start(2, "disk");
        requireAgreement();

        cluster.stop(3);
        start(3, "disk");
        cluster.stop(2);
        start(2, "heap");
        deposit(replicas.get(1), 0, 100);
        // A snapshot is local, and none is taken until the node has applied something new.
        awaitAllEntities(replicas.get(2));
        join(replicas.get(2).admin().snapshot(LONG));
        await().atMost(LONG).until(() -> cluster.tableEntries(2, GROUP, "").isEmpty());

        cluster.stop(3);
        refill(1, "disk");
        start(3, "disk");
        requireAgreement();
        await().atMost(LONG).until(() -> cluster.tableEntries(1, GROUP, ".work").size() == 1);
        await().atMost(LONG)
                .until(() -> cluster.tableEntries(1, GROUP, ".checkpoint").size() == 1);
    }

    @Test
    void aCorruptTableIsRefilledAndRejectsNoCommand() throws IOException {
        cluster = new LocalCluster(folder, 3);
        List.of(1, 2, 3).forEach(n -> start(n, "disk"));
        deposit(replicas.get(1), 0, 4_000);
        requireAgreement();
        join(replicas.get(1).admin().snapshot(LONG));
        cluster.stop(1);

        for (Path checkpoint : cluster.tableEntries(1, GROUP, ".checkpoint")) {
            for (Path file : LocalCluster.entries(checkpoint, ".sst")) {
                try (RandomAccessFile table = new RandomAccessFile(file.toFile(), "rw")) {
                    table.seek(table.length() / 3);
                    table.write(new byte[64]);
                }
            }
        }
        List<Path> corrupt = cluster.tableEntries(1, GROUP, ".checkpoint");
        start(1, "disk");
        await().atMost(LONG)
                .ignoreExceptions()
                .untilAsserted(() -> join(replicas.get(1).admin().transferLeadership("n1", LONG)));
        deposit(replicas.get(2), 0, 4_000);

        requireAgreement();
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(cluster.tableEntries(1, GROUP, ".checkpoint"))
                        .doesNotContainAnyElementsOf(corrupt));
    }

    @Test
    void aGroupOffersEveryFeatureButReadsOfTheWholeState() throws IOException {
        cluster = new LocalCluster(folder, 1);
        Replica<Entities<Account>> replica = start(1, "disk");
        useFeatures(replica);
        assertThat(size(replica)).isEqualTo(2);
        assertThatThrownBy(() -> join(replica.read(all -> all.find("a"))))
                .hasRootCauseInstanceOf(NotAppliedException.Unsupported.class);

        deposit(replica, 0, 3_000);
        Backup backup = join(replica.admin().backup(LONG));
        deposit(replica, 0, 3_000);
        join(replica.admin().snapshot(LONG));
        Path file = folder.resolve("backup");
        join(backup.source().runWith(FileIO.toPath(file), cluster.node(1).system()));
        assertThat(Backup.check(file)).isEqualTo(backup.info());

        join(replica.admin().deleteGroup(LONG));
        await().atMost(LONG)
                .until(() -> LocalCluster.entries(cluster.dataDirectory(1).resolve("tables"), "")
                        .isEmpty());
    }

    @Test
    void theSameMachineRunsSharded() {
        cluster = new LocalCluster(folder, 1);
        ShardedGroup<Entities<Account>> definition = ShardedGroup.of(
                GROUP, Account.machine(), ShardSettings.ofShards(3).withReplicationFactor(1));
        ShardedService service = cluster.start(1, "disk").start(definition);
        join(service.ready());
        useFeatures(service);
        deposit(service, 0, 3_000);

        cluster.stop(1);
        ShardedService restarted = cluster.start(1, "disk").start(definition);
        join(restarted.ready());
        assertThat(join(restarted.query(new Balance(key(7)), LONG))).isEqualTo(model.get(key(7)));
        assertThat(join(restarted.queryAll(new Accounts(Optional.empty()), LONG))
                        .perShard())
                .hasSize(3)
                .allSatisfy(page -> assertThat(page.next()).isPresent());
    }

    @Test
    void aTableOnDiskRefusesOtherPlugins() {
        cluster = new LocalCluster(folder, 1);
        MurmurationNode node =
                cluster.start(1, "disk", "-Dmurmuration.snapshot-plugin=pekko.persistence.snapshot-store.local");

        assertThatThrownBy(() -> node.start(Group.of(GROUP, Account.machine())))
                .hasMessageContaining("murmuration.entities.storage = disk needs the embedded storage");
    }

    private void useFeatures(GroupClient client) {
        assertThat(join(client.ask("once", new Deposit("a", 10, ""), LONG))).isEqualTo(10);
        assertThat(join(client.ask("once", new Deposit("a", 10, ""), LONG))).isEqualTo(10);
        assertThatThrownBy(() -> join(client.ask(new Deposit("a", Long.MAX_VALUE, ""))))
                .hasCauseInstanceOf(NotAppliedException.FoldThrew.class);
        assertThatThrownBy(() -> join(client.ask(new Deposit("", 1, ""))))
                .hasCauseInstanceOf(NotAppliedException.Rejected.class);

        CompletionStage<Long> credited = client.await(new Balance("b"), balance -> balance > 0, LONG);
        join(client.ask(new Transfer("a", "b", 4)));
        assertThat(join(credited)).isEqualTo(4);

        join(client.ask(new Deposit("c", 1, "")));
        join(client.ask(new CloseLater("c", Duration.ofMillis(200))));
        join(client.ask(new CloseLater("b", Duration.ofHours(1))));
        join(client.await(new Balance("c"), balance -> balance == 0, LONG));
        assertThat(join(client.query(new Balance("a")))).isEqualTo(6);
    }

    private Replica<Entities<Account>> start(int n, String storage) {
        replicas.put(n, cluster.start(n, storage).start(Group.of(GROUP, Account.machine())));
        return replicas.get(n);
    }

    /** Restarts a node without its snapshots, and waits until it has another member's. */
    private void refill(int n, String storage) throws IOException {
        awaitAllEntities(replicas.get(n));
        join(replicas.get(n).admin().snapshot(LONG));
        cluster.stop(n);
        for (Path snapshot : LocalCluster.entries(cluster.dataDirectory(n).resolve("snapshots"), ".snapshot")) {
            Files.delete(snapshot);
        }
        awaitAllEntities(start(n, storage));
    }

    private void awaitAllEntities(Replica<Entities<Account>> replica) {
        await().atMost(LONG).ignoreExceptions().until(() -> size(replica) == model.size());
    }

    private static long size(Replica<Entities<Account>> replica) {
        return join(replica.read(Entities::size));
    }

    private void deposit(GroupClient client, int from, int until) {
        List<CompletionStage<Long>> pending = new ArrayList<>();
        for (int number = from; number < until; number++) {
            model.merge(key(number), number + 1L, Long::sum);
            pending.add(client.ask(new Deposit(key(number), number + 1L, ("note " + number).repeat(20)), LONG));
            if (pending.size() == 500) {
                pending.forEach(EntitiesIT::join);
                pending.clear();
            }
        }
        pending.forEach(EntitiesIT::join);
    }

    private static String key(int number) {
        return "account-" + number;
    }

    private void requireAgreement() {
        for (Replica<Entities<Account>> replica : replicas.values()) {
            awaitAllEntities(replica);
            Map<String, Long> found = new TreeMap<>();
            Optional<String> next = Optional.empty();
            do {
                Page<Account> page = join(replica.query(new Accounts(next), LONG));
                page.entries()
                        .forEach(each -> found.put(each.key(), each.entity().balance()));
                next = page.next();
            } while (next.isPresent());
            assertThat(found).isEqualTo(model);
        }
        assertThat(join(replicas.get(1).admin().verify(LONG)).consistent()).isTrue();
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}

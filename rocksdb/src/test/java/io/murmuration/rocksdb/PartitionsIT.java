package io.murmuration.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.murmuration.Murmuration;
import io.murmuration.NotAppliedException;
import io.murmuration.actor.metrics.NodeMetrics;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Index;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Query;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A partitioned service on disk, and nodes with another rule. */
@Tag("slow")
@Tag("parallel")
final class PartitionsIT {
    private static final Duration LONG = Duration.ofMinutes(2);
    private static final int SHARDS = 3;
    private static final Index<Note, String> TEXT =
            Index.of("text", Note.class, Note::text).perPartition();

    record Note(String text) {}

    record Write(String key, String text) implements Command<Void> {}

    record Read(String key) implements Query<String> {}

    record Browse(String prefix) implements Query<Integer> {}

    record Search(String tenant, String text) implements Query<Integer> {}

    private final LocalCluster cluster;

    PartitionsIT(@TempDir Path folder) {
        cluster = new LocalCluster(folder, 4);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static ShardedGroup<?> notes(String separator, int replicas) {
        var notes = Entities.startingFrom(new Note(""), Write.class, Write::key)
                .on(Write.class, (note, write, meta) -> Applied.of(new Note(write.text())))
                .answering(Read.class, Read::key, (note, read) -> note.text())
                .paging(
                        Browse.class,
                        browse -> KeyRange.withPrefix(browse.prefix()),
                        (page, browse) -> page.entries().size())
                .pagingRows(
                        Search.class,
                        search -> TEXT.is(search.text()).in(search.tenant()),
                        (page, search) -> page.entries().size());
        if (!separator.isEmpty()) {
            notes.partitionedAt(separator.charAt(0)).index(TEXT);
        }
        return ShardedGroup.of("notes", notes.build(), new ShardSettings(SHARDS, replicas));
    }

    private ShardedService host(int n, String separator) {
        return cluster.start(n, "disk", "--members", "n1,n2,n3").start(notes(separator, 3));
    }

    private ShardedService start(int n, String separator) {
        ShardedGroup<?> service = notes(separator, 1);
        if (cluster.node(n) != null) {
            cluster.stop(n);
        }
        MurmurationNode node = cluster.start(n, "disk", "--members", "n1");
        return n == 1 ? node.start(service) : node.client(service);
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    private void awaitWaitersOfTheClient(int count) {
        await().atMost(LONG)
                .until(() -> NodeMetrics.of(cluster.node(2).system()).waiters().get() == count);
    }

    @Test
    void aRangeOfOnePartitionNeedsOneShard() {
        start(1, "/");
        ShardedService client = start(2, "/");
        for (String key : List.of("acme", "acme/a", "acme/b", "acme2/a", "acme-2/a")) {
            join(client.ask(new Write(key, "x"), LONG));
        }
        await().atMost(LONG).ignoreExceptions().until(() -> join(client.query(new Search("acme", "x"), LONG)) == 3);
        var unconfined = client.await(new Browse("acme"), count -> count == 6, LONG);
        awaitWaitersOfTheClient(SHARDS);
        join(client.ask(new Write("acme3", "x"), LONG));
        join(unconfined);
        awaitWaitersOfTheClient(0);

        IntStream.range(0, SHARDS)
                .filter(shard -> shard != client.definition().shardOf("acme"))
                .mapToObj(client.definition()::groupName)
                .forEach(group ->
                        join(Murmuration.get(cluster.node(1).system()).host().removeReplica(group, true)));
        assertThat(join(client.query(new Browse("acme/"), LONG))).isEqualTo(2);
        var keys = client.await(new Browse("acme/"), count -> count == 3, LONG);
        var rows = client.await(new Search("acme", "x"), count -> count == 4, LONG);
        awaitWaitersOfTheClient(2);
        join(client.ask(new Write("acme/c", "x"), LONG));
        assertThat(List.of(join(keys), join(rows))).containsExactly(3, 4);
    }

    @Test
    void aClientOrDeploymentWithAnotherRuleIsRefusedAndChangesNothing() {
        join(start(1, "/").ask(new Write("acme/a", "kept"), LONG));
        assertRefused(start(2, ""), "no partitions");
        cluster.stop(2);
        assertRefused(start(1, ":"), "partitions at ':'");
        assertRefused(start(1, ""), "no partitions");
        ShardedService restored = start(1, "/");
        assertThat(join(restored.query(new Read("acme/a"), LONG))).isEqualTo("kept");
        assertThat(join(restored.query(new Browse(""), LONG))).isEqualTo(1);
    }

    @Test
    void noDeploymentThatAddsARuleStartsAShard() {
        List<ShardedService> plain = hostOnAll("");
        plain.forEach(service -> join(service.ready()));
        join(plain.get(0).ask(new Write("acme/a", "kept"), LONG));
        assertStartsNoShard(host(4, "/"));
        cluster.stop(4);
        for (int n = 3; n >= 1; n--) {
            cluster.stop(n);
            assertStartsNoShard(host(n, "/"));
        }
        cluster.close();
        hostOnAll("/").forEach(PartitionsIT::assertStartsNoShard);
        cluster.close();
        assertThat(join(hostOnAll("").get(0).query(new Read("acme/a"), LONG))).isEqualTo("kept");
    }

    private List<ShardedService> hostOnAll(String separator) {
        return List.of(host(1, separator), host(2, separator), host(3, separator));
    }

    private static void assertStartsNoShard(ShardedService service) {
        var write = service.ask(new Write("acme/a", "lost"), LONG);
        assertThatThrownBy(() -> join(service.ready())).hasMessageContaining("created with no partitions");
        assertThatThrownBy(() -> join(write)).hasCauseInstanceOf(NotAppliedException.class);
        assertThat(service.admin().local().groups()).isSubsetOf("notes-placement");
    }

    /** The first requests do not wait for the placement map. */
    private static void assertRefused(ShardedService service, String rule) {
        var write = service.ask(new Write("acme/a", "lost"), LONG);
        var read = service.query(new Read("acme/a"), LONG);
        assertThatThrownBy(() -> join(service.ready()))
                .hasMessageContainingAll(
                        rule + " on this node", "created with partitions at '/'", "restore --shards 3");
        assertThatThrownBy(() -> join(write))
                .hasCauseInstanceOf(NotAppliedException.class)
                .hasMessageContaining(rule);
        assertThatThrownBy(() -> join(read))
                .hasCauseInstanceOf(NotAppliedException.class)
                .hasMessageContaining(rule);
    }
}

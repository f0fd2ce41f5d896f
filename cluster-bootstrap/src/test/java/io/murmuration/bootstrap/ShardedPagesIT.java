package io.murmuration.bootstrap;

import static io.murmuration.bootstrap.LocalNodes.LONG;
import static io.murmuration.bootstrap.LocalNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.Murmuration;
import io.murmuration.NotAppliedException;
import io.murmuration.Versioned;
import io.murmuration.actor.metrics.NodeMetrics;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Page;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import io.murmuration.testkit.StateMachineTestKit;
import io.murmuration.testkit.jvm.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** A host, a client and the test kit of a sharded service return the pages that one group returns. */
@Tag("extended")
@Tag("parallel")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ShardedPagesIT {
    record Note(String text) {}

    /** Deletes the note if it has no characters. */
    record Write(String key, int chars) implements Command<Void> {}

    record Browse(String prefix, Optional<String> next, int limit) implements Query<Listing> {}

    record Listing(List<String> notes, Optional<String> next) {}

    record Between(String from, String until) implements Query<Page<Note>> {}

    private static final AtomicInteger ANSWERS = new AtomicInteger();
    private static final StateMachine<Entities<Note>> MACHINE = Entities.startingFrom(
                    new Note(""), Write.class, Write::key)
            .on(
                    Write.class,
                    (note, write, meta) -> write.chars() == 0
                            ? Applied.of(note).delete()
                            : Applied.of(new Note("x".repeat(write.chars()))))
            .paging(
                    Browse.class,
                    browse -> KeyRange.withPrefix(browse.prefix())
                            .continuingAt(browse.next())
                            .limitedTo(browse.limit()),
                    ShardedPagesIT::list)
            .paging(Between.class, between -> KeyRange.between(between.from(), between.until()), (page, query) -> page)
            .build();

    /** More shards than one read asks at a time. */
    private static final ShardedGroup<Entities<Note>> SERVICE = ShardedGroup.of(
                    "notes", MACHINE, ShardSettings.ofShards(18).withReplicationFactor(1))
            .routing(Browse.class, Browse::prefix);

    private static final List<MurmurationNode> NODES = new ArrayList<>();
    private static GroupClient group;
    private static ShardedService host;
    private static ShardedService client;

    private static Listing list(Page<Note> page, Browse browse) {
        ANSWERS.incrementAndGet();
        if (browse.prefix().equals("throw")) {
            throw new IllegalStateException("a planted bug");
        }
        return new Listing(
                page.entries().stream()
                        .map(entry -> entry.key() + "=" + entry.entity().text().length())
                        .toList(),
                page.next());
    }

    @BeforeAll
    static void start(@TempDir Path directory) {
        List<Integer> ports = FreePorts.take(2);
        for (String name : List.of("n1", "n2")) {
            NODES.add(new NodeOptions(name, "n1", directory.resolve(name))
                    .addresses(ports)
                    .withoutManagement()
                    .with("-Dmurmuration.ask-timeout=40s")
                    .start());
        }
        group = NODES.get(0).start(Group.of("unsharded", MACHINE));
        host = NODES.get(0).start(SERVICE);
        client = NODES.get(1).client(SERVICE);
        result(client.ready());
    }

    @AfterAll
    static void stop() {
        NODES.stream().map(MurmurationNode::stop).toList().forEach(LocalNodes::result);
    }

    @Test
    void pagesEndAtTheSameKeysByCountAndBySize() {
        List<Write> writes = new ArrayList<>();
        // UTF-16 orders the last two the other way round.
        for (String letter : List.of("a", "\uff21", "\ud83d\udc5b")) {
            IntStream.range(0, 7).forEach(number -> writes.add(new Write("p/" + letter + number, 1 + number)));
        }
        List<Integer> sizes = List.of(40_000, 1, 40_000, 1, 300_000, 1, 66_000, 30_000, 30_000, 30_000);
        for (int at = 0; at < sizes.size(); at++) {
            // The first shard ends its own pages early.
            writes.add(new Write(keyIn(at % 2, "p/big" + at), sizes.get(at)));
        }
        writes.forEach(ShardedPagesIT::write);
        write(new Write("p0", 1));
        var kit = StateMachineTestKit.of(SERVICE).given(writes.toArray(Write[]::new));

        for (int limit : List.of(4, 1_000)) {
            int listed = 0;
            Optional<String> next = Optional.empty();
            do {
                Browse browse = new Browse("p/", next, limit);
                Listing expected = result(group.query(browse));
                ANSWERS.set(0);
                assertThat(result(host.query(browse))).isEqualTo(expected);
                assertThat(result(client.query(browse))).isEqualTo(expected);
                assertThat(ANSWERS).hasValue(2);
                assertThat(kit.answer(browse)).isEqualTo(expected);
                listed += expected.notes().size();
                next = expected.next();
            } while (next.isPresent());
            assertThat(listed).isEqualTo(writes.size());
        }
        for (Between range : List.of(new Between("p/\uff212", "p/\ud83d\udc5b3"), new Between("z", "a"))) {
            assertThat(result(client.query(range)))
                    .isEqualTo(result(group.query(range)))
                    .isEqualTo(kit.answer(range));
        }
        assertThat(result(client.queryAll(first("p/a"))).perShard())
                .hasSize(18)
                .flatMap(Listing::notes)
                .hasSize(7);
    }

    @Test
    void aWaitSeesEachChangeOnAnyShardAndLeavesNoWaiter() {
        Browse browse = first("w/");
        String large = keyIn(17, "w/a");
        String small = keyIn(3, "w/b");
        String version = result(host.awaitChange(browse, null, LONG)).version();
        for (Write write : List.of(
                new Write(small, 1), new Write(large, 200_000), new Write(large, 200_001), new Write(small, 0))) {
            CompletableFuture<Versioned<Listing>> local = host.awaitChange(browse, version, LONG);
            CompletableFuture<Versioned<Listing>> remote = client.awaitChange(browse, version, LONG);
            await().atMost(LONG).until(() -> waitersOfTheClient() >= 18);
            write(write);
            assertThat(result(remote))
                    .isEqualTo(result(local))
                    .isEqualTo(result(group.awaitChange(browse, version, LONG)));
            version = result(remote).version();
        }

        CompletableFuture<Listing> cancelled = client.await(browse, listing -> false, Duration.ofDays(1));
        await().atMost(LONG).until(() -> waitersOfTheClient() >= 18);
        cancelled.cancel(false);
        await().atMost(LONG).until(() -> waitersOfTheClient() == 0);
        // On a slow machine, the first read may not fit into the timeout.
        await().atMost(LONG)
                .untilAsserted(() -> assertFails(
                        host.await(browse, listing -> false, Duration.ofMillis(300)),
                        TimeoutException.class,
                        "Browse"));
    }

    @Test
    void anExceptionOfTheApplicationFailsOnlyItsCall() {
        assertFails(client.query(first("throw")), NotAppliedException.QueryFailed.class, "a planted bug");
        assertFails(
                host.query(new Browse("", Optional.empty(), 0)), NotAppliedException.QueryFailed.class, "at least 1");
        assertFails(
                host.await(first("none"), listing -> listing.notes().get(0).isEmpty(), LONG),
                IndexOutOfBoundsException.class,
                "0");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aMissingShardFailsThePage() {
        result(Murmuration.get(NODES.get(0).system()).host().removeReplica(SERVICE.groupName(17), true));

        await().atMost(LONG)
                .untilAsserted(() -> assertFails(
                        client.query(first(""), Duration.ofMillis(500)),
                        NotAppliedException.class,
                        SERVICE.groupName(17)));
    }

    private static void assertFails(CompletionStage<?> stage, Class<?> type, String text) {
        Throwable thrown = result(stage.handle((value, failure) -> failure));
        assertThat(thrown).isInstanceOf(type).hasMessageContaining(text);
    }

    private static int waitersOfTheClient() {
        return NodeMetrics.of(NODES.get(1).system()).waiters().get();
    }

    private static Browse first(String prefix) {
        return new Browse(prefix, Optional.empty(), 10);
    }

    private static String keyIn(int shard, String prefix) {
        return IntStream.range(0, 1_000)
                .mapToObj(number -> prefix + number)
                .filter(key -> SERVICE.shardOf(key) == shard)
                .findFirst()
                .orElseThrow();
    }

    private static void write(Write write) {
        result(group.ask(write));
        result(host.ask(write));
    }
}

package io.murmuration.projection;

import static io.murmuration.projection.Nodes.LONG;
import static io.murmuration.projection.Nodes.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.murmuration.Feed;
import io.murmuration.FeedException;
import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.projection.Orders.OrderEvent;
import io.murmuration.projection.Orders.Place;
import io.murmuration.projection.Orders.Placed;
import io.murmuration.tool.LocalCli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** The streams of a feed on real nodes, for entities and for a mutable plain state. */
@Tag("slow")
@Tag("parallel")
final class FeedIT {
    private final Map<String, Integer> model = new ConcurrentHashMap<>();

    @TempDir
    private Path folder;

    private Nodes nodes;

    @AfterEach
    void stop() {
        nodes.close();
    }

    private <T> List<T> take(int node, Source<T, NotUsed> source, int count) {
        return join(source.take(count).runWith(Sink.seq(), nodes.node(node).system()));
    }

    private static Feed<OrderEvent> feed(GroupClient client) {
        return Feed.of(client, OrderEvent.class);
    }

    private void assertGap(GroupClient client, String offset, FeedException.Reason reason) {
        assertThatThrownBy(() -> take(1, feed(client).events(0, offset), 1))
                .cause()
                .isInstanceOfSatisfying(
                        FeedException.class, gap -> assertThat(gap.reason()).isEqualTo(reason));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void remoteStreamsMissNothingThroughWritesAFailoverAndARefill(boolean entities) {
        nodes = new Nodes(folder, 3);
        Group<?> group = Orders.group(entities, Orders.WEEK, 1 << 30);
        Replica<?> first = nodes.start(1, "disk").start(group);
        Replica<?> second = nodes.start(2, "heap").start(group);
        Replica<?> third = nodes.start(3, "disk").start(group);
        GroupClient remote = Murmuration.get(nodes.start(4, "heap").system()).client(group, List::of);
        Orders.place(remote, 500, model);
        model.put("large", join(remote.ask(new Place("large", 122_000, 900_000), LONG)));
        join(first.admin().transferLeadership("n1", LONG));
        Map<String, Integer> fromState = new ConcurrentHashMap<>();
        CompletableFuture<Done> stream = feed(remote)
                .stateAndEvents(0)
                .runForeach(item -> Orders.count(fromState, item), nodes.node(4).system())
                .toCompletableFuture();
        Orders.place(remote, 2_000, model);
        await().atMost(LONG)
                .failFast(() -> {
                    stream.getNow(null);
                })
                .until(() -> fromState.equals(model));

        nodes.stop(1);
        Orders.place(remote, 500, model);
        join(second.admin().snapshot(LONG));
        join(third.admin().snapshot(LONG));
        Replica<?> refilled = nodes.start(1, "disk").start(group);

        await().atMost(LONG)
                .failFast(() -> {
                    stream.getNow(null);
                })
                .until(() -> fromState.equals(model));
        List<Feed.Event<OrderEvent>> all = take(1, feed(refilled).events(shard -> Feed.START), 3_001);
        Map<String, Integer> fromEvents = new HashMap<>();
        all.forEach(event -> Orders.count(fromEvents, event));
        assertThat(fromEvents).isEqualTo(model);
        assertThat(Set.copyOf(join(refilled.admin().verify(LONG)).hashes().values()))
                .hasSize(1);
        GroupClient typed = Murmuration.get(nodes.start(4, "heap").system()).client("orders", Orders.Change.class);
        assertThat(take(4, feed(typed).events(0, all.get(99).offset()), 2_901)).isEqualTo(all.subList(100, 3_001));
        assertThatThrownBy(() -> feed(typed).stateAndEvents(0)).hasMessageContaining("cannot decode the state");
    }

    @ParameterizedTest
    @CsvSource({"true, disk", "false, disk", "false, heap"})
    void anOffsetSurvivesARestoreExactlyIfItsEventDoes(boolean entities, String storage) throws IOException {
        nodes = new Nodes(folder, 1);
        Group<?> group = Orders.group(entities, Orders.WEEK, 1 << 30);
        Replica<?> old = nodes.start(1, storage).start(group);
        Orders.place(old, 100, model);
        nodes.admin(0, "backup --group orders --out " + folder.resolve("backup"));
        Orders.place(old, 10, model);
        List<Feed.Event<OrderEvent>> before = take(1, feed(old).events(0, Feed.START), 110);
        nodes.close();
        nodes = new Nodes(Files.createDirectory(folder.resolve("restored")), 1);

        LocalCli.exits(
                0, "restore " + folder.resolve("backup") + " --node n1 --members n1 --data-dir " + nodes.directory(1));
        Replica<?> restored = nodes.start(1, storage).start(group);

        assertGap(restored, before.get(100).offset(), FeedException.Reason.LOST);
        Orders.place(restored, 20, model);
        assertGap(restored, before.get(100).offset(), FeedException.Reason.LOST);
        assertThat(take(1, feed(restored).events(0, before.get(89).offset()), 30)
                        .subList(0, 10))
                .isEqualTo(before.subList(90, 100));
    }

    @ParameterizedTest
    @ValueSource(strings = {"disk", "heap"})
    void aPlainGroupAdoptsAFeedInARollingUpgrade(String storage) {
        nodes = new Nodes(folder, 2);
        Group<?> without = Group.of("orders", Orders.plain().covering(Place.class));
        Group<?> with = Orders.group(false, Orders.WEEK, 1 << 30);
        nodes.start(2, storage).start(without);
        for (Group<?> release : List.of(without, with, without)) {
            Replica<?> replica = nodes.start(1, storage).start(release);
            Orders.place(replica, 50, model);
            join(replica.admin().snapshot(LONG));
        }
        nodes.start(2, storage).start(with);
        Replica<?> upgraded = nodes.start(1, storage).start(with);
        await().atMost(LONG).until(() -> join(upgraded.status()).machineVersion() == 1);
        Orders.place(upgraded, 1, model);
        join(upgraded.admin().snapshot(LONG));

        Replica<?> restarted = nodes.start(1, storage).start(with);

        assertThat(take(1, feed(restarted).events(0, Feed.START), 1).get(0).value())
                .isEqualTo(new Placed(4, ""));
    }

    @Test
    void aRemoteClientReadsALargeEventOfAMigration() {
        nodes = new Nodes(folder, 1);
        Group<?> group = Group.of(
                "orders",
                Orders.plain()
                        .version(1, (from, to) -> new Place("c", 3_000_000, 0))
                        .publishing(OrderEvent.class, Orders.WEEK, 1 << 30)
                        .covering(Place.class));
        Replica<?> old =
                nodes.start(1, "disk").start(Group.of("orders", Orders.plain().covering(Place.class)));
        await().atMost(LONG).until(() -> join(old.status()).featureLevel() >= 6);
        Replica<?> upgraded = nodes.start(1, "disk").start(group);
        await().atMost(LONG).until(() -> join(upgraded.status()).machineVersion() == 1);
        GroupClient remote = Murmuration.get(nodes.start(2, "heap").system()).client(group, List::of);
        join(remote.ask(new Place("c", 5, 0), LONG));

        assertThat(take(2, feed(remote).events(0, Feed.START), 2))
                .map(event -> ((Placed) event.value()).text().length())
                .containsExactly(3_000_000, 5);
    }

    @Test
    void anIdleGroupDropsOldEventsAndRefusesLargeOnes() {
        nodes = new Nodes(folder, 1);
        Replica<?> replica = nodes.start(1, "disk").start(Orders.group(false, Duration.ofSeconds(2), 1 << 30));
        Orders.place(replica, 5_000, model);

        assertThatThrownBy(() -> join(replica.ask(new Place("c0", 140_000, 0))))
                .hasMessageContaining("the limit is 122,880");
        await().atMost(LONG).until(() -> join(replica.explain()).summary().contains("holds 0 events"));
        assertGap(replica, Feed.START, FeedException.Reason.TRIMMED);
        assertThat(join(replica.ask(new Place("c0", 0, 0)))).isEqualTo(101);
    }

    @Test
    void theHeapCapsTheFeedAndRefusesNoCommand() {
        nodes = new Nodes(folder, 1);
        Replica<?> replica = nodes.start(1, "heap", "-Dmurmuration.memory-max=32MiB")
                .start(Orders.group(true, Orders.WEEK, 1 << 30));

        IntStream.range(0, 3_000)
                .mapToObj(order -> replica.ask(new Place("c" + order, 100_000, 0), LONG))
                .toList()
                .forEach(Nodes::join);

        assertThat(join(replica.explain()).summary()).contains("The heap limits the feed");
        assertGap(replica, Feed.START, FeedException.Reason.TRIMMED);
    }

    @Test
    void aNodeWarnsOfTheHeapsLimitBeforeAnyEvent() {
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        root.addAppender(log);
        try {
            nodes = new Nodes(folder, 1);
            nodes.start(1, "heap");
            List<Replica<?>> replicas = Stream.of("a", "b", "c")
                    .<Replica<?>>map(name -> nodes.node(1).start(Group.of(name, Orders.entities(Orders.WEEK, 1 << 30))))
                    .toList();
            replicas.forEach(each -> join(each.ready()));

            await().atMost(LONG).untilAsserted(() -> {
                String limit =
                        join(replicas.get(0).explain()).summary().replaceAll(".*(limits the feed to \\S+).*", "$1");
                assertThat(log.list)
                        .map(ILoggingEvent::getFormattedMessage)
                        .filteredOn(line -> line.contains(limit))
                        .singleElement()
                        .asString()
                        .contains("will drop", "murmuration-rocksdb", "entities.storage = disk");
            });
        } finally {
            root.detachAppender(log);
        }
    }

    record Renamed(int number, String text) {}

    @Test
    void aRenamedEventNeedsItsAlias() {
        nodes = new Nodes(folder, 1);
        Replica<?> old = nodes.start(1, "disk").start(Orders.group(false, Orders.WEEK, 1 << 30));
        Orders.place(old, 1, model);
        join(old.admin().snapshot(LONG));
        Group<?> next = Group.of(
                "orders",
                Orders.plain()
                        .version(1)
                        .publishing(Renamed.class, Orders.WEEK, 1 << 30)
                        .covering(Place.class));

        Feed<Renamed> unreadable = Feed.of(nodes.start(1, "disk").start(next), Renamed.class);
        assertThatThrownBy(() -> take(1, unreadable.events(0, Feed.START), 1))
                .hasMessageContainingAll("The event 1-", "alias");

        String alias = "-Dpekko.serialization.jackson.murmuration-cbor.aliases={\"%s\"=\"%s\"}"
                .formatted(Renamed.class.getName(), Placed.class.getName());
        Feed<Renamed> aliased = Feed.of(nodes.start(1, "disk", alias).start(next), Renamed.class);
        assertThat(take(1, aliased.events(0, Feed.START), 1).get(0).value()).isEqualTo(new Renamed(1, ""));
    }
}

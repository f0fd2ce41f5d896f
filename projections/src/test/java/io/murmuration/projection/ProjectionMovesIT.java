package io.murmuration.projection;

import static io.murmuration.projection.Nodes.LONG;
import static io.murmuration.projection.Nodes.join;
import static io.murmuration.projection.ProjectionContract.awaitStatus;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.murmuration.Feed;
import io.murmuration.FeedException;
import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.actor.feed.ClientFeed;
import io.murmuration.actor.feed.Target;
import io.murmuration.actor.gateway.GatewayReplica;
import io.murmuration.core.apply.feed.FeedOffset;
import io.murmuration.http.HttpApi;
import io.murmuration.http.HttpServer;
import io.murmuration.projection.Orders.OrderEvent;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.tool.LocalCli;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows the printed advice after restores and imports, with real nodes and the command-line tool. */
@Tag("slow")
final class ProjectionMovesIT {
    private static final String DEFINITION = " --definition " + ProjectionMovesIT.class.getName() + ".group";

    private final Items target = new Items();

    @AutoClose
    private Nodes nodes;

    @TempDir
    Path directory;

    private static final class Items implements Target<OrderEvent> {
        final List<Feed.Item<OrderEvent>> all = new CopyOnWriteArrayList<>();
        private String position = "";

        @Override
        public synchronized String open() {
            return position;
        }

        @Override
        public synchronized void write(String from, String to, boolean resets, List<Feed.Item<OrderEvent>> items) {
            assertThat(from).isEqualTo(position);
            position = to;
            if (resets) {
                all.clear();
            }
            items.stream().filter(item -> !(item instanceof Feed.StateEnd<?>)).forEach(all::add);
        }
    }

    static Group<?> group() {
        return Orders.group(true, Orders.WEEK, 16 << 10);
    }

    private Projection project(GroupClient orders, FeedOffset start) {
        return new Projection("report", ClientFeed.of(orders, OrderEvent.class), start, true, shard -> target);
    }

    private String restoring(String backup) throws IOException {
        if (nodes != null) {
            nodes.close();
        }
        nodes = new Nodes(Files.createTempDirectory(directory, "move"), 1);
        return "restore " + directory.resolve(backup) + " --node n1 --members n1 --data-dir " + nodes.directory(1);
    }

    private Replica<?> restore(String backup) throws IOException {
        LocalCli.exits(0, restoring(backup));
        return nodes.start(1, "disk").start(group());
    }

    private Replica<?> importCustomers(String name, String lines) throws IOException {
        Path file = Files.writeString(directory.resolve(name + ".csv"), "key,orders,padding\n" + lines);
        LocalCli.exits(0, "import " + file + " --out " + directory.resolve(name) + DEFINITION);
        return restore(name);
    }

    private void follow(Projection projection, String action) throws IOException {
        awaitStatus(projection, all -> all.allMatch(shard -> shard.failure().contains("is not in the history")));
        Matcher advice = Pattern.compile("\"murmuration (projections " + action + " [^\"]+)\"")
                .matcher(nodes.admin(1, "projections"));
        assertThat(advice.find()).isTrue();
        nodes.admin(0, advice.group(1));
    }

    private void assertCurrent(Projection projection, int items) {
        awaitStatus(projection, all -> all.allMatch(Projection.ShardStatus::isCurrent));
        assertThat(target.all).hasSize(items).doesNotHaveDuplicates();
    }

    private static void place(GroupClient orders, int count) {
        Orders.place(orders, count, new HashMap<>());
    }

    @Test
    void aHistoryIsResumedAfterARestoreAndHoldsUpAResharding() throws IOException {
        Replica<?> orders = importCustomers("first", "ann,1,x\n");
        Projection projection = project(orders, FeedOffset.OLDEST);
        place(orders, 10);
        assertCurrent(projection, 10);
        nodes.admin(0, "backup --group orders --out " + directory.resolve("backup"));
        place(orders, 2);
        assertCurrent(projection, 12);

        orders = restore("backup");
        place(orders, 5);
        nodes.admin(0, "backup --group orders --out " + directory.resolve("lagging"));
        projection = project(nodes.start(1, "disk").start(group()), FeedOffset.OLDEST);
        follow(projection, "resume");
        assertCurrent(projection, 17);

        assertThat(LocalCli.exits(2, restoring("lagging") + " --shards 2" + DEFINITION))
                .contains("report has not had all events");
    }

    @Test
    void aRehearsalWithoutEventsIsReplacedOnlyOnRequest() throws IOException {
        assertCurrent(project(importCustomers("rehearsal", "ann,1,x\n"), null), 1);
        String rehearsed = target.open();

        Projection projection = project(importCustomers("real", "ann,2,x\nbob,1,x\n"), null);
        awaitStatus(projection, all -> all.noneMatch(shard -> shard.failure().isEmpty()));
        assertThat(nodes.admin(1, "projections resume report --confirm orders")).contains("may miss events");
        follow(projection, "resume");
        assertCurrent(projection, 1);
        assertThat(target.open()).doesNotStartWith(rehearsed);
        join(projection.rebuild());
        assertCurrent(projection, 2);
    }

    @Test
    void anIdleProjectionLetsItsGroupBecomeQuiescentAndFailsOver() {
        nodes = new Nodes(directory, 3);
        List<? extends Replica<?>> replicas = IntStream.rangeClosed(1, 3)
                .mapToObj(n -> nodes.start(n, "heap").start(group()))
                .toList();
        List<Projection> started =
                replicas.stream().map(each -> project(each, FeedOffset.START)).toList();
        place(replicas.get(0), 1);
        assertCurrent(started.get(0), 1);

        await().atMost(LONG)
                .during(Duration.ofMillis(1_500))
                .until(() -> join(((GatewayReplica<?>) replicas.get(0)).view()).quiescent());

        int owner = Integer.parseInt(join(started.get(0).status()).get(0).node().substring(1));
        nodes.stop(owner);
        place(replicas.get(owner % 3), 1);
        assertCurrent(started.get(owner % 3), 2);
    }

    private <T> T firstOf(Source<T, ?> items) {
        return join(items.runWith(Sink.head(), nodes.node(1).system()));
    }

    @Test
    void anImportRefusesTheOffsetOfABootstrappedFeedWithoutEvents() throws IOException {
        nodes = new Nodes(directory, 1);
        Replica<?> fresh = nodes.start(1, "heap").start(group());
        Feed<OrderEvent> before = Feed.of(fresh, OrderEvent.class);
        String held = ((Feed.StateEnd<?>) firstOf(before.stateAndEvents(0))).offset();
        place(fresh, 1);
        assertThat(firstOf(before.events(0, held)).key()).isEqualTo("c0");

        Replica<?> imported = importCustomers("real", "ann,1,x\n");
        place(imported, 1);
        Feed<OrderEvent> after = Feed.of(imported, OrderEvent.class);
        assertThat(firstOf(after.events(0, Feed.START)).key()).isEqualTo("c0");
        assertThatThrownBy(() -> firstOf(after.events(0, held)))
                .cause()
                .isInstanceOfSatisfying(
                        FeedException.class, lost -> assertThat(lost.reason()).isEqualTo(FeedException.Reason.LOST));
        try (HttpServer server = HttpApi.of(nodes.node(1).system(), imported)
                .feed("events", OrderEvent.class)
                .bind()) {
            for (String offset : List.of(held, Feed.START)) {
                var call = (HttpURLConnection)
                        server.uri().resolve("/events?after=" + offset).toURL().openConnection();
                assertThat(call.getResponseCode()).isEqualTo(offset.equals(held) ? 410 : 200);
                call.disconnect();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRemoteClientStoresTheNumberOfShardsWithItsPosition(boolean sharded) {
        nodes = new Nodes(directory, 1);
        var service = ShardedGroup.of(
                "orders",
                Orders.entities(Orders.WEEK, 16 << 10),
                ShardSettings.ofShards(1).withReplicationFactor(1));
        var member = nodes.start(1, "heap");
        place(sharded ? member.start(service) : member.start(group()), 1);
        var client = nodes.start(2, "heap");
        GroupClient remote = sharded
                ? client.client(service)
                : Murmuration.get(client.system()).client(group(), List::of);

        assertCurrent(project(remote, FeedOffset.START), 1);

        assertThat(target.open()).matches("0 1-[0-9a-f]{16} 1");
    }
}

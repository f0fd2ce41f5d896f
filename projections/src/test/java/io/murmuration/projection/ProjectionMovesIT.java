package io.murmuration.projection;

import static io.murmuration.projection.Nodes.LONG;
import static io.murmuration.projection.Nodes.join;
import static io.murmuration.projection.ProjectionContract.awaitStatus;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Feed;
import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.actor.feed.ClientFeed;
import io.murmuration.actor.feed.Target;
import io.murmuration.actor.gateway.GatewayReplica;
import io.murmuration.core.apply.feed.FeedOffset;
import io.murmuration.projection.Orders.OrderEvent;
import io.murmuration.tool.LocalCli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the printed advice after restores and imports, with real nodes and the command-line tool. */
@Tag("slow")
final class ProjectionMovesIT {
    private static final String DEFINITION = " --definition " + ProjectionMovesIT.class.getName() + ".group";

    private final Items target = new Items();

    @AutoClose
    private Nodes nodes;

    @TempDir
    Path folder;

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

    private Projection project(Replica<?> orders, FeedOffset start) {
        return new Projection("report", ClientFeed.of(orders, OrderEvent.class), start, true, shard -> target);
    }

    private String restoring(String backup) throws IOException {
        if (nodes != null) {
            nodes.close();
        }
        nodes = new Nodes(Files.createTempDirectory(folder, "move"), 1);
        return "restore " + folder.resolve(backup) + " --node n1 --members n1 --data-dir " + nodes.directory(1);
    }

    private Replica<?> restore(String backup) throws IOException {
        LocalCli.exits(0, restoring(backup));
        return nodes.start(1, "disk").start(group());
    }

    private Replica<?> importCustomers(String name, String lines) throws IOException {
        Path file = Files.writeString(folder.resolve(name + ".csv"), "key,orders,padding\n" + lines);
        LocalCli.exits(0, "import " + file + " --out " + folder.resolve(name) + DEFINITION);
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

    private static void place(Replica<?> orders, int count) {
        Orders.place(orders, count, new HashMap<>());
    }

    @Test
    void aHistoryIsResumedAfterARestoreAndHoldsUpAResharding() throws IOException {
        Replica<?> orders = importCustomers("first", "ann,1,x\n");
        Projection projection = project(orders, FeedOffset.OLDEST);
        place(orders, 10);
        assertCurrent(projection, 10);
        nodes.admin(0, "backup --group orders --out " + folder.resolve("backup"));
        place(orders, 2);
        assertCurrent(projection, 12);

        orders = restore("backup");
        place(orders, 5);
        nodes.admin(0, "backup --group orders --out " + folder.resolve("lagging"));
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
        nodes = new Nodes(folder, 3);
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
}

package io.murmuration.projection;

import static io.murmuration.projection.Nodes.LONG;
import static io.murmuration.projection.Nodes.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.Feed;
import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.actor.feed.ClientFeed;
import io.murmuration.actor.feed.Target;
import io.murmuration.core.apply.feed.FeedOffset;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import io.murmuration.sharding.Sharding;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An operator holds, reviews, discards and releases the work of a sharded service. */
@Timeout(300)
@Tag("slow")
@Tag("parallel")
final class HoldIT {
    sealed interface Change {
        String key();
    }

    /** Schedules a timer, emits a mail and publishes an event, all under one name. */
    record Order(String key, String name) implements Change, Command<Void> {}

    record Send(String key, String to) implements Change, Command<Void> {}

    record Note(String key, String text) implements Change, Command<Void> {}

    record Show(String key) implements Query<String> {}

    record Mail(String name) {}

    record Ordered(String name) {}

    private final List<String> mailed = new CopyOnWriteArrayList<>();
    private final List<Events> targets = List.of(new Events(), new Events());
    private final CompletableFuture<Void> slowMail = new CompletableFuture<>();
    private ShardedGroup<Entities<String>> definition = definition(1);

    private ShardedGroup<Entities<String>> definition(int replicas) {
        return ShardedGroup.of(
                        "shop",
                        Entities.startingFrom("", Change.class, Change::key)
                                .on(
                                        Order.class,
                                        (notes, order, meta) -> Applied.of(notes)
                                                .schedule(
                                                        order.name(),
                                                        Duration.ZERO,
                                                        new Note(order.key(), order.name()))
                                                .emit("mail", new Mail(order.name()))
                                                .publish(new Ordered(order.name())))
                                .on(
                                        Send.class,
                                        (notes, send, meta) ->
                                                Applied.of(notes).emit("send", new Note(send.to(), "sent")))
                                .on(Note.class, (notes, note, meta) -> Applied.of(notes + note.text() + ";"))
                                .emitting(Mail.class)
                                .emitting(Note.class)
                                .publishing(Ordered.class, Orders.WEEK, 1 << 20)
                                .answering(Show.class, Show::key, (notes, show) -> notes)
                                .build(),
                        ShardSettings.ofShards(2).withReplicationFactor(replicas))
                .handling(Mail.class, (mail, delivery) -> {
                    mailed.add(mail.name() + " " + delivery.id());
                    return mail.name().equals("slow") ? slowMail : CompletableFuture.completedFuture(null);
                });
    }

    @AutoClose
    private Nodes nodes;

    private ShardedService shop;

    private static final class Events implements Target<Ordered> {
        final List<String> names = new CopyOnWriteArrayList<>();
        final AtomicInteger calls = new AtomicInteger();
        final AtomicInteger resets = new AtomicInteger();
        private String position = "";

        @Override
        public synchronized String open() {
            calls.incrementAndGet();
            return position;
        }

        @Override
        public synchronized void write(String from, String to, boolean reset, List<Feed.Item<Ordered>> items) {
            calls.incrementAndGet();
            position = to;
            if (reset) {
                resets.incrementAndGet();
                names.clear();
            }
            items.forEach(item -> names.add(((Feed.Event<Ordered>) item).value().name()));
        }
    }

    private Projection start(String... options) {
        shop = member(1, options);
        join(shop.ready());
        return project(shop);
    }

    private ShardedService member(int number, String... options) {
        return Sharding.get(nodes.start(number, "disk", options).system()).start(definition);
    }

    private Projection project(ShardedService service) {
        return new Projection("report", ClientFeed.of(service, Ordered.class), FeedOffset.START, true, targets::get);
    }

    private void awaitNotes(String key, String expected) {
        join(shop.await(new Show(key), expected::equals, LONG));
    }

    private List<String> keysIn(int shard) {
        return IntStream.range(0, 20)
                .mapToObj(n -> "k" + n)
                .filter(key -> definition.shardOf(key) == shard)
                .toList();
    }

    private List<String> ids(String command) throws IOException {
        return new ObjectMapper().readTree(nodes.admin(0, command + " --json")).findValuesAsText("id");
    }

    @Test
    void aStoredHoldWaitsForRunningWorkAndLastsUntilItsRelease(@TempDir Path folder) throws IOException {
        nodes = new Nodes(folder, 3);
        definition = definition(3);
        shop = member(1);
        member(2);
        member(3);
        join(shop.ready());
        ShardedService client = Sharding.get(nodes.start(4, "disk").system()).client(definition);
        project(client);
        String ann = keysIn(0).get(0);
        String bob = keysIn(1).get(0);
        join(shop.ask(new Order(ann, "slow"), LONG));
        awaitNotes(ann, "slow;");
        await().atMost(LONG)
                .until(() -> !mailed.isEmpty() && targets.get(0).names.contains("slow"));

        assertThat(nodes.admin(2, "hold")).contains("--confirm shop");
        assertThat(nodes.admin(1, "hold --confirm shop --timeout 5s"))
                .contains(
                        "Shard 0 of shop",
                        "waits for the effect " + mailed.get(0).substring("slow ".length()));
        slowMail.complete(null);
        assertThat(nodes.admin(0, "hold --confirm shop")).contains("holds its timers, effects, projections");
        assertThat(nodes.admin(0, "effects --service shop --json")).doesNotContain("\"id\"");
        int calls = targets.get(0).calls.get() + targets.get(1).calls.get();
        mailed.clear();
        join(shop.ask(new Order(ann, "a"), LONG));
        join(shop.ask(new Order(bob, "b"), LONG));

        nodes.stop(2);
        nodes.stop(3);
        assertThat(nodes.admin(1, "hold --confirm shop --timeout 3s"))
                .contains("Shard 0 of shop has not confirmed", "Shard 1 of shop has not confirmed");
        member(2);
        member(3);
        shop = member(1, "--hold", "projections");
        join(shop.ready());
        await().atMost(LONG)
                .ignoreException(AssertionError.class)
                .until(() ->
                        nodes.admin(0, "timers --service shop").split("waits for the end of the hold", -1).length == 3);
        assertThat(nodes.admin(1, "explain --group " + definition.groupName(0)))
                .contains("murmuration release timers effects projections --confirm");
        assertThat(nodes.admin(0, "effects --service shop"))
                .containsOnlyOnce("This group holds")
                .contains("This shard has a hold too.");
        assertThat(join(shop.query(new Show(bob), LONG))).isEmpty();

        assertThat(nodes.admin(0, "release timers --confirm shop")).contains("still holds its effects, projections");
        awaitNotes(bob, "b;");
        assertThat(mailed).isEmpty();
        assertThat(targets.get(0).calls.get() + targets.get(1).calls.get()).isEqualTo(calls);

        assertThat(nodes.admin(1, "release --confirm shop")).contains("Node n1 still holds projections");
        await().atMost(LONG)
                .until(() -> mailed.size() >= 2
                        && targets.get(0).names.contains("a")
                        && targets.get(1).names.contains("b"));
    }

    @Test
    void aPlainGroupKeepsItsHoldAcrossARestart(@TempDir Path folder) throws IOException {
        Group<String> group = Group.of(
                        "notes",
                        StateMachine.startingFrom("")
                                .on(
                                        Order.class,
                                        (notes, order, meta) -> Applied.of(notes)
                                                .schedule("t", Duration.ZERO, new Note("", order.name()))
                                                .emit("mail", new Mail(order.name())))
                                .on(Note.class, (notes, note, meta) -> Applied.of(notes + note.text()))
                                .emitting(Mail.class)
                                .answering(Show.class, (notes, show) -> notes)
                                .coveringAll(List.of(Order.class, Note.class)))
                .handling(Mail.class, (mail, delivery) -> CompletableFuture.completedFuture(new Note("", " mailed")));
        nodes = new Nodes(folder, 1);
        Replica<String> first = nodes.start(1, "heap").start(group);
        join(first.ready());
        nodes.admin(0, "hold --confirm notes");
        join(first.ask(new Order("", "fired"), LONG));
        join(first.admin().snapshot(LONG));

        Replica<String> second = nodes.start(1, "heap").start(group);
        join(second.ready());
        nodes.admin(0, "hold projections --confirm notes");
        assertThat(join(second.query(new Show(""), LONG))).isEmpty();

        nodes.admin(0, "release timers --group notes --confirm notes");
        join(second.await(new Show(""), "fired"::equals, LONG));
        nodes.admin(0, "release --confirm notes");
        join(second.await(new Show(""), "fired mailed"::equals, LONG));
    }

    @Test
    void workWaitsUntilItIsDiscardedOrReleased(@TempDir Path folder) throws IOException {
        nodes = new Nodes(folder, 1);
        String ann = keysIn(0).get(0);
        String group = " --group " + definition.groupName(0);
        String confirmed = group + " --confirm " + definition.groupName(0);
        Events target = targets.get(0);
        assertThatThrownBy(() -> start("--hold", "timers,efects")).hasMessageContaining("contains \"efects\"");

        // The placement group is not held, or it could not create the shards.
        Projection first = start("--hold", "timers,effects");
        join(shop.ask(new Order(ann, "old"), LONG));
        await().atMost(LONG).until(() -> join(first.status()).stream().allMatch(Projection.ShardStatus::isCurrent));

        start("-Dmurmuration.hold=[timers,effects,projections]");
        int calls = target.calls.get();
        int resets = target.resets.get();
        join(shop.ask(new Order(ann, "new"), LONG));
        for (String to : List.of(keysIn(0).get(1), keysIn(1).get(0))) {
            join(shop.ask(new Send(ann, to), LONG));
            awaitNotes(to, "sent;");
        }
        await().atMost(LONG).until(() -> ids("effects" + group).size() == 2);
        List<String> effects = ids("effects" + group);
        assertThat(ids("timers" + group)).containsExactly(ann + "/old", ann + "/new");
        assertThat(nodes.admin(0, "timers --service shop")).contains("waits for the end of the hold");
        assertThat(nodes.admin(0, "projections")).contains("held");
        assertThat(nodes.admin(1, "explain" + group)).contains("holds timers, effects, projections");
        nodes.get(1, "/ready");
        nodes.admin(0, "status");
        nodes.admin(0, "timers discard " + ann + "/old" + confirmed);
        nodes.admin(0, "effects discard " + effects.get(0) + confirmed);
        nodes.admin(0, "projections rebuild report --confirm shop");
        assertThat(join(shop.query(new Show(ann), LONG))).isEmpty();

        start("-Dmurmuration.hold.0=effects", "-Dmurmuration.hold.1=projections");
        awaitNotes(ann, "new;");
        assertThat(mailed).isEmpty();
        assertThat(target.calls).hasValue(calls);

        start();
        await().atMost(LONG).until(() -> !mailed.isEmpty() && target.names.contains("new"));
        assertThat(mailed).containsExactly("new " + effects.get(1));
        assertThat(target.names).containsExactly("old", "new");
        assertThat(target.resets).hasValue(resets + 1);
    }
}

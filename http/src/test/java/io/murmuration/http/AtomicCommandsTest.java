package io.murmuration.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.Replica;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Changed;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Query;
import io.murmuration.machine.Rows;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.Table;
import io.murmuration.machine.internal.FromCaller;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Test;

/** Commands with calls on a running node. Each test has its own partitions. */
final class AtomicCommandsTest {
    private static final Duration LONG = Duration.ofSeconds(45);

    record Book(String booking, List<String> seats) implements Command<Void> {}

    record Take(String seat, String booking) implements Command<Void> {}

    record Holder(String seat) implements Query<String> {}

    record Holders(String one, String other) implements Query<String> {}

    record Exceed(String key, String limit) implements Command<Void> {}

    record Drain(String key) implements Command<String> {}

    record Endless(String seat) implements Query<String> {}

    record Scan(String key, String partition) implements Query<Integer> {}

    private static final Table<Integer> LINES = Table.of("lines", Integer.class);

    private static final StateMachine<Entities<String>> MACHINE = Entities.startingFrom("", Take.class, Take::seat)
            .partitionedAt('/')
            .calling(Take.class, Holder.class)
            .on(
                    Take.class,
                    (holder, take, meta) -> holder.isEmpty()
                            ? Applied.of(meta.caller().orElse(take.booking()))
                            : Applied.rejected(holder, "It is taken."))
            .answering(Holder.class, Holder::seat, (holder, query) -> holder)
            .answeringRows(
                    Holders.class,
                    Holders::one,
                    (holder, rows, query) -> holder + rows.query(new Holder(query.other())))
            .table(LINES)
            .answeringRows(
                    Scan.class,
                    Scan::key,
                    (holder, rows, scan) -> rows.page(LINES.all().in(scan.partition()))
                            .entries()
                            .size())
            .answeringRows(Endless.class, Endless::seat, (holder, rows, query) -> readTooMuch(rows, query.seat()))
            .kind(
                    "excesses",
                    Entities.startingFrom(0, Exceed.class, Exceed::key)
                            .onRows(Exceed.class, AtomicCommandsTest::exceed))
            .kind(
                    "queues",
                    Entities.startingFrom(0, Drain.class, Drain::key)
                            .onRows(Drain.class, (count, rows, drain, meta) -> {
                                rows.call(new Take(drain.key(), "worker"));
                                return Applied.of(count + 1, "x".repeat(140_000));
                            }))
            .publishing(String.class, Duration.ofDays(1), 1 << 24)
            .kind(
                    "bookings",
                    Entities.startingFrom(0, Book.class, Book::booking)
                            .onRows(Book.class, (count, rows, book, meta) -> {
                                book.seats().forEach(seat -> rows.call(new Take(seat, book.booking())));
                                return Applied.of(count + book.seats().size());
                            }))
            .build();
    private static final Replica<Entities<String>> GROUP = TestNode.NODE.start(Group.of("seats", MACHINE));
    private static final GroupClient SHARDS = TestNode.NODE.start(
            ShardedGroup.of("sharded-seats", MACHINE, ShardSettings.ofShards(2).withReplicationFactor(1)));

    AtomicCommandsTest() {
        join(GROUP.ready());
        join(SHARDS.ready());
    }

    private static String readTooMuch(Rows rows, String seat) {
        IntStream.rangeClosed(0, 10_000).forEach(at -> rows.query(new Holder(seat)));
        return "";
    }

    private static Applied<Integer, Void> exceed(int entity, Rows rows, Exceed exceed, Meta meta) {
        if (exceed.limit().equals("reads")) {
            readTooMuch(rows, exceed.key());
        }
        if (exceed.limit().equals("partition")) {
            return Applied.of(entity).publish("other/A", "event");
        }
        String large = "x".repeat(100_000);
        Applied<Integer, Void> result = Applied.of(entity);
        for (int at = 0; at < 50; at++) {
            rows.call(new Take(exceed.key() + at, exceed.limit().equals("writes") ? large : "small"));
            result = result.publish(large);
        }
        return result;
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    @Test
    void ofTwoRacingBookingsExactlyOneSucceedsAndAWaiterSeesAllOfIt() {
        for (int race = 0; race < 20; race++) {
            String a = race + "/A";
            String b = race + "/B";
            var seen = SHARDS.await(new Holders(a, b), holders -> !holders.isEmpty(), LONG);
            var results = Stream.of(
                            new Book(race + "/1", List.of(a, b)),
                            new Book(race + "/2", race % 2 == 0 ? List.of(a, b) : List.of(b, a)))
                    .parallel()
                    .map(book -> SHARDS.ask(book, LONG)
                            .handle((done, failure) ->
                                    failure == null ? book.booking().repeat(2) : failure.toString()))
                    .toList();

            assertThat(results)
                    .map(AtomicCommandsTest::join)
                    .satisfiesExactlyInAnyOrder(
                            winner -> assertThat(winner).isEqualTo(join(seen)),
                            loser -> assertThat(loser).contains("It is taken."));
        }
    }

    @Test
    void aCalledFoldAndAWatcherSeeTheCaller() {
        long before = join(GROUP.readLocal(Entities::size)).index();
        Book book = new Book("watched/1", List.of("watched/A"));
        join(GROUP.ask("key", new FromCaller<>("ann", book), LONG));

        assertThat(join(GROUP.query(new Holder("watched/A"), LONG))).isEqualTo("ann");
        Changed changed = join(GROUP.watch(before + 1).runWith(Sink.head(), TestNode.NODE.system()));
        assertThat(changed.command()).isEqualTo(book);
        assertThat(changed.meta().caller()).contains("ann");
    }

    @Test
    void aReplyThatIsTooLargeIsABadRequestAndChangesNothing() throws IOException {
        try (HttpServer server = TestNode.empty(SHARDS, "").command(Drain.class).bind()) {
            Wire.Reply reply = Wire.post(server.port(), "/drain", "{\"key\":\"queue/A\"}");

            assertThat(reply.status()).isEqualTo(400);
            assertThat(reply.body()).contains("its reply would exceed 128 KiB");
        }
        assertThat(join(SHARDS.query(new Holder("queue/A"), LONG))).isEmpty();
    }

    @Test
    void anExceededLimitIsABadRequestThatNamesItButNoKey() throws IOException {
        try (HttpServer server = TestNode.empty(SHARDS, "")
                .command(Exceed.class)
                .query(Endless.class)
                .bind()) {
            for (String limit : List.of("reads", "writes", "publishes")) {
                Wire.Reply reply = Wire.post(server.port(), "/exceed", "{\"key\":\"z/A\",\"limit\":\"" + limit + "\"}");
                assertThat(reply.status()).as(limit).isEqualTo(400);
                assertThat(reply.body())
                        .contains(limit, limit.equals("reads") ? "10,000" : "4,194,304")
                        .doesNotContain("z/A");
            }
            Wire.Reply reply = Wire.get(server.port(), "/endless?seat=z/A");
            assertThat(reply.status()).isEqualTo(400);
            assertThat(reply.body()).contains("the query reads more than 10,000 rows");
        }
        assertThat(join(SHARDS.query(new Holder("z/A0"), LONG))).isEmpty();
    }

    @Test
    void aRefusedCallIsABadRequestThatNamesItsCauseButNoKey() throws IOException {
        try (HttpServer server = TestNode.empty(SHARDS, "")
                .command(Book.class)
                .query(Holders.class)
                .bind()) {
            for (Wire.Reply reply : List.of(
                    Wire.post(server.port(), "/book", "{\"booking\":\"x/1\",\"seats\":[\"x/A\",\"y/A\"]}"),
                    Wire.get(server.port(), "/holders?one=x/A&other=y/A"))) {
                assertThat(reply.status()).isEqualTo(400);
                assertThat(reply.body())
                        .contains("its entity is in another partition.")
                        .doesNotContain("y/A");
            }
        }
        assertThat(join(SHARDS.query(new Holder("x/A"), LONG))).isEmpty();
    }

    @Test
    void leavingAPartitionIsABadRequestThatSaysSo() throws IOException {
        try (HttpServer server = TestNode.empty(SHARDS, "")
                .command(Exceed.class)
                .query(Scan.class)
                .bind()) {
            for (Wire.Reply reply : List.of(
                    Wire.post(server.port(), "/exceed", "{\"key\":\"z/A\",\"limit\":\"partition\"}"),
                    Wire.get(server.port(), "/scan?key=z/A&partition=y"),
                    Wire.get(server.port(), "/scan?key=z/A&partition=z/"))) {
                assertThat(reply.status()).isEqualTo(400);
                assertThat(reply.body()).contains(" partition").doesNotContain("/A");
            }
        }
    }
}

package io.murmuration.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.Replica;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What happens to the events of one tenant does not end the stream of another. */
final class NeighborsTest {
    private static final String ANN = "Authorization: Bearer ann";
    private static final String BOB = "Authorization: Bearer bob";
    private static final Set<String> UNREADABLE = ConcurrentHashMap.newKeySet();

    record Post(String key, String text) implements Command<Void> {}

    record Block(String key) implements Query<Boolean> {}

    record Posted(String text) {
        Posted {
            if (UNREADABLE.contains(text)) {
                throw new IllegalArgumentException("This release refuses the text.");
            }
        }
    }

    private final CompletableFuture<Boolean> blocked = new CompletableFuture<>();
    private final CompletableFuture<Boolean> opened = new CompletableFuture<>();

    private StateMachine<Entities<Integer>> machine() {
        return Entities.startingFrom(0, Post.class, Post::key)
                .partitionedAt('/')
                .on(Post.class, (count, post, meta) -> Applied.of(count + 1).publish(new Posted(post.text())))
                .answering(Block.class, Block::key, (count, query) -> blocked.complete(true) && opened.join())
                .publishing(Posted.class, Duration.ofDays(1), 32 << 10)
                .build();
    }

    private Replica<?> start(String name) {
        Replica<?> group = TestNode.NODE.start(Group.of(name, machine()));
        group.ready().toCompletableFuture().join();
        return group;
    }

    private static HttpServer bind(GroupClient client) {
        return TestNode.empty(client, "")
                .feed("posts", Posted.class)
                .bearerTokens(Optional::of)
                .scoping(String::equals)
                .bind();
    }

    private static void post(GroupClient client, String key, String text, int times) {
        for (int posted = 0; posted < times; posted++) {
            client.ask(new Post(key, text)).toCompletableFuture().join();
        }
    }

    private static String idAfterOneEvent(HttpServer server, GroupClient client) throws IOException {
        try (EventReader ann = new EventReader(server, "/posts?partition=ann&after=newest", ANN)) {
            post(client, "ann/first", "", 1);
            ann.keys(1);
            return ann.lastId;
        }
    }

    @Test
    void aTenantResumesAfterAnothersFloodUnlessItsOwnEventWasDropped() throws IOException {
        Replica<?> group = start("flooded-posts");
        try (HttpServer server = bind(group)) {
            String id = idAfterOneEvent(server, group);
            post(group, "bob", "x".repeat(8_000), 10);
            post(group, "ann/second", "", 1);
            try (EventReader ann = new EventReader(server, "/posts?partition=ann&after=" + id, ANN)) {
                assertThat(ann.keys(1)).containsExactly("ann/second");
                assertThat(Wire.get(server.port(), "/posts?partition=bob&after=" + id, BOB)
                                .status())
                        .isEqualTo(410);
            }
            post(group, "bob", "x".repeat(8_000), 10);
            assertThat(Wire.get(server.port(), "/posts?partition=ann&after=" + id, ANN)
                            .status())
                    .isEqualTo(410);
        }
    }

    @Test
    void anUnreadableEventEndsOnlyTheStreamsThatSeeIt() throws IOException {
        Replica<?> group = start("unreadable-posts");
        post(group, "bob/before", "", 1);
        post(group, "bob", "bad", 1);
        post(group, "ann/after", "", 1);
        UNREADABLE.add("bad");
        try (HttpServer server = bind(group);
                EventReader ann = new EventReader(server, "/posts?partition=ann", ANN);
                EventReader bob = new EventReader(server, "/posts?partition=bob", BOB)) {
            assertThat(ann.keys(1)).containsExactly("ann/after");
            assertThat(bob.keys(1)).containsExactly("bob/before");
            assertThat(bob.next("problem").get("status").asInt()).isEqualTo(500);
        }
    }

    @Test
    void aTenantResumesWhileAnotherShardIsSilent() throws IOException {
        ShardedGroup<?> definition = ShardedGroup.of(
                "silent-posts", machine(), ShardSettings.ofShards(2).withReplicationFactor(1));
        ShardedService service = TestNode.NODE.start(definition);
        service.ready().toCompletableFuture().join();
        String elsewhere = IntStream.range(0, 100)
                .mapToObj(number -> "t" + number)
                .filter(key -> definition.shardOf(key) != definition.shardOf("ann"))
                .findFirst()
                .orElseThrow();
        try (HttpServer server = bind(service)) {
            String id = idAfterOneEvent(server, service);
            var _ = service.query(new Block(elsewhere), Gate.LONG);
            await().atMost(Gate.LONG).until(blocked::isDone);
            post(service, "ann/second", "", 1);
            try (EventReader ann = new EventReader(server, "/posts?partition=ann&after=" + id, ANN)) {
                assertThat(ann.keys(1)).containsExactly("ann/second");
            } finally {
                opened.complete(true);
            }
        }
    }
}

package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.LONG;
import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.bootstrap.AliveCheck;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.tool.AdminNodes.Add;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plays the supervisor that restarts a node when its liveness check fails. */
@Tag("slow")
@Tag("parallel")
final class EndlessQueryIT {
    private static final List<String> MEMBERS = List.of("n1", "n2", "n3");

    /** With the election timeout of this test, a query counts as endless after 24 to 48 s. */
    private static final Duration LONGER_THAN_ENDLESS = Duration.ofSeconds(55);

    record Endless() implements Query<Long> {}

    record Sum() implements Query<Long> {}

    private final Map<String, MurmurationNode> running = new TreeMap<>();
    private final Map<String, Replica<Long>> replicas = new TreeMap<>();
    private final Map<String, CompletableFuture<Long>> ends = new ConcurrentHashMap<>();
    private final Set<String> occupied = ConcurrentHashMap.newKeySet();
    private AdminNodes nodes;

    @BeforeEach
    void startAll(@TempDir Path root) throws IOException {
        nodes = new AdminNodes(root, String.join(",", MEMBERS));
        MEMBERS.forEach(this::start);
        replicas.values().forEach(replica -> result(replica.ask(new Add(1), LONG)));
        await().atMost(LONG)
                .until(() -> replicas.values().stream()
                        .allMatch(replica -> result(replica.status()).featureLevel() >= 8));
    }

    @AfterEach
    void stopAll() {
        ends.values().forEach(end -> end.complete(0L));
        nodes.close();
    }

    @Test
    void oneNodeAsksForARestartWhenAllAreOccupiedAndThatEndsTheOutage() {
        occupy(MEMBERS);

        List<String> failing = await().atMost(LONG.multipliedBy(2)).until(this::failing, all -> !all.isEmpty());
        await().during(Duration.ofSeconds(3)).atMost(LONG).until(() -> failing().equals(failing));
        assertThat(failing).hasSize(1);
        String chosen = failing.get(0);
        assertThat(alive(chosen)).failsWithin(LONG).withThrowableThat().withMessageContaining("the group counter");

        CompletableFuture<Long> process = ends.get(chosen);
        nodes.stop(chosen);
        process.complete(0L);
        start(chosen);

        assertThat(result(replicas.get(chosen).ask(new Add(1), LONG))).isEqualTo(4);
        await().atMost(LONG).until(() -> failing().isEmpty());
    }

    @Test
    void noNodeAsksWhileOneMemberServes() {
        String spared = leader().equals("n1") ? "n2" : "n1";
        occupy(MEMBERS.stream().filter(name -> !name.equals(spared)).toList());

        await().during(LONGER_THAN_ENDLESS)
                .atMost(LONG.multipliedBy(2))
                .until(() -> failing().isEmpty());
        assertThat(result(replicas.get(spared).query(new Sum(), LONG))).isEqualTo(3);
        assertThat(result(replicas.get(spared).ask(new Add(1), LONG))).isEqualTo(4);
    }

    /** Local reads occupy the followers, because a member that is warned in time refuses the query. */
    private void occupy(List<String> names) {
        String leader = leader();
        var _ = replicas.get(leader).query(new Endless(), LONG);
        await().atMost(LONG).until(() -> !occupied.isEmpty());
        for (String name : names) {
            if (!occupied.contains(name)) {
                var _ = replicas.get(name).readLocal(_ -> hang(name));
            }
        }
        await().atMost(LONG).until(() -> occupied.containsAll(names));
    }

    private long hang(String name) {
        occupied.add(name);
        return ends.get(name).join();
    }

    private String leader() {
        return await().atMost(LONG)
                .until(() -> result(replicas.get("n1").status()).leader(), Objects::nonNull);
    }

    private void start(String name) {
        ends.put(name, new CompletableFuture<>());
        MurmurationNode node = nodes.start(name, nodes.seedOption(), "-Dmurmuration.election-timeout=100ms");
        running.put(name, node);
        replicas.put(
                name,
                node.start(Group.of(
                        "counter",
                        StateMachine.startingFrom(0L)
                                .on(Add.class, (sum, add, _) -> Applied.of(sum + add.amount(), sum + add.amount()))
                                .answering(Endless.class, (_, _) -> hang(name))
                                .answering(Sum.class, (sum, _) -> sum)
                                .covering(Add.class))));
    }

    private List<String> failing() {
        return MEMBERS.stream()
                .filter(name -> !alive(name).exceptionally(_ -> false).join())
                .toList();
    }

    private CompletableFuture<Boolean> alive(String name) {
        return new AliveCheck(running.get(name).system().classicSystem()).get().toCompletableFuture();
    }
}

package io.murmuration.sharding.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.DeclinedException;
import io.murmuration.Group;
import io.murmuration.GroupAdmin;
import io.murmuration.Murmuration;
import io.murmuration.NotAppliedException;
import io.murmuration.RemoteClient;
import io.murmuration.Replica;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.Placement;
import io.murmuration.sharding.Placement.NodeState;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import io.murmuration.sharding.Sharding;
import io.murmuration.testkit.jvm.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Places a service on real nodes in one JVM, each with the embedded journal. A node ends without leaving the cluster.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("extended")
final class ServiceNodeTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int SHARDS = 4;
    private static final ShardedGroup<Long> COUNTERS = counters(SHARDS, 3);

    record Add(String key) implements Command<Long> {}

    record AddAll(String key, List<Long> amounts) implements Command<Long> {}

    private final List<Integer> ports = FreePorts.take(4);
    private final Map<Integer, ActorSystem<?>> systems = new TreeMap<>();
    private final Path directory;
    private long added;

    ServiceNodeTest(@TempDir Path directory) {
        this.directory = directory;
    }

    private static ShardedGroup<Long> counters(int shards, int replicationFactor) {
        StateMachine<Long> machine = StateMachine.startingFrom(0L)
                .on(Add.class, (count, add, meta) -> Applied.of(count + 1, count + 1))
                .covering(Add.class);
        return ShardedGroup.of(
                "c",
                machine,
                Add.class,
                Add::key,
                ShardSettings.ofShards(shards).withReplicationFactor(replicationFactor));
    }

    private ShardedService start(int n) {
        return start(n, "disk", COUNTERS);
    }

    private ShardedService start(int n, String disk, ShardedGroup<?> definition) {
        return Sharding.get(node(n, disk, "")).start(definition);
    }

    private ActorSystem<?> node(int n, String disk, String settings) {
        String seeds = ports.stream()
                .map(port -> "\"pekko://place@127.0.0.1:" + port + "\"")
                .collect(Collectors.joining(", "));
        String addresses = IntStream.range(0, ports.size())
                .mapToObj(each -> "n" + each + " = \"127.0.0.1:" + ports.get(each) + "\"")
                .collect(Collectors.joining(", "));
        String config = """
                pekko.actor.provider = cluster
                pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %d }
                pekko.coordinated-shutdown.run-by-actor-system-terminate = off
                pekko.cluster { roles = [murmuration-node-n%d], seed-nodes = [%s], seed-node-timeout = 1s }
                pekko.cluster { jmx.enabled = off, gossip-interval = 500ms }
                pekko.cluster.failure-detector { heartbeat-interval = 500ms, acceptable-heartbeat-pause = 2s }
                murmuration { node = n%d, members = [n0, n1, n2], addresses { %s } }
                murmuration.data-dir = "%s"
                murmuration.sharding { replace-after = 4s, refresh-interval = 300ms, move-interval = 0 }
                """.formatted(ports.get(n), n, seeds, n, addresses, directory.resolve(disk + n));
        ActorSystem<?> system = ActorSystem.create(
                Behaviors.empty(), "place", ConfigFactory.load(ConfigFactory.parseString(config + settings)));
        systems.put(n, system);
        return system;
    }

    private ActorSystem<?> system(int n) {
        return Objects.requireNonNull(systems.get(n));
    }

    private void kill(int n) {
        ActorSystem<?> system = system(n);
        systems.remove(n);
        system.terminate();
        result(system.getWhenTerminated());
    }

    @AfterEach
    void stop() {
        systems.values().forEach(ActorSystem::terminate);
        systems.values().forEach(system -> result(system.getWhenTerminated()));
    }

    private static <T> T result(CompletionStage<T> stage) {
        return stage.toCompletableFuture()
                .orTimeout(2 * TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    private static Placement awaitBalanced(ShardedService service, NodeState... states) {
        return Awaitility.await()
                .atMost(TIMEOUT)
                .until(
                        () -> result(service.admin().placement(TIMEOUT)),
                        map -> map.balanced()
                                && map.nodes().stream()
                                        .map(Placement.Node::state)
                                        .toList()
                                        .equals(List.of(states)));
    }

    /** Each shard must have counted every earlier call. */
    private void addToEveryShard(ShardedService service) {
        added++;
        for (int shard = 0; shard < SHARDS; shard++) {
            int wanted = shard;
            String key = Stream.iterate("k", each -> each + "k")
                    .filter(each -> COUNTERS.shardOf(each) == wanted)
                    .findFirst()
                    .orElseThrow();
            assertThat(result(service.ask(new Add(key), TIMEOUT))).isEqualTo(added);
        }
    }

    private List<String> stored(int n, ShardedGroup<?> definition) {
        return Stream.concat(
                        Stream.of(definition.placementGroup()),
                        IntStream.range(0, definition.shards()).mapToObj(definition::groupName))
                .filter(group -> result(Murmuration.get(system(n)).host().hasReplica(group)))
                .toList();
    }

    @Test
    void growsDrainsReplacesADeadNodeAndTakesItBack() {
        ShardedService first = start(0);
        ShardedService service = start(1);
        start(2);
        result(service.ready());
        addToEveryShard(service);

        start(3);
        Placement grown = awaitBalanced(service, NodeState.UP, NodeState.UP, NodeState.UP, NodeState.UP);
        assertThat(grown.nodes()).allMatch(node -> node.replicas() == 3 && node.leaders() == 1);
        assertThat(grown.replicaMoves()).isEqualTo(3);

        result(service.admin().drain("n0", TIMEOUT));
        assertThatThrownBy(() -> result(service.admin().drain("n1", TIMEOUT)))
                .hasCauseInstanceOf(DeclinedException.class)
                .hasMessageContaining("Add a node first");
        Placement drained = awaitBalanced(service, NodeState.DRAINED, NodeState.UP, NodeState.UP, NodeState.UP);
        assertThat(drained.placementVoters()).containsExactly("n1", "n2", "n3");
        assertThat(stored(0, COUNTERS)).isEmpty();
        assertThat(first.admin().local().groups()).isEmpty();
        addToEveryShard(first);

        kill(3);
        result(service.admin().cancelDrain("n0", TIMEOUT));
        Placement replaced = awaitBalanced(service, NodeState.UP, NodeState.UP, NodeState.UP, NodeState.DEAD);
        assertThat(replaced.shards()).allMatch(shard -> shard.voters().equals(List.of("n0", "n1", "n2")));
        Cluster cluster = Cluster.get(system(1).classicSystem());
        Awaitility.await()
                .atMost(TIMEOUT)
                .until(() -> cluster.state().getUnreachable().isEmpty());
        addToEveryShard(service);

        ShardedService returned = start(3);
        Placement again = awaitBalanced(service, NodeState.UP, NodeState.UP, NodeState.UP, NodeState.UP);
        assertThat(again.nodes()).allMatch(node -> node.replicas() == 3);
        assertThat(stored(3, COUNTERS)).hasSize(3);
        addToEveryShard(returned);
    }

    @Test
    void refillsALostDiskRefusesAnotherDefinitionAndServesWithoutThePlacementGroup() {
        start(0);
        ShardedService service = start(1);
        start(2);
        awaitBalanced(service, NodeState.UP, NodeState.UP, NodeState.UP);
        addToEveryShard(service);

        kill(0);
        ShardedService wiped = start(0, "empty", COUNTERS);
        Awaitility.await().atMost(TIMEOUT).until(() -> stored(0, COUNTERS).size() == SHARDS + 1);
        awaitBalanced(service, NodeState.UP, NodeState.UP, NodeState.UP);
        for (Replica<?> replica : Murmuration.get(system(0)).replicas()) {
            assertThat(result(replica.status()).role()).isNotIn("waiting", "learner");
        }
        addToEveryShard(wiped);

        ShardedGroup<Long> other = counters(5, 3);
        ShardedService refused = start(3, "disk", other);
        assertThatThrownBy(() -> result(refused.ready()))
                .hasMessageContaining("the number of shards is 5 on this node, but the service was created with 4");
        assertThat(stored(3, other)).isEmpty();
        assertThat(result(service.admin().placement(TIMEOUT)).nodes()).hasSize(3);
        kill(3);

        for (int n : List.of(0, 1)) {
            result(Murmuration.get(system(n)).host().removeReplica(COUNTERS.placementGroup(), true));
        }
        kill(2);
        ShardedService restarted = start(2);
        kill(1);
        addToEveryShard(restarted);
        assertThat(restarted.admin().local().problem()).isNull();
        assertThat(restarted.ready().toCompletableFuture()).isNotDone();
    }

    @Test
    void placesReplicasOnlyOnNodesWithTheRoleAndAcrossZones() {
        ShardedGroup<Long> definition = counters(SHARDS, 2).onRole("store");
        String host = "pekko.cluster.roles += store, murmuration.sharding.zone = ";
        ShardedService frontEnd = start(0, "disk", definition);
        Sharding.get(node(1, "disk", host + "a")).start(definition);
        Sharding.get(node(2, "disk", host + "b")).start(definition);
        Sharding.get(node(3, "disk", host + "b")).start(definition);

        Placement placement = awaitBalanced(frontEnd, NodeState.UP, NodeState.UP, NodeState.UP);
        assertThat(placement.nodes()).extracting(Placement.Node::replicas).containsExactly(4, 2, 2);
        assertThat(stored(0, definition)).isEmpty();
        addToEveryShard(frontEnd);

        kill(3);
        ShardedService formerHost = start(3, "disk", definition);
        awaitBalanced(frontEnd, NodeState.UP, NodeState.UP);
        Awaitility.await().atMost(TIMEOUT).until(() -> stored(3, definition).isEmpty());
        addToEveryShard(formerHost);
    }

    @Test
    void aClientsCommandKeepsTheValueThatItHadWhenItWasAsked() {
        StateMachine<Long> machine = StateMachine.startingFrom(0L)
                .fold(AddAll.class, (sum, add) -> add.amounts().stream().reduce(sum, Long::sum))
                .covering(AddAll.class);
        ShardedGroup<Long> definition = ShardedGroup.of(
                "sums",
                machine,
                AddAll.class,
                AddAll::key,
                ShardSettings.ofShards(1).withReplicationFactor(1));
        String members = "murmuration.members = [n0]";
        ShardedService host = Sharding.get(node(0, "disk", members)).start(definition);
        List<Long> buffer = new ArrayList<>(List.of(1L));

        // The first request of each node waits for its route.
        CompletionStage<Long> plain = host.ask(new AddAll("k", buffer), TIMEOUT);
        buffer.set(0, 20L);
        assertThat(result(plain)).isEqualTo(1);
        ShardedService client =
                Sharding.get(node(1, "disk", "murmuration.members = [n1]")).client(definition);
        CompletionStage<Long> keyed = client.ask("once", new AddAll("k", buffer), TIMEOUT);
        buffer.set(0, 300L);

        assertThat(result(keyed)).isEqualTo(21);
        assertThat(result(host.ask("once", new AddAll("k", List.of(20L)), TIMEOUT)))
                .isEqualTo(21);
        assertThatThrownBy(() -> result(host.ask("once", new AddAll("k", buffer), TIMEOUT)))
                .hasCauseInstanceOf(NotAppliedException.class);
        assertThat(awaitBalanced(client, NodeState.UP).placementVoters()).containsExactly("n0");
        assertThat(directory.resolve("disk1")).doesNotExist();
    }

    @Test
    void namesAnInvalidSettingWithItsValueAndRange() {
        Config config = ConfigFactory.load(
                ConfigFactory.parseString("murmuration { node = a, sharding.concurrent-moves-per-node = 0 }"));
        assertThatThrownBy(() -> ShardingSettings.from(config))
                .hasMessage("murmuration.sharding.concurrent-moves-per-node is 0; it must be 1 to 1000.");
    }

    @Test
    @Tag("slow")
    void aServiceAReplicaAndAClientShareReadinessAndAdministration() {
        List<ShardedService> services = List.of(start(0), start(1), start(2));
        Group<Long> plain = Group.of("plain", COUNTERS.machine());
        RemoteClient client = Murmuration.get(system(2)).client(plain, List::of);
        CompletionStage<Void> found = client.ready();
        result(services.get(0).ready());
        assertThat(found).isNotDone();

        Replica<Long> replica = Murmuration.get(system(0)).host().create(plain, List.of("n0"), List::of);
        result(replica.ready());
        result(found);

        GroupAdmin shard = services.get(2).admin().shard(1);
        for (GroupAdmin admin : List.of(replica.admin(), client.admin(), shard)) {
            assertThat(result(admin.transferLeadership("n0", TIMEOUT)).voters()).contains("n0");
            assertThat(result(admin.members().replace("n0")).voters()).contains("n0");
        }
        assertThat(shard.members().remove("n0"))
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withCauseInstanceOf(DeclinedException.class);
    }
}

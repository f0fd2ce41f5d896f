package io.murmuration.bootstrap;

import static io.murmuration.bootstrap.LocalNodes.LONG;
import static io.murmuration.bootstrap.LocalNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Finding;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.ReplicaRole;
import io.murmuration.Status;
import io.murmuration.bootstrap.Tally.Add;
import io.murmuration.bootstrap.Tally.CountOf;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import io.murmuration.testkit.jvm.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A service grows from n1 to three nodes. Then n1 loses its disk, and still lists only itself as a member. */
@Tag("slow")
@Tag("parallel")
final class WipedFirstNodeIT {
    private static final Duration GROWTH = LONG.multipliedBy(2);
    private static final ShardedGroup<Tally> TALLY = ShardedGroup.of(
                    "tally", Tally.machine(), Add.class, Add::origin, ShardSettings.ofShards(1))
            .routing(CountOf.class, CountOf::origin)
            .startingOnOneNode();
    private static final List<String> GROUPS = List.of(TALLY.placementGroup(), TALLY.groupName(0));

    private final List<Integer> ports = FreePorts.take(3);
    private final Map<String, MurmurationNode> nodes = new HashMap<>();
    private final Map<String, ShardedService> services = new HashMap<>();

    @TempDir
    private Path folder;

    @AfterEach
    void stopNodes() {
        stop(nodes.keySet().toArray(String[]::new));
    }

    @ParameterizedTest(name = "with {0} addresses")
    @ValueSource(ints = {3, 1})
    void rejoinsWhileTheOthersRun(int addresses) {
        grow(addresses);
        List<String> ids = groupIds("n2");
        stop("n1");
        assertThat(add("n2")).isEqualTo(2);

        start("n1", "n1", "empty", addresses);

        assertThat(add("n1")).isEqualTo(3);
        await().atMost(GROWTH).ignoreExceptions().until(() -> groupIds("n1").equals(ids));
        awaitThreeVoters();
        stop("n2");
        assertThat(add("n1")).isEqualTo(4);
    }

    @ParameterizedTest(name = "with {0} addresses")
    @ValueSource(ints = {3, 1})
    void haltsItsSecondServiceWhenTheOthersReturn(int addresses) {
        grow(addresses);
        assertThat(add("n2")).isEqualTo(2);
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(findings("n1"))
                        .anyMatch(each -> each.kind() == Finding.Kind.NO_REDUNDANCY
                                && each.message().contains("bootstrap-mode = never")));
        stop("n1", "n2", "n3");
        start("n1", "n1", "empty", addresses);
        assertThat(add("n1")).as("nothing tells this from a first start").isEqualTo(1);

        startOthers();

        assertThat(add("n2")).isEqualTo(3);
        await().atMost(GROWTH)
                .until(() -> statuses("n1").allMatch(each -> each.replicaRole() == ReplicaRole.DUPLICATE));
        assertThat(statuses("n1")).allMatch(each -> each.problem().contains("bootstrapped by mistake"));
        assertThat(add("n1")).isEqualTo(4);

        for (String group : GROUPS) {
            result(Murmuration.get(nodes.get("n1").system()).host().removeReplica(group, false));
        }
        awaitThreeVoters();
        stop("n2");
        assertThat(add("n1")).isEqualTo(5);
    }

    @Test
    void aClientAllowsAFirstStartButNoSecond() {
        services.put("n2", startNode("n2", "n1", "n2", 2).client(TALLY));
        start("n1", "n1", "n1", 1);
        assertThat(add("n2")).isEqualTo(1);
        result(services.get("n2").admin().placement(LONG));
        stop("n1");

        start("n1", "n1", "empty", 1);

        assertThat(services.get("n1").ask(new Add("a"), Duration.ofSeconds(12)))
                .failsWithin(LONG)
                .withThrowableThat()
                .withMessageContaining("waiting for an answer from n2");
    }

    private void grow(int addresses) {
        start("n1", "n1", "n1", addresses);
        assertThat(add("n1")).isEqualTo(1);
        startOthers();
        awaitThreeVoters();
    }

    private void startOthers() {
        start("n2", "n1,n2,n3", "n2", 3);
        start("n3", "n1,n2,n3", "n3", 3);
    }

    private void awaitThreeVoters() {
        await().atMost(GROWTH)
                .ignoreExceptions()
                .until(() -> Stream.of("n1", "n2", "n3")
                        .flatMap(this::statuses)
                        .allMatch(each -> each.members().size() == 3
                                && each.leader() != null
                                && List.of(ReplicaRole.LEADER, ReplicaRole.FOLLOWER)
                                        .contains(each.replicaRole())));
        await().atMost(GROWTH)
                .until(() -> result(services.get("n2").admin().placement(LONG)).balanced());
    }

    private void start(String name, String members, String directory, int addresses) {
        services.put(name, startNode(name, members, directory, addresses).start(TALLY));
    }

    private MurmurationNode startNode(String name, String members, String directory, int addresses) {
        MurmurationNode node = new NodeOptions(name, members, folder.resolve(directory))
                .addresses(ports.subList(0, addresses))
                .with("-Dmurmuration.bootstrap.management=off")
                .with(LocalNodes.QUICK)
                .start();
        nodes.put(name, node);
        return node;
    }

    private void stop(String... names) {
        Stream.of(names).map(name -> nodes.remove(name).stop()).toList().forEach(LocalNodes::result);
    }

    private long add(String node) {
        result(services.get(node).ask(new Add("a"), LONG));
        return result(services.get(node).query(new CountOf("a"), LONG));
    }

    private List<Finding> findings(String node) {
        return result(replica(node, TALLY.placementGroup()).explain()).findings();
    }

    private List<String> groupIds(String node) {
        return statuses(node).map(Status::groupId).toList();
    }

    private Stream<Status> statuses(String node) {
        return GROUPS.stream().map(group -> result(replica(node, group).status()));
    }

    private Replica<?> replica(String node, String group) {
        return Murmuration.get(nodes.get(node).system()).replica(group).orElseThrow();
    }
}

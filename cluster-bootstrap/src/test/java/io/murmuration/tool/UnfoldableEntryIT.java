package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.LONG;
import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Finding;
import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.Status;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.ReadyCheck;
import io.murmuration.machine.StateMachine;
import io.murmuration.tool.AdminNodes.Add;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Under the rejection policy, a replica whose fold throws on an accepted entry takes another member's snapshot. */
@Tag("extended")
@Tag("parallel")
class UnfoldableEntryIT {
    private static final String GROUP = "sum";
    private static final List<String> ALL = List.of("n1", "n2", "n3");
    private static final String[] OPTIONS = {"-Dmurmuration.election-timeout=300ms"};
    private static final String[] FAILURE = {"AdminNodes$Add at index", "planted: negative amount", "deploy a version"};

    private final Map<String, MurmurationNode> nodes = new HashMap<>();
    private final Map<String, Replica<Long>> replicas = new HashMap<>();

    @TempDir
    Path root;

    private static Group<Long> release(boolean fixed) {
        return Group.of(
                GROUP,
                StateMachine.startingFrom(0L)
                        .fold(Add.class, (sum, add) -> {
                            if (add.amount() < 0 && !fixed) {
                                throw new IllegalArgumentException("planted: negative amount");
                            }
                            return sum + add.amount();
                        })
                        .rejectingOnException()
                        .covering(Add.class));
    }

    private void stop(String node) {
        if (replicas.remove(node) != null) {
            result(Murmuration.get(nodes.get(node).system()).stop(GROUP));
        }
    }

    private Replica<Long> deploy(String node, boolean fixed) {
        stop(node);
        replicas.put(node, nodes.get(node).start(release(fixed)));
        return replicas.get(node);
    }

    private long add(String node, long amount) {
        return result(replicas.get(node).ask(new Add(amount), LONG));
    }

    private void awaitEverywhere(long sum) {
        for (Replica<Long> replica : replicas.values()) {
            await().atMost(LONG).until(() -> result(replica.status()).problem() == null);
            assertThat(result(replica.readIndexed(state -> state, LONG)).value())
                    .isEqualTo(sum);
        }
    }

    @Test
    void oldFollowersKeepTheQuorumOfAFixedLeader() throws IOException {
        try (AdminNodes cluster = new AdminNodes(root, "n1,n2,n3")) {
            ALL.forEach(name -> nodes.put(name, cluster.start(name, OPTIONS)));
            ALL.forEach(name -> deploy(name, name.equals("n1")));
            add("n1", 100);

            for (long sum = 109; sum <= 118; sum += 9) {
                result(replicas.get("n1").admin().transferLeadership("n1", LONG));
                assertThat(add("n1", -1)).isEqualTo(sum - 10);
                assertThat(add("n2", 10)).isEqualTo(sum);
                awaitEverywhere(sum);
            }

            stop("n1");
            assertThat(add("n3", 1)).as("the old release leads again").isEqualTo(119);
            deploy("n2", false);
            awaitEverywhere(119);
        }
    }

    @Test
    void aRegressionOnAllMembersIsReportedAndLosesNothing() throws IOException {
        try (AdminNodes cluster = new AdminNodes(root, "n1,n2,n3")) {
            ALL.forEach(name -> nodes.put(name, cluster.start(name, OPTIONS)));
            ALL.forEach(name -> deploy(name, true));
            add("n1", -1);
            add("n1", 10);
            awaitEverywhere(9);
            ALL.forEach(this::stop);

            ALL.forEach(name -> deploy(name, false));
            for (String name : ALL) {
                Replica<Long> replica = replicas.get(name);
                await().atMost(LONG).untilAsserted(() -> {
                    Status status = result(replica.status());
                    assertThat(status.leader())
                            .as("replicas without a state vote")
                            .isNotNull();
                    assertThat(status.problem()).contains("has no state").contains(FAILURE);
                    assertThat(result(replica.explain()).findings())
                            .map(Finding::message)
                            .anySatisfy(sentence -> assertThat(sentence).contains(FAILURE));
                });
                assertThat(result(
                                new ReadyCheck(Adapter.toClassic(nodes.get(name).system())).get()))
                        .isFalse();
            }

            // A follower recovers from its own disk, and the others, including the leader, from its snapshot.
            String leader = result(replicas.get("n1").status()).leader();
            deploy("n1".equals(leader) ? "n2" : "n1", true);
            awaitEverywhere(9);
            assertThat(add("n3", 1)).isEqualTo(10);
        }
    }

    @Test
    void aGroupOfOneStopsUntilItIsFixed() throws IOException {
        try (AdminNodes cluster = new AdminNodes(root, "n1")) {
            nodes.put("n1", cluster.start("n1", OPTIONS));
            deploy("n1", true);
            add("n1", -1);

            Replica<Long> broken = deploy("n1", false);
            await().atMost(LONG).untilAsserted(() -> {
                Status status = result(broken.status());
                assertThat(status.role()).isEqualTo("stopped");
                assertThat(status.problem()).contains(FAILURE).contains("so this replica stops");
            });

            deploy("n1", true);
            awaitEverywhere(-1);
        }
    }
}

package io.murmuration.examples.bank.demo;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.examples.bank.client.NodeView;
import io.murmuration.sharding.Placement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The map always claims to be balanced here, so every problem comes from the nodes' own views. */
class PlacementCheckTest {
    /** For each shard, the numbers of its nodes, beginning with the leader's. */
    private static final String[] BALANCED = {"123", "234", "341", "412"};

    private static final Set<String> DRAINED = Set.of("n5");

    @Test
    void acceptsABalancedPlacement() {
        PlacementCheck check = new PlacementCheck(views(BALANCED));

        assertThat(check.problems(map(BALANCED), 4, DRAINED)).isEmpty();
        assertThat(check.describe())
                .isEqualTo("replicas (leaders) are n1 3 (1), n2 3 (1), n3 3 (1), n4 3 (1), n5 0 (0)");
    }

    @Test
    void findsUnevenReplicas() {
        assertThat(problems("123", "213", "312", "412"))
                .containsExactly("Replicas are uneven: {n1=4, n2=4, n3=3, n4=1}.");
    }

    @Test
    void findsUnevenLeaders() {
        assertThat(problems("123", "234", "134", "412"))
                .containsExactly("Leaders are uneven: {n1=2, n2=1, n3=0, n4=1}.");
    }

    @Test
    void findsAReplicaOnTheDrainedNode() {
        assertThat(problems("125", "234", "341", "412"))
                .containsExactly("The drained node n5 still has [bank-0-of-4].");
    }

    @Test
    void findsAMissingReplica() {
        assertThat(problems("12", "234", "341", "412"))
                .singleElement()
                .asString()
                .contains("runs on [n1, n2]");
    }

    @Test
    void findsAMapThatDiffersFromTheShards() {
        assertThat(new PlacementCheck(views(BALANCED)).problems(map("214", "234", "341", "412"), 4, DRAINED))
                .containsExactly(
                        "bank-0-of-4 runs on [n1, n2, n3], and the map has [n2, n1, n4].",
                        "bank-0-of-4 is led by [n1], and the map has n2.");
    }

    @Test
    void moveCountsAsInProgressOnlyWhileItsTargetIsALearner() {
        Placement.Move move =
                new Placement.Move("bank-0-of-4", Placement.MoveKind.REPLICA, "n3", "n5", Instant.EPOCH, null);
        List<NodeView> views = views(BALANCED);
        assertThat(new PlacementCheck(views).underWay(move)).as("not begun").isEmpty();
        assertThat(new PlacementCheck(views("125", "234", "341", "412")).underWay(move))
                .as("done")
                .isEmpty();

        ((ObjectNode) views.get(0).replicas().get(0).json())
                .putArray("learners")
                .add("n5");

        assertThat(new PlacementCheck(views).underWay(move))
                .contains("its leader n1 has the voters [n1, n2, n3] and the learners [n5]");
        assertThat(new PlacementCheck(views).problems(map(BALANCED), 4, DRAINED))
                .hasSize(1);
    }

    private static List<String> problems(String... shards) {
        return new PlacementCheck(views(shards)).problems(map(shards), shards.length, DRAINED);
    }

    private static Placement map(String... shards) {
        List<Placement.Shard> all = IntStream.range(0, shards.length)
                .mapToObj(i -> new Placement.Shard(
                        i,
                        "bank-" + i + "-of-4",
                        names(shards[i]),
                        names(shards[i]).get(0)))
                .toList();
        return new Placement("bank", 3, true, null, List.of(), all, List.of(), List.of(), 0, 0);
    }

    private static List<NodeView> views(String... shards) {
        List<NodeView> views = new ArrayList<>();
        for (String node : names("12345")) {
            ObjectNode view = new ObjectMapper().createObjectNode().put("node", node);
            ArrayNode replicas = view.putArray("replicas");
            for (Placement.Shard shard : map(shards).shards()) {
                if (shard.voters().contains(node)) {
                    ObjectNode replica =
                            replicas.addObject().put("group", shard.group()).put("node", node);
                    replica.put("role", node.equals(shard.leader()) ? "leader" : "follower");
                    shard.voters().forEach(replica.putArray("members")::add);
                }
            }
            views.add(new NodeView(view));
        }
        return views;
    }

    private static List<String> names(String digits) {
        return digits.chars().mapToObj(digit -> "n" + (char) digit).toList();
    }
}

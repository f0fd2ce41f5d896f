package io.murmuration.sharding.plan;

import static io.murmuration.sharding.Placement.MoveKind.LEADER;
import static io.murmuration.sharding.Placement.MoveKind.REPAIR;
import static io.murmuration.sharding.Placement.MoveKind.REPLICA;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.sharding.plan.NodeInfo.Availability;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PlannerTest {
    private static final Limits AMPLE = new Limits(10, 10, 10);
    private static final Limits ONE_REPLICA = new Limits(1, 1, 0);

    @Test
    void replacesADeadVoterInTheZoneThatLostIt() {
        Plan plan = Planner.plan(3, nodes("a@x b@y c@z:DEAD d@x e@z"), shards("a b c"), AMPLE);
        assertThat(plan.steps()).containsExactly(new Step(0, REPLICA, "c", "e"));
        assertThat(plan.whyNotBalanced()).isEqualTo("Shard 0 has a replica to replace on the dead node c.");
    }

    @Test
    void keepsADeadVoterThatNoNodeCanReplace() {
        Plan plan = Planner.plan(3, nodes("a b c:DEAD"), shards("a b c", "b a c"), AMPLE);
        assertThat(plan.steps()).isEmpty();
        assertThat(plan.whyNotBalanced()).startsWith("Shard 0 (and 1 more) has").contains("Add a node");
    }

    @Test
    void leavesAShardWithoutAQuorumAlone() {
        Plan plan = Planner.plan(3, nodes("a b:UNREACHABLE c:DEAD d e"), shards("a b c"), AMPLE);
        assertThat(plan.steps()).isEmpty();
        assertThat(plan.whyNotBalanced()).startsWith("Shard 0 has no quorum without b, c.");
    }

    @Test
    void refillsALostDiskUnlessItsNodeIsDraining() {
        List<ShardInfo> shards =
                List.of(new ShardInfo(0, List.of("a", "b", "c"), "a", Set.of("c"), Set.of(), null, false));
        assertThat(Planner.plan(3, nodes("a b c d"), shards, AMPLE).steps())
                .containsExactly(new Step(0, REPAIR, null, "c"));
        assertThat(Planner.plan(3, nodes("a b c:DRAINING d"), shards, AMPLE).steps())
                .containsExactly(new Step(0, REPLICA, "c", "d"));
    }

    @Test
    void restoresReplicasBeforeDrainingAndDrainsBeforeSpreading() {
        List<NodeInfo> nodes = nodes("a@x b@x c@y d@z e@z:DRAINING f@z:DEAD");
        List<ShardInfo> shards = shards("a b c", "a c e", "a c f", "a");
        assertThat(Planner.plan(3, nodes, shards, AMPLE).steps().stream().map(Step::shard))
                .containsExactly(3, 2, 1, 0);
    }

    @Test
    void correctsTheNumberOfVoters() {
        List<NodeInfo> nodes = nodes("a@x b@x c@y d@z e:DEAD");
        assertThat(Planner.plan(3, nodes, shards("a b c d"), AMPLE).steps())
                .containsExactly(new Step(0, REPLICA, "b", null));
        assertThat(Planner.plan(3, nodes, shards("a c d e"), AMPLE).steps())
                .containsExactly(new Step(0, REPLICA, "e", null));
        assertThat(Planner.plan(3, nodes, shards("a c"), AMPLE).steps())
                .containsExactly(new Step(0, REPLICA, null, "d"));
    }

    @Test
    void balancesNoReplicasWhileANodeIsUnreachable() {
        Plan plan = Planner.plan(1, nodes("a b c:UNREACHABLE"), shards("a", "a"), AMPLE);
        assertThat(plan.steps()).isEmpty();
        assertThat(plan.whyNotBalanced()).contains("0 to 2 replicas", "c is unreachable");
        assertThat(Planner.plan(1, nodes("a b c:UNREACHABLE"), shards("a", "b"), AMPLE))
                .isEqualTo(new Plan(List.of(), null));
    }

    @Test
    void balancesNoReplicasUntilAllShardsAreReported() {
        List<ShardInfo> shards = new ArrayList<>(shards("a", "a", "b", "b"));
        for (int unreported : List.of(2, 3)) {
            shards.set(unreported, new ShardInfo(unreported, List.of(), null, Set.of(), Set.of(), null, false));
        }
        assertThat(Planner.plan(1, nodes("a b"), shards, AMPLE).steps()).isEmpty();
    }

    @Test
    void treatsAnUnlistedVoterAsUnreachable() {
        Plan plan = Planner.plan(3, nodes("a b d"), shards("a b c"), AMPLE);
        assertThat(plan.steps()).isEmpty();
        assertThat(plan.whyNotBalanced()).contains("unreachable node c");
    }

    @Test
    void countsAMoveInProgressAsDone() {
        Step moving = new Step(0, REPLICA, "a", "b");
        for (List<String> voters : List.of(List.of("a"), List.of("a", "b"), List.of("b"))) {
            List<ShardInfo> shards = new ArrayList<>(shards("a", "a"));
            shards.set(0, new ShardInfo(0, voters, "a", Set.of(), Set.of(), moving, false));
            assertThat(Planner.plan(1, nodes("a b"), shards, AMPLE))
                    .isEqualTo(new Plan(List.of(), "Replicas are being moved."));
        }
    }

    @Test
    void isNotBalancedWhileTheNeededMoveMustWait() {
        List<ShardInfo> shards = List.of(
                new ShardInfo(0, List.of("a"), "a", Set.of(), Set.of("b"), null, false),
                new ShardInfo(1, List.of("a"), "a", Set.of(), Set.of(), null, true));
        Plan plan = Planner.plan(1, nodes("a b"), shards, AMPLE);
        assertThat(plan.steps()).isEmpty();
        assertThat(plan.whyNotBalanced()).contains("waits");
    }

    @Test
    void isNotBalancedWithoutALeaderOrVoters() {
        for (List<String> voters : List.of(List.<String>of(), List.of("a"))) {
            ShardInfo shard = new ShardInfo(0, voters, null, Set.of(), Set.of(), null, false);
            assertThat(Planner.plan(1, nodes("a"), List.of(shard), AMPLE).whyNotBalanced())
                    .isEqualTo(
                            voters.isEmpty()
                                    ? "Shard 0 has not been reported by any node."
                                    : "Shard 0 has no known leader.");
        }
    }

    @Test
    void balancesLeadersThroughAChain() {
        List<NodeInfo> nodes = nodes("a b c d");
        assertThat(Planner.plan(2, nodes, shards("a b", "a d", "b c", "d c"), AMPLE)
                        .steps())
                .containsExactly(new Step(0, LEADER, "a", "b"));
        assertThat(Planner.plan(2, nodes, shards("b a", "a d", "b c", "d c"), AMPLE)
                        .steps())
                .containsExactly(new Step(2, LEADER, "b", "c"));
    }

    @Test
    void givesNoLeadershipToANodeThatAvoidsIt() {
        List<NodeInfo> nodes = new ArrayList<>(nodes("a"));
        nodes.add(new NodeInfo("b", "", Availability.UP, true));
        assertThat(Planner.plan(2, nodes, shards("a b", "a b"), AMPLE)).isEqualTo(new Plan(List.of(), null));
    }

    @Test
    void givesNoLeadershipToANodeUntilAllItsReplicasAreRefilled() {
        List<ShardInfo> shards = new ArrayList<>(shards("a b c", "a b c", "b a c", "b a c"));
        shards.set(3, new ShardInfo(3, List.of("b", "a", "c"), "b", Set.of("c"), Set.of(), null, false));
        assertThat(Planner.plan(3, nodes("a b c"), shards, AMPLE).steps())
                .containsExactly(new Step(3, REPAIR, null, "c"));

        assertThat(Planner.plan(3, nodes("a b c"), shards("a b c", "a b c", "b a c", "b a c"), AMPLE)
                        .steps())
                .containsExactly(new Step(0, LEADER, "a", "c"));
    }

    @Test
    void aNodeTakesOneLeadershipAtATimeAndOneMoreForEachEightThatItHas() {
        assertThat(List.of(0, 7, 8, 16))
                .extracting(PlannerTest::transfersToANodeThatLeads)
                .containsExactly(1, 1, 2, 3);
    }

    private static int transfersToANodeThatLeads(int led) {
        String[] voters = IntStream.range(0, 60)
                .mapToObj(shard -> shard < led ? "b a" : "a b")
                .toArray(String[]::new);
        return Planner.plan(2, nodes("a b"), shards(voters), AMPLE).steps().size();
    }

    @Test
    void aLostReplicaThatIsNotBeingRefilledDoesNotKeepItsNodeFromLeadingOthers() {
        List<ShardInfo> shards = new ArrayList<>(shards("a b c", "a b c", "b a c", "b a c"));
        shards.set(3, new ShardInfo(3, List.of("b", "a", "c"), "b", Set.of("c"), Set.of(), null, true));

        assertThat(Planner.plan(3, nodes("a b c"), shards, AMPLE).steps())
                .containsExactly(new Step(0, LEADER, "a", "c"));
    }

    @Test
    void takesLeadershipsOffADrainingNodeAheadOfItsReplicas() {
        assertThat(Planner.plan(2, nodes("a:DRAINING b c"), shards("a b", "a c"), new Limits(1, 1, 1))
                        .steps())
                .containsExactly(new Step(0, REPLICA, "a", "c"), new Step(1, LEADER, "a", "c"));
    }

    @Test
    void limitsTheMovesOfOneNodeButNotThoseFromADeadOne() {
        List<ShardInfo> shards = shards("a b c", "a b c", "a b c");
        assertThat(Planner.plan(3, nodes("a b c:DRAINING d e"), shards, new Limits(9, 1, 0))
                        .steps())
                .hasSize(1);
        assertThat(Planner.plan(3, nodes("a b c:DEAD d e"), shards, new Limits(9, 1, 0))
                        .steps())
                .hasSize(2);
    }

    @Test
    void movesASingleGroupOnlyToSpreadIt() {
        assertThat(Planner.plan(3, nodes("a b c d e"), shards("c d e"), ONE_REPLICA))
                .isEqualTo(new Plan(List.of(), null));
        assertThat(Planner.plan(3, nodes("a@x b@x c@y d@z"), shards("a b c"), ONE_REPLICA)
                        .steps())
                .containsExactly(new Step(0, REPLICA, "b", "d"));
    }

    @Test
    void growsFromThreeNodesToFiveWithTheFewestMoves() {
        SimulatedCluster cluster = new SimulatedCluster(new Random(1), 12, 3, List.of("", "", ""));
        cluster.join("");
        cluster.join("");
        assertThat(cluster.settle(100)).isNull();
        assertThat(cluster.replicaMoves).isEqualTo(14);
        assertThat(cluster.up().stream().map(cluster::replicas)).containsOnly(7L, 8L);
        assertThat(cluster.up().stream().map(cluster::leaders)).containsOnly(2L, 3L);
    }

    @Test
    void placesNewShardsOnTheNodesThatAreUpInAnyOrder() {
        List<NodeInfo> nodes = new ArrayList<>(nodes("a@x b@y c@x d:DRAINING e:UNREACHABLE"));
        List<List<String>> placed = Planner.initial(7, 2, nodes);
        Collections.reverse(nodes);
        assertThat(Planner.initial(7, 2, nodes)).isEqualTo(placed);
        assertThat(Planner.initial(1, 5, nodes).get(0)).containsExactlyInAnyOrder("a", "b", "c");
        assertThatThrownBy(() -> Planner.initial(1, 1, nodes("a:DEAD"))).hasMessageContaining("No node is up");
    }

    /** Parses nodes of the form {@code name[@zone][:AVAILABILITY]}. */
    private static List<NodeInfo> nodes(String nodes) {
        return Stream.of(nodes.split(" "))
                .map(node -> {
                    String[] state = (node + ":UP").split(":", -1);
                    String[] name = (state[0] + "@").split("@", -1);
                    return new NodeInfo(name[0], name[1], Availability.valueOf(state[1]), false);
                })
                .toList();
    }

    /** Parses each shard's voters, of which the first leads. */
    private static List<ShardInfo> shards(String... shards) {
        return IntStream.range(0, shards.length)
                .mapToObj(i -> {
                    List<String> voters = List.of(shards[i].split(" "));
                    return new ShardInfo(i, voters, voters.get(0), Set.of(), Set.of(), null, false);
                })
                .toList();
    }
}

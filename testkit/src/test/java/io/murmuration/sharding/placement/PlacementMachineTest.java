package io.murmuration.sharding.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.machine.Command;
import io.murmuration.sharding.Placement;
import io.murmuration.sharding.Placement.MoveKind;
import io.murmuration.sharding.Placement.NodeState;
import io.murmuration.sharding.placement.NodeEntry.Health;
import io.murmuration.sharding.placement.PlacementCommand.ConfirmMove;
import io.murmuration.sharding.placement.PlacementCommand.Drain;
import io.murmuration.sharding.placement.PlacementCommand.Held;
import io.murmuration.sharding.placement.PlacementCommand.Leave;
import io.murmuration.sharding.placement.PlacementCommand.Led;
import io.murmuration.sharding.placement.PlacementCommand.MoveRequested;
import io.murmuration.sharding.placement.PlacementCommand.Observe;
import io.murmuration.sharding.placement.PlacementCommand.Outcome;
import io.murmuration.sharding.placement.PlacementCommand.Planned;
import io.murmuration.sharding.placement.PlacementCommand.Proposal;
import io.murmuration.sharding.placement.PlacementCommand.ReportDrops;
import io.murmuration.sharding.placement.PlacementCommand.ReportLeaders;
import io.murmuration.sharding.placement.PlacementCommand.ReportNode;
import io.murmuration.testkit.PendingEffect;
import io.murmuration.testkit.StateMachineTestKit;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class PlacementMachineTest {
    private static final ServiceIdentity IDENTITY = new ServiceIdentity(2, 2, 1);
    private static final Profile HOST = new Profile("", true, false);
    private static final List<String> FIRST = List.of("a", "b");
    private static final Duration REPLACE_AFTER = Duration.ofSeconds(20);
    private static final Duration LEASE = Duration.ofSeconds(4);
    private static final Rules RULES = new Rules(FIRST, REPLACE_AFTER, LEASE, 2, 2, 2, Duration.ofSeconds(1));

    private StateMachineTestKit<PlacementMap> kit = StateMachineTestKit.of(PlacementMachine.MACHINE);
    private PlacementMap map = PlacementMap.EMPTY;

    private void keep(StateMachineTestKit.Then<PlacementMap, ?> step) {
        map = step.state();
        kit = step.and();
    }

    private void apply(Command<?> command) {
        keep(kit.when(command).thenSucceeded());
    }

    private void pass(Duration time) {
        keep(kit.whenTimePasses(time));
    }

    private NodeEntry node(String name) {
        return Objects.requireNonNull(map.nodes().get(name));
    }

    private ReportNode report(String node, Held... replicas) {
        return new ReportNode(
                IDENTITY, node, map.nodes().containsKey(node) ? node(node).version() : 0, HOST, List.of(replicas));
    }

    private static ReportLeaders led(int shard, long term, long index, String... voters) {
        return new ReportLeaders(
                IDENTITY,
                List.of(new Led(
                        shard, new ReportedConfiguration("g", term, index, voters[0], List.of(voters), List.of()))));
    }

    private static Observe unreachable(String... nodes) {
        return new Observe(RULES, List.of(), List.of(nodes), List.of());
    }

    /** Both shards run on a and b, and c is empty. */
    private void running() {
        apply(unreachable());
        FIRST.forEach(node -> apply(report(node, new Held(0, Holding.HELD), new Held(1, Holding.HELD))));
        apply(report("c"));
        apply(led(0, 1, 1, "a", "b"));
        apply(led(1, 1, 1, "b", "a"));
    }

    private ReportDrops drops(String node, String... names) {
        return new ReportDrops(node, node(node).version(), List.of(names));
    }

    private String awaitedForDrop() {
        return new ReadDrops("a", List.of("notes")).answer(map).awaited();
    }

    @Test
    void aLateReportOfDropsUndoesNeitherAWithdrawalNorARestart() {
        running();
        List<ReportDrops> reports = List.of(drops("a", "notes"), drops("b", "notes"), drops("c", "more", "notes"));
        reports.forEach(this::apply);
        assertThat(awaitedForDrop()).isEqualTo("none");
        assertThat(new ReadMap(map.header().lineage(), 0, "", -1, 5_000)
                        .answer(map)
                        .nodes())
                .hasSize(3)
                .allMatch(node -> node.drops().isEmpty());

        apply(drops("a"));
        apply(report("b"));
        reports.forEach(this::apply);

        assertThat(awaitedForDrop()).isEqualTo("a, b");
    }

    @Test
    void aDropAwaitsAnAbsentNodeUntilItIsDeadAndHasNoReplica() {
        running();
        List.of("a", "b", "c").forEach(node -> apply(drops(node, "notes")));
        apply(unreachable("b", "c"));
        assertThat(awaitedForDrop()).isEqualTo("b, c");
        pass(REPLACE_AFTER);
        assertThat(awaitedForDrop()).isEqualTo("b");
    }

    private void planMovesToC(int... shards) {
        List<Proposal> moves = IntStream.of(shards)
                .mapToObj(shard -> new Proposal(shard, FIRST, MoveKind.REPLICA, "b", "c"))
                .toList();
        apply(new Planned(map.header().inputsRevision(), 0, List.of(), moves, "Moving."));
    }

    private Move move() {
        return Objects.requireNonNull(map.shard(0).move());
    }

    private Placement placement() {
        return PlacementView.of("s", IDENTITY, map, shard -> "s-" + shard, true, false);
    }

    @Test
    void keepsADeadPlacementVoterThatNoNodeCanReplaceUntilItIsDrained() {
        running();
        apply(led(PlacementMap.PLACEMENT, 1, 1, "a", "b", "c"));
        apply(unreachable("c"));
        pass(REPLACE_AFTER);
        assertThat(node("c").health()).isEqualTo(NodeEntry.Health.DEAD);
        assertThat(Planning.plan(map, 1_000, true, false).moves()).isEmpty();

        apply(new Drain("c", true));
        assertThat(Planning.plan(map, 1_000, true, false).moves())
                .extracting(Proposal::from)
                .containsExactly("c");
    }

    @Test
    void aVoterThatIsBeingRefilledDoesNotCountAsMoving() {
        running();
        planMovesToC(0);
        assertThat(map.shard(0).isMoving("c", true)).isTrue();
        assertThat(map.shard(0).isMoving("a", false)).isFalse();

        Move repair = new Move(1, MoveKind.REPAIR, null, "a", FIRST, move().started(), true);
        assertThat(map.shard(1).withMove(repair, null).isMoving("a", true)).isFalse();
    }

    @Test
    void aDrainingNodeIsNotRefilledIfThatIsManual() {
        ServiceIdentity three = new ServiceIdentity(1, 3, 1);
        List<String> all = List.of("a", "b", "c");
        apply(unreachable());
        for (String name : all) {
            Held held = new Held(0, name.equals("c") ? Holding.LOST : Holding.HELD);
            apply(new ReportNode(three, name, 0, HOST, List.of(held)));
        }
        apply(new ReportLeaders(three, led(0, 1, 1, "a", "b", "c").groups()));
        apply(new ReportNode(three, "d", 0, HOST, List.of(new Held(0, Holding.HELD))));
        apply(new Drain("c", true));

        assertThat(Planning.plan(map, 1_000, true, false).moves())
                .extracting(Proposal::kind)
                .contains(MoveKind.REPAIR);
        assertThat(Planning.plan(map, 1_000, false, false).moves())
                .extracting(Proposal::kind)
                .doesNotContain(MoveKind.REPAIR);
    }

    @Test
    void namesEveryShardWithoutAQuorum() {
        running();
        apply(unreachable("b"));

        assertThat(Planning.plan(map, 1_000, true, false).why())
                .startsWith("Shard 0")
                .endsWith("Also without a quorum: 1.");
    }

    @Test
    void refusesAnotherDefinitionWithBothValues() {
        apply(report("a"));
        kit.when(new ReportNode(new ServiceIdentity(3, 1, 1), "b", 0, HOST, List.of()))
                .thenRejected("the number of shards is 3 on this node, but the service was created with 2; the"
                        + " replication factor is 1 on this node, but the service was created with 2. These are fixed"
                        + " when a service is created. Restart this node with the service's values, or create a service"
                        + " with another name.")
                .thenState(map::equals);
    }

    @Test
    void assignsInitialMembersOnceAndOnlyWhenAllHaveRegistered() {
        apply(unreachable());
        apply(report("a"));
        apply(report("c"));
        assertThat(Planning.plan(map, 1_000, true, false).initial()).isEmpty();
        assertThat(placement().why()).contains("waiting for b of murmuration.members");

        apply(report("b"));
        apply(Planning.plan(map, 1_000, true, false));
        List<String> initial = map.shard(0).initial();
        assertThat(initial).hasSize(2);
        apply(new Planned(0, 0, List.of(List.of("c")), List.of(), null));
        assertThat(map.shard(0).initial()).isEqualTo(initial);
    }

    @Test
    void createsNothingOnceANodeReportsAShardThatItDidNotAssign() {
        apply(unreachable());
        FIRST.forEach(node -> apply(report(node)));
        apply(Planning.plan(map, 1_000, true, false));
        apply(report("c", new Held(1, Holding.HELD)));
        apply(Planning.plan(map, 1_000, true, false));

        assertThat(map.shards().values())
                .hasSize(2)
                .allMatch(shard -> shard.initial().isEmpty());
        assertThat(map.shard(1).releases("c")).isFalse();
    }

    @Test
    void ignoresLateReports() {
        running();
        ReportNode late = report("a", new Held(0, Holding.NONE));
        apply(report("a"));
        apply(led(0, 2, 5, "b", "a"));

        kit.when(late).thenReply(false).thenState(map::equals);
        kit.when(led(0, 1, 9, "a", "c")).thenState(map::equals);
        kit.when(led(0, 2, 4, "b", "c")).thenState(map::equals);
    }

    @Test
    void movesOnceTheTargetRunsAndReleasesTheSourceOnceTheLeaderReports() {
        running();
        planMovesToC(0);
        assertThat(kit.effects()).noneMatch(effect -> effect.key().equals("shard-0"));

        apply(report("c", new Held(0, Holding.HELD)));
        assertThat(kit.effects())
                .extracting(PendingEffect::value)
                .contains(new PlacementEffect.RequestMove(IDENTITY, 0, move()));
        keep(kit.whenDelivered("shard-0", new MoveRequested(0, move().id(), Outcome.DONE, "")));
        assertThat(map.shard(0).releases("b") || map.shard(0).releases("c")).isFalse();

        long id = move().id();
        apply(led(0, 1, 4, "a", "c"));
        assertThat(map.shard(0).releases("b")).isTrue();
        assertThat(placement().replicaMoves()).isEqualTo(1);
        kit.when(new ConfirmMove(0, id)).thenReply(false);

        Proposal back = new Proposal(0, List.of("a", "c"), MoveKind.REPLICA, "c", "b");
        pass(RULES.moveInterval());
        apply(new Planned(0, 0, List.of(), List.of(back), null));
        assertThat(map.shard(0).move()).as("b has not erased its replica").isNull();
    }

    @Test
    void spacesTheStartsOfMoves() {
        running();
        planMovesToC(0, 1);
        assertThat(placement().moves()).hasSize(1);
        pass(RULES.moveInterval());
        planMovesToC(0, 1);
        assertThat(placement().moves()).hasSize(2);
    }

    @Test
    void backsOffAfterAFailureAndKeepsTheTargetsReplicaMeanwhile() {
        running();
        planMovesToC(0);
        apply(report("c", new Held(0, Holding.HELD)));
        keep(kit.whenDelivered("shard-0", new MoveRequested(0, move().id(), Outcome.UNKNOWN, "Slow.")));
        keep(kit.whenDelivered("shard-0", new MoveRequested(0, move().id(), Outcome.FAILED, "The disk is full.")));
        assertThat(placement().why()).endsWith("The last move of s-0 failed: The disk is full.");
        assertThat(map.shard(0).releases("c")).isFalse();

        pass(Duration.ofSeconds(1));
        assertThat(map.shard(0).releases("c")).isTrue();
        apply(new Planned(0, 0, List.of(), List.of(), "A replica must move."));
        assertThat(placement().why()).as("while the target is avoided").endsWith("The disk is full.");
    }

    @Test
    void keepsANodeAliveWhileItsOwnReportsArrive() {
        running();
        apply(unreachable("c"));
        assertThat(node("c").health()).isEqualTo(Health.UNREACHABLE);
        apply(report("c"));
        pass(LEASE.minusMillis(1));
        assertThat(node("c").health()).isEqualTo(Health.ALIVE);
        pass(REPLACE_AFTER);
        assertThat(node("c").health()).isEqualTo(Health.UNREACHABLE);
        pass(Duration.ofMillis(1));
        assertThat(node("c").health()).isEqualTo(Health.DEAD);
    }

    @Test
    void forgetsADeadNodeOnlyIfItIsNoMember() {
        running();
        apply(new Leave("b"));
        apply(new Leave("c"));
        pass(REPLACE_AFTER);
        apply(new Observe(RULES, List.of("b"), List.of(), List.of("a", "b", "c")));
        assertThat(map.nodes()).containsOnlyKeys("a", "b");
        assertThat(node("b").health()).isEqualTo(Health.DEAD);
    }

    @Test
    void declinesADrainThatLeavesTooFewNodes() {
        running();
        apply(new Drain("c", true));
        assertThat(placement().nodes())
                .extracting(Placement.Node::state)
                .containsExactly(NodeState.UP, NodeState.UP, NodeState.DRAINED);
        kit.when(new Drain("a", true))
                .thenRejected(
                        "Draining a would leave 1 of the 2 nodes that the replication factor needs. Add a node first.");
        kit.when(new Drain("x", true)).thenRejected("The service has no node x; its nodes are a, b, c.");
    }

    @Test
    void replacesADrainingNodeThatIsDownWithoutWaiting() {
        running();
        apply(report("c", new Held(0, Holding.HELD)));
        apply(led(0, 1, 2, "a", "b", "c"));
        apply(new Leave("b"));
        Proposal removal = new Proposal(0, List.of("a", "b", "c"), MoveKind.REPLICA, "b", null);
        assertThat(Planning.plan(map, 1_000, true, false).moves()).doesNotContain(removal);
        apply(new Drain("b", true));
        assertThat(Planning.plan(map, 1_000, true, false).moves()).contains(removal);
    }
}

package io.murmuration.sharding.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.machine.Command;
import io.murmuration.sharding.Placement.MoveKind;
import io.murmuration.sharding.placement.PlacementCommand.Held;
import io.murmuration.sharding.placement.PlacementCommand.Leave;
import io.murmuration.sharding.placement.PlacementCommand.Led;
import io.murmuration.sharding.placement.PlacementCommand.MoveRequested;
import io.murmuration.sharding.placement.PlacementCommand.Observe;
import io.murmuration.sharding.placement.PlacementCommand.Outcome;
import io.murmuration.sharding.placement.PlacementCommand.Planned;
import io.murmuration.sharding.placement.PlacementCommand.Proposal;
import io.murmuration.sharding.placement.PlacementCommand.ReportLeaders;
import io.murmuration.sharding.placement.PlacementCommand.ReportNode;
import io.murmuration.testkit.StateMachineTestKit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Three shards run on a, b and c, and one replica may move at a time. */
final class MoveHistoryTest {
    private static final List<String> NODES = List.of("a", "b", "c");
    private static final ServiceIdentity IDENTITY = new ServiceIdentity(3, 3, 1);
    private static final Duration REPLACE_AFTER = Duration.ofSeconds(2);
    private static final Rules RULES = new Rules(NODES, REPLACE_AFTER, Duration.ofHours(1), 1, 1, 9, Duration.ZERO);

    private final MoveHistory history = new MoveHistory();
    private StateMachineTestKit<PlacementMap> kit = StateMachineTestKit.of(PlacementMachine.MACHINE);
    private PlacementMap map = PlacementMap.EMPTY;

    @Test
    void aRepairEndsATransferOfItsShardAndTheBackoffOfOne() {
        ledBy("a", "a", "b");
        plan();
        assertThat(moves()).containsExactly("0 LEADER a c");
        report("c", new Held(0, Holding.LOST));
        plan();
        assertThat(moves()).containsExactly("0 REPAIR null c");

        report("c", new Held(0, Holding.HELD));
        plan();
        fail(0);
        report("b", new Held(0, Holding.LOST));
        plan();
        assertThat(moves()).contains("0 REPAIR null b");
    }

    @Test
    void aRepairTakesTheLimitFromABalancingMove() {
        ledBy("a", "b", "c");
        report("d");
        plan();
        assertThat(moves()).containsExactly("1 REPLICA a d");

        report("c", new Held(0, Holding.LOST));
        plan();

        assertThat(moves()).containsExactly("0 REPAIR null c");
    }

    @Test
    void aReplacementTakesTheTargetFromABalancingMoveOfItsShard() {
        ledBy("a", "b", "c");
        report("d");
        apply(new Planned(0, 0, List.of(), List.of(new Proposal(0, NODES, MoveKind.REPLICA, "b", "d")), null));
        report("d", new Held(0, Holding.HELD));

        apply(new Leave("c"));
        keep(kit.whenTimePasses(REPLACE_AFTER));
        plan();

        assertThat(moves()).singleElement().asString().endsWith("REPLICA c d");
    }

    @Test
    void aFailedRepairKeepsItsBackoff() {
        ledBy("a", "b", "c");
        report("c", new Held(0, Holding.LOST));
        plan();
        fail(0);

        plan();

        assertThat(moves()).isEmpty();
    }

    @Test
    void aReplacementTriesEveryNodeBeforeItReturnsToOneThatHasFailed() {
        ledBy("a", "b", "a");
        List.of("d", "e", "f").forEach(node -> report(node));
        apply(new Leave("c"));
        keep(kit.whenTimePasses(REPLACE_AFTER));

        List<String> targets = new ArrayList<>();
        for (int seconds : List.of(1, 2, 4, 8)) {
            plan();
            targets.add(Objects.requireNonNull(map.shard(0).move()).to());
            fail(0);
            keep(kit.whenTimePasses(Duration.ofSeconds(seconds)));
        }

        assertThat(targets).containsExactly("d", "e", "f", "d");
    }

    @Test
    void noOtherShardTriesTheTargetOfAFailedTransfer() {
        ledBy("a", "a", "b");
        for (int seconds : List.of(1, 2, 4, 8)) {
            plan();
            assertThat(moves()).containsExactly("0 LEADER a c");
            fail(0);
            plan();
            assertThat(moves()).isEqualTo(seconds < 8 ? List.of() : List.of("1 LEADER a c"));
            keep(kit.whenTimePasses(Duration.ofSeconds(seconds)));
        }
    }

    private void ledBy(String... leaders) {
        apply(new Observe(RULES, List.of(), List.of(), List.of()));
        Held[] all = IntStream.range(0, 3)
                .mapToObj(shard -> new Held(shard, Holding.HELD))
                .toArray(Held[]::new);
        NODES.forEach(node -> report(node));
        apply(history.plan(map, 10_000, true, false).plan());
        NODES.forEach(node -> report(node, all));
        for (int shard = 0; shard < leaders.length; shard++) {
            var configuration = new ReportedConfiguration("g", 1, 1, leaders[shard], NODES, List.of());
            apply(new ReportLeaders(IDENTITY, List.of(new Led(shard, configuration))));
        }
    }

    /** Plans until no command precedes the plan. No time passes. */
    private void plan() {
        MoveHistory.Next next;
        int rounds = 0;
        do {
            assertThat(rounds++).isLessThan(4);
            next = history.plan(map, 10_000, true, false);
            next.first().forEach(this::apply);
            apply(next.plan());
        } while (!next.first().isEmpty());
    }

    private List<String> moves() {
        return map.shards().values().stream()
                .filter(shard -> shard.move() != null)
                .map(shard -> {
                    Move move = Objects.requireNonNull(shard.move());
                    return shard.number() + " " + move.kind() + " " + move.from() + " " + move.to();
                })
                .toList();
    }

    private void fail(int shard) {
        long id = Objects.requireNonNull(map.shard(shard).move()).id();
        apply(new MoveRequested(shard, id, Outcome.FAILED, "It was declined."));
    }

    private void report(String name, Held... replicas) {
        NodeEntry node = map.nodes().get(name);
        apply(new ReportNode(
                IDENTITY, name, node == null ? 0 : node.version(), new Profile("", true, false), List.of(replicas)));
    }

    private void apply(Command<?> command) {
        keep(kit.when(command).thenSucceeded());
    }

    private void keep(StateMachineTestKit.Then<PlacementMap, ?> step) {
        map = step.state();
        kit = step.and();
    }
}

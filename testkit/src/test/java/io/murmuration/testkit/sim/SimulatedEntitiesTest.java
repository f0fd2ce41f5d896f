package io.murmuration.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.FaultyEntities;
import io.murmuration.testkit.FaultyEntities.Put;
import io.murmuration.testkit.Stock;
import io.murmuration.testkit.Stock.Count;
import io.murmuration.testkit.Stock.Move;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The simulator runs an application's own machine of entities. */
@Tag("cpu")
final class SimulatedEntitiesTest {
    private static final SimulatedCluster<Entities<Stock>> CLUSTER =
            SimulatedCluster.of(Stock.machine()).nodes(3).groups(1).lasting(Duration.ofSeconds(4));

    /** Moves stock between as many items as a run has commands, so the counts add up to zero. */
    private static final Workload MOVES = new Workload() {
        @Override
        public Command<?> next(RandomGenerator random, int caller) {
            return new Move(item(random), item(random), random.nextInt(1, 10));
        }

        @Override
        public Query<?> query(RandomGenerator random, int caller) {
            return new Count(item(random));
        }
    };

    private static String item(RandomGenerator random) {
        return "item" + random.nextInt(200);
    }

    private static int sum(Entities<Stock> items) {
        return items.page(KeyRange.all().limitedTo(KeyRange.LIMIT_MAX)).entries().stream()
                .mapToInt(entry -> entry.entity().count())
                .sum();
    }

    @Test
    void anInvariantReadsAllEntitiesAndEmittedCommandsNeedNoHandler() {
        var cluster = CLUSTER.faults(Fault.CRASH, Fault.DAMAGED_TABLE)
                .seed(9)
                .always("no stock is created", items -> sum(items) <= 0);

        Report report = cluster.run(MOVES);

        assertThat(report.coverage().effectsCompleted()).isGreaterThan(10);
        assertThat(cluster.run(MOVES).digest()).isEqualTo(report.digest());
    }

    @Test
    void aViolatedInvariantShowsTheEntities() {
        assertThatThrownBy(() -> CLUSTER.always("no item is short", items -> sum(items) >= 0)
                        .run((random, caller) -> new Move("a", "b", 2)))
                .isInstanceOfSatisfying(
                        Violation.class, found -> assertThat(found.invariant()).isEqualTo("LAW"))
                .hasMessageContaining("Entities{a=Stock[count=-2]}");
    }

    @Test
    void findsEntitiesThatWouldMakeReplicasDifferOrRejectCommands() {
        assertViolates(FaultyEntities.changedByEncoding(), "ENCODING");
        assertViolates(FaultyEntities.dependingOnHashOrder(), "SAME_STATE");
        assertViolates(FaultyEntities.modifyingInPlace(), "STATE_IS_A_VALUE");
    }

    @Test
    void aFoldThatIsNotDeterministicFailsTheRunAlthoughItsResultsAreLogged() {
        AtomicInteger clock = new AtomicInteger();
        assertViolates(adding(clock::incrementAndGet).build(), "SAME_STATE");
        Set<Long> seen = new HashSet<>();
        assertViolates(
                Entities.startingFrom(0, Put.class, Put::key)
                        .on(Put.class, (sum, put, meta) -> Applied.of(seen.add(meta.index()) ? sum + 1 : broken(), ""))
                        .build(),
                "SAME_STATE");
    }

    @Test
    void aFoldOrAnUpgradeThatThrowsFailsTheRunAlthoughTheGroupWouldSurvive() {
        assertViolates(adding(SimulatedEntitiesTest::broken).build(), "CORE");
        assertViolates(
                adding(SimulatedEntitiesTest::broken)
                        .rejectingOnException()
                        .version(1, (from, to) -> new Put("a", ""))
                        .build(),
                "CORE");
        assertThatThrownBy(() -> SimulatedCluster.of(ShardedGroup.of(
                                "sums", adding(SimulatedEntitiesTest::broken).build(), ShardSettings.ofShards(2)))
                        .nodes(3)
                        .faults()
                        .run((random, caller) -> new Put("a", "")))
                .isInstanceOf(Violation.class)
                .hasMessageContainingAll("CORE", "a planted bug");
    }

    @Test
    void aReleaseMayChangeAFoldWithoutAMachineVersion() {
        Set<Object> replies = new HashSet<>();
        var cluster = SimulatedCluster.of(adding(() -> 1).build())
                .upgradingTo(adding(() -> 2).build())
                .nodes(3)
                .groups(1)
                .faults(Fault.UPGRADE)
                .lasting(Duration.ofSeconds(3))
                .calls(call -> replies.add(call.answer()));
        for (long seed = 1; seed <= 20 && !replies.containsAll(Set.of("+1", "+2")); seed++) {
            replies.clear();
            cluster.seed(seed).run((random, caller) -> new Put("a", ""));
        }

        assertThat(replies).contains("+1", "+2");
    }

    private static EntityBuilder<Integer> adding(IntSupplier amount) {
        return Entities.startingFrom(0, Put.class, Put::key)
                .on(Put.class, (sum, put, meta) -> Applied.of(sum + amount.getAsInt(), "+" + amount.getAsInt()));
    }

    private static int broken() {
        throw new IllegalStateException("a planted bug");
    }

    private static void assertViolates(StateMachine<?> machine, String invariant) {
        assertThatThrownBy(() -> SimulatedCluster.of(machine)
                        .nodes(3)
                        .faults()
                        .run((random, caller) -> new Put("a", "text" + random.nextInt(10))))
                .isInstanceOfSatisfying(
                        Violation.class,
                        found -> assertThat(found.invariant()).as("%s", found).isEqualTo(invariant));
    }

    @Test
    void aShardedServiceShowsItsInvariantsTheEntitiesOfEveryShard() {
        List<Long> sizes = new ArrayList<>();

        SimulatedCluster.of(ShardedGroup.of("stock", Stock.machine(), ShardSettings.ofShards(2)))
                .nodes(3)
                .faults(Fault.CRASH)
                .lasting(Duration.ofSeconds(8))
                .atEnd("stock is conserved", shards -> {
                    shards.forEach(items -> sizes.add(items.size()));
                    return shards.stream().mapToInt(SimulatedEntitiesTest::sum).sum() == 0;
                })
                .run(MOVES);

        assertThat(sizes).hasSize(2).allMatch(size -> size > 0);
    }

    record Letter(String to, String text, int forwardedChars) implements Command<Void> {}

    @Test
    void aCommandThatSendsTooMuchIsRefusedInOneGroupAndInShards() {
        StateMachine<Entities<Long>> machine = Entities.startingFrom(0L, Letter.class, Letter::to)
                .on(
                        Letter.class,
                        (count, letter, meta) -> letter.forwardedChars() == 0
                                ? Applied.of(count + 1)
                                : Applied.of(count)
                                        .emit("post", new Letter("b", "x".repeat(letter.forwardedChars()), 0)))
                .emitting(Letter.class)
                .build();

        for (SimulatedCluster<?> cluster : List.of(
                SimulatedCluster.of(machine).groups(1),
                SimulatedCluster.of(ShardedGroup.of("letters", machine, ShardSettings.ofShards(2))))) {
            List<Call> calls = new ArrayList<>();
            cluster.nodes(3)
                    .calls(calls::add)
                    .faults()
                    .lasting(Duration.ofSeconds(3))
                    .run((random, caller) -> new Letter("a", "", random.nextBoolean() ? 1 : 140_000));

            assertThat(calls)
                    .filteredOn(call -> call.command() instanceof Letter letter && letter.forwardedChars() > 1)
                    .noneMatch(call -> call.outcome() == Call.Outcome.ANSWERED)
                    .anyMatch(call -> String.valueOf(call.reason()).contains("command-bytes-max"));
        }
    }

    @Test
    @Tag("extended")
    @Timeout(300)
    void tablesAreTransferredAndFailOnFullAndCorruptDisks() {
        List<String> unseen = new ArrayList<>(List.of(
                "Continued[has transferred or deleted rows]",
                "Install[",
                "stops its replica: The table of entities is corrupt",
                "stops its replica: The table of entities cannot use the disk",
                "Replaced["));

        for (long seed = 1; seed <= 40 && !unseen.isEmpty(); seed++) {
            BuiltInMachine.ENTITIES.run(
                    seed,
                    cluster -> cluster.groups(1)
                            .faults(Fault.DAMAGED_TABLE, Fault.FULL_DISK)
                            .lasting(Duration.ofSeconds(5))
                            .trace(line -> unseen.removeIf(line::contains)));
        }

        assertThat(unseen).isEmpty();
    }
}

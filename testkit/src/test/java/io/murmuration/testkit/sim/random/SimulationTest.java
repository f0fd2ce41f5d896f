package io.murmuration.testkit.sim.random;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.sim.Call;
import io.murmuration.testkit.sim.Report;
import io.murmuration.testkit.sim.SimulatedCluster;
import io.murmuration.testkit.sim.Violation;
import io.murmuration.testkit.sim.scenario.Registers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The simulator itself, and the group in it. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("cpu")
final class SimulationTest {
    @Test
    @Tag("extended")
    void idleGroupsQuiesceButASingleGroupNeverDoes() {
        SimulatedCluster<?> cluster =
                SimulatedCluster.of(Registers.machine()).withoutEncoding().faults();
        long quiescences = 0;

        for (long seed = 1; seed <= 10; seed++) {
            quiescences += cluster.groups(3).seed(seed).run(Registers::next).quiescences();

            assertThat(cluster.groups(1).seed(seed).run(Registers::next).quiescences())
                    .isZero();
        }

        assertThat(quiescences).isGreaterThan(30);
    }

    @Test
    void servesAllGroupsAndReportsTheGroupOfEachCall() {
        Set<String> answered = new TreeSet<>();

        Report report = SimulatedCluster.of(Registers.machine())
                .withoutEncoding()
                .faults()
                .groups(3)
                .calls(call -> {
                    if (call.outcome() == Call.Outcome.ANSWERED) {
                        answered.add(call.group());
                    }
                })
                .run(Registers::next);

        assertThat(answered).containsExactly("a", "b", "c");
        assertThat(report.groups()).isEqualTo(3);
        assertThat(report.faults()).isZero();
    }

    @Test
    void traceNamesTheGroupAndShowsBatchedHeartbeats() {
        List<String> lines = new ArrayList<>();

        SimulatedCluster.of(Registers.machine())
                .withoutEncoding()
                .faults()
                .groups(4)
                .seed(9)
                .trace(lines::add)
                .run(Registers::next);

        assertThat(lines).anyMatch(line -> line.matches(".* n\\d\\.d +log +n\\d\\.d/log .*"));
        assertThat(lines)
                .anyMatch(line -> line.matches(".* n\\d +heartbeats n\\d/heartbeats Beats.*Beat\\[.*Beat\\[.*"));
    }

    @Test
    @Tag("extended")
    void answersMostCallsInARunWithoutFaults() {
        for (long seed = 1; seed <= 20; seed++) {
            Report report = SimulatedCluster.of(Registers.machine())
                    .withoutEncoding()
                    .faults()
                    .groups(1)
                    .seed(seed)
                    .run(Registers::next);

            // Not all: many callers hit limits, some have short timeouts, and there is no leader at first.
            assertThat(report.failed() + report.unknown()).as("seed %d", seed).isLessThan(report.answered());
            assertThat(report.leaders()).as("seed %d", seed).isBetween(1L, 2L);
            assertThat(report.faults()).isZero();
        }
    }

    @Test
    @Tag("extended")
    void injectsFaultsAsOftenWithALongElectionTimeout() {
        SimulatedCluster<?> cluster =
                SimulatedCluster.of(Registers.machine()).withoutEncoding().groups(1);
        long usual = 0;
        long patient = 0;

        for (long seed = 1; seed <= 20; seed++) {
            usual += cluster.seed(seed).run(Registers::next).faults();
            patient += cluster.electionTimeout(Duration.ofSeconds(2))
                    .seed(seed)
                    .run(Registers::next)
                    .faults();
        }

        assertThat(patient).isBetween(usual / 2, 2 * usual);
    }

    @Test
    void givesTheSameTraceForTheSameSeed() {
        List<String> once = new ArrayList<>();
        List<String> again = new ArrayList<>();

        Report first = SimulatedCluster.of(Registers.machine())
                .withoutEncoding()
                .seed(7)
                .trace(once::add)
                .run(Registers::next);
        Report second = SimulatedCluster.of(Registers.machine())
                .withoutEncoding()
                .seed(7)
                .trace(again::add)
                .run(Registers::next);
        Report silent = SimulatedCluster.of(Registers.machine())
                .withoutEncoding()
                .seed(7)
                .run(Registers::next);

        assertThat(again).isEqualTo(once).hasSizeGreaterThan(1_000);
        assertThat(second).isEqualTo(first).isEqualTo(silent);
    }

    @Test
    void findsAFoldThatIsNotTheSameOnAllNodes() {
        AtomicLong clock = new AtomicLong();
        StateMachine<Long> impure = StateMachine.startingFrom(0L)
                .fold(Tick.class, (state, tick) -> state + clock.incrementAndGet() % 3)
                .covering(Tick.class);

        assertThatThrownBy(() -> SimulatedCluster.of(impure).faults().run((random, caller) -> new Tick(caller)))
                .isInstanceOfSatisfying(
                        Violation.class,
                        violation -> assertThat(violation.invariant()).isEqualTo("SAME_STATE"))
                .hasMessageContaining("Seed 1, step ")
                .hasMessageContaining("must hold: Replicas that applied the same entries have the same state")
                .hasMessageContaining("actor    from        event");
    }

    @Test
    void findsAFoldThatDependsOnTheOrderOfAHashMap() {
        StateMachine<Map<String, Integer>> byOrder = StateMachine.startingFrom(Map.<String, Integer>of())
                .<String, Name>on(Name.class, (state, name, meta) -> {
                    Map<String, Integer> next = new HashMap<>(state);
                    next.merge(name.text(), 1, Integer::sum);
                    return Applied.of(
                            Map.copyOf(next),
                            state.keySet().stream().findFirst().orElse(""));
                })
                .covering(Name.class);
        SimulatedCluster<?> cluster = SimulatedCluster.of(byOrder).withoutEncoding();

        assertThatThrownBy(() -> {
                    for (long seed = 1; seed <= 20; seed++) {
                        cluster.seed(seed).run((random, caller) -> new Name("n" + random.nextInt(1_000)));
                    }
                })
                .isInstanceOfSatisfying(
                        Violation.class,
                        violation -> assertThat(violation.invariant()).isEqualTo("SAME_STATE"));
    }

    @Test
    void reportsRepliesThatCannotBeCompared() {
        StateMachine<Long> bytes = StateMachine.startingFrom(0L)
                .<byte[], Hash>on(Hash.class, (state, hash, meta) -> Applied.of(state + 1, new byte[] {1}))
                .covering(Hash.class);

        assertThatThrownBy(() -> SimulatedCluster.of(bytes).faults().run((random, caller) -> new Hash(caller)))
                .hasMessageContaining("The state machine may be correct: byte[] is compared by identity");
    }

    @Test
    void reportsStatesThatCannotBeCompared() {
        StateMachine<Picture> copied = StateMachine.startingFrom(new Picture(Optional.of(new byte[0])))
                .<Integer, Count>on(
                        Count.class, (state, count, meta) -> Applied.of(new Picture(Optional.of(new byte[1])), 1))
                .covering(Count.class);

        assertThatThrownBy(() -> SimulatedCluster.of(copied).faults().run((random, caller) -> new Count(caller)))
                .hasMessageContaining("The state machine may be correct: byte[] is compared by identity");
    }

    @Test
    @Tag("extended")
    void acceptsAReplyThatIsAlsoACommand() {
        StateMachine<Integer> echo = StateMachine.startingFrom(0)
                .<Echo, Echo>on(Echo.class, (state, said, meta) -> Applied.of(state + 1, new Echo(state)))
                .covering(Echo.class);

        for (long seed = 1; seed <= 20; seed++) {
            Report report = SimulatedCluster.of(echo).seed(seed).run((random, caller) -> new Echo(caller));

            assertThat(report.answered()).isPositive();
        }
    }

    @Test
    void acceptsRejectionReasonsThatAreTruncated() {
        String reason = "x".repeat(5_000);
        StateMachine<Long> wordy = StateMachine.startingFrom(0L)
                .<Integer, Count>on(Count.class, (state, count, meta) -> Applied.rejected(state, reason))
                .covering(Count.class);

        Report report = SimulatedCluster.of(wordy).faults().run((random, caller) -> new Count(caller));

        assertThat(report.answered()).isPositive();
    }

    @Test
    void findsAFoldThatChangesTheStateItIsGiven() {
        StateMachine<List<Integer>> inPlace = StateMachine.startingFrom((List<Integer>) new ArrayList<Integer>())
                .<Integer, Count>on(Count.class, (state, count, meta) -> {
                    state.add(count.caller());
                    return Applied.of(state, state.size());
                })
                .covering(Count.class);

        assertThatThrownBy(() -> SimulatedCluster.of(inPlace)
                        .withoutEncoding()
                        .faults()
                        .run((random, caller) -> new Count(caller)))
                .isInstanceOfSatisfying(
                        Violation.class,
                        violation -> assertThat(violation.invariant()).isEqualTo("STATE_IS_A_VALUE"))
                .hasMessageContaining("Return a new state");
    }

    @Test
    void blamesAWorkloadThatThrowsOrReturnsNothing() {
        SimulatedCluster<?> cluster =
                SimulatedCluster.of(Registers.machine()).withoutEncoding().faults();

        assertThatThrownBy(() -> cluster.run((random, caller) -> {
                    throw new ArithmeticException("planted");
                }))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("The workload throws java.lang.ArithmeticException: planted");
        assertThatThrownBy(() -> cluster.run((random, caller) -> null)).hasMessageContaining("returned null");
    }

    @Test
    void findsAFoldThatThrows() {
        StateMachine<Long> broken = StateMachine.startingFrom(0L)
                .<Tick>fold(Tick.class, (state, tick) -> {
                    throw new ArithmeticException("planted");
                })
                .covering(Tick.class);

        assertThatThrownBy(() -> SimulatedCluster.of(broken).faults().run((random, caller) -> new Tick(caller)))
                .isInstanceOf(Violation.class)
                .hasMessageContaining("could not be folded")
                .hasMessageContaining("planted");
    }

    @Test
    void findsAFoldThatRepliesNull() {
        StateMachine<Long> broken = StateMachine.startingFrom(0L)
                .on(Tick.class, (state, tick, meta) -> Applied.of(state + 1, null))
                .covering(Tick.class);

        assertThatThrownBy(() -> SimulatedCluster.of(broken).run((random, caller) -> new Tick(caller)))
                .isInstanceOf(Violation.class)
                .hasMessageContaining("The fold replied null to Tick");
    }

    @Test
    void findsAStateThatTheUserForbids() {
        assertThatThrownBy(() -> SimulatedCluster.of(Registers.machine())
                        .withoutEncoding()
                        .always(
                                "no register is above 100",
                                state -> state.values().stream().allMatch(v -> v <= 100))
                        .run(Registers::next))
                .isInstanceOfSatisfying(
                        Violation.class,
                        violation -> assertThat(violation.invariant()).isEqualTo("LAW"))
                .hasMessageContaining("\"no register is above 100\" is not true after put r");
    }

    @Test
    void reportsCallsInFlightWhenAViolationEndedTheRun() {
        List<Call> calls = new ArrayList<>();
        SimulatedCluster<?> cluster =
                SimulatedCluster.of(Registers.machine()).withoutEncoding().always("nothing is ever set", Map::isEmpty);

        assertThatThrownBy(() -> cluster.calls(calls::add).run(Registers::next)).isInstanceOf(Violation.class);

        assertThat(calls)
                .filteredOn(call -> call.ended().isZero())
                .isNotEmpty()
                .extracting(Call::reason)
                .containsOnly("The run ended first.");
    }

    @Test
    void reportsAnAssertionErrorInAUserInvariantAsAViolation() {
        assertThatThrownBy(() -> SimulatedCluster.of(Registers.machine())
                        .withoutEncoding()
                        .always("no register is above 100", state -> {
                            assertThat(state.values()).allMatch(value -> value <= 100);
                            return true;
                        })
                        .run(Registers::next))
                .isInstanceOfSatisfying(
                        Violation.class,
                        violation -> assertThat(violation.invariant()).isEqualTo("LAW"))
                .hasMessageContaining("\"no register is above 100\" does not hold");
    }

    @Test
    void acceptsAWorkloadThatReusesOneCommandObject() {
        Tick same = new Tick(1);
        StateMachine<Long> counter = StateMachine.startingFrom(0L)
                .fold(Tick.class, (state, tick) -> state + 1)
                .covering(Tick.class);

        assertThat(SimulatedCluster.of(counter).run((random, caller) -> same).answered())
                .isPositive();
    }

    @Test
    void refusesInvalidSizes() {
        SimulatedCluster<?> cluster = SimulatedCluster.of(Registers.machine()).withoutEncoding();

        assertThatThrownBy(() -> cluster.nodes(0)).hasMessageContaining("1 to 9 nodes, not 0");
        assertThatThrownBy(() -> cluster.groups(9)).hasMessageContaining("1 to 8 groups, not 9");
        assertThatThrownBy(() -> cluster.callers(0)).hasMessageContaining("at least 1 caller");
        assertThatThrownBy(() -> cluster.lasting(Duration.ZERO)).hasMessageContaining("must be positive");
    }

    /** A command of the tests. */
    record Tick(int caller) implements Command<Long> {}

    /** A command that replies how many there were. */
    record Count(int caller) implements Command<Integer> {}

    /** A command that replies an array. */
    record Hash(int caller) implements Command<byte[]> {}

    /** A command that is answered with another one. */
    record Echo(int number) implements Command<Echo> {}

    /** A state that holds an array. */
    record Picture(Optional<byte[]> bytes) {}

    /** A command that names something. */
    record Name(String text) implements Command<String> {}
}

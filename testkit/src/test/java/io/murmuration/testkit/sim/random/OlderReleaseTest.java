package io.murmuration.testkit.sim.random;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.EffectHandler;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.sim.model.OlderWorkload;
import io.murmuration.testkit.sim.model.SimCall;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.Trace;
import io.murmuration.testkit.sim.older.OlderGroup;
import io.murmuration.testkit.sim.older.OlderShape;
import io.murmuration.testkit.sim.older.OlderShape.Ending;
import io.murmuration.testkit.sim.profile.SimRandom;
import io.murmuration.testkit.sim.scenario.Registers;
import io.murmuration.testkit.sim.scenario.Wallets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts groups from what an older release has left at each level, under all the checks of a seeded run. */
final class OlderReleaseTest {
    private static final Duration T = Duration.ofMillis(500);

    static Stream<OlderShape> plainShapes() {
        return shapesFrom(FeatureLevel.BASE);
    }

    static Stream<OlderShape> entityShapes() {
        return shapesFrom(FeatureLevel.PENDING_WORK);
    }

    private static Stream<OlderShape> shapesFrom(int lowestLevel) {
        return IntStream.range(lowestLevel, FeatureLevel.FLOOR)
                .boxed()
                .flatMap(level -> Stream.of(
                        new OlderShape(level, Ending.COMMAND, Ending.COMMAND, false, 0),
                        new OlderShape(level, Ending.ACTIVATION, Ending.COMMAND, false, 1),
                        new OlderShape(level, Ending.JOINT, Ending.ACTIVATION, true, 2),
                        new OlderShape(level, Ending.COMMAND, Ending.JOINT, true, 5)));
    }

    @ParameterizedTest
    @MethodSource("plainShapes")
    void aPlainStateKeepsWhatWasCommittedAndServes(OlderShape shape) {
        Run run = new Run(Registers.machine(), Registers.workload(), shape, shape.level() % 2 == 0 ? 3 : 5);

        run.requireRecovery();
    }

    @ParameterizedTest
    @MethodSource("entityShapes")
    void entitiesKeepWhatWasCommittedAndServe(OlderShape shape) {
        Run run = entities(shape, shape.level() % 2 == 0 ? 5 : 3);

        run.requireRecovery();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7})
    void anyMajorityOfAPlainStateServesWithoutTheAbsentMember(int level) {
        for (int absent = 0; absent < 3; absent++) {
            Run run = new Run(Registers.machine(), Registers.workload(), differentTails(level), 3);

            assertThat(run.commandWithout(absent)).isEqualTo(SimCall.Status.OK);
            run.requireRecovery();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 6, 7})
    void entitiesThatEachMemberFoldsWaitForTheAbsentOne(int level) {
        Run run = entities(differentTails(level), 3);

        assertThat(run.commandWithout(0))
                .isEqualTo(level < FeatureLevel.LOGGED_RESULTS ? SimCall.Status.FAILED : SimCall.Status.OK);
        run.requireRecovery();
    }

    private static OlderShape differentTails(int level) {
        return new OlderShape(level, Ending.COMMAND, Ending.COMMAND, false, 1);
    }

    private static Run entities(OlderShape shape, int nodes) {
        Wallets wallets = new Wallets(shape.level(), false);
        return new Run(wallets.machine(), wallets.workload(), shape, nodes);
    }

    private static final class Run {
        private final Simulation simulation;
        private final RunningGroup group;
        private final OlderGroup older;

        Run(StateMachine<?> machine, OlderWorkload workload, OlderShape shape, int nodes) {
            List<String> names = IntStream.rangeClosed(1, nodes)
                    .mapToObj(number -> "n" + number)
                    .toList();
            EffectHandler<Wallets.Notice> notices = Wallets::handle;
            var application = new SimApplication(
                    workload, null, machine.options().entities() ? Map.of(Wallets.Notice.class, notices) : Map.of());
            long seed = 1L + shape.level();
            simulation = new Simulation(
                    SimGroup.of(names, machine, T, List.of()), 1, Set.of(), 1, application, seed, new Trace(null));
            group = simulation.groups().getFirst();
            SimRandom random = new SimRandom(seed);
            older = new OlderGroup(
                    simulation.engine(),
                    group,
                    shape,
                    number -> workload.stored().next(random, number));
            group.clients().history().addAll(older.calls());
            older.install();
        }

        SimCall.Status commandWithout(int absent) {
            List<SimNode> present = group.nodes().stream()
                    .filter(node -> node.number() != absent)
                    .toList();
            present.forEach(node -> node.host().start());
            simulation.engine().runFor(10 * T.toNanos());
            group.clients().close();
            group.clients().lastCommands(present.subList(0, 1));
            simulation.engine().runFor((SimClients.CALL_TIMEOUTS + 1) * T.toNanos());
            return group.clients().history().getLast().status;
        }

        /** That starts all nodes, and requires the floor, answers on each node, and equal states. */
        void requireRecovery() {
            RecoveryChecker.demand(simulation);
            older.requireApplied();
            assertThat(group.checker().featureLevel()).isEqualTo(FeatureLevel.LATEST);
        }
    }
}

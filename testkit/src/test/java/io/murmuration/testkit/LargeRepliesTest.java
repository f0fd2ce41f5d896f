package io.murmuration.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.sim.Call;
import io.murmuration.testkit.sim.Fault;
import io.murmuration.testkit.sim.SimulatedCluster;
import io.murmuration.testkit.sim.Workload;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The test kits warn of a reply that is too large, and a simulated group refuses its command. */
@Tag("cpu")
final class LargeRepliesTest {
    private static final String EXCEEDS = "x".repeat(140_000);

    /** Counts the claims whose replies have fitted, and the others. */
    record Queue(int small, int large) {}

    sealed interface Change {
        String key();
    }

    record Claim(String key, boolean large) implements Change, Command<String> {}

    // Each warning is printed once in a JVM, so each test of one has its own command.
    record ClaimInKit(String key) implements Change, Command<String> {}

    record ClaimInShard(String key) implements Change, Command<String> {}

    record ClaimInSimulatedShard(String key) implements Change, Command<String> {}

    record ClaimAll(String key) implements Command<String> {}

    record ClaimOfPlainState() implements Command<String> {}

    record ClaimInSimulator() implements Command<String> {}

    private static final StateMachine<Entities<Queue>> MACHINE = Entities.startingFrom(
                    new Queue(0, 0), Change.class, Change::key)
            .on(
                    Claim.class,
                    (queue, claim, meta) -> claim.large()
                            ? Applied.of(new Queue(queue.small(), queue.large() + 1), EXCEEDS)
                            : Applied.of(new Queue(queue.small() + 1, queue.large()), "job"))
            .on(ClaimInKit.class, (queue, claim, meta) -> Applied.of(queue, EXCEEDS))
            .on(ClaimInSimulatedShard.class, (queue, claim, meta) -> Applied.of(queue, EXCEEDS))
            .on(ClaimInShard.class, (queue, claim, meta) -> Applied.of(queue, EXCEEDS))
            .build();
    private static final ShardedGroup<Entities<Queue>> SERVICE =
            ShardedGroup.of("s", MACHINE, ShardSettings.ofShards(2));

    private static <C extends Command<String>> StateMachine<Integer> plain(Class<C> command) {
        return StateMachine.startingFrom(0)
                .on(command, (count, claim, meta) -> Applied.of(count + 1, EXCEEDS))
                .covering(command);
    }

    private static String printedBy(Runnable test) {
        PrintStream original = System.err;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        System.setErr(new PrintStream(printed, true, UTF_8));
        try {
            test.run();
        } finally {
            System.setErr(original);
        }
        return printed.toString(UTF_8);
    }

    @Test
    void theKitsWarnOnceAndPass() {
        assertThat(printedBy(() -> StateMachineTestKit.of(MACHINE)
                        .given(new Claim("q", false), new ClaimInKit("q"))
                        .when(new ClaimInKit("q"))
                        .thenReply(EXCEEDS)))
                .containsOnlyOnce("WARNING")
                .contains("ClaimInKit would not get its reply", "more than 131072", "A group refuses the command");
        assertThat(printedBy(() -> StateMachineTestKit.of(SERVICE).given(new ClaimInShard("q"))))
                .containsOnlyOnce("ClaimInShard would not get its reply");
    }

    @Test
    void theyWarnOfAPlainStatesReplyToo() {
        assertThat(printedBy(() ->
                        StateMachineTestKit.of(plain(ClaimOfPlainState.class)).given(new ClaimOfPlainState())))
                .contains("ClaimOfPlainState would not get its reply", "ReplyLost");
        assertThat(printedBy(() -> SimulatedCluster.of(plain(ClaimInSimulator.class))
                        .groups(1)
                        .faults()
                        .lasting(Duration.ofSeconds(2))
                        .run((random, caller) -> new ClaimInSimulator())))
                .containsOnlyOnce("ClaimInSimulator would not get its reply");
    }

    @Test
    void aSimulatedServiceWarns() {
        assertThat(printedBy(() -> SimulatedCluster.of(SERVICE)
                        .faults()
                        .lasting(Duration.ofSeconds(3))
                        .run((random, caller) -> new ClaimInSimulatedShard("q"))))
                .containsOnlyOnce("ClaimInSimulatedShard would not get its reply");
    }

    @Test
    void aSimulatedEntityThatIsItsOwnReplyKeepsChanging() {
        List<Call> calls = callsIn(
                Entities.startingFrom("", ClaimAll.class, ClaimAll::key)
                        .on(ClaimAll.class, (jobs, claim, meta) -> Applied.of(EXCEEDS, EXCEEDS))
                        .build(),
                jobs -> true,
                random -> new ClaimAll("q"));

        assertThat(calls)
                .anyMatch(call -> call.folded() > 0)
                .noneMatch(call -> call.outcome() == Call.Outcome.REJECTED);
    }

    @Test
    void aSimulatedGroupRefusesEachSuchCommand() {
        List<Call> calls =
                callsIn(MACHINE, queue -> queue.large() == 0, random -> new Claim("q", random.nextInt(4) == 0));

        assertThat(calls)
                .anyMatch(call -> call.outcome() == Call.Outcome.REJECTED
                        && call.reason().contains("its caller would not get the reply"))
                .anyMatch(call -> "job".equals(call.answer()));
    }

    private static <E> List<Call> callsIn(
            StateMachine<Entities<E>> machine, Predicate<E> holds, Function<RandomGenerator, Command<?>> commands) {
        List<Call> calls = new ArrayList<>();
        SimulatedCluster.of(machine)
                .groups(1)
                .nodes(3)
                .faults(Fault.CRASH, Fault.LOSS, Fault.DOUBLE)
                .lasting(Duration.ofSeconds(3))
                .always("no reply is lost", all -> all.find("q").stream().allMatch(holds))
                .run(new Workload() {
                    @Override
                    public Command<?> next(RandomGenerator random, int caller) {
                        return commands.apply(random);
                    }

                    @Override
                    public void ended(Call call) {
                        calls.add(call);
                    }
                });
        return calls;
    }
}

package io.murmuration.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Fold;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.sim.shards.Accounts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** An application's sharded service in the simulator. */
final class SimulatedServiceTest {
    private static final Duration SHORT = Duration.ofSeconds(4);

    sealed interface Change {
        String key();
    }

    record Pay(String key, String to) implements Change, Command<Void> {}

    record Receive(String key) implements Change, Command<Void> {}

    record Take(String key) implements Change, Command<Long> {}

    record Acknowledge(String key, long job) implements Change, Command<Void> {}

    record Taken(String key) implements Query<Long> {}

    private static ShardedGroup<Long> payments(Fold<Long, Receive, Void> receive) {
        StateMachine<Long> machine = StateMachine.startingFrom(0L)
                .emitting(Receive.class)
                .on(Pay.class, (sum, pay, meta) -> Applied.of(sum - 1).emit("pay", new Receive(pay.to())))
                .on(Receive.class, receive)
                .coveringAll(List.of(Pay.class, Receive.class));
        return ShardedGroup.of("payments", machine, Change.class, Change::key, ShardSettings.ofShards(2));
    }

    private static Report pay(Fold<Long, Receive, Void> receive, String to) {
        return SimulatedCluster.of(payments(receive))
                .nodes(3)
                .faults()
                .lasting(SHORT)
                .atEnd("all is received", sums -> sums.get(0) + sums.get(1) == 0)
                .run((random, caller) -> new Pay("k" + random.nextInt(9), to));
    }

    @Test
    void runsAServiceWithItsOwnInvariant() {
        Accounts bank = new Accounts(3);
        // sample service begins
        Report report = SimulatedCluster.of(bank.service())
                .atEnd("money is conserved", Accounts::conserveMoney)
                .seed(3)
                .run(bank);
        // sample service ends

        assertThat(report.answered()).isGreaterThan(20);
    }

    @Test
    void repeatsARunFromItsSeed() {
        SimulatedCluster<Accounts.Ledger> cluster = SimulatedCluster.of(new Accounts(5).service())
                .withoutEncoding()
                .seed(5)
                .lasting(Duration.ofSeconds(10));

        assertThat(cluster.run(new Accounts(5))).isEqualTo(cluster.run(new Accounts(5)));
    }

    @Test
    void deliversSentCommandsAndChecksAllShardsAtTheEnd() {
        assertThat(pay((sum, receive, meta) -> Applied.of(sum + 1), "bob").answered())
                .isPositive();

        assertThatThrownBy(() -> pay((sum, receive, meta) -> Applied.of(sum + 2), "bob"))
                .isInstanceOf(Violation.class)
                .hasMessageContaining("\"all is received\" is not true at the end");
    }

    @Test
    void failsIfTheFoldOfASentCommandThrows() {
        Fold<Long, Receive, Void> broken = (sum, receive, meta) -> {
            throw new IllegalStateException("always");
        };

        assertThatThrownBy(() -> pay(broken, "bob"))
                .isInstanceOf(Violation.class)
                .hasMessageContaining("always");
    }

    @Test
    void failsIfASentCommandHasNoKey() {
        assertThatThrownBy(() -> pay((sum, receive, meta) -> Applied.of(sum + 1), null))
                .isInstanceOf(Violation.class)
                .hasMessageContaining("The key of a Receive is null");
    }

    @Test
    void runsAServiceThatStartsOnOneNodeOnOneNode() {
        ShardedGroup<Long> payments = payments((sum, receive, meta) -> Applied.of(sum + 1));
        SimulatedCluster<Long> service = SimulatedCluster.of(payments.startingOnOneNode())
                .lasting(SHORT)
                .atEnd(
                        "money is conserved",
                        sums -> sums.stream().mapToLong(sum -> sum).sum() == 0);
        Workload pays = (random, caller) -> new Pay("k" + random.nextInt(8), "k" + random.nextInt(8));

        for (long seed = 1; seed <= Long.getLong("seeds", 2); seed++) {
            assertThat(service.nodes(1).seed(seed).run(pays).answered()).isPositive();
        }
        assertThatThrownBy(() -> service.nodes(2).run(pays)).hasMessageContaining("Use one node");
    }

    @Test
    void refusesSettingsThatDoNotFitAService() {
        SimulatedCluster<Long> service = SimulatedCluster.of(payments((sum, receive, meta) -> Applied.of(sum)));

        assertThatThrownBy(() -> service.groups(2)).hasMessageContaining("one group per shard");
        assertThatThrownBy(() -> service.nodes(2).run((random, caller) -> new Receive("k")))
                .hasMessageContaining("2 nodes are too few");
        assertThatThrownBy(() -> SimulatedCluster.of(JOBS).atEnd("any", all -> true))
                .hasMessageContaining("needs a sharded service");
    }

    private static final StateMachine<Long> JOBS = StateMachine.startingFrom(0L)
            .on(Take.class, (taken, take, meta) -> Applied.of(taken + 1, taken + 1))
            .on(
                    Acknowledge.class,
                    (taken, ack, meta) -> ack.job() <= taken ? Applied.of(taken) : Applied.rejected(taken, "Unknown."))
            .answering(Taken.class, (taken, asked) -> taken)
            .coveringAll(List.of(Take.class, Acknowledge.class));

    // sample workload begins
    static final class Worker implements Workload {
        private final Map<Integer, Acknowledge> due = new HashMap<>();

        @Override
        public Command<?> next(RandomGenerator random, int caller) {
            Acknowledge taken = due.remove(caller);
            return taken != null ? taken : new Take("queue-" + random.nextInt(5));
        }

        @Override
        public void ended(Call call) {
            if (call.command() instanceof Take take && call.answer() instanceof Long job) {
                due.put(call.caller(), new Acknowledge(take.key(), job));
            }
        }

        @Override
        public Query<?> query(RandomGenerator random, int caller) {
            return new Taken("queue-" + random.nextInt(5));
        }
    }
    // sample workload ends

    @Test
    void showsAWorkloadItsRepliesAndSendsItsQueries() {
        ShardedGroup<Long> service = ShardedGroup.of("jobs", JOBS, Change.class, Change::key, ShardSettings.ofShards(2))
                .routing(Taken.class, Taken::key);
        for (SimulatedCluster<Long> cluster : List.of(SimulatedCluster.of(JOBS), SimulatedCluster.of(service))) {
            List<Call> calls = new ArrayList<>();

            cluster.faults(Fault.CRASH).calls(calls::add).run(new Worker());

            assertThat(calls)
                    .anyMatch(call -> call.command() instanceof Acknowledge && call.outcome() == Call.Outcome.ANSWERED)
                    .noneMatch(call -> call.outcome() == Call.Outcome.REJECTED)
                    .anyMatch(
                            call -> call.query() instanceof Taken && call.answer() instanceof Long taken && taken > 0);
        }
    }
}

package io.murmuration.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Page;
import io.murmuration.machine.Rows;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The simulator runs an application's own machine with calls, partitions and callers. */
@Tag("cpu")
final class SimulatedCallsTest {
    sealed interface Change {
        String account();
    }

    /** Replies with the caller that the credit has seen. */
    record Transfer(String account, String to) implements Change, Command<String> {}

    record Credit(String account) implements Change, Command<String> {}

    record Remind(String account) implements Change, Command<Void> {}

    static final class Clerks implements Workload {
        @Override
        public Command<?> next(RandomGenerator random, int caller) {
            String tenant = "t" + caller;
            return new Transfer(tenant + "/" + random.nextInt(4), tenant + "/" + random.nextInt(4));
        }

        @Override
        public String authenticate(int caller, Command<?> command) {
            return "t" + caller + "/clerk";
        }
    }

    private final List<Call> calls = new ArrayList<>();

    private static Command<?> unnamed(RandomGenerator random, int caller) {
        return new Clerks().next(random, caller);
    }

    private static EntityBuilder<Integer> bank() {
        return Entities.startingFrom(0, Change.class, Change::account)
                .calling(Credit.class)
                .emitting(Remind.class)
                .onRows(
                        Transfer.class,
                        (balance, rows, transfer, meta) -> reminding(
                                transfer,
                                balance - 1,
                                rows.call(new Credit(transfer.to())).reply()))
                .on(
                        Credit.class,
                        (balance, credit, meta) ->
                                reminding(credit, balance + 1, meta.caller().orElse("")))
                .on(Remind.class, (balance, remind, meta) -> Applied.of(balance));
    }

    private static Applied<Integer, String> reminding(Change change, int balance, String reply) {
        Remind remind = new Remind(change.account());
        return Applied.of(balance, reply)
                .schedule("remind", Duration.ofMillis(300), remind)
                .emit(change.account(), remind);
    }

    private static SimulatedCluster<Entities<Integer>> service() {
        return SimulatedCluster.of(
                ShardedGroup.of("bank", bank().partitionedAt('/').build(), ShardSettings.ofShards(2)));
    }

    private SimulatedCluster<?> checked(SimulatedCluster<Entities<Integer>> cluster) {
        return cluster.nodes(3)
                .lasting(Duration.ofSeconds(3))
                .calls(calls::add)
                .always(
                        "the trial balance is zero",
                        all -> all.page(KeyRange.all()).entries().stream()
                                        .mapToInt(Page.Entry::entity)
                                        .sum()
                                == 0);
    }

    private Set<Object> replies() {
        return calls.stream()
                .filter(call -> call.command() != null && call.answer() != null)
                .map(Call::answer)
                .collect(Collectors.toSet());
    }

    @Test
    void calledFoldsSeeTheCallerAndARefusedCallChangesNothing() {
        for (var cluster : List.of(SimulatedCluster.of(bank().build()).groups(1), service())) {
            calls.clear();
            checked(cluster).faults().run(new Clerks());

            assertThat(replies()).contains("t0/clerk", "t1/clerk").doesNotContain("");
            assertThat(calls).anyMatch(call -> String.valueOf(call.reason()).contains("still running"));
        }
    }

    /**
     * Each transfer has a timer, a sent command and an answer whose folds go on after a rejected call. They are
     * corrected after a while, because the last two hold up their effect keys until then.
     */
    private static StateMachine<Entities<Integer>> handlingRejections() {
        return Entities.startingFrom(0, Change.class, Change::account)
                .partitionedAt('/')
                .calling(Credit.class)
                .emitting(Remind.class)
                .on(
                        Transfer.class,
                        (count, transfer, meta) -> Applied.of(count, "")
                                .schedule("remind", Duration.ofMillis(300), new Remind(transfer.account()))
                                .emit("sent", new Remind("u" + transfer.to()))
                                .request("asked", new Credit(transfer.to())))
                .on(Credit.class, (count, credit, meta) -> Applied.rejected(count, "The account is closed."))
                .onRows(Remind.class, (count, rows, remind, meta) -> goingOn(count, rows, remind.account(), meta))
                .onAnswer(
                        Credit.class,
                        (count, rows, credit, answer, meta) -> goingOn(count, rows, credit.account(), meta))
                .build();
    }

    private static Applied<Integer, Void> goingOn(int count, Rows rows, String account, Meta meta) {
        Credit credit = new Credit(account + "/closed");
        boolean corrected = meta.elapsed().compareTo(Duration.ofMillis(1_500)) > 0;
        return Applied.of((corrected ? rows.tryCall(credit) : rows.call(credit)).accepted() ? count : count + 1);
    }

    @Test
    @Tag("slow")
    void workThatHandlesARejectionIsKeptThroughFaults() {
        var service = ShardedGroup.of("bank", handlingRejections(), ShardSettings.ofShards(2));
        for (var cluster : List.of(SimulatedCluster.of(handlingRejections()).groups(1), SimulatedCluster.of(service))) {
            cluster.nodes(3)
                    .lasting(Duration.ofSeconds(2))
                    .faults(Fault.CRASH, Fault.DOUBLE, Fault.LOSS)
                    .runSeeds(1, 2, seed -> new Clerks());
        }
    }

    @Test
    void aWorkloadWithoutNamesHasNoCallers() {
        checked(service()).faults().run(SimulatedCallsTest::unnamed);

        assertThat(replies()).containsExactly("");
    }

    @Test
    @Tag("slow")
    void callsAndCallersHoldDuringUpgrades() {
        for (var cluster : List.of(SimulatedCluster.of(bank().build()).groups(1), service())) {
            for (Fault fault : List.of(Fault.PLANNED_WORK, Fault.CRASH)) {
                checked(cluster)
                        .faults(Fault.UPGRADE, fault)
                        .runSeeds(1, 4, seed -> seed % 2 == 0 ? new Clerks() : SimulatedCallsTest::unnamed);
            }
        }
    }
}

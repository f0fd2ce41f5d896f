package io.murmuration.testkit.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.core.apply.ReplayOverride;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.sim.model.Redeployment;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.SimNode;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A release changes the folds of a plain state without a machine version. */
final class PlainFoldsTest {
    private static final StateMachine<?> FREE = charging(0);
    private static final StateMachine<?> WITH_FEE = charging(10);
    private static final StateMachine<?> RETYPED = charging(10);
    private static final StateMachine<?> WITH_HIGHER_FEE = charging(20);

    private final PlainShards nodes = new PlainShards(FREE, WITH_FEE, RETYPED, WITH_HIGHER_FEE);
    private final PlainShards.Shard group = nodes.first;
    private final SimNode changed = group.node("n1");

    record Wallet(long balance) implements Redeployment.Changing {
        @Override
        public boolean isReadableBy(int release) {
            return release != 2;
        }
    }

    sealed interface Change {}

    /** Changes only the state. */
    record Refund() implements Change, Command<Void> {}

    /** Has only a reply. */
    record Quote() implements Change, Command<Long> {}

    private static StateMachine<Wallet> charging(long fee) {
        return StateMachine.startingFrom(new Wallet(0))
                .on(Refund.class, (wallet, refund, meta) -> Applied.of(new Wallet(wallet.balance() + 100 - fee)))
                .on(Quote.class, (wallet, quote, meta) -> Applied.of(wallet, fee))
                .covering(Change.class);
    }

    private void deploy(StateMachine<?> release) {
        nodes.pass(2_000);
        nodes.start(changed, release);
        nodes.pass(5_000);
    }

    private void askSteadily(Command<?> command) {
        for (int count = 0; count < 25; count++) {
            group.ask(command);
            nodes.pass(100);
        }
    }

    @Test
    void noEntryBeforeAnUndecodableSnapshotIsFoldedAgain() {
        group.snapshot("n2");
        group.snapshot("n3");
        group.ask(new Refund());
        group.snapshot("n1");
        assertThat(changed.log().base().index()).isZero();

        deploy(RETYPED);

        assertThat(changed.diverged()).isFalse();
        assertThat(changed.state()).isEqualTo(new Wallet(100));
    }

    @Test
    void anotherReplyStopsAMemberOfABusyGroup() {
        deploy(WITH_FEE);
        group.ask(new Refund());
        askSteadily(new Quote());

        assertThat(group.nodes()).filteredOn(SimNode::diverged).containsExactly(changed);
    }

    @Test
    void anotherStateStopsAMemberOfABusyGroup() {
        deploy(WITH_FEE);
        askSteadily(new Refund());

        assertThat(group.diverged()).containsExactly("n1");
    }

    @Test
    void aMemberStaysDownAfterARestartFromItsWrongSnapshot() {
        deploy(WITH_FEE);
        group.ask(new Refund());
        nodes.pass(100);
        changed.post(ActorKind.GROUP, ActorKind.MACHINE, new SnapshotsMessage.TakeNow());
        nodes.pass(3_000);
        assertThat(group.diverged()).containsExactly("n1");

        nodes.start(changed, FREE);
        for (int step = 0; step < 500; step++) {
            nodes.pass(10);
            assertThat(changed.machine()).isNull();
        }
        assertThat(group.diverged()).containsExactly("n1");
    }

    @Test
    void withoutAMajorityOnlyTheLeaderContinuesAndSavesItsState() {
        deploy(WITH_FEE);
        nodes.start(group.node("n2"), WITH_HIGHER_FEE);
        nodes.pass(5_000);
        SimNode leader =
                group.nodes().stream().filter(SimNode::leads).findFirst().orElseThrow();
        group.ask(new Refund());
        nodes.pass(4_000);

        assertThat(group.diverged()).hasSize(2).doesNotContain(leader.name());
        assertThat(leader.disk().snapshots())
                .containsKey(leader.machine().applied().index());
    }

    @Test
    void twoMembersThatDifferWaitForTheThirdAndThenFollowTheLeader() {
        deploy(WITH_FEE);
        group.node("n2").host().crash(0);
        nodes.pass(5_000);
        SimNode leader =
                group.nodes().stream().filter(SimNode::leads).findFirst().orElseThrow();
        group.ask(new Refund());
        nodes.pass(8_000);
        assertThat(group.diverged()).isEmpty();

        nodes.pass(5_000);
        assertThat(group.diverged()).hasSize(1).doesNotContain(leader.name());
    }

    @Test
    void aThirdMemberThatReturnsInTimeDecides() {
        deploy(WITH_FEE);
        group.node("n2").host().crash(0);
        nodes.pass(5_000);
        group.ask(new Refund());
        nodes.pass(3_000);
        nodes.start(group.node("n2"), WITH_FEE);
        nodes.pass(20_000);

        assertThat(group.diverged()).containsExactly("n3");
    }

    @Test
    void theLastCommandBeforeAPauseIsCompared() {
        deploy(WITH_FEE);
        group.ask(new Refund());
        group.ask(new Quote());
        nodes.pass(1_500);

        assertThat(group.nodes()).filteredOn(SimNode::diverged).containsExactly(changed);
    }

    @Test
    void aMemberThatReturnsToAnIdleGroupIsCompared() {
        changed.host().crash(0);
        group.ask(new Refund());
        group.ask(new Refund());
        nodes.second.ask(new Quote());
        deploy(WITH_FEE);

        assertThat(group.diverged()).containsExactly("n1");
        assertThat(nodes.second.node("n1").diverged()).isTrue();

        group.hashesSent = 0;
        nodes.pass(10_000);
        assertThat(group.hashesSent).as("hashes of an idle group").isZero();
    }

    @Test
    void aMemberSendsNoHashForEachPeriodThatItHasMissed() {
        changed.host().crash(0);
        for (int count = 0; count < 10; count++) {
            group.ask(new Refund());
            nodes.pass(9_000);
        }
        group.hashesSent = 0;
        deploy(FREE);

        assertThat(group.hashesSent)
                .as("of the outcomes and the state, to two members")
                .isEqualTo(4);
        assertThat(group.diverged()).isEmpty();
    }

    @Test
    void afterAMismatchTheOtherShardOnlyVotesAndStoresUntilTheRollback() {
        PlainShards.Shard other = nodes.second;
        SimNode suspended = other.node("n1");
        group.ask(new Refund());
        deploy(WITH_FEE);
        assertThat(changed.diverged()).isTrue();

        other.node("n2").host().crash(0);
        for (int election = 0; election < 3; election++) {
            nodes.start(other.node("n3"), FREE);
            for (int step = 0; step < 40; step++) {
                nodes.pass(100);
                assertThat(suspended.leads()).isFalse();
            }
        }
        other.ask(new Refund());
        nodes.pass(2_000);
        assertThat(suspended.state()).isEqualTo(new Wallet(0));

        deploy(FREE);
        assertThat(List.of(changed.state(), suspended.state())).containsOnly(new Wallet(100));
    }

    @Test
    void eachShardStillChecksItsOwnReplay() {
        group.ask(new Refund());
        nodes.second.ask(new Refund());
        nodes.pass(2_000);
        nodes.start(changed, WITH_FEE);
        SimNode late = nodes.second.node("n1");
        late.stopGroup();
        nodes.pass(2_000);
        late.startGroup();
        nodes.pass(2_000);

        assertThat(List.of(changed, late)).allMatch(SimNode::diverged);
    }

    @Test
    void aPassedReplayEndsTheSuspension() {
        group.ask(new Refund());
        deploy(WITH_FEE);
        nodes.second.ask(new Refund());
        changed.stopGroup();
        nodes.pass(2_000);
        assertThat(nodes.second.node("n1").state()).isEqualTo(new Wallet(0));

        group.overrides = List.of(new ReplayOverride("shard0", 1, 100));
        changed.startGroup();
        nodes.pass(5_000);
        assertThat(nodes.second.diverged())
                .as("by applying the refund with the fee")
                .containsExactly("n1");
    }

    @Test
    void theOverrideWorksInARollingRestart() {
        group.ask(new Refund());
        group.ask(new Quote());
        nodes.pass(2_000);
        group.overrides = List.of(new ReplayOverride("shard0", 1, 100));
        for (SimNode node : group.nodes()) {
            nodes.start(node, WITH_FEE);
            nodes.pass(5_000);
            group.ask(new Refund());
            nodes.pass(3_000);
            assertThat(group.nodes()).noneMatch(SimNode::diverged);
        }
        group.ask(new Quote());
    }
}

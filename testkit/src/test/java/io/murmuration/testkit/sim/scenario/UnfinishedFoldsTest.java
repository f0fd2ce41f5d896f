package io.murmuration.testkit.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.NotAppliedException;
import io.murmuration.actor.Wire;
import io.murmuration.core.apply.leader.UnfinishedFolds;
import io.murmuration.core.model.MachineRpc.StillFolding;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.testkit.sim.model.SimCall;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.TableProfile;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The first node reports a dry run that has not ended, and the second one leads after it. */
final class UnfinishedFoldsTest {
    private static final Add REPORTED = new Add(100);

    private final MixedReleases group = new MixedReleases(new MixedReleases.Release(
            Entities.startingFrom(new Sum(0), Add.class, add -> "sum")
                    .fold(Add.class, (sum, add) -> new Sum(sum.value() + add.amount()))
                    .build(),
            Set.of("Sum"),
            "Sum~1",
            ""));
    private final SimNode first = group.node("n1");
    private final SimNode second = group.node("n2");

    record Sum(int value) implements TableProfile.FewEntities {}

    record Add(int amount) implements Command<Sum> {}

    @BeforeEach
    void letTheFirstLead() {
        assertThat(group.transferTo(first).failure).isNull();
    }

    private void reportAndTransfer(boolean overdue) {
        String command = UnfinishedFolds.fingerprint(group.codec(first).encode(REPORTED), group.codec(first));
        send(new StillFolding(command, 20 * MixedReleases.T.toNanos(), overdue));
        assertThat(group.transferTo(second).failure).isNull();
    }

    private void send(StillFolding report) {
        send(first, report);
    }

    private void send(SimNode from, StillFolding report) {
        group.transmit(
                from, ActorKind.ELECTION, "n2", ActorKind.MACHINE, new Wire(from.groupId(), from.self(), report));
    }

    private Object sumAfter(Add add) {
        assertThat(group.ask(second, add).failure).isNull();
        return ((Entities<?>) second.machine().state()).find("sum").orElseThrow();
    }

    @Test
    void aCallerWaitsForASlowFoldWhileOtherCommandsPass() {
        reportAndTransfer(false);
        SimCall waiting = group.submit(second, REPORTED);
        group.pass(2_000);
        assertThat(sumAfter(new Add(1))).isEqualTo(new Sum(1));

        send(StillFolding.ENDED);
        group.pass(4_000);

        assertThat(waiting.failure).isNull();
        assertThat(sumAfter(new Add(1))).isEqualTo(new Sum(102));
    }

    @Test
    void aTypeOfCommandIsRefusedOnlyWhileItOccupiesAQuorum() {
        SimNode third = group.node("n3");
        StillFolding other = new StillFolding(
                StillFolding.subject("other", Add.class.getName()), 20 * MixedReleases.T.toNanos(), true);
        send(other);
        assertThat(group.transferTo(second).failure).isNull();
        assertThat(sumAfter(new Add(1))).isEqualTo(new Sum(1));

        send(third, other);
        group.pass(100);
        assertThat(group.ask(second, new Add(2)).failure).hasMessageContaining("has not returned on n1, n3");

        send(third, StillFolding.ENDED);
        group.pass(100);
        assertThat(sumAfter(new Add(4))).isEqualTo(new Sum(5));
    }

    @Test
    void anOverdueCommandIsRefusedUntilItsReportExpires() {
        reportAndTransfer(true);
        assertThat(group.ask(second, REPORTED).failure)
                .isInstanceOf(NotAppliedException.Overloaded.class)
                .hasMessageContaining("has not returned on n1");

        group.pass(10_000);

        assertThat(sumAfter(REPORTED)).isEqualTo(new Sum(100));
    }
}

package io.murmuration.testkit.sim.random;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.actor.LogMessage;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.admin.AdminRequest;
import io.murmuration.testkit.sim.Violation;
import io.murmuration.testkit.sim.check.ManagedChecker;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.SimNode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class IdleGroupCheckerTest {
    private static final long T = Duration.ofMillis(100).toNanos();

    private final ScriptedRun run = new ScriptedRun(Duration.ofNanos(T), "n1", "n2", "n3");
    private final IdleGroupChecker checker = new IdleGroupChecker(run.simulation, run.group, run.group.nodes());

    @Test
    void endlessElectionsFailTheCheck() {
        replaceLeaders(Integer.MAX_VALUE, 3 * T / 2);

        assertThatThrownBy(checker::demand).isInstanceOf(Violation.class).hasMessageContaining("elected 4 leaders");
    }

    @Test
    void aFewNewLeadersMayEachLogALimitForKeys() {
        ManagedChecker log = run.group.checker().managed();
        long term = log.term(run.leader());
        long entries = log.leaderEntries(run.leader());
        replaceLeaders(3, 5 * T);

        checker.demand();

        assertThat(log.term(run.leader())).isEqualTo(term + 3);
        assertThat(log.leaderEntries(run.leader())).isEqualTo(entries + 3);
    }

    @Test
    void anEstablishedLeaderMayNotLogALimitForKeys() {
        run.group.later(5 * T, "", this::logLimit);

        assertThatThrownBy(checker::demand).isInstanceOf(Violation.class).hasMessageContaining("appends entries");
    }

    private void replaceLeaders(int count, long intervalNanos) {
        run.group.later(intervalNanos, "", () -> {
            String successor = run.followers().get(0).name();
            run.group.operators().give(run.leader(), new AdminRequest.TransferLeadership(successor), 4);
            run.group.later(T, "", this::logLimit);
            if (count > 1) {
                replaceLeaders(count - 1, intervalNanos);
            }
        });
    }

    private void logLimit() {
        SimNode leader = run.leader();
        Payload limit = new Payload.RetentionSet(leader.managed().retention());
        leader.post(
                ActorKind.MACHINE,
                ActorKind.LOG,
                new LogMessage.Append(leader.log().fence(), List.of(limit)));
    }
}

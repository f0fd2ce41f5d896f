package io.murmuration.testkit.sim.random;

import static io.murmuration.testkit.sim.random.ScriptedRun.T;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.testkit.sim.Fault;
import io.murmuration.testkit.sim.Violation;
import io.murmuration.testkit.sim.check.ForkChecker;
import io.murmuration.testkit.sim.check.LeadershipChecker;
import io.murmuration.testkit.sim.model.SimCall;
import io.murmuration.testkit.sim.node.SimNode;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Correct behavior that comes close to a violation, which the simulator's checkers must tell apart. */
final class CheckersTest {
    private static final long SLOW_SYNC = 4 * T / 5;

    private final ScriptedRun run = new ScriptedRun("n1", "n2", "n3");
    private final SimNode leader = run.leader();

    @Test
    void lastCallsWaitForAStopThatBeganDuringTheFaults() {
        run.simulation.engine().disks().delaySyncs(SLOW_SYNC);
        leader.stopGroup();
        leader.startGroup();
        assertThat(leader.serves()).as("serves during its leadership transfer").isTrue();

        RecoveryChecker.demand(run.simulation);

        assertThat(run.group.clients().history())
                .anyMatch(call -> call.node.equals(leader.name()))
                .allMatch(call -> call.status == SimCall.Status.OK);
    }

    @Test
    void retirementMayTakeATimeoutAndThreeSyncsButNoLonger() {
        run.simulation.engine().disks().delaySyncs(SLOW_SYNC);
        // This checker is not attached to the group, so it never learns of a successor.
        LeadershipChecker checker = new LeadershipChecker(
                run.group, Fault.RETIREMENT, run.simulation.engine().stalled());
        checker.begin();
        checker.retires(leader);
        checker.stopped(leader);

        run.pass(T + 3 * SLOW_SYNC);

        assertThatThrownBy(() -> run.pass(T / 4)).isInstanceOf(Violation.class).hasMessageContaining("no leader");
    }

    @Test
    void commitRecordDoesNotCoverAnEntryThatOnlyThePreviousProcessApplied() {
        ForkChecker checker = new ForkChecker(leader.groupId(), 0);
        checker.committed(leader, firstEntryOfTerm(1));
        checker.recovered(leader, Recovered.NOTHING);
        checker.durable(leader, List.of(new StoreRecord.CommitNoted(1)));

        assertThatCode(() -> checker.committed(leader, firstEntryOfTerm(2))).doesNotThrowAnyException();
    }

    @Test
    void commitRecordCoversAnEntryThatItsOwnProcessApplied() {
        ForkChecker checker = new ForkChecker(leader.groupId(), 0);
        checker.committed(leader, firstEntryOfTerm(1));
        checker.durable(leader, List.of(new StoreRecord.CommitNoted(1)));
        checker.recovered(leader, Recovered.NOTHING);

        assertThatThrownBy(() -> checker.committed(leader, firstEntryOfTerm(2)))
                .isInstanceOf(Violation.class)
                .hasMessageContaining("stored as committed");
    }

    private List<Entry> firstEntryOfTerm(long term) {
        return List.of(new Entry(new EntryId(1, term), 0, leader.log().entry(1).payload()));
    }
}

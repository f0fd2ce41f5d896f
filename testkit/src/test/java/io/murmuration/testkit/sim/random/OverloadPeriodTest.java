package io.murmuration.testkit.sim.random;

import static io.murmuration.testkit.sim.random.ScriptedRun.T;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.NotAppliedException;
import io.murmuration.testkit.sim.model.SimCall;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.util.List;
import org.junit.jupiter.api.Test;

final class OverloadPeriodTest {
    @Test
    void groupServesOnlySomeCallsOfThePeriodAndAllAfterIt() {
        ScriptedRun run = new ScriptedRun("n1", "n2", "n3");
        List<SimCall> calls = run.group.clients().history();

        OverloadPeriod.schedule(run.group, 12 * T, new SimRandom(1));
        run.pass(30 * T);

        assertThat(calls)
                .filteredOn(call -> call.status != SimCall.Status.OK)
                .hasSizeBetween(calls.size() / 5, calls.size() - 10);

        assertThat(calls)
                .anyMatch(call -> call.command != null && call.failure instanceof NotAppliedException.Overloaded);

        int offered = calls.size();
        for (int caller = 0; caller < 50; caller++) {
            run.group.clients().arrive(20 * T);
        }
        run.pass(T);

        assertThat(calls.subList(offered, offered + 50)).allMatch(call -> call.status == SimCall.Status.OK);
    }
}

package io.murmuration.testkit.sim.flow;

import io.murmuration.testkit.sim.engine.RunCounts;
import io.murmuration.testkit.sim.engine.RunTotals;
import io.murmuration.testkit.sim.node.Trace;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The rules of flow control that the simulator checks. A seed chooses the cluster, the load and the fault. */
public enum FlowCheck {
    /** A sick member costs no more than a stopped one. */
    SICK_MEMBER,
    /** No refusal outlasts its cause. */
    PASSING_PEAK;

    /** Throws the seed's violation, if it has one. The listener gets each event as a line. */
    public RunTotals run(long seed, @Nullable Consumer<String> listener, RunCounts counts) {
        Trace trace = new Trace(listener);
        return this == SICK_MEMBER
                ? new SickMemberRun(seed).run(trace, counts)
                : new PassingPeakRun(seed).run(trace, counts);
    }
}

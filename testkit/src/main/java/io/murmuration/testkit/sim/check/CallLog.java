package io.murmuration.testkit.sim.check;

import io.murmuration.testkit.sim.model.SimCall;
import java.util.List;

/** Records the calls of a run and is notified when each one ends. */
public interface CallLog {
    /** All calls, in the order in which they were made. */
    List<SimCall> history();

    /** The call has completed or failed. */
    void ended(SimCall call);
}

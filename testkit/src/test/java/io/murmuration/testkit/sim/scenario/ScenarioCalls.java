package io.murmuration.testkit.sim.scenario;

import io.murmuration.core.model.admin.AdminRequest;
import io.murmuration.machine.Command;
import io.murmuration.testkit.sim.check.CallLog;
import io.murmuration.testkit.sim.model.SimCall;
import io.murmuration.testkit.sim.node.SimNode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Records a script's calls. Each call has its own client, identified by the call's number. Not thread-safe. */
final class ScenarioCalls implements CallLog {
    private final List<SimCall> history = new ArrayList<>();
    private long floor;

    SimCall next(SimNode node, @Nullable Command<?> command, boolean local, long timeout) {
        int number = history.size() + 1;
        SimCall call = new SimCall(
                number, number, node.name(), command, local, node.environment().now(), timeout, floor);
        history.add(call);
        return call;
    }

    SimCall order(SimNode node, AdminRequest adminRequest, long timeout) {
        SimCall call = new SimCall(
                history.size() + 1,
                node.name(),
                adminRequest,
                node.environment().now(),
                timeout);
        history.add(call);
        return call;
    }

    @Override
    public List<SimCall> history() {
        return history;
    }

    @Override
    public void ended(SimCall call) {
        if (call.status == SimCall.Status.OK && !call.local) {
            floor = Math.max(floor, call.index);
        }
    }
}

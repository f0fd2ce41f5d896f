package io.murmuration.testkit.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.testkit.sim.check.InvariantChecker;
import io.murmuration.testkit.sim.check.QuiescenceChecker;
import io.murmuration.testkit.sim.check.RaftChecker;
import io.murmuration.testkit.sim.engine.EngineGroup;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.model.SimCall;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.Message;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.Trace;
import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.NodeLimits;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Three members under all invariants, with one caller that keeps writing, and limits that a test chooses. */
class LoadedGroup extends EngineGroup {
    static final long T = 500 * FaultProfile.MILLI;

    /** The indexes of the leader's snapshots. */
    final Set<Long> snapshots = new HashSet<>();

    private final ScenarioCalls calls = new ScenarioCalls();
    private final InvariantChecker checker;
    private final NodeLimits limits;
    private final long memoryBytes;
    private long diskBytes;
    private SimCall call;

    LoadedGroup(NodeLimits limits, long diskBytes, long memoryBytes) {
        this(newEngine(1), 0, limits, diskBytes, memoryBytes);
    }

    LoadedGroup(SimEngine engine, int place, NodeLimits limits, long diskBytes, long memoryBytes) {
        super(
                engine,
                place,
                SimGroup.of(List.of("n1", "n2", "n3"), Registers.machine(), Duration.ofNanos(T), List.of()),
                0);
        this.limits = limits;
        this.diskBytes = diskBytes;
        this.memoryBytes = memoryBytes;
        checker = new InvariantChecker(group(), QuiescenceChecker.undisturbed(3), calls, ended -> {});
    }

    /** With some seeds, one fsync outlasts a step of {@link #write}, which then falls one command short. */
    static SimEngine newEngine(int groups) {
        FaultProfile profile = new FaultProfile(Set.of(), 3, T, 1, null);
        return new SimEngine(2, profile, new SimEngine.Layout(3, groups, 1), new Trace(null), (node, why) -> {
            throw new AssertionError(why);
        });
    }

    void start(int commandBytes, LoadedGroup... neighbors) {
        group().codec().weigh(commandBytes);
        engine.calm();
        engine.addHosts(Stream.concat(Stream.of(this), Stream.of(neighbors)).toList());
        nodes().forEach(node -> node.host().start());
        engine.runFor(10 * T);
    }

    void limitDisk(long bytes) {
        diskBytes = bytes;
    }

    void runFor(long nanos) {
        engine.runFor(nanos);
    }

    SimNode leader() {
        return nodes().stream().filter(SimNode::leads).findFirst().orElseThrow();
    }

    /** Sends up to 25 commands in each election timeout, one at a time, and returns their number. None may fail. */
    int write(int timeouts) {
        int before = calls.history().size();
        for (int step = 0; step < 25 * timeouts; step++) {
            SimNode node = leader();
            if (call == null || call.status != SimCall.Status.OPEN) {
                call = calls.next(node, new Registers.Add("x", 1), false, 10 * T);
                node.post(ActorKind.CALLER, ActorKind.GATEWAY, new Message.Asked(call, node.nanos()));
            }
            engine.runFor(T / 25);
            assertThat(call.failure).isNull();
            snapshots.addAll(node.disk().snapshots().keySet());
        }
        return calls.history().size() - before;
    }

    @Override
    public RaftChecker checker() {
        return checker;
    }

    @Override
    public NodeLimits limits() {
        return limits;
    }

    @Override
    public long logDiskBytesMax() {
        return diskBytes;
    }

    @Override
    public long memoryBytesMax() {
        return memoryBytes;
    }

    @Override
    public long heapBytesMax() {
        return 1L << 40;
    }
}

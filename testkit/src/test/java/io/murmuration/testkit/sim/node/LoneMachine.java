package io.murmuration.testkit.sim.node;

import io.murmuration.actor.ElectionMessage;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.StoreMessage;
import io.murmuration.actor.Wire;
import io.murmuration.actor.driver.Endpoint;
import io.murmuration.actor.driver.EntityScans;
import io.murmuration.actor.driver.MachineDriver;
import io.murmuration.actor.driver.ReplicaHost;
import io.murmuration.actor.driver.ReplicaId;
import io.murmuration.actor.memory.EvictionShares;
import io.murmuration.actor.memory.NodeMemory;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.model.DryRun;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.time.Deadline;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

/** Drives a Machine with a mailbox and a timer. No other actor answers it, so only a test ends its snapshots. */
final class LoneMachine implements ReplicaHost {
    final ArrayDeque<SnapshotsMessage> toSnapshots = new ArrayDeque<>();

    final ArrayDeque<LogMessage> toLog = new ArrayDeque<>();
    private final MachineDriver driver;
    private final ArrayDeque<MachineMessage> mailbox = new ArrayDeque<>();
    private long now;
    private long wakeAt = Deadline.NEVER;

    LoneMachine(Machine<?> core) {
        this(core, NodeMemory.unlimited());
    }

    LoneMachine(Machine<?> core, NodeMemory memory) {
        ReplicaId id = new ReplicaId("test", new UUID(1, 1), core.blueprint().self());
        driver = new MachineDriver(
                id, core, new EvictionShares(memory, () -> now), new EntityScans(), this, Runnable::run, null);
        driver.start();
    }

    void commit(Entry entry) {
        driver.receive(new MachineMessage.Committed(List.of(entry), false));
    }

    void dryRun(Entry entry) {
        driver.receive(new MachineMessage.RunDry(new DryRun(1, List.of(entry), false)));
        runUntil(Duration.ofNanos(now));
    }

    void runUntil(Duration time) {
        now = time.toNanos();
        if (Deadline.due(wakeAt, now)) {
            wakeAt = Deadline.NEVER;
            mailbox.add(new MachineMessage.Wake());
        }
        while (!mailbox.isEmpty()) {
            driver.receive(mailbox.remove());
        }
    }

    @Override
    public long nanos() {
        return now;
    }

    @Override
    public long millis() {
        return 0;
    }

    @Override
    public void startTimer(long deadline) {
        wakeAt = deadline;
    }

    @Override
    public Logger log() {
        return NOPLogger.NOP_LOGGER;
    }

    @Override
    public void toMachine(MachineMessage message) {
        mailbox.add(message);
    }

    @Override
    public void send(Endpoint endpoint, String node, Wire wire) {}

    @Override
    public void toStore(StoreMessage message) {}

    @Override
    public void toLog(LogMessage message) {
        toLog.add(message);
    }

    @Override
    public void toElection(ElectionMessage message) {}

    @Override
    public void toSnapshots(SnapshotsMessage message) {
        toSnapshots.add(message);
    }

    @Override
    public void toGateway(GatewayMessage message) {}

    @Override
    public void toGroup(GroupMessage message) {}
}

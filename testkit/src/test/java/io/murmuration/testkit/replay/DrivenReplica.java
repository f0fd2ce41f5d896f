package io.murmuration.testkit.replay;

import io.murmuration.actor.ElectionMessage;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.StoreMessage;
import io.murmuration.actor.Wire;
import io.murmuration.actor.driver.EffectRunner;
import io.murmuration.actor.driver.Endpoint;
import io.murmuration.actor.driver.EntityScans;
import io.murmuration.actor.driver.MachineDriver;
import io.murmuration.actor.driver.ReplicaHost;
import io.murmuration.actor.driver.ReplicaId;
import io.murmuration.actor.format.RecordedForms;
import io.murmuration.actor.memory.EvictionShares;
import io.murmuration.actor.memory.Heap;
import io.murmuration.actor.memory.NodeMemory;
import io.murmuration.codec.InitialStates;
import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.Blueprint;
import io.murmuration.core.apply.Image;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.apply.MachineSettings;
import io.murmuration.core.apply.Question;
import io.murmuration.core.apply.ResultTracker;
import io.murmuration.core.apply.Sessions;
import io.murmuration.core.apply.Told;
import io.murmuration.core.apply.Watcher;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.DryRun;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.MachineRpc;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.storage.NotedResults;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.machine.StateMachine;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

/** Hosts a {@link MachineDriver} on the test's thread, and prints what it sends. It knows only messages and bytes. */
final class DrivenReplica implements ReplicaHost {
    static final UUID GROUP = new UUID(7, 7);
    static final Peer SELF = new Peer("n1", new UUID(1, 1));
    static final Peer PEER = new Peer("n2", new UUID(2, 2));
    static final Members FOUNDED = Members.voting(List.of(SELF, PEER));

    private static final MachineSettings SETTINGS =
            new MachineSettings(1 << 30, 1, new Sessions.Bounds(3, 2_048, Duration.ofSeconds(60)), 1 << 20);

    final NodeMemory memory = new NodeMemory(() -> 48 << 20, Long.MAX_VALUE, false, Heap.UNLIMITED, () -> 0);
    final List<Payload> appended = new ArrayList<>();
    final List<StoreRecord> digests = new ArrayList<>();
    final Queue<SubstituteLoggingEvent> logged = new ArrayDeque<>();
    Consumer<ClientRpc> gateway = reply -> {};
    DryRun.Result dryRun;
    long nanos;
    long millis = 1_700_000_000_000L;
    long wakeAt = Deadline.NEVER;

    private final Application application;
    private final List<String> transcript;
    private final SnapshotStore store;
    private final SnapshotDiff diff = new SnapshotDiff();
    private final Queue<MachineMessage> mailbox = new ArrayDeque<>();
    private final StringBuilder hashes = new StringBuilder();
    private Machine<?> core;
    private MachineDriver driver;
    private Blocks snapshot;
    private String verified;
    private long stateShape;

    DrivenReplica(Application application, SnapshotStore.Storage storage, List<String> transcript) {
        this.application = application;
        this.transcript = transcript;
        this.store = new SnapshotStore(application, storage);
    }

    /** The snapshot is null for an empty log, and the runner is null unless the replica delivers effects. */
    DrivenReplica start(Blocks from, NotedResults noted, EffectRunner effects) {
        if (driver != null) {
            driver.stop();
        }
        core = machine(application.machine, from);
        stateShape = ResultTracker.attach(core, application.digests, noted, List.of())
                .sharedShape();
        driver = new MachineDriver(
                new ReplicaId("recorded", GROUP, SELF),
                core,
                new EvictionShares(memory, this::nanos),
                new EntityScans(),
                this,
                Runnable::run,
                effects);
        driver.start();
        drain();
        return this;
    }

    private <S> Machine<S> machine(StateMachine<S> machine, Blocks from) {
        Blueprint<S> blueprint = new Blueprint<>("recorded", SELF, machine, application.codec, SETTINGS).withId(GROUP);
        return from == null
                ? new Machine<>(blueprint, FOUNDED, InitialStates.unshared(machine.initial(), application.codec))
                : Machine.restored(blueprint, store.read(from));
    }

    void tell(MachineMessage message) {
        mailbox.add(message);
        drain();
    }

    void drain() {
        while (!mailbox.isEmpty()) {
            driver.receive(mailbox.remove());
        }
    }

    void print(String line) {
        transcript.add(Lines.printable(line));
    }

    /** Prints the entry, its replies, its outcome hash, its digests and what a watcher sees of it. */
    void commit(Entry entry, boolean answering) {
        print(entry.index() + " " + Lines.checksum(RecordedForms.of(entry)) + " " + Lines.of(entry.payload()));
        hashes.setLength(0);
        tell(new MachineMessage.Committed(List.of(entry), answering));
        tell(new MachineMessage.SendResults(nanos + 1));
        Watcher watcher = (number, told) -> ((Told.Changes) told)
                .changes()
                .forEach(change -> hashes.append(" watched ")
                        .append(change.outcome().getClass().getSimpleName())
                        .append(" v")
                        .append(change.meta().version()));
        tell(new MachineMessage.Watch(new Question.Changes(watcher, 0, entry.index())));
        tell(new MachineMessage.Unwatch(watcher));
        print("  hash" + hashes);
    }

    void printChanges() {
        diff.print(snapshot(), this::print);
    }

    /** Prints the checksum of a snapshot, and the hash that {@code verify} compares. */
    void printSnapshot() {
        long index = core.applied().index();
        verified = null;
        tell(new Wire(GROUP, PEER, new MachineRpc.HashWanted(GROUP, index, index, true, 1)));
        print("  snapshot " + Lines.checksum(snapshot().joined()) + " verify " + verified);
    }

    Blocks snapshot() {
        tell(new SnapshotsMessage.TakeNow());
        return snapshot;
    }

    /** Changes the state outside the log, and returns its snapshot. */
    Blocks amend(Consumer<AppliedState<?>> change) {
        change.accept(core.appliedState());
        core.snapshotLost();
        return snapshot();
    }

    /** Pretends that a check has found an index to differ from its rows. */
    void distrust(String index) {
        core.appliedState().distrust(List.of(index), core.applied().index());
    }

    void install(Blocks other) {
        tell(new MachineMessage.Restore(store.read(other)));
    }

    Object state() {
        return core.state();
    }

    ManagedState pending() {
        return core.managed();
    }

    @Override
    public void toLog(LogMessage message) {
        if (message instanceof LogMessage.Append append) {
            appended.addAll(append.payloads());
        } else if (message instanceof LogMessage.DryRunEnded ended) {
            dryRun = ended.result();
        } else if (message instanceof LogMessage.Unaddressed reply) {
            print("  reply without an address: " + Lines.of(reply.outcome().reply()));
        } else if (message instanceof LogMessage.Applied applied && applied.results() != null) {
            digests.add(applied.results().results());
            hashes.append(" digest ").append(Lines.of(applied.results().results()));
        } else if (message instanceof LogMessage.NoteState noted) {
            digests.add(noted.hash());
            hashes.append(" state ")
                    .append(Long.toHexString(noted.hash().shape() ^ noted.hash().hash()));
        }
    }

    @Override
    public void send(Endpoint endpoint, String node, Wire wire) {
        if (wire.body() instanceof MachineRpc.OutcomeHash hash) {
            // The hash of a plain state is printed when it is noted. When it is sent depends on the replica's clock.
            if (hash.shape() != stateShape) {
                hashes.insert(0, " " + hash.shape() + ":" + Long.toHexString(hash.chain()));
            }
        } else if (wire.body() instanceof MachineRpc.SchemaReport report && report.asks()) {
            // The peer runs the same release.
            mailbox.add(new Wire(
                    GROUP, PEER, core.appliedState().schema().report(report.applied(), false, report.digest())));
        } else if (wire.body() instanceof MachineRpc.Retains own && own.asks()) {
            mailbox.add(new Wire(GROUP, PEER, new MachineRpc.Retains(own.keys(), own.events(), false)));
        } else if (wire.body() instanceof MachineRpc.HashReport report) {
            verified = report.detail();
        } else if (wire.body() instanceof ClientRpc.Opened opened) {
            print("  reply " + node + " session " + opened.session());
            gateway.accept(opened);
        } else if (wire.body() instanceof ClientRpc.Outcomes replies) {
            replies.outcomes()
                    .forEach(each -> print("  reply " + node + "#" + each.sequence() + "@" + each.index() + " "
                            + Lines.of(each.reply())));
            gateway.accept(replies);
        }
    }

    @Override
    public void toSnapshots(SnapshotsMessage message) {
        SnapshotsMessage.Take take = (SnapshotsMessage.Take) message;
        snapshot = store.write((Image<?>) take.image());
        mailbox.add(new SnapshotsMessage.TakeEnded(take.last().index(), true));
    }

    @Override
    public void toMachine(MachineMessage message) {
        mailbox.add(message);
    }

    @Override
    public void toElection(ElectionMessage message) {
        throw new AssertionError(message);
    }

    @Override
    public void toStore(StoreMessage message) {
        throw new AssertionError(message);
    }

    @Override
    public void toGateway(GatewayMessage message) {
        throw new AssertionError(message);
    }

    @Override
    public void toGroup(GroupMessage message) {
        throw new AssertionError(message);
    }

    @Override
    public long millis() {
        return millis;
    }

    @Override
    public long nanos() {
        return nanos;
    }

    @Override
    public void startTimer(long deadline) {
        wakeAt = deadline;
    }

    @Override
    public Logger log() {
        return new SubstituteLogger("recorded", logged, false);
    }
}

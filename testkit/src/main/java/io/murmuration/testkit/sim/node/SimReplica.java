package io.murmuration.testkit.sim.node;

import io.murmuration.core.apply.Blueprint;
import io.murmuration.core.apply.Image;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.election.Election;
import io.murmuration.core.founding.Founding;
import io.murmuration.core.founding.HaltedReplica;
import io.murmuration.core.log.Capabilities;
import io.murmuration.core.log.Effect;
import io.murmuration.core.log.LogSettings;
import io.murmuration.core.log.ReplicatedLog;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.ElectionRpc;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.Halt;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.NodeRpc;
import io.murmuration.core.model.NodeRpc.Beat;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.Rpc;
import io.murmuration.core.model.Snapshot;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import io.murmuration.core.model.StartingPoint;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.snapshot.SnapshotSettings;
import io.murmuration.core.snapshot.Snapshots;
import io.murmuration.machine.StateMachine;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One life of a replica, from the reading of its journal to the end of its last actor (F5): it founds its group or
 * finds it, then Election, Log and Machine run. Mutable.
 */
final class SimReplica implements Founding.Port {
    private static final UUID NONE = new UUID(0, 0);

    private final SimNode node;
    private final SimGroup group;
    private final StartingPoint begin;
    private final @Nullable Snapshot newest;
    private final SimRandom random;
    private final Founding founding;
    private long writes;
    /** What was adopted is being written: nothing starts before it is durable. */
    private boolean adopting;
    /** The process is being stopped in order: the GroupActor waits for nothing but the end of leadership. */
    private boolean leaving;
    /** The doors to Election and Log lead nowhere until Election has started. */
    private boolean open;

    private Members members = Members.NONE;
    private @Nullable UUID elsewhere;
    private @Nullable UUID id;
    private Peer self;
    private @Nullable ElectionShell election;
    private @Nullable LogShell log;
    private @Nullable MachineShell machine;
    private @Nullable SnapshotsShell snapshots;
    private @Nullable PeersShell peers;

    /** Whether an {@link Message.AskAgain} is on its way. The first is sent when the replica starts. */
    private boolean ticking = true;

    /** A write is in flight after which the journal is read again. */
    private boolean restarting;

    SimReplica(SimNode node, SimGroup group, Recovered recovered, SimRandom random) {
        this.node = node;
        this.group = group;
        this.newest = newest(node.disk(), group, recovered);
        this.begin = newest == null
                ? StartingPoint.of(recovered, EntryId.NONE, Members.NONE)
                : StartingPoint.of(recovered, newest.last(), newest.members());
        this.random = random;
        UUID fresh = recovered.incarnation() == null ? random.uuid() : NONE;
        this.founding = new Founding(
                node.name(),
                node.startup().founders(),
                node.startup().mayFound(),
                recovered.incarnation(),
                fresh,
                random.uuid());
        this.self = founding.self();
        founding.contacts(node.environment().contacts());
    }

    /** The newest snapshot of this replica that can be read. */
    private static @Nullable Snapshot newest(SimDisk disk, SimGroup group, Recovered recovered) {
        Map.Entry<Long, Blocks> newest = disk.snapshots().lastEntry();
        return recovered.group() == null || newest == null
                ? null
                : group.codec().snapshot(newest.getValue());
    }

    void start() {
        if (erased()) {
            node.disk().snapshots().clear();
            return;
        }
        UUID known = begin.recovered().group();
        if (node.deletedAt() > 0 && known != null) {
            writeAndRestart(List.of(new StoreRecord.Erased(known, self.incarnation(), node.deletedAt())));
            return;
        }
        adopting = !begin.records().isEmpty();
        if (adopting) {
            node.post(ActorKind.GROUP, ActorKind.STORE, new Message.Write(ActorKind.GROUP, ++writes, begin.records()));
        } else {
            found();
        }
    }

    /** Whether the journal holds nothing but a tombstone. */
    boolean erased() {
        return begin.recovered().metadata().erased() != null;
    }

    @Nullable
    HaltedReplica halted() {
        return peers == null || restarting ? null : peers.halted();
    }

    private void writeAndRestart(List<StoreRecord> records) {
        restarting = true;
        node.post(ActorKind.GROUP, ActorKind.STORE, new Message.Write(ActorKind.GROUP, ++writes, records));
    }

    private void found() {
        perform(founding.start(begin.recovered()));
    }

    /** Whether the group is founded, so that Election, Log and Machine run. */
    boolean runs() {
        return election != null;
    }

    /** The process is being stopped in order. Returns false if there is nothing here that could lead. */
    boolean leave() {
        if (runs()) {
            leaving = true;
            node.post(ActorKind.GROUP, ActorKind.ELECTION, new Message.Retire());
        }
        return leaving;
    }

    boolean leaving() {
        return leaving;
    }

    void receive(ActorKind to, Object message) {
        if (to == ActorKind.GROUP) {
            receive(message);
            return;
        }
        Message.Wire wire = Message.wire(message);
        if (wire != null && (!open || !Objects.equals(wire.group(), id))) {
            boolean ofReplica = wire.body() instanceof LogRpc || wire.body() instanceof ElectionRpc;
            if (open && ofReplica && !node.host().several()) {
                shell(peers).monitor().heardOtherGroup(wire.from().node(), node.nanos());
            }
            return;
        }
        if (wire != null) {
            node.environment().observer().heard(node, wire);
        }
        if (to == ActorKind.ELECTION) {
            open |= message instanceof Message.Start;
            shell(election).receive(message);
        } else if (to == ActorKind.LOG) {
            shell(log).receive(message);
        } else if (to == ActorKind.MACHINE) {
            shell(machine).receive(message);
        } else if (to == ActorKind.SNAPSHOTS) {
            shell(snapshots).receive(message);
        }
    }

    private static <T> T shell(@Nullable T shell) {
        return Objects.requireNonNull(shell, "Nobody is told who does not live.");
    }

    private void receive(Object message) {
        if (message instanceof Message.Relieved) {
            node.environment().relieved(node);
        } else if (leaving) {
            return;
        } else if (restarting || erased()) {
            ending(message);
        } else if (message instanceof Message.Wire wire) {
            if (!adopting && wire.body() instanceof FoundingRpc body) {
                receive(wire, body);
            }
        } else if (message instanceof Message.LeaderKnown news) {
            shell(peers).monitor().leaderKnown(news.known(), node.nanos());
            keepTicking();
        } else if (message instanceof Effect.Deleted deleted) {
            node.erase(deleted.index());
        } else if (message instanceof Effect.Identify asked) {
            perform(founding.identify(asked.node()));
        } else if (message instanceof Effect.Invite asked) {
            perform(founding.invite(asked.peer()));
        } else if (message instanceof Message.MembersAre known) {
            founding.membersAre(known.members());
            shell(peers).monitor().membersAre(known.members());
            shell(peers).monitor().levelIs(known.members().featureLevel());
            tellMembers(known.members());
            if (begin.state() == StartingPoint.State.LOST) {
                node.post(ActorKind.GROUP, ActorKind.SNAPSHOTS, known);
            }
        } else if (message instanceof Message.Written && adopting) {
            adopting = false;
            found();
        } else if (message instanceof Message.Written) {
            perform(founding.written());
        } else if (message instanceof Message.AskAgain) {
            ticking = false;
            if (peers != null) {
                peers.tick();
            } else if (!adopting) {
                perform(founding.tick());
            }
            keepTicking();
        }
    }

    private void receive(Message.Wire wire, FoundingRpc body) {
        PeersShell known = peers;
        HaltedReplica halted = halted();
        boolean foreign = known != null && wire.group() != null && !wire.group().equals(id);
        boolean asks = body instanceof FoundingRpc.AreYouEmpty;
        if ((asks || !foreign) && (halted == null || halted.answers(wire.group()))) {
            perform(founding.on(wire.from().node(), body));
        }
        if (runs() && !(foreign && asks)) {
            founding.met(wire.from(), body)
                    .ifPresent(peer -> node.post(ActorKind.GROUP, ActorKind.LOG, new Message.Met(peer)));
        } else if (peers == null && body instanceof FoundingRpc.Knows other) {
            tellMembers(other.members());
        }
        founding.elsewhere().ifPresent(other -> {
            if (!other.equals(elsewhere)) {
                elsewhere = other;
                node.post(ActorKind.GROUP, ActorKind.GATEWAY, new Message.GroupIs(other));
            }
        });
        if (known != null) {
            keepTicking();
            known.on(wire, body);
        }
    }

    /** Nothing is left to do but to restart after the last write, or to answer from the tombstone. */
    private void ending(Object message) {
        StoreRecord.Erased tombstone = begin.recovered().metadata().erased();
        if (message instanceof Message.Written) {
            node.stopReplica("The journal is read again.");
        } else if (tombstone != null
                && message instanceof Message.Wire wire
                && wire.body() instanceof NodeRpc.IsDeleted
                && tombstone.group().equals(wire.group())) {
            Message.Wire answer = new Message.Wire(
                    tombstone.group(),
                    new Peer(node.name(), tombstone.incarnation()),
                    new FoundingRpc.Deleted(tombstone.group(), tombstone.deletedAt()));
            node.environment().transmit(node, ActorKind.GROUP, wire.from().node(), ActorKind.GROUP, answer);
        }
    }

    private void keepTicking() {
        if (!ticking && (peers == null || peers.needsTicks())) {
            ticking = true;
            node.environment().askAgain(node);
        }
    }

    private void halt(HaltedReplica halted) {
        if (halted.mayResume() && halted.token().equals(node.startup().keptHistory())) {
            node.haltLifted();
            writeAndRestart(halted.resume(node.nanos(), node.millis()));
        } else {
            halted.records().forEach(this::persist);
        }
    }

    private void tellMembers(Members known) {
        if (!known.equals(members)) {
            members = known;
            node.post(ActorKind.GROUP, ActorKind.GATEWAY, new Message.MembersAre(known));
        }
    }

    private void perform(List<Founding.Effect> effects) {
        for (Founding.Effect effect : effects) {
            node.environment().beforeEffect(node);
            effect.to(this);
        }
    }

    @Override
    public void persist(StoreRecord record) {
        node.post(ActorKind.GROUP, ActorKind.STORE, new Message.Write(ActorKind.GROUP, ++writes, List.of(record)));
    }

    @Override
    public void send(String other, FoundingRpc body) {
        node.send(ActorKind.GROUP, other, ActorKind.GROUP, body);
    }

    @Override
    public void join(UUID joined, Peer peer, Members members) {
        Recovered found = begin.recovered();
        if (found.group() == null) {
            found = new Recovered(peer.incarnation(), joined, found.ballot(), found.base(), members, found.entries());
        }
        id = joined;
        self = peer;
        peers = new PeersShell(node, peer, found);
        Halt halt = found.metadata().halt() != null ? found.metadata().halt() : node.pendingHalt();
        if (halt != null) {
            halt(peers.haltFor(halt, begin.state()));
        } else {
            run(joined, peer, members, found);
        }
    }

    private void run(UUID joined, Peer peer, Members members, Recovered found) {
        StateMachine<?> observed = group.machine()
                .observed((command, meta, before, result) ->
                        node.environment().observer().folded(node, command, meta, before, result));
        NodeLimits limits = node.environment().limits();
        machine = new MachineShell(
                node, machine(new Blueprint<>(group.name(), peer, observed, group.codec(), limits.machine()), members));
        machine.core().serveReadsFrom(found.commit());
        LogSettings settings = new LogSettings(
                group.electionTimeout(),
                limits.logBytesMax(),
                limits.tailBytesMax(),
                node.environment().replacesLost(),
                command -> true,
                Set.of(),
                new Capabilities(
                        node.environment().featureLevel(node),
                        Set.of(),
                        group.codec()::featureLevel,
                        group.codec()::partsOf,
                        Map.of()));
        ReplicatedLog core = new ReplicatedLog(peer, settings, found);
        log = new LogShell(node, core);
        node.letIn();
        node.environment().observer().inForce(node, core.members().inForce());
        snapshots = new SnapshotsShell(node, joined, snapshots(limits), group.codec());
        election = new ElectionShell(
                node,
                new Election(
                        peer,
                        node.environment().election(node, group.electionTimeout()),
                        found.ballot(),
                        random.split()));
        node.host().registers(node);
        if (begin.state() == StartingPoint.State.LOST) {
            core.machineWithoutState();
            List<Peer> others = found.baseMembers()
                    .everyone()
                    .filter(member -> !member.equals(peer))
                    .toList();
            node.post(
                    ActorKind.GROUP,
                    ActorKind.SNAPSHOTS,
                    new Message.Seed(found.base().index(), others));
        }
        node.post(ActorKind.GROUP, ActorKind.SNAPSHOTS, new Message.Start());
        node.post(ActorKind.GROUP, ActorKind.MACHINE, new Message.Start());
        node.post(ActorKind.GROUP, ActorKind.GATEWAY, new Message.ReplicaUp(joined));
        node.post(ActorKind.GROUP, ActorKind.ELECTION, new Message.Start());
    }

    private <S> Machine<S> machine(Blueprint<S> blueprint, Members members) {
        return switch (begin.state()) {
            case INITIAL -> new Machine<>(blueprint, members);
            case SNAPSHOT -> Machine.restored(blueprint, Image.of(Objects.requireNonNull(newest), group.codec()));
            case LOST -> Machine.withoutState(blueprint);
        };
    }

    private Snapshots snapshots(NodeLimits limits) {
        SnapshotSettings settings =
                new SnapshotSettings(limits.chunkBytes(), group.electionTimeout(), NodeLimits.SNAPSHOT_BYTES_MAX);
        Snapshot stored = newest;
        if (stored == null || begin.state() != StartingPoint.State.SNAPSHOT) {
            return new Snapshots(self, settings, null);
        }
        Blocks bytes =
                Objects.requireNonNull(node.disk().snapshots().get(stored.last().index()));
        SnapshotId known = new SnapshotId(self, stored.last().index(), bytes.checksum());
        return new Snapshots(self, settings, new Held(known, stored.last(), bytes.size()));
    }

    Peer self() {
        return self;
    }

    /** What goes to another node, in its envelope. */
    Message.Wire wire(Rpc body) {
        return new Message.Wire(id, self, body);
    }

    /** A heartbeat, or the answer to one, for those that travel together. */
    Beat beat(ElectionRpc body) {
        UUID joined = Objects.requireNonNull(id, "Elections run in groups that are founded.");
        return new Beat(group.name(), joined, self.incarnation(), body);
    }

    @Nullable
    UUID groupId() {
        return id;
    }

    @Nullable
    Election election() {
        return election == null ? null : election.core();
    }

    @Nullable
    ReplicatedLog log() {
        return log == null ? null : log.core();
    }

    @Nullable
    Machine<?> machine() {
        return machine == null ? null : machine.core();
    }

    /** Why the founding does not go on. */
    String obstacle() {
        return founding.obstacle().orElse("none");
    }
}

package io.murmuration.actor.driver;

import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.StoreMessage;
import io.murmuration.actor.Wire;
import io.murmuration.core.bootstrap.Bootstrap;
import io.murmuration.core.bootstrap.HaltedReplica;
import io.murmuration.core.bootstrap.PeerMonitor;
import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.Halt;
import io.murmuration.core.model.Lineage;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Predecessors;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.ReplicaMetadata;
import io.murmuration.core.model.RestorePoint;
import io.murmuration.core.model.StartingPoint;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.spi.Ancestry;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes a replica from its recovered journal to the start of its actors, by driving {@link Bootstrap}. Afterwards it
 * handles the messages about membership that do not go through the log. Not thread-safe.
 */
public final class GroupDriver implements Bootstrap.Port {
    /**
     * The settings of the replica.
     *
     * @param electionTimeoutNanos T
     * @param keptHistories the tokens with which an operator has lifted a halt
     */
    public record Settings(String group, long electionTimeoutNanos, Collection<String> keptHistories) {}

    /** The actor or simulated node that supervises the replica. Its timer sends {@link GroupMessage.Tick}. */
    public interface Host extends LookupDriver.Host {
        long millis();

        /** The nodes that the application expects to be members, or null if the initial members are configured. */
        default @Nullable Collection<String> suggested() {
            return null;
        }

        /** Supplies the nodes to which a halted replica passes its requests; null if they fail instead. */
        default @Nullable Supplier<Collection<String>> contacts() {
            return null;
        }

        /** The nodes that have contacted this process, or are reachable in its cluster. */
        default Collection<String> runningNodes() {
            return List.of();
        }

        /** The argument for {@link Bootstrap#holdBack}. */
        default @Nullable String heldBack() {
            return null;
        }

        /** Called only after {@link #startActors}. */
        void toLog(LogMessage message);

        void toStore(StoreMessage message);

        void toGroup(GroupMessage message);

        /** Sends the addresses of the members to a node that looks for the group. */
        void guide(String node, Members members);

        /** The replica belongs to a group. The host finds its newest snapshot and calls {@link #startFrom}. */
        void joined(ReplicaId replica, boolean firstTime);

        /** An operator has lifted the halt that was passed to {@link #startFrom}. */
        void haltLifted();

        /** The replica stays halted, and its actors do not start. */
        void halted();

        /** Starts election, log and state machine. */
        void startActors();
    }

    private final Settings settings;
    private final Bootstrap core;
    private final Host host;
    private final BootstrapReporter reporter;
    private final StoreRecord.@Nullable Erased tombstone;
    private Recovered journal;
    private Members members = Members.NONE;
    private long writes;
    private int notesInFlight;
    private boolean ticking;
    private boolean running;
    private boolean hasLeader;
    private @Nullable ReplicaId replica;
    private @Nullable PeerDriver peers;

    /** What follows the write in flight, unless it is one of the core's. */
    private @Nullable Runnable afterWrite;

    public GroupDriver(Settings settings, Bootstrap core, Recovered journal, Host host) {
        this.settings = settings;
        this.core = core;
        this.journal = journal;
        this.host = host;
        this.tombstone = journal.metadata().erased();
        this.reporter = new BootstrapReporter(core, settings.group(), host);
    }

    /** The reply to a message for a deleted group, or null if this is not that group's tombstone. */
    public static @Nullable Wire replyOfTombstone(StoreRecord.@Nullable Erased tombstone, Wire asked, String node) {
        return tombstone != null && tombstone.deleted() && tombstone.group().equals(asked.group())
                ? new Wire(
                        tombstone.group(),
                        new Peer(node, tombstone.incarnation()),
                        new FoundingRpc.Deleted(tombstone.group(), tombstone.deletedAt()))
                : null;
    }

    /** Called once, before any message. */
    public void start() {
        core.contacts(host.nodes());
        core.suggested(host.suggested());
        core.holdBack(journal.group() == null ? host.heldBack() : null);
        perform(core.start(journal));
        keepTicking();
    }

    /** The content of the journal. Its entries are dropped when the replica starts, because the log then owns them. */
    public Recovered journal() {
        return journal;
    }

    /** The halted replica, or null unless it has halted. */
    public @Nullable HaltedReplica halted() {
        return peers == null ? null : peers.halted();
    }

    /** Handles one message. */
    public void receive(GroupMessage message) {
        if (message instanceof Wire wire) {
            if (wire.body() instanceof FoundingRpc rpc) {
                fromNode(wire, rpc);
            }
        } else if (message instanceof StoreMessage.Written) {
            written();
        } else if (message instanceof GroupMessage.Tick) {
            tick();
        } else if (message instanceof GroupMessage.Identify m) {
            perform(core.identify(m.node()));
        } else if (message instanceof GroupMessage.Invite m) {
            perform(core.invite(m.peer()));
        } else if (message instanceof GroupMessage.MembersAre m) {
            members = m.members();
            core.membersAre(members);
            reporter.announce(members);
            toMonitor(monitor -> monitor.membersAre(members));
        } else if (message instanceof GroupMessage.Continues m) {
            toMonitor(monitor -> monitor.continues(m.predecessors()));
            announceAncestry(m.predecessors(), "");
        } else if (message instanceof GroupMessage.Supersede m) {
            supersede(m);
        } else if (message instanceof GroupMessage.LeaderKnown m) {
            hasLeader = m.known();
            if (hasLeader && !members.equals(Members.NONE)) {
                reporter.announce(members);
            }
            toMonitor(monitor -> monitor.leaderKnown(m.known(), host.nanos()));
        } else if (message instanceof GroupMessage.OtherGroup m) {
            core.heardRequest(m.node());
            toMonitor(monitor -> monitor.heardOtherGroup(m.node(), host.nanos()));
        } else if (message instanceof GroupMessage.Dismiss m) {
            toMonitor(monitor -> monitor.dismiss(m.node()));
        } else {
            throw new IllegalArgumentException("The group actor cannot handle " + message + ".");
        }
        keepTicking();
    }

    /** Only a group that the application places needs it. */
    private void announceAncestry(Predecessors predecessors, String overruled) {
        if (core.isPlaced() && (predecessors.superseded() || !overruled.isEmpty())) {
            List<String> ids =
                    predecessors.groups().stream().map(UUID::toString).toList();
            host.toGateway(new GatewayMessage.AncestryIs(new Ancestry(ids, overruled)));
        }
    }

    /** The application knows the successor's voters only by name. */
    private void supersede(GroupMessage.Supersede order) {
        if (running && order.group().equals(journal.group())) {
            List<Peer> voters = order.nodes().stream()
                    .map(node -> new Peer(node, new UUID(0, 0)))
                    .toList();
            host.toGroup(new GroupMessage.MustHalt(new Halt.Superseded(order.successor(), Members.voting(voters))));
        }
    }

    private void fromNode(Wire wire, FoundingRpc rpc) {
        String from = wire.from().node();
        Wire deleted = rpc instanceof FoundingRpc.Deleted
                ? null
                : replyOfTombstone(tombstone, wire, core.self().node());
        if (deleted != null) {
            host.send(Endpoint.GROUP, from, deleted);
            return;
        }
        core.heardFrom(wire.from(), wire.group(), rpc);
        boolean foreign = replica != null && wire.group() != null && !replica.owns(wire);
        boolean asks = rpc instanceof FoundingRpc.BootstrapProbe;
        if ((asks || !foreign) && (peers == null || peers.answers(wire))) {
            boolean halted = wire.from().incarnation().equals(FoundingRpc.HALTED);
            perform(
                    halted && rpc instanceof FoundingRpc.GroupExists known
                            ? core.onHalted(from, known)
                            : core.on(from, rpc));
        }
        if (!foreign && (peers == null || !peers.forwards())) {
            reporter.heard(wire.from(), rpc, replica != null);
        }
        if (running && !foreign && !hasLeader && rpc instanceof FoundingRpc.Leads leads) {
            // This replica was removed, and all members that its log names may have left since.
            reporter.announce(leads.members().bare());
        }
        if (running && !(foreign && asks)) {
            introduce(wire.from(), rpc);
        }
        if (peers != null) {
            peers.receive(wire, rpc);
        }
    }

    /** The log may be waiting to add this node, and needs its incarnation or the reason why it cannot join. */
    private void introduce(Peer from, FoundingRpc rpc) {
        Optional<Peer> met = core.met(from, rpc);
        if (met.isPresent()) {
            host.toLog(new LogMessage.Met(met.get()));
        } else if (rpc instanceof FoundingRpc.GroupExists known) {
            host.toLog(new LogMessage.ForeignNode(from.node(), known.group()));
        } else if (rpc instanceof FoundingRpc.HoldsBackup backup) {
            host.toLog(new LogMessage.ForeignNode(from.node(), RestorePoint.unstartedId(backup.origin())));
        }
    }

    private void toMonitor(Consumer<PeerMonitor> action) {
        if (peers != null) {
            peers.toMonitor(action);
        }
    }

    private void tick() {
        ticking = false;
        if (replica == null) {
            core.holdBack(host.heldBack());
            if (core.listens()) {
                host.runningNodes().forEach(core::heardFrom);
            }
            reporter.reportObstacle(false);
            core.contacts(host.nodes());
            core.suggested(host.suggested());
            perform(core.tick());
        } else if (peers != null && peers.needsTicks()) {
            peers.tick();
        }
    }

    /** An idle group has no timer here. */
    private void keepTicking() {
        if (!ticking && (replica == null || (peers != null && peers.needsTicks()))) {
            ticking = true;
            host.startTimer(Deadline.after(host.nanos(), settings.electionTimeoutNanos() / 2));
        }
    }

    private void written() {
        if (notesInFlight > 0) {
            notesInFlight--;
            return;
        }
        Runnable next = afterWrite;
        afterWrite = null;
        if (next != null) {
            next.run();
        } else {
            perform(core.written());
        }
    }

    /**
     * Starts the replica, after writing the records that reconcile its journal with its snapshot.
     *
     * @param pendingHalt why the previous run of this process stopped, if its journal does not record that yet
     */
    public void startFrom(StartingPoint point, @Nullable Halt pendingHalt) {
        if (point.records().isEmpty()) {
            run(point, pendingHalt);
            keepTicking();
        } else {
            afterWrite = () -> run(point, pendingHalt);
            write(point.records());
        }
    }

    private void run(StartingPoint point, @Nullable Halt pendingHalt) {
        Recovered whole = point.recovered();
        journal = whole.withoutEntries();
        PeerDriver started = new PeerDriver(Objects.requireNonNull(replica), settings, host);
        peers = started;
        Halt halt = whole.metadata().halt() != null ? whole.metadata().halt() : pendingHalt;
        if (halt == null || !halts(started, started.prepareHalt(point, halt))) {
            host.startActors();
            running = true;
            started.monitor(whole);
            announceAncestry(whole.members().predecessors(), "");
        }
    }

    /** Returns false if an operator has lifted a halt that has left no trace in the journal. */
    private boolean halts(PeerDriver driver, HaltedReplica halted) {
        boolean lifted = halted.mayResume() && settings.keptHistories().contains(halted.token());
        List<StoreRecord> records = lifted ? halted.resume(host.nanos(), host.millis()) : halted.records();
        if (!records.isEmpty()) {
            write(records);
        }
        if (!lifted) {
            driver.stayHalted(halted);
            host.halted();
            return true;
        }
        host.logOnce(
                "This replica runs again on its own history (murmuration.keep-history = " + halted.token() + ").",
                true);
        host.haltLifted();
        if (halted.halt() instanceof Halt.Superseded overruled) {
            announceAncestry(Predecessors.NONE, overruled.successor().toString());
        }
        if (!records.isEmpty()) {
            afterWrite = () -> host.toGroup(new GroupMessage.Restart("An operator has chosen this replica's history."));
        }
        return !records.isEmpty();
    }

    /** Tells the other members that the group is deleted. They may not know of the commit, and this log now stops. */
    public void announceDeletion(long index) {
        UUID id = journal.group();
        if (id != null) {
            members.everyone()
                    .map(Peer::node)
                    .filter(node -> !node.equals(core.self().node()))
                    .forEach(node -> send(node, new FoundingRpc.Deleted(id, index)));
        }
    }

    /** Writes a record of a running replica. The store completes it even after a stop, and nothing waits for that. */
    void note(StoreRecord record) {
        notesInFlight++;
        write(List.of(record));
    }

    private void perform(List<Bootstrap.Effect> effects) {
        for (Bootstrap.Effect effect : effects) {
            host.beforeEffect(effect);
            effect.to(this);
        }
    }

    private void write(List<StoreRecord> records) {
        host.toStore(new StoreMessage.Write(StoreMessage.Owner.GROUP, ++writes, records));
    }

    @Override
    public void persist(StoreRecord record) {
        write(List.of(record));
    }

    @Override
    public void send(String node, FoundingRpc rpc) {
        if (peers != null && (peers.forwards() || peers.isReplaced())) {
            peers.send(node, rpc);
        } else {
            host.send(Endpoint.GROUP, node, new Wire(journal.group(), core.self(), rpc));
        }
    }

    @Override
    public void join(UUID id, Peer self, Members initial) {
        boolean firstTime = journal.group() == null;
        if (firstTime) {
            ReplicaMetadata metadata = new ReplicaMetadata(
                    0, Lineage.EMPTY, null, null, journal.metadata().restored());
            journal = new Recovered(
                    self.incarnation(),
                    id,
                    journal.ballot(),
                    journal.base(),
                    initial,
                    initial,
                    journal.entries(),
                    metadata);
            host.log().debug("[{}/{}] joined group id={} members={}", settings.group(), self, id, initial.voters());
        }
        replica = new ReplicaId(settings.group(), id, self);
        host.joined(replica, firstTime);
    }
}

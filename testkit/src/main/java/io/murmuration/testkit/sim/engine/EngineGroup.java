package io.murmuration.testkit.sim.engine;

import io.murmuration.actor.Wire;
import io.murmuration.core.log.ReplicatedLog;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Rpc;
import io.murmuration.core.model.SnapshotRpc;
import io.murmuration.testkit.sim.check.CatchUpChecker;
import io.murmuration.testkit.sim.check.RaftChecker;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.Environment;
import io.murmuration.testkit.sim.node.Event;
import io.murmuration.testkit.sim.node.LeaderFolds;
import io.murmuration.testkit.sim.node.SimHost;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.SimObserver;
import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.JournalProfile;
import io.murmuration.testkit.sim.profile.NodeLimits;
import io.murmuration.testkit.sim.profile.SimRandom;
import io.murmuration.testkit.sim.profile.SteadyLoad;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One group on a {@link SimEngine}. It turns the messages, timers and disk operations of the group's replicas into
 * events, and always has a checker of Raft's rules. Not thread-safe.
 */
public abstract class EngineGroup implements Environment {
    private static final int HEADER_BYTES = 100;

    /** Without entities, a simulated snapshot has a few kilobytes, and stands for a larger one. */
    private static final int CHUNK_SCALE = 100;

    /** For each millisecond of the election timeout. */
    private static final int PADDING_BYTES_PER_MILLI = 600;

    private static final List<Integer> PIECE_BYTES = List.of(2 << 10, 16 << 10, Integer.MAX_VALUE);

    protected final SimEngine engine;
    private final CatchUpChecker catchUp = new CatchUpChecker();
    private final LeaderFolds leaderFolds = new LeaderFolds();
    private final FaultProfile profile;
    private final int place;
    private final SimGroup group;
    private final List<SimNode> nodes = new ArrayList<>();
    private final SimRandom mailboxes;
    private final SimRandom crashes;
    private final SimRandom ingestions;
    private final SimRandom reads;
    private final JournalProfile journal;
    private final double crashChance;

    /** By node, sender and receiver: when the last local message arrives. */
    private final long[] localAt;

    private final String[] senderNames;
    private @Nullable SimObserver incidentChecker;

    private long workNanos;

    /** The last step in which a Machine has worked, and for how long. */
    private long workedStep = -1;

    private long workedNanos;

    /**
     * @param place the group's index in the run
     * @param crashChance the probability that the process dies before an effect
     */
    protected EngineGroup(SimEngine engine, int place, SimGroup group, double crashChance) {
        this.engine = engine;
        this.profile = engine.profile();
        this.place = place;
        this.group = group;
        this.mailboxes = engine.random("mailboxes");
        this.crashes = engine.random("crashes");
        this.ingestions = engine.random("crashes in ingestions");
        this.reads = engine.random("journal reads");
        this.journal = JournalProfile.draw(profile, reads);
        this.crashChance = crashChance;
        this.senderNames = new String[group.names().size() * ActorKind.COUNT];
        this.localAt = new long[group.names().size() * ActorKind.COUNT * ActorKind.COUNT];
    }

    void addReplica(SimHost host) {
        SimNode node = new SimNode(host, place, this, group, engine.random("replica " + place + "/" + nodes.size()));
        nodes.add(node);
        host.add(node);
    }

    /** Returns the checker that applies until an operator incident begins. */
    public abstract RaftChecker checker();

    /** A projection of this group starts to write its target. */
    public void projects() {
        engine.checked(checker().holds()::projects);
    }

    /** An incident breaks Raft's assumptions, so other checks apply from now on. */
    public void checkBy(SimObserver checker) {
        incidentChecker = checker;
    }

    @Override
    public SimObserver observer() {
        return incidentChecker == null ? checker() : incidentChecker;
    }

    public SimGroup group() {
        return group;
    }

    /** The replicas, one per host. */
    public List<SimNode> nodes() {
        return nodes;
    }

    /** The replica that gets the messages for this name. */
    public SimNode node(String name) {
        return nodes.get(group.names().indexOf(name));
    }

    @Override
    public long now() {
        return engine.now();
    }

    @Override
    public JournalProfile journal() {
        return journal;
    }

    @Override
    public boolean failsRead() {
        return !engine.isCalm() && reads.chance(journal.failingReads());
    }

    @Override
    public NodeLimits limits() {
        return profile.limits;
    }

    @Override
    public long memoryBytesMax() {
        return profile.memoryBytesMax();
    }

    /** A refill under load is owed only if its entries fit, so the operator raises the limit after the faults. */
    @Override
    public long logDiskBytesMax() {
        return Math.max(journal().diskBytes(), engine.isCalm() ? 2L << 30 : 0);
    }

    /** Refused data stays refused, so the budget grows when the faults end. */
    @Override
    public long heapBytesMax() {
        return engine.isCalm() || memoryBytesMax() == Long.MAX_VALUE
                ? Long.MAX_VALUE
                : Math.max(5 * memoryBytesMax(), profile.heapBytesMin());
    }

    @Override
    public void post(SimNode node, ActorKind from, ActorKind to, Object message) {
        int channel = (node.number() * ActorKind.COUNT + from.slot()) * ActorKind.COUNT + to.slot();
        long at = now() + workLeft(node, from) + mailboxDelay();
        if (!engine.isCalm() && mailboxes.chance(profile.late)) {
            at += mailboxes.around(20 * FaultProfile.MILLI);
        }
        localAt[channel] = Math.max(localAt[channel], at);
        engine.add(localAt[channel], node, node.instanceOf(to), from.word(), to, message);
    }

    private long mailboxDelay() {
        return mailboxes.nextLong(engine.isCalm() ? 20 * FaultProfile.MICRO : profile.step);
    }

    @Override
    public void postLater(SimNode node, ActorKind to, long nanos, Object message) {
        engine.add(now() + nanos, node, node.instanceOf(to), null, to, message);
    }

    @Override
    public void complete(SimNode node, Runnable completion) {
        engine.later(node, ActorKind.CALLER, mailboxDelay(), "", completion);
    }

    @Override
    public void transmit(SimNode node, ActorKind from, String other, ActorKind to, Wire message) {
        long busy = workLeft(node, from);
        if (busy > 0) {
            engine.later(node, from, busy, "", () -> send(node, from, node(other), to, message));
        } else {
            send(node, from, node(other), to, message);
        }
    }

    private void send(SimNode node, ActorKind from, SimNode receiver, ActorKind to, Wire message) {
        long at = engine.network().arrival(node, from, receiver, to, bytesOf(message), now());
        if (at == SimNetwork.LOST) {
            return;
        }
        // The messages that a cut has lost are repeated just after it.
        if (profile.steady != null
                && receiver.hears(to)
                && !engine.network().isCut(receiver.number(), node.number(), now() - profile.timeout)) {
            catchUp.sent(node, receiver, message.body());
        }
        String sender = senderName(node, from);
        engine.add(at, receiver, Event.ANY_INSTANCE, sender, to, message);
        long again = engine.network().secondArrival(at);
        // Pekko delivers at most once. Only that allows a refused proposal to be reported as not applied.
        if (again != SimNetwork.LOST && !(ClientRpc.Relayed.unwrap(message.body()) instanceof ClientRpc.Propose)) {
            engine.add(again, receiver, Event.ANY_INSTANCE, sender, to, message);
        }
        SimNode neighbour = message.group() == null || to == ActorKind.GROUP ? receiver : strayReceiver(receiver);
        if (neighbour != receiver) {
            engine.add(at, neighbour, Event.ANY_INSTANCE, sender, to, message);
        }
    }

    private String senderName(SimNode node, ActorKind from) {
        int slot = node.number() * ActorKind.COUNT + from.slot();
        if (senderNames[slot] == null) {
            senderNames[slot] = (from == ActorKind.HEARTBEATS ? node.name() : node.label()) + "/" + from.word();
        }
        return senderNames[slot];
    }

    private long bytesOf(Wire message) {
        Rpc body = ClientRpc.Relayed.unwrap(message.body());
        long bytes = HEADER_BYTES;
        if (body instanceof LogRpc.AppendEntries append) {
            bytes += Entry.size(append.entries());
        } else if (body instanceof LogRpc.EntryPiece piece) {
            bytes += piece.bytes().size();
        } else if (body instanceof LogRpc.EntryEnd end) {
            bytes += Entry.size(end.append().entries());
        } else if (body instanceof SnapshotRpc.SnapshotChunk chunk) {
            bytes += chunk.bytes().size() * (group.hasTable() ? 1 : CHUNK_SCALE);
        } else if (body instanceof ClientRpc.Propose propose) {
            for (ClientRpc.Proposal proposal : propose.proposals()) {
                bytes += proposal.command().size();
            }
        }
        return bytes;
    }

    @Override
    public int pieceBytesMax() {
        return group.hasRandomFolds() && profile.steady == null
                ? engine.random("pieces").pick(PIECE_BYTES)
                : Integer.MAX_VALUE;
    }

    /** A snapshot must arrive within the checks' deadlines, and a steady run's links are sized for its commands. */
    @Override
    public int paddingBytesMax() {
        return profile.steady == null
                ? PADDING_BYTES_PER_MILLI * (int) (profile.timeout / FaultProfile.MILLI)
                : profile.steady.weight();
    }

    @Override
    public LeaderFolds leaderFolds() {
        return leaderFolds;
    }

    @Override
    public void checked(Runnable check) {
        engine.checked(check);
    }

    public CatchUpChecker catchUp() {
        return catchUp;
    }

    /** Only callers' commands take time, because the load does not limit an application's timers and effects. */
    @Override
    public void folded(SimNode node, long index) {
        if (!group.hasEntities()) {
            works(node);
        }
        SteadyLoad steady = profile.steady;
        ReplicatedLog log = steady == null || engine.isCalm() ? null : node.log();
        if (steady != null
                && log != null
                && index > log.base().index()
                && node.entry(index).payload().unevaluated() instanceof Payload.Proposed) {
            long end = now() + workLeft(node, ActorKind.MACHINE) + steady.foldNanos();
            engine.stalled().begin(node, ActorKind.MACHINE, now(), end);
        }
    }

    /** Sets how long each later fold and read takes. Entities take that time in their dry runs. */
    public void setWorkNanos(long nanos) {
        workNanos = nanos;
    }

    @Override
    public void works(SimNode node) {
        works(node, workNanos);
    }

    /** Keeps a node's Machine busy for this much longer. */
    public void works(SimNode node, long nanos) {
        if (nanos > 0) {
            workedNanos = worked() + nanos;
            workedStep = engine.steps();
            // The step's messages leave before the next step begins.
            engine.stalled().begin(node, ActorKind.MACHINE, now(), now() + workedNanos + 1);
        }
    }

    @Override
    public long worked() {
        return workedStep == engine.steps() ? workedNanos : 0;
    }

    /** The messages of a step leave when its folds have ended. */
    private long workLeft(SimNode node, ActorKind actor) {
        return actor == ActorKind.MACHINE && profile.steady != null
                ? engine.stalled().rest(node, actor, now())
                : worked();
    }

    @Override
    public void snapshotWork(SimNode node, String what, Runnable end) {
        SteadyLoad steady = profile.steady;
        if (steady == null || engine.isCalm()) {
            aside(node, what, end);
        } else {
            engine.later(node, ActorKind.CALLER, mailboxes.between(0, steady.snapshotNanos()), " " + what, end);
        }
    }

    /** Returns a replica of another group that gets a copy of the next message, or else the receiver itself. */
    protected SimNode strayReceiver(SimNode receiver) {
        return receiver;
    }

    @Override
    public void wake(SimNode node, ActorKind actor, long localNanos) {
        long tick = engine.layout().tickNanos();
        long at = (node.clock().when(localNanos, now()) + tick - 1) / tick * tick
                + mailboxes.nextLong((node.host().several() ? 5 : 100) * FaultProfile.MICRO);
        engine.add(at, node, node.instanceOf(actor), null, actor, new Event.Ring(localNanos));
    }

    @Override
    public void sync(SimNode node) {
        long lasting = engine.disks().sync(node, now(), engine.isCalm());
        boolean fails = engine.disks().fails(engine.isCalm());
        engine.later(node, ActorKind.CALLER, lasting, fails ? " fails to sync" : " has synced", () -> {
            if (fails && !engine.isCalm()) {
                engine.kill(node, "a failed sync");
            } else {
                node.host().synced();
            }
        });
    }

    @Override
    public void recover(SimNode node) {
        engine.later(node, ActorKind.STORE, engine.disks().recovery(), " has read its journal", () -> {
            if (node.disk().full()) {
                // Recovery ends with an fsync of the records read, which needs space.
                recover(node);
            } else {
                node.recovered();
            }
        });
    }

    @Override
    public void restartLater(SimNode node) {
        engine.later(node, ActorKind.STORE, 200 * FaultProfile.MILLI, " restarts its replica", node::begin);
    }

    @Override
    public void beforeEffect(SimNode node) {
        if (!engine.isCalm() && crashes.chance(crashChance)) {
            throw new Environment.Crash();
        }
    }

    /** Ingestions are far rarer than effects. */
    @Override
    public boolean crashesInIngestion() {
        return !engine.isCalm() && ingestions.chance(10 * crashChance);
    }

    @Override
    public void aside(SimNode node, String what, Runnable end) {
        engine.later(node, ActorKind.CALLER, engine.disks().aside(node, now(), engine.isCalm()), " " + what, end);
    }
}

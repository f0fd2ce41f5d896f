package io.murmuration.testkit.sim.node;

import io.murmuration.actor.ElectionMessage;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.StoreMessage;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.election.Election;
import io.murmuration.core.founding.HaltedReplica;
import io.murmuration.core.log.ReplicatedLog;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Halt;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Recovered;
import io.murmuration.testkit.sim.Violation;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One group on one node: its journal and snapshots, which stay, and while the process of its {@link SimHost} lives a
 * Gateway and a {@link SimReplica}. Mutable. It does what GroupActor does in production, and decides nothing that the
 * cores decide.
 */
public final class SimNode {
    private final SimHost host;
    private final int place;
    private final Environment environment;
    private final SimGroup group;
    private final SimRandom random;
    private final SimDisk disk = new SimDisk();

    private final SimStore store = new SimStore(this, disk);
    private final SimTimers timers = new SimTimers();
    private boolean lost;
    private @Nullable Peer self;
    /** The life of the Gateway, which outlives its replicas. */
    private long tenure;

    private long life;
    private boolean stopping;
    /** Whether the group is stopped on this node until it is started again. */
    private boolean closed;

    private @Nullable SimGateway gateway;
    private @Nullable SimReplica replica;

    private Startup startup;
    private @Nullable Throwable failedCheck;

    /** Why the next replica of this process must halt or be erased. */
    private @Nullable Halt pendingHalt;

    private long deletedAt;

    /**
     * What an operator has configured.
     *
     * @param keptHistory the token of a halted replica that is to run again, or empty
     */
    public record Startup(List<String> founders, boolean mayFound, String keptHistory) {}

    /** @param place which of the groups of its node it is */
    public SimNode(SimHost host, int place, Environment environment, SimGroup group, SimRandom random) {
        this.host = host;
        this.place = place;
        this.environment = environment;
        this.group = group;
        this.random = random;
        this.startup = new Startup(group.founders(), true, "");
    }

    /** The only group of a machine of its own. */
    public static SimNode alone(int number, Environment environment, SimGroup group, SimRandom random) {
        SimHost host = new SimHost(number, random);
        SimNode node = new SimNode(host, 0, environment, group, random);
        host.add(node);
        return node;
    }

    // ---- the life of the group on this node

    /** The group starts in its process: a new Gateway, and a replica that reads its journal. */
    void open() {
        stopping = false;
        closed = false;
        timers.forget();
        begin();
    }

    /**
     * The process has died: nothing of what its actors knew is left. Callers that waited in it know nothing either.
     *
     * @param kept how many of the records that were not synced are there afterwards
     */
    void died(int kept) {
        SimGateway ended = gateway;
        forget();
        gateway = null;
        pendingHalt = null;
        deletedAt = 0;
        disk.crash(kept);
        if (ended != null) {
            ended.open().forEach(call -> end(call, SimCall.Status.UNKNOWN, 0, "the process died"));
        }
    }

    /**
     * The process is stopped in order: its replica hands leadership over first, if it leads, as Farewell has it do.
     *
     * @return false if no replica runs that could lead
     */
    public boolean retire() {
        return replica != null && replica.leave();
    }

    /** Whether its process is being stopped in order. */
    public boolean leaving() {
        return replica != null && replica.leaving();
    }

    /** One actor has failed: all of the replica stop, and it starts anew from its journal, in the same process. */
    public void stopReplica(String why) {
        host.stopAlone(this, () -> {
            forget();
            stopping = true;
            if (host.several() && up()) {
                post(ActorKind.ELECTION, ActorKind.HEARTBEATS, new Message.Unregistered(group.name()));
            }
            post(ActorKind.GROUP, ActorKind.GATEWAY, new GatewayMessage.ReplicaDown("stopped", why));
            stoppedIfIdle();
        });
    }

    /** The replica restarts as a halted one. */
    public void halt(Halt halt) {
        environment.observer().halts(this, halt);
        pendingHalt = halt;
        stopReplica("This replica halts.");
    }

    /** The replica restarts to write its tombstone. */
    void erase(long index) {
        environment.observer().deleted(this);
        deletedAt = index;
        stopReplica("The group was deleted.");
    }

    @Nullable
    Halt pendingHalt() {
        return pendingHalt;
    }

    void haltLifted() {
        pendingHalt = null;
    }

    /** The index at which the group was deleted, if this process is to erase the replica; else 0. */
    long deletedAt() {
        return deletedAt;
    }

    public Startup startup() {
        return startup;
    }

    public void configure(Startup next) {
        startup = next;
    }

    boolean allowsLineage() {
        return environment.featureLevel(this) >= FeatureLevel.LINEAGE;
    }

    /** The replica, if it is halted. */
    public @Nullable HaltedReplica halted() {
        return replica == null ? null : replica.haltedReplica();
    }

    /** Whether the journal holds nothing but a tombstone. */
    public boolean erased() {
        return replica != null && replica.erased();
    }

    /** The group is stopped on this node, as Murmuration#stop ends if nobody takes over; its neighbours go on. */
    public void stopGroup() {
        running(gateway).receive(new GatewayMessage.Close("The group is being stopped on this node.", false));
        closed = true;
        stopReplica("This group is being stopped on this node.");
    }

    /** It is started again, in the same process. */
    public void startGroup() {
        if (closed && up()) {
            closed = false;
            if (!stopping) {
                begin();
            }
        }
    }

    /** A restart in place waits for the old Store's writes in flight. */
    void stoppedIfIdle() {
        if (stopping && disk.idle()) {
            stopping = false;
            if (!closed) {
                environment.startAnew(this);
            }
        }
    }

    private void forget() {
        life++;
        for (ActorKind actor : ActorKind.values()) {
            if (!actor.outlivesReplica() || actor == ActorKind.GROUP || !up()) {
                timers.forget(actor);
            }
        }
        if (replica != null) {
            replica.stop();
        }
        replica = null;
        environment.observer().ended(this);
    }

    /** Reads the journal. */
    public void begin() {
        if (gateway == null || gateway.closed()) {
            tenure++;
            timers.forget(ActorKind.GATEWAY);
            gateway = new SimGateway(this, random.split());
        }
        life++;
        post(
                ActorKind.GROUP,
                ActorKind.GATEWAY,
                new GatewayMessage.ReplicaDown("recovering", "The journal of this replica is being read."));
        environment.recover(this);
    }

    /** The journal has been read to its end. A damaged one is refused: the replica never starts, and says so. */
    public void recovered() {
        if (disk.damaged()) {
            lost = true;
            return;
        }
        int known = disk.durable();
        Recovered found = disk.recover();
        self = found.incarnation() == null ? null : new Peer(name(), found.incarnation());
        environment.observer().durable(this, disk.durable(known));
        environment.observer().recovered(this, found);
        SimReplica started = new SimReplica(this, found, random);
        self = started.self();
        replica = started;
        started.start();
    }

    // ---- what comes

    /** An actor of this node is told something. */
    public void receive(ActorKind to, Object message) {
        if (to == ActorKind.GATEWAY) {
            running(gateway).receive(message);
        } else if (to == ActorKind.HEARTBEATS) {
            host.heartbeats().receive(message);
        } else if (to == ActorKind.STORE) {
            store.write((StoreMessage.Write) message);
        } else {
            running(replica).receive(to, message);
        }
        Throwable failure = failedCheck;
        failedCheck = null;
        if (failure != null) {
            throw failure instanceof Violation violation ? violation : new AssertionError(failure);
        }
    }

    /** Runs a check inside code whose failures production ignores. A failure is thrown at the end of the message. */
    void checkUnguarded(Runnable check) {
        try {
            check.run();
        } catch (RuntimeException | AssertionError failure) {
            failedCheck = failedCheck == null ? failure : failedCheck;
        }
    }

    /** Whether there is an actor to be told: other nodes reach Election and Log through doors, which drop. */
    public boolean hears(ActorKind to) {
        return switch (to) {
            case GATEWAY, CALLER, HEARTBEATS -> up();
            case GROUP, STORE -> up() && replica != null;
            case ELECTION, LOG, MACHINE, SNAPSHOTS -> up() && actors() != null;
        };
    }

    private static <T> T running(@Nullable T actor) {
        return Objects.requireNonNull(actor, "Messages are delivered only to running actors.");
    }

    /** A timer has rung. */
    public void wake(ActorKind actor) {
        timers.forget(actor);
        Object wake = switch (actor) {
            case GROUP -> new GroupMessage.Tick();
            case ELECTION -> new ElectionMessage.Wake();
            case LOG -> new LogMessage.Wake();
            case SNAPSHOTS -> new SnapshotsMessage.Wake();
            case GATEWAY -> new GatewayMessage.Wake();
            case HEARTBEATS -> new Message.Tick();
            case MACHINE, STORE, CALLER -> throw new AssertionError(actor + " has no timer.");
        };
        receive(actor, wake);
    }

    // ---- what the shells need

    void arm(ActorKind actor, long at) {
        timers.arm(actor, at);
        environment.wake(this, actor, at);
    }

    /** Whether this timer is still the one that is meant. */
    public boolean armed(ActorKind actor, long at) {
        return timers.armed(actor, at);
    }

    public void post(ActorKind from, ActorKind to, Object message) {
        environment.post(this, from, to, message);
    }

    public void end(SimCall call, SimCall.Status status, long index, @Nullable Object answer) {
        if (call.status == SimCall.Status.OPEN) {
            call.status = status;
            call.endedAt = environment.now();
            call.index = index;
            call.answer = answer;
            environment.observer().ended(call);
        }
    }

    // ---- what is seen from outside

    SimStore store() {
        return store;
    }

    /** The machine, and all else that runs on it. */
    public SimHost host() {
        return host;
    }

    public SimGroup group() {
        return group;
    }

    /** Which of the groups on its node it is. */
    public int place() {
        return place;
    }

    /** Which node. */
    public int number() {
        return host.number();
    }

    /** Its place among all replicas of the world. */
    public int slot() {
        return place * group.names().size() + number();
    }

    public String name() {
        return group.names().get(number());
    }

    /** The node, and the group where there are several. */
    public String label() {
        return host.several() ? name() + "." + group.name() : name();
    }

    /** This node in this life of its disk; null before it has been read. */
    public @Nullable Peer self() {
        return self;
    }

    public Environment environment() {
        return environment;
    }

    public SimDisk disk() {
        return disk;
    }

    public SimClock clock() {
        return host.clock();
    }

    SimRandom random() {
        return random;
    }

    public long nanos() {
        return clock().nanos(environment.now());
    }

    long millis() {
        return clock().millis(environment.now());
    }

    public boolean up() {
        return host.up();
    }

    /** Whether the group is stopped on this node, in a process that may run. */
    public boolean closed() {
        return closed;
    }

    /** Whether its journal is damaged or gone, so that it cannot take part any more. */
    public boolean lost() {
        return lost;
    }

    public void lose() {
        lost = true;
    }

    /** The group has let it in, under another incarnation. */
    void letIn() {
        lost = false;
    }

    /** Whether its Gateway takes requests. */
    public boolean serves() {
        return gateway != null && !gateway.closed();
    }

    /** The life of an actor: what was told to an earlier one is not heard. */
    public long lifeOf(ActorKind actor) {
        return switch (actor) {
            case CALLER, HEARTBEATS -> host.process();
            case GROUP, GATEWAY -> tenure;
            case ELECTION, LOG, MACHINE, STORE, SNAPSHOTS -> life;
        };
    }

    public @Nullable UUID groupId() {
        return replica == null ? null : replica.groupId();
    }

    private @Nullable SimReplicaActors actors() {
        return replica == null ? null : replica.actors();
    }

    public @Nullable Election election() {
        SimReplicaActors actors = actors();
        return actors == null ? null : actors.election();
    }

    public @Nullable ReplicatedLog log() {
        SimReplicaActors actors = actors();
        return actors == null ? null : actors.log();
    }

    public @Nullable Machine<?> machine() {
        SimReplicaActors actors = actors();
        return actors == null ? null : actors.machine();
    }

    /** Whether its Log leads. */
    public boolean leads() {
        ReplicatedLog log = log();
        return log != null && log.leading();
    }

    /** Why the founding does not go on, for reports. */
    public String obstacle() {
        return replica == null ? "the journal is being read" : replica.obstacle();
    }
}

package io.murmuration.testkit.sim.node;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.actor.ElectionMessage;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.StatusPart;
import io.murmuration.actor.StoreMessage;
import io.murmuration.actor.Wire;
import io.murmuration.actor.driver.GroupDriver;
import io.murmuration.actor.driver.ReplicaLifecycle;
import io.murmuration.core.apply.Image;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.bootstrap.HaltedReplica;
import io.murmuration.core.election.Election;
import io.murmuration.core.log.ReplicatedLog;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.ForkDetected;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.NodeRpc;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.PeerNotices;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.testkit.sim.disk.SimDisk;
import io.murmuration.testkit.sim.model.SimCall;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.model.States;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.io.StreamCorruptedException;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Simulates one group on one node. Its journal and snapshots survive crashes. Its Gateway and {@link SimReplica} exist
 * only while the process of its {@link SimHost} runs. The production {@link ReplicaLifecycle} decides when the replica
 * starts and stops. Not thread-safe.
 */
public final class SimNode {
    private final SimHost host;
    private final int place;
    private final Environment environment;
    private final SimGroup group;
    private final SimRandom random;
    private final SimDisk disk = new SimDisk();

    private final SimStore store = new SimStore(this, disk);
    private final SimScans scans = new SimScans(this);
    private final SimTimers timers = new SimTimers();
    private boolean lost;
    private @Nullable Peer self;
    /** The instance number of the Gateway, which outlives replica restarts. */
    private long gatewayInstance;

    private long replicaInstance;
    /** Whether the group is stopped on this node until it is started again. */
    private boolean closed;

    private @Nullable SimGateway gateway;
    private @Nullable ReplicaLifecycle lifecycle;

    /** The run whose journal is being read. */
    private @Nullable SimReplica recovering;

    /** The run whose journal has been read, until it is stopped. */
    private @Nullable SimReplica replica;

    private Startup startup;

    /** Null unless an application has started the group in this process. */
    private @Nullable GroupStart groupStart;

    private @Nullable SimLookup lookup;

    /** Completed when the application's request to stop the group has taken effect. */
    private @Nullable CompletableFuture<Void> unplaced;

    /** Whether the process shuts down, and waits for this group. */
    private boolean retiring;

    /** Set once this process has erased the replica of a deleted group. */
    private StoreRecord.@Nullable Erased tombstone;

    /**
     * What an operator has configured.
     *
     * @param keptHistory the token of a halted replica that is to run again, or empty
     */
    public record Startup(List<String> initialMembers, boolean mayBootstrap, String keptHistory) {}

    /** @param place the index of this group on its node */
    public SimNode(SimHost host, int place, Environment environment, SimGroup group, SimRandom random) {
        this.host = host;
        this.place = place;
        this.environment = environment;
        this.group = group;
        this.random = random;
        this.startup = new Startup(group.initialMembers(), true, "");
    }

    /** Creates a node on a new host that runs only this group. */
    public static SimNode alone(int number, Environment environment, SimGroup group, SimRandom random) {
        SimHost host = new SimHost(number, random);
        SimNode node = new SimNode(host, 0, environment, group, random);
        host.add(node);
        return node;
    }

    // ---- lifecycle

    /** Starts the group in a new process: creates a Gateway and begins journal recovery. */
    void open() {
        closed = environment.placesGroups();
        timers.forget();
        if (!closed) {
            startWithGateway();
        }
    }

    private void startWithGateway() {
        gatewayInstance++;
        timers.forget(ActorKind.GATEWAY);
        gateway = new SimGateway(this, null, random.split());
        startLifecycle();
    }

    private void startLifecycle() {
        lifecycle = new SimLifecycle(this, groupStart).core;
        lifecycle.start();
    }

    /** Starts a replica or a client for an application. */
    SimGateway place(GroupStart how) {
        groupStart = how;
        closed = false;
        gatewayInstance++;
        SimGateway started = new SimGateway(this, how, random.split());
        gateway = started;
        if (how.kind() == GroupStart.Kind.CLIENT) {
            lookup = new SimLookup(this, how);
            lookup.driver.start();
        } else {
            startLifecycle();
        }
        return started;
    }

    /** Stops what an application has started. A leader first transfers leadership, for at most 2 T. */
    CompletableFuture<Void> unplace() {
        if (unplaced != null) {
            return unplaced;
        }
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        unplaced = stopped;
        try {
            if (lifecycle == null) {
                ended();
            } else {
                lifecycle.receive(new GroupMessage.Stop());
            }
        } catch (Environment.Crash crash) {
            // The caller's stage would swallow it, and the process would run on with a half-stopped group.
            complete(() -> {
                throw crash;
            });
        }
        return stopped;
    }

    /** The group has stopped on this node, and its gateway fails the pending requests. */
    void ended() {
        String why = "The group " + group.name() + " is being stopped on this node.";
        lifecycle = null;
        lookup = null;
        timers.forget(ActorKind.GROUP);
        running(gateway).receive(new GatewayMessage.Close(why, true));
        if (groupStart != null) {
            gateway = null;
            gatewayInstance++;
            timers.forget(ActorKind.GATEWAY);
            closed = true;
        }
        CompletableFuture<Void> stopped = unplaced;
        unplaced = null;
        if (stopped != null) {
            complete(() -> stopped.complete(null));
        }
        if (retiring) {
            environment.relieved(this);
        } else if (!closed) {
            startWithGateway();
        }
    }

    /**
     * Discards all in-memory state after a crash. Pending calls end with an unknown outcome.
     *
     * @param kept how many unsynced records survive
     */
    void died(int kept) {
        SimGateway ended = gateway;
        forget();
        gateway = null;
        groupStart = null;
        lookup = null;
        unplaced = null;
        lifecycle = null;
        retiring = false;
        tombstone = null;
        disk.crash(kept);
        if (ended != null) {
            ended.died();
        }
    }

    /**
     * Starts a graceful shutdown of the process. A leader transfers leadership first.
     *
     * @return false if no replica is running that could be the leader
     */
    public boolean retire() {
        if (actors() != null && !closed) {
            retiring = true;
            running(lifecycle).receive(new GroupMessage.Stop());
        }
        return retiring;
    }

    /** Whether the process is shutting down gracefully. */
    public boolean leaving() {
        return retiring;
    }

    /** Fails the replica with an error that a restart may cure. */
    public void stopReplica(String why) {
        if (lifecycle != null) {
            lifecycle.fail(why, null);
        }
    }

    /** An actor of the replica has thrown an exception. */
    public void failed(RuntimeException thrown) {
        ReplicaLifecycle supervisor = running(lifecycle);
        if (thrown instanceof ForkDetected detected && !supervisor.leaving()) {
            environment.observer().halts(this, detected.fork());
        }
        supervisor.actorEnded("An actor", thrown);
    }

    /** Stops all actors of the replica. */
    void stopActors() {
        host.stopAlone(this, () -> {
            forget();
            if (host.several() && up()) {
                post(ActorKind.ELECTION, ActorKind.HEARTBEATS, new Message.Unregistered(group.name()));
            }
        });
        stoppedIfIdle();
    }

    long unfoldable() {
        return running(lifecycle).unfoldable();
    }

    long seedIndex(Recovered journal) {
        return running(lifecycle).seedIndex(journal);
    }

    /** Whether the replica ignores its own state until it has another member's. */
    public boolean reseeds() {
        return lifecycle != null && lifecycle.reseeds();
    }

    /** Stands in for the production TombstoneActor. */
    void answerFromTombstone() {
        tombstone = disk.journal().metadata().erased();
    }

    public Startup startup() {
        return startup;
    }

    /** The group as an application has started it in this process, or null. */
    public @Nullable Group<?> definition() {
        return groupStart == null ? null : groupStart.group();
    }

    /** The API of the running replica. */
    public Replica<?> api() {
        return running(gateway).replica(environment.machine(this));
    }

    SimLookup lookup() {
        return running(lookup);
    }

    /** The status of each actor of the replica; empty unless they run. */
    public List<StatusPart> statusParts() {
        SimReplicaActors actors = actors();
        return actors == null ? List.of() : actors.status();
    }

    /** Completes a caller's stage soon. */
    void complete(Runnable completion) {
        environment.complete(this, completion);
    }

    public void configure(Startup next) {
        startup = next;
    }

    boolean isPlaced() {
        return lifecycle != null && lifecycle.isPlaced();
    }

    /** The replica, if it is halted. */
    public @Nullable HaltedReplica halted() {
        GroupDriver driver = lifecycle == null ? null : lifecycle.driver();
        return driver == null ? null : driver.halted();
    }

    /** Whether the replica stays down until it is reseeded. */
    public boolean diverged() {
        return lifecycle != null && lifecycle.diverged();
    }

    /** What the running replica reports about other nodes. */
    public PeerNotices notices() {
        SimReplicaActors running = actors();
        return running == null ? PeerNotices.NONE : running.notices();
    }

    /** Whether the journal holds nothing but the tombstone of a deleted group. */
    public boolean erased() {
        return tombstone != null;
    }

    /** Stops this group on this node, like {@code Murmuration.stop}. Other groups keep running. */
    public void stopGroup() {
        closed = true;
        if (lifecycle != null) {
            lifecycle.receive(new GroupMessage.Stop());
        }
    }

    /** Restarts a stopped group in the same process, as soon as it has stopped. */
    public void startGroup() {
        if (closed && up()) {
            closed = false;
            if (lifecycle == null && !retiring) {
                startWithGateway();
            }
        }
    }

    /** The Store of a stopped replica first completes its writes in flight. */
    void stoppedIfIdle() {
        if (lifecycle != null && lifecycle.stopping() && disk.idle()) {
            lifecycle.actorsStopped();
        }
    }

    private void forget() {
        replicaInstance++;
        for (ActorKind actor : ActorKind.values()) {
            if (!actor.outlivesReplica() || actor == ActorKind.GROUP || !up()) {
                timers.forget(actor);
            }
        }
        if (replica != null) {
            replica.release();
        }
        replica = null;
        recovering = null;
        environment.observer().ended(this);
    }

    /** Ends the backoff after a failure. */
    public void begin() {
        if (lifecycle != null) {
            lifecycle.receive(new GroupMessage.BackoffEnded());
        }
    }

    /** Begins a run of the replica with journal recovery. */
    SimReplica recover(ReplicaLifecycle supervisor) {
        replicaInstance++;
        timers.forget(ActorKind.GROUP);
        SimReplica run = new SimReplica(this, supervisor);
        recovering = run;
        environment.recover(this);
        return run;
    }

    /** Completes journal recovery and starts the replica. If the journal is corrupt, marks the node as lost instead. */
    public void recovered() {
        if (disk.damaged()) {
            lost = true;
            running(lifecycle).fail("The journal is corrupt.", new StreamCorruptedException());
            return;
        }
        int known = disk.durable();
        Recovered found = disk.recover(environment.journal().startupBytes());
        self = found.incarnation() == null ? null : new Peer(name(), found.incarnation());
        environment.observer().durable(this, disk.durable(known));
        environment.observer().recovered(this, found);
        replica = recovering;
        running(lifecycle).receive(new StoreMessage.Loaded(found));
    }

    /** An entry of the running replica's log, in the heap or not. */
    public Entry entry(long index) {
        ReplicatedLog log = running(log());
        return index > log.evictedTo() ? log.entry(index) : disk.entry(index);
    }

    void identified(Peer peer) {
        self = peer;
    }

    // ---- incoming messages

    /** Delivers a message to an actor of this node. */
    public void receive(ActorKind to, Object message) {
        if (message instanceof Wire wire) {
            host.heardFrom().add(wire.from().node());
        }
        if (to == ActorKind.GATEWAY) {
            running(gateway).receive(message);
        } else if (to == ActorKind.CALLER) {
            ((GatewayMessage.Task) message).action().run();
        } else if (to == ActorKind.GROUP && lookup != null) {
            lookup.driver.receive((GroupMessage) message);
        } else if (to == ActorKind.GROUP && replica == null) {
            withoutReplica(message);
        } else if (to == ActorKind.HEARTBEATS) {
            host.heartbeats().receive(message);
        } else if (to == ActorKind.STORE) {
            store.receive(message);
        } else {
            try {
                running(replica).receive(to, message);
            } catch (FailedCheck failed) {
                failed.rethrow();
            }
        }
    }

    private void withoutReplica(Object message) {
        if (message instanceof Wire wire && wire.body() instanceof NodeRpc.IsDeleted) {
            Wire reply = GroupDriver.replyOfTombstone(tombstone, wire, name());
            if (reply != null) {
                environment.transmit(this, ActorKind.GROUP, wire.from().node(), ActorKind.GROUP, reply);
            }
        } else if (lifecycle != null && message instanceof GroupMessage late) {
            lifecycle.receive(late);
        }
    }

    /** Whether the actor is running. As in production, messages to an actor that is not running are dropped. */
    public boolean hears(ActorKind to) {
        return switch (to) {
            case CALLER, HEARTBEATS -> up();
            case GATEWAY -> gateway != null;
            case GROUP ->
                replica != null
                        || lookup != null
                        || erased()
                        || diverged()
                        || (lifecycle != null && lifecycle.forwards());
            case STORE -> replica != null;
            case ELECTION, LOG, MACHINE, SNAPSHOTS -> up() && actors() != null;
        };
    }

    private static <T> T running(@Nullable T actor) {
        return Objects.requireNonNull(actor, "Messages are delivered only to running actors.");
    }

    /** Fires an actor's timer. */
    public void wake(ActorKind actor) {
        timers.forget(actor);
        Object wake = switch (actor) {
            case GROUP -> new GroupMessage.Tick();
            case ELECTION -> new ElectionMessage.Wake();
            case LOG -> new LogMessage.Wake();
            case MACHINE -> new MachineMessage.Wake();
            case SNAPSHOTS -> new SnapshotsMessage.Wake();
            case GATEWAY -> new GatewayMessage.Wake();
            case HEARTBEATS -> new Message.Tick();
            case STORE, CALLER -> throw new AssertionError(actor + " has no timer.");
        };
        receive(actor, wake);
    }

    // ---- services for the simulated actors

    void arm(ActorKind actor, long at) {
        timers.arm(actor, at);
        environment.wake(this, actor, at);
    }

    /** Whether this timer is still set and has not been replaced. */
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

    // ---- accessors

    SimStore store() {
        return store;
    }

    public SimHost host() {
        return host;
    }

    public SimGroup group() {
        return group;
    }

    /** The position of the current process's state machine among the group's releases; -1 if it is none of them. */
    int release() {
        return group().releases().indexOf(environment().machine(this));
    }

    SimScans scans() {
        return scans;
    }

    /** The index of this group on its node. */
    public int place() {
        return place;
    }

    /** The index of the node. */
    public int number() {
        return host.number();
    }

    /** The index of this replica among all replicas of the run. */
    public int slot() {
        return place * group.names().size() + number();
    }

    public String name() {
        return group.names().get(number());
    }

    /** The node's name, followed by the group's name if there are several groups. */
    public String label() {
        return host.several() ? name() + "." + group.name() : name();
    }

    /** The node's name and incarnation, or null until the journal is recovered. */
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
        return clock().nanos(environment.now() + environment.worked());
    }

    /** The time with which this replica would stamp an entry. */
    public long millis() {
        Machine<?> machine = machine();
        return machine == null
                ? wallMillis()
                : host().linkWindows()
                        .clocks()
                        .agreed(group().name(), machine.members(), name(), wallMillis(), nanos());
    }

    public long wallMillis() {
        return clock().millis(environment.now());
    }

    public boolean up() {
        return host.up();
    }

    /** Whether the group is stopped on this node. The process may still be running. */
    public boolean closed() {
        return closed;
    }

    /** Whether the journal is corrupt or lost, so that the node can no longer participate. */
    public boolean lost() {
        return lost;
    }

    public void lose() {
        lost = true;
    }

    /** Records that the node has joined the group, with a new incarnation if it lost its disk. */
    void admitted() {
        lost = false;
    }

    /**
     * Whether a graceful stop of the group still waits for its leadership transfer, and will then close the Gateway.
     */
    public boolean isAboutToStop() {
        return lifecycle != null && lifecycle.leaving();
    }

    /** Whether the Gateway accepts requests. */
    public boolean serves() {
        return gateway != null && !gateway.closed();
    }

    /** The instance number of an actor. Messages addressed to an earlier instance are dropped. */
    public long instanceOf(ActorKind actor) {
        return switch (actor) {
            case CALLER, HEARTBEATS -> host.process();
            case GROUP, GATEWAY -> gatewayInstance;
            case ELECTION, LOG, MACHINE, STORE, SNAPSHOTS -> replicaInstance;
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

    /** The state of the running replica, for checks. */
    public Object state() {
        return detached(Objects.requireNonNull(machine()).state());
    }

    /** Returns a state of this replica in a form that stays readable, even if its table is corrupt. */
    public Object detached(@Nullable Object state) {
        Object present = Objects.requireNonNull(state);
        return EntityState.in(present) == null ? present : disk.tables().inspect(() -> States.detached(present));
    }

    /** Returns an equal image that needs no table, for its entities or for its timers, effects and keys. */
    public Image<?> detachedImage(Image<?> image) {
        return disk.tables().inspect(image::listed).withState(detached(image.state()));
    }

    /** The timers, effects and keys of the running replica. */
    public ManagedState managed() {
        return disk.tables().inspect(Objects.requireNonNull(machine())::managed);
    }

    /** Whether the Log is leading. */
    public boolean leads() {
        ReplicatedLog log = log();
        return log != null && log.leading();
    }

    /** Why the replica has not joined its group, for reports. */
    public String obstacle() {
        return replica == null ? "the journal is being read" : replica.obstacle();
    }
}

package io.murmuration.testkit.sim.shards;

import io.murmuration.EffectHandler;
import io.murmuration.Group;
import io.murmuration.actor.Wire;
import io.murmuration.actor.driver.EffectRunner;
import io.murmuration.actor.driver.NestedStages;
import io.murmuration.actor.wait.WaitBudget;
import io.murmuration.core.election.ElectionSettings;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.spi.Relayed;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.node.ShardingSettings;
import io.murmuration.sharding.placement.PlacementMachine;
import io.murmuration.sharding.placement.Rules;
import io.murmuration.sharding.placement.Sizes;
import io.murmuration.sharding.shard.ShardClients;
import io.murmuration.sharding.shard.ShardGroups;
import io.murmuration.testkit.sim.Call;
import io.murmuration.testkit.sim.Fault;
import io.murmuration.testkit.sim.Violation;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.Environment;
import io.murmuration.testkit.sim.node.Event;
import io.murmuration.testkit.sim.node.FaultProfile;
import io.murmuration.testkit.sim.node.Invariant;
import io.murmuration.testkit.sim.node.NodeLimits;
import io.murmuration.testkit.sim.node.SimCodec;
import io.murmuration.testkit.sim.node.SimGroup;
import io.murmuration.testkit.sim.node.SimHost;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.SimRandom;
import io.murmuration.testkit.sim.node.StalledActors;
import io.murmuration.testkit.sim.node.TableProfile;
import io.murmuration.testkit.sim.node.Trace;
import io.murmuration.testkit.sim.random.DiskLatency;
import io.murmuration.testkit.sim.random.SimNetwork;
import io.murmuration.testkit.sim.random.ViolationReports;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs one seed of a sharded service. It owns virtual time, the network and the disks. The groups, the agents and the
 * routing are production code. Not thread-safe.
 */
public final class ServiceSimulation implements Environment {
    private static final int RESULT_BYTES_MAX = 131_072;

    private final ServiceRun run;
    private final Trace trace;
    private final ShardedGroup<?> service;
    private final FaultProfile profile;
    private final SimRandom random;
    private final SimNetwork network;
    private final DiskLatency disks;
    private final Rules rules;
    private final boolean repairs;
    private final int pageBytes;
    private final ServiceChecker checker;
    private final ServiceClients clients;
    private final ServiceFaults faults;
    private final ServiceWaiters waiters;
    private final TableProfile tables;

    /** The last one is the second process under a used name. */
    private final List<SimProcess> processes = new ArrayList<>();

    private final PriorityQueue<Event> queue = new PriorityQueue<>();
    private final long[] localAt;
    private @Nullable Runnable rethrow;
    private long now;
    private long order;
    private long steps;
    private boolean calm;

    /** Chooses the run's faults and settings from its seed. */
    public ServiceSimulation(ServiceRun run, Trace trace) {
        this.run = run;
        this.trace = trace;
        Map<Class<?>, EffectHandler<?>> handlers = new HashMap<>();
        run.handlers().forEach((type, handler) -> handlers.put(type, guarded(handler)));
        this.service = TracedService.of(run.service(), handlers);
        SimRandom root = new SimRandom(run.seed());
        Duration timeout = run.electionTimeout();
        Set<Fault> allowed = EnumSet.noneOf(Fault.class);
        allowed.addAll(run.faults());
        allowed.remove(Fault.FEW_SESSIONS);
        this.profile = new FaultProfile(allowed, run.nodes(), timeout.toNanos(), root.split());
        this.random = root.split();
        List<String> names = new ArrayList<>();
        IntStream.rangeClosed(1, run.nodes()).forEach(number -> names.add("n" + number));
        int initial = allowed.contains(Fault.CHANGE_MEMBERS)
                ? root.nextInt(Math.min(run.nodes(), Math.max(3, service.replicationFactor())), run.nodes() + 1)
                : run.nodes();
        this.rules = new Rules(
                names.subList(0, initial),
                timeout.multipliedBy(root.nextInt(20, 80)),
                timeout.multipliedBy(20),
                root.nextInt(1, 9),
                2,
                32,
                timeout.dividedBy(5));
        this.repairs = root.chance(0.8);
        this.pageBytes = root.chance(0.2) ? Sizes.PAGE_MIN : 65_536;
        names.add(root.pick(names));
        int groups = service.shards() + 1;
        this.network = new SimNetwork(names.size(), groups, profile, root.split(), root.split());
        this.disks = new DiskLatency(
                profile, new StalledActors(names.size() * groups, 1), names.size(), root.split(), root.split());
        this.localAt = new long[names.size() * groups * ActorKind.COUNT * ActorKind.COUNT];
        this.checker = new ServiceChecker(this, run);
        this.tables =
                new TableProfile(Objects.requireNonNull(run.service().machine().initial()), run.seed());
        addProcesses(List.copyOf(names), initial, root.split());
        this.clients = new ServiceClients(this, run, root.split());
        this.faults = new ServiceFaults(this, allowed, root.split());
        this.waiters = new ServiceWaiters(this, run.waiters(), root.split());
    }

    private void addProcesses(List<String> names, int initial, SimRandom source) {
        ShardClients none = new ShardClients() {
            @Override
            public <R> CompletionStage<R> ask(int shard, Command<R> command, Duration timeout) {
                throw new UnsupportedOperationException("Only the machines of these groups are used.");
            }
        };
        ShardGroups shards = new ShardGroups(service, none);
        List<Group<?>> groups = new ArrayList<>();
        groups.add(Group.of(service.placementGroup(), PlacementMachine.MACHINE));
        IntStream.range(0, service.shards()).forEach(shard -> groups.add(shards.group(shard)));
        List<SimGroup> simulated = groups.stream()
                .map(group -> SimGroup.of(names, group.machine(), run.electionTimeout(), List.of())
                        .named(group.name())
                        .foundedBy(initial))
                .toList();
        simulated.forEach(group -> group.codec().measure(this::sizeIfSent));
        for (int number = 0; number < names.size(); number++) {
            SimHost host = new SimHost(number, source.split());
            for (int place = 0; place < simulated.size(); place++) {
                // The shards must share one codec, because the service has one encoder for all of them.
                SimGroup group = simulated
                        .get(place)
                        .withCodec(simulated.get(Math.min(place, 1)).codec());
                host.add(new SimNode(host, place, this, group, source.split()));
            }
            processes.add(new SimProcess(this, host));
        }
    }

    private int sizeIfSent(Object value) {
        return value instanceof Relayed<?> envelope && envelope.command() instanceof TracedService.Parcel parcel
                ? SimCodec.sizeOf(parcel.command(), run.codec())
                : 0;
    }

    /** Injects faults for the run's time, then ends them and checks that the service recovers. */
    public void run() {
        faults.begin();
        clients.begin();
        waiters.begin();
        runUntil(run.lasting().toNanos());
        trace("faults end");
        calm = true;
        network.calm();
        tables.calm();
        faults.calm();
        new ServiceRecovery(this, faults.operator()).demand();
        if (run.waiters() > 0) {
            new WaitLiveness(this, waiters, faults.operator(), this::anyCommand).demand();
        }
    }

    private TracedService.Asked anyCommand() {
        Command<?> command = run.workload().next(random, 0);
        return new TracedService.Asked(-now, run.service().shardOf(command), command);
    }

    void runUntil(long time) {
        while (!queue.isEmpty() && queue.element().at() <= time) {
            step(queue.remove());
        }
        now = Math.max(now, time);
    }

    private void step(Event event) {
        now = Math.max(now, event.at());
        SimNode node = event.node();
        if (node != null && processOf(node).pausedUntil > now) {
            queue.add(event.postponed(processOf(node).pausedUntil));
            return;
        }
        steps++;
        try {
            if (event.message() instanceof Event.Deed deed) {
                if (!deed.what().isEmpty()) {
                    trace.add(steps, event);
                }
                deed.act().run();
            } else if (node != null) {
                deliver(event, node);
            }
        } catch (Environment.Crash crash) {
            faults.kill(processOf(Objects.requireNonNull(node)), "died between two effects");
        } catch (RuntimeException thrown) {
            ViolationReports.handle(node, thrown, this::trace);
        }
        if (rethrow != null) {
            rethrow.run();
        }
    }

    private void deliver(Event event, SimNode node) {
        ActorKind to = Objects.requireNonNull(event.to());
        if ((event.instance() != Event.ANY_INSTANCE && event.instance() != node.instanceOf(to)) || !node.hears(to)) {
            return;
        }
        if (!(event.message() instanceof Event.Ring ring)) {
            trace.add(steps, event);
            node.receive(to, event.message());
        } else if (node.armed(to, ring.local())) {
            trace.add(steps, event);
            node.wake(to);
        }
    }

    /** Runs a check inside a fold or a stage's callback, which would swallow its failure, and fails the step. */
    void checked(Runnable check) {
        try {
            check.run();
        } catch (RuntimeException | AssertionError thrown) {
            if (rethrow == null) {
                rethrow = () -> {
                    throw thrown;
                };
            }
        }
    }

    /** The runner would take a failed assertion for a failed attempt, and a late stage would end on another thread. */
    private <E> EffectHandler<E> guarded(EffectHandler<E> handler) {
        EffectHandler<E> checking = (effect, delivery) -> {
            try {
                CompletableFuture<?> stage = NestedStages.flatten(handler.handle(effect, delivery), Runnable::run);
                if (stage.isDone()) {
                    return stage;
                }
                stage.cancel(false);
                checked(() -> {
                    throw new IllegalArgumentException("The handler of " + effect + " returned a stage that is not"
                            + " complete. The simulator has one thread, so return a completed stage.");
                });
            } catch (AssertionError thrown) {
                checked(() -> {
                    throw Invariant.LAW.violatedBy("The handler of " + effect + " threw " + thrown + ".");
                });
            }
            return new CompletableFuture<>();
        };
        return handler.attemptLimit().map(limit -> limit.on(checking)).orElse(checking);
    }

    // ---- events

    private void add(
            long at,
            @Nullable SimNode node,
            long instance,
            @Nullable String from,
            @Nullable ActorKind to,
            Object message) {
        queue.add(new Event(at, order++, node, instance, from, to, message));
    }

    /** Schedules an action that belongs to no node. */
    void later(long nanos, String what, Runnable act) {
        add(now + nanos, null, Event.ANY_INSTANCE, null, null, new Event.Deed(what, act));
    }

    /** Schedules an action for the node's current process. */
    void inProcess(SimNode node, long nanos, String what, Runnable act) {
        later(node, ActorKind.CALLER, nanos, what, act);
    }

    private void later(SimNode node, ActorKind actor, long nanos, String what, Runnable act) {
        long meant = node.instanceOf(actor);
        add(now + nanos, node, meant, null, null, new Event.Deed(what.isEmpty() ? "" : node.label() + what, () -> {
            if (node.up() && node.instanceOf(actor) == meant) {
                act.run();
            }
        }));
    }

    @Override
    public void complete(SimNode node, Runnable completion) {
        inProcess(node, random.nextLong(calm ? 20 * FaultProfile.MICRO : profile.step), "", completion);
    }

    @Override
    public void post(SimNode node, ActorKind from, ActorKind to, Object message) {
        int channel = (node.slot() * ActorKind.COUNT + from.slot()) * ActorKind.COUNT + to.slot();
        long at = now + random.nextLong(calm ? 20 * FaultProfile.MICRO : profile.step);
        localAt[channel] = Math.max(localAt[channel], at);
        add(localAt[channel], node, node.instanceOf(to), from.word(), to, message);
    }

    @Override
    public void postLater(SimNode node, ActorKind to, long nanos, Object message) {
        add(now + nanos, node, node.instanceOf(to), null, to, message);
    }

    @Override
    public void transmit(SimNode node, ActorKind from, String other, ActorKind to, Wire message) {
        SimNode receiver = addressed(other).host.nodes().get(node.place());
        long at = network.arrival(node, from, receiver, to, now);
        if (at != SimNetwork.LOST) {
            add(at, receiver, Event.ANY_INSTANCE, node.name(), to, message);
            long again = network.secondArrival(at);
            // Pekko delivers at most once. Only that allows a refused proposal to be reported as not applied.
            if (again != SimNetwork.LOST && !(ClientRpc.Relayed.unwrap(message.body()) instanceof ClientRpc.Propose)) {
                add(again, receiver, Event.ANY_INSTANCE, node.name(), to, message);
            }
        }
    }

    /** As in the Pekko cluster, the oldest running process of a name gets its messages. */
    private SimProcess addressed(String name) {
        SimProcess first = process(name);
        SimProcess second = twin();
        return second.isUp() && second.name().equals(name) && (!first.isUp() || second.since < first.since)
                ? second
                : first;
    }

    @Override
    public void wake(SimNode node, ActorKind actor, long localNanos) {
        // Timers fire in ticks, so that the heartbeats of several groups are batched.
        long tick = profile.timeout / 50;
        long at = (node.clock().when(localNanos, now) + tick - 1) / tick * tick;
        add(
                at + random.nextLong(5 * FaultProfile.MICRO),
                node,
                node.instanceOf(actor),
                null,
                actor,
                new Event.Ring(localNanos));
    }

    @Override
    public void sync(SimNode node) {
        boolean fails = disks.fails(calm);
        inProcess(node, disks.sync(node, now, calm), " has synced", () -> {
            if (fails && !calm) {
                faults.kill(processOf(node), "a failed sync");
            } else {
                node.host().synced();
            }
        });
    }

    @Override
    public void recover(SimNode node) {
        later(node, ActorKind.STORE, disks.recovery(), " has read its journal", node::recovered);
    }

    @Override
    public void restartLater(SimNode node) {
        later(node, ActorKind.STORE, 200 * FaultProfile.MILLI, " restarts its replica", node::begin);
    }

    @Override
    public void beforeEffect(SimNode node) {
        // A process runs many groups, and a run is long.
        if (!calm && random.chance(profile.crashBetweenEffects / 10)) {
            throw new Environment.Crash();
        }
    }

    @Override
    public void aside(SimNode node, String what, Runnable end) {
        inProcess(node, disks.aside(node, now, calm), " " + what, end);
    }

    // ---- the nodes' settings

    ShardingSettings settings(String node) {
        Duration timeout = run.electionTimeout();
        return new ShardingSettings(
                node,
                "",
                rules,
                Duration.ofDays(1),
                timeout.multipliedBy(2),
                pageBytes,
                timeout,
                timeout.multipliedBy(10),
                repairs);
    }

    @Override
    public boolean placesGroups() {
        return true;
    }

    @Override
    public WaitBudget waitBudget(SimNode node) {
        return processOf(node).waitBudget;
    }

    @Override
    public NodeLimits limits() {
        return profile.limits;
    }

    @Override
    public int featureLevel(SimNode node) {
        return processOf(node).featureLevel;
    }

    @Override
    public StateMachine<?> machine(SimNode node) {
        Group<?> definition = node.definition();
        return definition == null ? node.group().machine() : definition.machine();
    }

    @Override
    public EffectRunner effects(SimNode node) {
        return new EffectRunner(
                Objects.requireNonNull(node.definition()),
                node.group().codec(),
                RESULT_BYTES_MAX,
                job -> later(node, ActorKind.MACHINE, random.around(50 * FaultProfile.MICRO), "", job));
    }

    @Override
    public TableProfile tables() {
        return tables;
    }

    @Override
    public Object unwrapped(Command<?> command) {
        Object sent = command instanceof Relayed<?> envelope ? Objects.requireNonNull(envelope.command()) : command;
        if (sent instanceof TracedService.Parcel parcel) {
            return parcel.command();
        }
        return sent instanceof TracedService.Asked asked ? asked.command() : sent;
    }

    @Override
    public boolean mayFailToFold(SimNode node) {
        // Without dry runs, or with those of another history.
        return node.place() > 0 && node.group().rejectsOnException();
    }

    @Override
    public ElectionSettings election(SimNode node, Duration timeout) {
        return new ElectionSettings(timeout, 0, OptionalInt.empty(), true);
    }

    @Override
    public List<String> contacts() {
        return processes.get(0).first().group().names().subList(0, run.nodes());
    }

    @Override
    public ServiceChecker observer() {
        return checker;
    }

    // ---- accessors

    @Override
    public long now() {
        return now;
    }

    /** T in nanoseconds. */
    long timeout() {
        return profile.timeout;
    }

    ShardedGroup<?> service() {
        return service;
    }

    /** The processes with names of their own. */
    List<SimProcess> nodes() {
        return processes.subList(0, run.nodes());
    }

    List<SimProcess> processes() {
        return processes;
    }

    SimProcess twin() {
        return processes.get(run.nodes());
    }

    SimProcess process(String name) {
        return processes.get(contacts().indexOf(name));
    }

    SimProcess processOf(SimNode node) {
        return processes.get(node.number());
    }

    boolean isCut(SimProcess from, SimProcess to) {
        return network.isCut(from.first().number(), to.first().number(), now);
    }

    SimNetwork network() {
        return network;
    }

    FaultProfile profile() {
        return profile;
    }

    ServiceChecker checker() {
        return checker;
    }

    ServiceClients clients() {
        return clients;
    }

    ServiceWaiters waiters() {
        return waiters;
    }

    void trace(String what) {
        trace.add(steps, now, what);
    }

    /** {@return the callers' calls} */
    public List<Call> calls() {
        return clients.calls();
    }

    /** {@return the number of events so far} */
    public long steps() {
        return steps;
    }

    /** {@return the number of terms that had a leader} */
    public long leaders() {
        return checker.leaders();
    }

    /** {@return the number of faults, excluding those of single messages} */
    public long faults() {
        return faults.count();
    }

    /** {@return a violation with the seed, the operator's actions and the last events} */
    public Violation report(Violation violation, String settings) {
        String incidents = String.join(
                System.lineSeparator() + "             ", faults.operator().actions());
        return ViolationReports.report(
                violation,
                run.seed(),
                settings + System.lineSeparator() + "  operator:  " + incidents,
                steps,
                now,
                profile.faults,
                trace);
    }
}

package io.murmuration.testkit.sim.shards;

import io.murmuration.EffectHandler;
import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.actor.driver.NestedStages;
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
import io.murmuration.testkit.sim.availability.SteadyRun;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.engine.SimHolds;
import io.murmuration.testkit.sim.engine.ViolationReports.InvalidHandler;
import io.murmuration.testkit.sim.feed.SimProjections;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.model.Redeployment;
import io.murmuration.testkit.sim.model.SimCodec;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.TableProfile;
import io.murmuration.testkit.sim.node.Trace;
import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.SimRandom;
import io.murmuration.testkit.sim.profile.SteadyLoad;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs one seed of a sharded service on a {@link SimEngine}. The groups, the agents and the routing are production
 * code. Not thread-safe.
 */
public final class ServiceSimulation {

    private final SimEngine engine;
    private final ServiceRun run;
    private final Receipts receipts = new Receipts();
    private final List<ServiceGroup> groups = new ArrayList<>();
    private final ShardedGroup<?> service;
    private final List<ShardedGroup<TracedService.Traced>> releases;
    private final @Nullable SteadyRun steady;
    private final FaultProfile profile;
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

    /** Chooses the run's faults and settings from its seed. */
    public ServiceSimulation(ServiceRun run, Trace trace) {
        this.run = run;
        Map<Class<?>, EffectHandler<?>> handlers = new HashMap<>();
        run.handlers().forEach((type, handler) -> handlers.put(type, guarded(handler)));
        List<? extends StateMachine<?>> machines = run.workload() instanceof Redeployment.OfService changing
                ? changing.releases()
                : List.of(run.service().machine());
        this.releases = machines.stream()
                .map(machine -> TracedService.of(run.service(), machine, handlers))
                .toList();
        this.service = releases.get(0);
        SimRandom random = SimRandom.named(run.seed(), "service");
        Duration timeout = run.electionTimeout();
        Set<Fault> allowed = EnumSet.noneOf(Fault.class);
        SteadyLoad load = SteadyLoad.draw(run.faults(), run.nodes(), timeout.toNanos(), run.seed());
        allowed.addAll(load == null ? run.faults() : load.variants());
        allowed.remove(Fault.FEW_SESSIONS);
        this.profile = new FaultProfile(allowed, run.nodes(), timeout.toNanos(), run.seed(), load);
        List<String> names = new ArrayList<>();
        IntStream.rangeClosed(1, run.nodes()).forEach(number -> names.add("n" + number));
        int initial = allowed.contains(Fault.CHANGE_MEMBERS)
                ? random.nextInt(Math.min(run.nodes(), Math.max(3, service.replicationFactor())), run.nodes() + 1)
                : run.nodes();
        // A steady run tolerates no outage, which every restart of a single node is.
        initial = service.startsOnOneNode() && load == null ? 1 : initial;
        this.rules = new Rules(
                names.subList(0, initial),
                timeout.multipliedBy(random.nextInt(20, 80)),
                timeout.multipliedBy(20),
                random.nextInt(1, 9),
                2,
                32,
                timeout.dividedBy(5));
        this.repairs = random.chance(0.8);
        this.pageBytes = random.chance(0.2) ? Sizes.PAGE_MIN : 65_536;
        names.add(random.pick(names));
        this.engine = new SimEngine(
                run.seed(),
                profile,
                new SimEngine.Layout(names.size(), service.shards() + 1, profile.timeout / 50),
                trace,
                this::kill);
        this.checker = new ServiceChecker(this, run);
        this.tables = new TableProfile(
                Objects.requireNonNull(run.service().machine().initial()), run.seed(), profile.has(Fault.DISTANCE));
        addProcesses(List.copyOf(names), initial);
        this.clients = new ServiceClients(this, run, engine.random("callers"));
        this.faults = new ServiceFaults(this, allowed, engine.random("faults"));
        this.steady = SteadyRun.of(engine, new ServiceDeployment(this, faults.operator()), run.nodes());
        this.waiters = new ServiceWaiters(this, run.waiters(), engine.random("waiters"));
    }

    private void addProcesses(List<String> names, int initial) {
        ShardClients none = new ShardClients() {
            @Override
            public <R> CompletionStage<R> ask(int shard, Command<R> command, Duration timeout) {
                throw new UnsupportedOperationException("Only the machines of these groups are used.");
            }
        };
        ShardGroups shards = new ShardGroups(service, none);
        List<Group<?>> definitions = new ArrayList<>();
        definitions.add(Group.of(service.placementGroup(), PlacementMachine.MACHINE));
        IntStream.range(0, service.shards()).forEach(shard -> definitions.add(shards.group(shard)));
        for (Group<?> definition : definitions) {
            SimGroup group = SimGroup.of(names, definition.machine(), run.electionTimeout(), List.of())
                    .named(definition.name())
                    .foundedBy(initial);
            if (groups.size() > 1) {
                // The shards must share one codec, because the service has one encoder for all of them.
                group = group.withCodec(groups.get(1).group().codec());
            }
            group.codec().measure(this::sizeIfSent);
            groups.add(new ServiceGroup(this, groups.size(), group));
        }
        engine.addHosts(groups);
        groups.get(0).nodes().forEach(node -> processes.add(new SimProcess(this, node.host())));
    }

    private void kill(SimNode node, String why) {
        faults.kill(processOf(node), why);
    }

    private int sizeIfSent(Object value) {
        return value instanceof Relayed<?> envelope && envelope.command() instanceof TracedService.Parcel parcel
                ? SimCodec.sizeOf(parcel.command(), run.codec())
                : 0;
    }

    /** Injects faults for the run's time, then ends them and checks that the service recovers. */
    public void run() {
        long end = begin();
        waiters.begin();
        List<ServiceGroup> shards = groups.subList(1, groups.size());
        SimProjections projections = new SimProjections(engine, shards, this::clientOf, checker::hasForked);
        SimHolds holds = beginHolds();
        projections.begin();

        ServicePurges purges = new ServicePurges(this);
        boolean purging = run.faults().contains(Fault.PURGE) && steady == null;
        if (purging) {
            purges.begin();
        }
        if (steady != null) {
            groups.get(1).group().codec().weigh(profile.weight);
            steady.runUntil(end);
        }
        engine.runUntil(end);
        calm();
        purges.calm();
        ServiceRecovery recovery = new ServiceRecovery(this, faults.operator());
        recovery.demand();
        holds.demand();
        projections.demand();
        if (purging) {
            purges.demand(recovery);
        }
        if (run.waiters() > 0) {
            new WaitLiveness(this, waiters, faults.operator(), this::anyCommand).demand();
        }
    }

    private @Nullable GroupClient clientOf(SimNode node) {
        return processOf(node).isUp() && !processOf(node).isStopping()
                ? processOf(node).service()
                : null;
    }

    /** Starts the processes, the faults and the callers. Returns the time at which the faults should end. */
    long begin() {
        faults.begin();
        clients.begin();
        return run.lasting().toNanos();
    }

    /** Starts the operator who holds and releases work, in the runs that have one. */
    SimHolds beginHolds() {
        SimHolds holds = new SimHolds(engine, groups.subList(1, groups.size()), this::clientOf, checker::hasForked);
        profile.drawHolds();
        holds.begin();
        return holds;
    }

    void calm() {
        engine.calm();
        tables.calm();
        faults.calm();
    }

    /** Erases all disks, and restores each group from its backup. */
    void restoreService(Map<Integer, Operator.Backup> backups) {
        faults.incidents().restoreService(backups);
    }

    TracedService.Asked anyCommand() {
        Command<?> command = run.workload().next(engine.random("last commands"), 0);
        return new TracedService.Asked(-engine.now(), run.service().shardOf(command), command);
    }

    /** The runner would take a failed assertion for a failed attempt, and a late stage would end on another thread. */
    private <E> EffectHandler<E> guarded(EffectHandler<E> handler) {
        EffectHandler<E> checking = (effect, delivery) -> {
            try {
                CompletableFuture<?> stage = NestedStages.flatten(handler.handle(effect, delivery), Runnable::run);
                if (stage.isDone()) {
                    Object result = stage.exceptionally(failed -> null).join();
                    engine.checked(() -> InvalidHandler.checkResult(effect, result));
                    receipts.add(delivery, engine.now(), effect, result);
                    return stage;
                }
                stage.cancel(false);
                engine.checked(() -> {
                    throw new IllegalArgumentException("The handler of " + effect + " returned a stage that is not"
                            + " complete. The simulator has one thread, so return a completed stage.");
                });
            } catch (AssertionError thrown) {
                engine.checked(() -> {
                    throw Invariant.LAW.violatedBy("The handler of " + effect + " threw " + thrown + ".");
                });
            }
            return new CompletableFuture<>();
        };
        return handler.attemptLimit().map(limit -> limit.on(checking)).orElse(checking);
    }

    /** As in the Pekko cluster, the oldest running process of a name gets its messages. */
    SimProcess addressed(String name) {
        SimProcess first = process(name);
        SimProcess second = twin();
        return second.isUp() && second.name().equals(name) && (!first.isUp() || second.since < first.since)
                ? second
                : first;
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
                repairs,
                false);
    }

    TableProfile tables() {
        return tables;
    }

    List<String> contacts() {
        return processes.get(0).first().group().names().subList(0, run.nodes());
    }

    // ---- accessors

    public SimEngine engine() {
        return engine;
    }

    /** The placement group, and then the shards. */
    List<ServiceGroup> groups() {
        return groups;
    }

    /** T in nanoseconds. */
    long timeout() {
        return profile.timeout;
    }

    ShardedGroup<?> service() {
        return service;
    }

    /** The release that a node's current process runs. */
    ShardedGroup<?> serviceOf(SimNode node) {
        return releases.get(Math.floorMod(node.host().process() + node.number(), releases.size()));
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
        return engine.network().isCut(from.first().number(), to.first().number(), engine.now());
    }

    FaultProfile profile() {
        return profile;
    }

    @Nullable
    SteadyRun steady() {
        return steady;
    }

    Operator operator() {
        return faults.operator();
    }

    Receipts receipts() {
        return receipts;
    }

    /** Whether the application has a handler for an effect. */
    boolean handles(Object effect) {
        return run.handlers().keySet().stream().anyMatch(type -> type.isInstance(effect));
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

    /** {@return the callers' calls} */
    public List<Call> calls() {
        return clients.calls();
    }

    /** {@return the number of terms that had a leader} */
    public long leaders() {
        return checker.leaders();
    }

    /** {@return the number of faults, excluding those of single messages} */
    public long faults() {
        return faults.count() + (steady == null ? 0 : steady.steps());
    }

    /** {@return the operator's actions, as lines of a violation's report} */
    public String operatorActions() {
        return System.lineSeparator() + "  operator:  "
                + String.join(
                        System.lineSeparator() + "             ",
                        faults.operator().actions());
    }
}

package io.murmuration.testkit.sim.flow;

import static io.murmuration.testkit.sim.flow.FlowProfile.T;

import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.core.log.ReplicatedLog;
import io.murmuration.machine.Command;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.node.ClusterView;
import io.murmuration.sharding.node.NodeContext;
import io.murmuration.sharding.node.ShardingSettings;
import io.murmuration.sharding.placement.PlacementMachine;
import io.murmuration.sharding.placement.Rules;
import io.murmuration.sharding.service.RoutedService;
import io.murmuration.sharding.shard.ShardClients;
import io.murmuration.sharding.shard.ShardGroups;
import io.murmuration.testkit.sim.engine.ProcessScheduler;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.node.SimGroupHost;
import io.murmuration.testkit.sim.node.SimHost;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.TableProfile;
import io.murmuration.testkit.sim.node.Trace;
import io.murmuration.testkit.sim.profile.FaultProfile;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.LongUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.helpers.NOPLogger;

/** Runs {@link Chores} as one group or as a sharded service, without random faults. Not thread-safe. */
final class FlowCluster implements ClusterView {
    private static final Duration TIMEOUT = Duration.ofNanos(T);
    private static final int WAIT_TIMEOUTS = 300;

    /** On the network, a byte of a plain state's snapshot counts as this many. */
    private static final int PLAIN_SNAPSHOT_SCALE = 100;

    final FlowProfile profile;
    final SimEngine engine;

    /** A group that the callers use. */
    final FlowGroup loaded;

    /** The callers' keys, equally many for one loaded group after another. */
    final List<String> keys;

    private final Trace trace;
    private final List<String> names;
    private final @Nullable ShardedGroup<?> service;
    private final List<Group<?>> definitions = new ArrayList<>();
    private final List<FlowGroup> groups = new ArrayList<>();
    private final Map<String, GroupClient> clients = new HashMap<>();
    private final Map<String, LongUnaryOperator> slowFolds = new HashMap<>();

    FlowCluster(FlowProfile profile, Trace trace) {
        this.profile = profile;
        this.trace = trace;
        this.names = IntStream.rangeClosed(1, profile.nodes())
                .mapToObj(number -> "n" + number)
                .toList();
        this.engine = new SimEngine(
                profile.seed(),
                new FaultProfile(Set.of(), profile.nodes(), T, profile.seed(), null),
                new SimEngine.Layout(profile.nodes(), profile.shards() + 1, T / 50),
                trace,
                (node, why) -> kill(node));
        Chores chores = new Chores(profile, this::spend);
        this.service = profile.shards() == 0 ? null : chores.service();
        if (service == null) {
            definitions.add(Group.of("chores", chores.machine()));
        } else {
            defineShards(service);
        }
        addGroups();
        this.loaded = groups.get(groups.size() - 1);
        loaded.group().codec().weigh(profile.weight());
        if (!profile.hasEntities()) {
            loaded.group().codec().weighSnapshots(profile.stateCommands() * profile.weight() / PLAIN_SNAPSHOT_SCALE);
        }
        this.keys = IntStream.rangeClosed(1, profile.loadedGroups())
                .mapToObj(last -> keysOf(profile.shards() - last, profile.stateCommands()))
                .flatMap(List::stream)
                .toList();
    }

    private void defineShards(ShardedGroup<?> sharded) {
        ShardGroups shards = new ShardGroups(sharded, new ShardClients() {
            @Override
            public <R> CompletionStage<R> ask(int shard, Command<R> command, Duration timeout) {
                throw new UnsupportedOperationException("Only the machines of these groups are used.");
            }
        });
        definitions.add(Group.of(sharded.placementGroup(), PlacementMachine.MACHINE));
        IntStream.range(0, sharded.shards()).forEach(shard -> definitions.add(shards.group(shard)));
    }

    private void addGroups() {
        Object initial = definitions.get(definitions.size() - 1).machine().initial();
        TableProfile tables = new TableProfile(Objects.requireNonNull(initial), profile.seed(), false);
        tables.calm();
        for (Group<?> definition : definitions) {
            SimGroup group =
                    SimGroup.of(names, definition.machine(), TIMEOUT, List.of()).named(definition.name());
            // The service has one encoder for all shards.
            group = groups.size() > 1 ? group.withCodec(groups.get(1).group().codec()) : group;
            groups.add(new FlowGroup(engine, groups.size(), group, profile, tables));
        }
        engine.addHosts(groups);
    }

    private List<String> keysOf(int shard, int count) {
        return IntStream.iterate(0, number -> number + 1)
                .mapToObj(number -> "k" + number)
                .filter(key -> service == null || service.shardOf(key) == shard)
                .limit(count)
                .toList();
    }

    /** Starts all nodes and a timer that sends commands, and lets priorities and the balancer place the leaders. */
    void begin() {
        nodes().forEach(this::start);
        await(() -> groups.stream().allMatch(FlowCluster::isIdle), "The groups have not started");
        engine.runFor(20 * T);
        CompletableFuture<?> ticks = client(leader())
                .ask(new Chores.Tick(keysOf(0, 1).get(0), keys.get(0)), TIMEOUT.multipliedBy(WAIT_TIMEOUTS))
                .toCompletableFuture();
        await(() -> ticks.isDone() && !ticks.isCompletedExceptionally(), "The first command has no answer");
    }

    void start(SimNode node) {
        engine.trace(node.name() + " starts");
        SimHost host = node.host();
        host.start();
        SimGroupHost groupHost = new SimGroupHost(host);
        if (service == null) {
            clients.put(node.name(), groupHost.start(definitions.get(0), () -> names));
            return;
        }
        Rules rules = new Rules(names, Duration.ofHours(1), TIMEOUT.multipliedBy(20), 4, 2, 32, TIMEOUT);
        ShardingSettings settings = new ShardingSettings(
                node.name(),
                "",
                rules,
                Duration.ofDays(1),
                TIMEOUT.multipliedBy(2),
                65_536,
                TIMEOUT,
                TIMEOUT.multipliedBy(10),
                true,
                false);
        NodeContext context = new NodeContext(
                settings,
                groupHost,
                new ProcessScheduler(engine, host),
                this,
                NOPLogger.NOP_LOGGER,
                () -> false,
                new CompletableFuture<>());
        clients.put(node.name(), RoutedService.start(context, service, true, shards -> {}));
    }

    void kill(SimNode node) {
        engine.trace(node.name() + " dies");
        node.host().crash(0);
    }

    /** Changes how long each later fold and query takes on the host of this replica. */
    void slowFolds(SimNode node, LongUnaryOperator nanos) {
        slowFolds.put(node.name(), nanos);
    }

    private void spend(long nanos) {
        SimNode node = engine.stepping();
        groups.get(node.place())
                .works(
                        node,
                        slowFolds
                                .getOrDefault(node.name(), LongUnaryOperator.identity())
                                .applyAsLong(nanos));
    }

    void limitHeap(long bytes) {
        groups.forEach(group -> group.limitHeap(bytes));
    }

    /** The replicas of the loaded group. */
    List<SimNode> nodes() {
        return loaded.nodes();
    }

    SimNode leader() {
        await(() -> nodes().stream().anyMatch(SimNode::leads), "There is no leader");
        return nodes().stream().filter(SimNode::leads).findFirst().orElseThrow();
    }

    /** The replicas whose hosts lead no group of the application. */
    List<SimNode> followers() {
        return nodes().stream()
                .filter(node -> node.host().nodes().stream()
                        .skip(service == null ? 0 : 1)
                        .noneMatch(SimNode::leads))
                .toList();
    }

    GroupClient client(SimNode node) {
        return Objects.requireNonNull(clients.get(node.name()));
    }

    /** Whether the loaded group has a leader, and every replica has applied that leader's whole log. */
    boolean isIdle() {
        return isIdle(loaded);
    }

    private static boolean isIdle(FlowGroup group) {
        return group.nodes().stream().filter(SimNode::leads).anyMatch(leader -> {
            ReplicatedLog log = Objects.requireNonNull(leader.log());
            return group.nodes().stream()
                    .map(SimNode::machine)
                    .allMatch(machine -> machine != null && machine.applied().equals(log.last()));
        });
    }

    void await(BooleanSupplier holds, String otherwise) {
        long until = engine.now() + WAIT_TIMEOUTS * T;
        while (!holds.getAsBoolean()) {
            if (engine.now() > until) {
                throw Invariant.LIVENESS.violatedBy(otherwise + " after " + WAIT_TIMEOUTS + " election timeouts.");
            }
            engine.runFor(T / 20);
        }
    }

    FlowCheck.Totals totals(OpenLoad.Tally calls) {
        long leaders =
                groups.stream().mapToLong(group -> group.checker().leaders()).sum();
        return new FlowCheck.Totals(
                groups.size(),
                engine.steps(),
                engine.now(),
                calls.answered,
                calls.refused,
                calls.unknown,
                leaders,
                trace.digest());
    }

    @Override
    public Set<String> reachable() {
        return nodes().stream().filter(SimNode::up).map(SimNode::name).collect(Collectors.toCollection(TreeSet::new));
    }

    @Override
    public Duplicate duplicate() {
        return Duplicate.NONE;
    }
}

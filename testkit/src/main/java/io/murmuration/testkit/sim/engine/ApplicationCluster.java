package io.murmuration.testkit.sim.engine;

import io.murmuration.Group;
import io.murmuration.GroupClient;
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
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.node.SimGroupHost;
import io.murmuration.testkit.sim.node.SimHost;
import io.murmuration.testkit.sim.node.SimNode;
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
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.helpers.NOPLogger;

/**
 * Runs one group or a sharded service as an application starts it, without random faults. A subclass defines the
 * application, and then adds its groups. Not thread-safe.
 */
public abstract class ApplicationCluster<G extends ApplicationGroup> implements ClusterView {
    /** How many election timeouts a run waits for something that must happen. */
    public static final int WAIT_TIMEOUTS = 300;

    public final SimEngine engine;

    /** In a service, the placement group and then the shards. */
    protected final List<G> groups = new ArrayList<>();

    private final Duration timeout;
    private final Trace trace;
    private final List<String> names;
    private final List<Group<?>> definitions = new ArrayList<>();
    private final Map<String, GroupClient> clients = new HashMap<>();
    private @Nullable ShardedGroup<?> service;

    /** @param shards 0 for a single group */
    @SuppressWarnings("this-escape") // the engine kills no node before it runs
    protected ApplicationCluster(long seed, int nodes, int shards, long timeoutNanos, Trace trace) {
        this.timeout = Duration.ofNanos(timeoutNanos);
        this.trace = trace;
        this.names =
                IntStream.rangeClosed(1, nodes).mapToObj(number -> "n" + number).toList();
        this.engine = new SimEngine(
                seed,
                new FaultProfile(Set.of(), nodes, timeoutNanos, seed, null),
                new SimEngine.Layout(nodes, shards + 1, timeoutNanos / 50),
                trace,
                (node, why) -> kill(node));
    }

    protected final List<Group<?>> define(Group<?> single) {
        definitions.add(single);
        return definitions;
    }

    protected final List<Group<?>> define(ShardedGroup<?> sharded) {
        service = sharded;
        ShardGroups shards = new ShardGroups(sharded, new ShardClients() {
            @Override
            public <R> CompletionStage<R> ask(int shard, Command<R> command, Duration limit) {
                throw new UnsupportedOperationException("Only the machines of these groups are used.");
            }
        });
        definitions.add(Group.of(sharded.placementGroup(), PlacementMachine.MACHINE));
        IntStream.range(0, sharded.shards()).forEach(shard -> definitions.add(shards.group(shard)));
        return definitions;
    }

    /** Creates each defined group from its index, and the hosts. */
    protected final void addGroups(BiFunction<Integer, SimGroup, G> create) {
        for (Group<?> definition : definitions) {
            SimGroup group =
                    SimGroup.of(names, definition.machine(), timeout, List.of()).named(definition.name());
            // The service has one encoder for all shards.
            group = groups.size() > 1 ? group.withCodec(groups.get(1).group().codec()) : group;
            groups.add(create.apply(groups.size(), group));
        }
        engine.addHosts(groups);
    }

    /** The shard of a key, which is 0 in a single group. */
    public final int shardOf(String key) {
        return service == null ? 0 : service.shardOf(key);
    }

    public void start(SimNode node) {
        engine.trace(node.name() + " starts");
        SimHost host = node.host();
        host.start();
        SimGroupHost groupHost = new SimGroupHost(host);
        if (service == null) {
            clients.put(node.name(), groupHost.start(definitions.get(0), () -> names));
            return;
        }
        Rules rules = new Rules(names, Duration.ofHours(1), timeout.multipliedBy(20), 4, 2, 32, timeout);
        ShardingSettings settings = new ShardingSettings(
                node.name(),
                "",
                rules,
                Duration.ofDays(1),
                timeout.multipliedBy(2),
                65_536,
                timeout,
                timeout.multipliedBy(10),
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

    public void kill(SimNode node) {
        engine.trace(node.name() + " dies");
        node.host().crash(0);
    }

    public GroupClient client(SimNode node) {
        return Objects.requireNonNull(clients.get(node.name()));
    }

    /** Runs until the condition holds, and returns false if that takes too long. */
    public boolean reaches(BooleanSupplier holds) {
        long until = engine.now() + WAIT_TIMEOUTS * timeout.toNanos();
        while (!holds.getAsBoolean()) {
            if (engine.now() > until) {
                return false;
            }
            engine.runFor(timeout.toNanos() / 20);
        }
        return true;
    }

    public void await(BooleanSupplier holds, String otherwise) {
        if (!reaches(holds)) {
            throw Invariant.LIVENESS.violatedBy(otherwise + " after " + WAIT_TIMEOUTS + " election timeouts.");
        }
    }

    public RunTotals totals(long answered, long refused, long unknown) {
        long leaders =
                groups.stream().mapToLong(group -> group.checker().leaders()).sum();
        return new RunTotals(
                groups.size(), engine.steps(), engine.now(), answered, refused, unknown, leaders, trace.digest());
    }

    @Override
    public Set<String> reachable() {
        return groups.get(0).nodes().stream()
                .filter(SimNode::up)
                .map(SimNode::name)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Override
    public Duplicate duplicate() {
        return Duplicate.NONE;
    }
}

package io.murmuration.testkit.sim.flow;

import static io.murmuration.testkit.sim.flow.FlowProfile.T;

import io.murmuration.Group;
import io.murmuration.core.log.ReplicatedLog;
import io.murmuration.testkit.sim.engine.ApplicationCluster;
import io.murmuration.testkit.sim.engine.RunTotals;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.TableProfile;
import io.murmuration.testkit.sim.node.Trace;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;

/** Runs {@link Chores} as one group or as a sharded service, without random faults. Not thread-safe. */
final class FlowCluster extends ApplicationCluster<FlowGroup> {
    private static final Duration TIMEOUT = Duration.ofNanos(T);

    /** On the network, a byte of a plain state's snapshot counts as this many. */
    private static final int PLAIN_SNAPSHOT_SCALE = 100;

    final FlowProfile profile;

    /** A group that the callers use. */
    final FlowGroup loaded;

    /** The callers' keys, equally many for one loaded group after another. */
    final List<String> keys;

    private final Map<String, LongUnaryOperator> slowFolds = new HashMap<>();

    FlowCluster(FlowProfile profile, Trace trace) {
        super(profile.seed(), profile.nodes(), profile.shards(), T, trace);
        this.profile = profile;
        Chores chores = new Chores(profile, this::spend);
        List<Group<?>> definitions =
                profile.shards() == 0 ? define(Group.of("chores", chores.machine())) : define(chores.service());
        Object initial = definitions.get(definitions.size() - 1).machine().initial();
        TableProfile tables = new TableProfile(Objects.requireNonNull(initial), profile.seed(), false);
        tables.calm();
        addGroups((place, group) -> new FlowGroup(engine, place, group, profile, tables));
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

    private List<String> keysOf(int shard, int count) {
        return IntStream.iterate(0, number -> number + 1)
                .mapToObj(number -> "k" + number)
                .filter(key -> profile.shards() == 0 || shardOf(key) == shard)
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
                        .skip(profile.shards() == 0 ? 0 : 1)
                        .noneMatch(SimNode::leads))
                .toList();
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

    RunTotals totals(OpenLoad.Tally calls) {
        return totals(calls.answered, calls.refused, calls.unknown);
    }
}

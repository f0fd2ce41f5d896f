package io.murmuration.testkit.sim.tenancy;

import static io.murmuration.testkit.sim.tenancy.TenancyProfile.T;

import io.murmuration.DeliverySettings;
import io.murmuration.EffectHandler;
import io.murmuration.Group;
import io.murmuration.actor.wait.WaitBudget;
import io.murmuration.core.election.ElectionSettings;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.sim.engine.ApplicationCluster;
import io.murmuration.testkit.sim.engine.ApplicationGroup;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.TableProfile;
import io.murmuration.testkit.sim.node.Trace;
import io.murmuration.testkit.sim.profile.NodeLimits;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Runs {@link Billing} as one group or as a sharded service, and restarts its nodes. Not thread-safe. */
final class TenancyCluster extends ApplicationCluster<ApplicationGroup> {
    /** Outlasts every fault of a run. */
    static final Duration CALL_TIMEOUT = Duration.ofNanos(WAIT_TIMEOUTS / 2 * T);

    /** Outlasts a run. */
    static final Duration WAIT_TIMEOUT = Duration.ofDays(1);

    private static final DeliverySettings DELIVERY = DeliverySettings.DEFAULT
            .withTimeout(Duration.ofNanos(10 * T))
            .withBackoff(Duration.ofNanos(T), Duration.ofNanos(8 * T));

    final TenancyProfile profile;
    final Receivers receivers = new Receivers();

    /** By node, the limits of its current process. */
    private final Map<String, WaitBudget> waitBudgets = new HashMap<>();

    private final Map<String, StreamSlots> streams = new HashMap<>();
    private final StateMachine<Entities<Billing.Account>> machine;

    TenancyCluster(TenancyProfile profile, Trace trace) {
        super(profile.seed(), profile.nodes(), profile.shards(), T, trace);
        this.profile = profile;
        this.machine = Billing.machine(profile);
        EffectHandler<Billing.Webhook> handler = (webhook, delivery) -> receivers.receive(webhook);
        List<Group<?>> definitions = profile.shards() == 0
                ? define(Group.of("billing", machine)
                        .handling(Billing.Webhook.class, handler)
                        .delivering(DELIVERY))
                : define(ShardedGroup.of(
                                "billing",
                                machine,
                                ShardSettings.ofShards(profile.shards()).withReplicationFactor(3))
                        .handling(Billing.Webhook.class, handler)
                        .delivering(DELIVERY));
        TableProfile tables = tablesOf(definitions.get(definitions.size() - 1).machine());
        addGroups((place, group) -> new BillingGroup(place, group, tables));
        groups.get(groups.size() - 1).group().codec().weigh(TenancyProfile.LARGE_BYTES);
    }

    private TableProfile tablesOf(StateMachine<?> stored) {
        TableProfile tables = new TableProfile(Objects.requireNonNull(stored.initial()), profile.seed(), false);
        tables.calm();
        if (profile.storage() == TenancyProfile.Storage.HEAP) {
            tables.alwaysInHeap();
        } else if (profile.storage() == TenancyProfile.Storage.DISK) {
            tables.alwaysOnDisk();
        }
        return tables;
    }

    /** Starts all nodes, and lets the groups activate the floor. */
    void begin() {
        nodes().forEach(this::start);
        awaitRecovery();
        engine.runFor(10 * T);
    }

    @Override
    public void start(SimNode node) {
        waitBudgets.put(
                node.name(), new WaitBudget(profile.waitersMax(), profile.waiterBytesMax(), 100, new AtomicInteger()));
        streams.put(node.name(), new StreamSlots(this, machine));
        super.start(node);
    }

    StreamSlots streams(SimNode node) {
        return Objects.requireNonNull(streams.get(node.name()));
    }

    /** The replicas of the first shard, where the quiet tenant is, or of the only group. */
    List<SimNode> nodes() {
        return groups.get(profile.shards() == 0 ? 0 : 1).nodes();
    }

    /** Returns the name of a tenant in this shard. */
    String tenantIn(int shard, String prefix) {
        return IntStream.iterate(0, number -> number + 1)
                .mapToObj(number -> prefix + number)
                .filter(tenant -> shardOf(tenant) == shard)
                .findFirst()
                .orElseThrow();
    }

    /** Waits until every node is up, and every group has a leader. */
    void awaitRecovery() {
        await(
                () -> nodes().stream().allMatch(SimNode::up)
                        && groups.stream()
                                .allMatch(group -> group.nodes().stream().anyMatch(SimNode::leads)),
                "A group has no leader");
    }

    void restartAll() {
        awaitRecovery();
        nodes().forEach(this::kill);
        nodes().forEach(this::start);
        awaitRecovery();
    }

    /** Soon crashes the leader, or another node if the leader is to be spared, and later starts it again. */
    void crashSoon(SimNode spared, long afterNanos, long downNanos) {
        engine.later(afterNanos, "", () -> {
            List<SimNode> others =
                    nodes().stream().filter(node -> node != spared && node.up()).toList();
            if (others.size() == nodes().size() - 1) {
                SimNode victim =
                        others.stream().filter(SimNode::leads).findFirst().orElse(others.get(0));
                kill(victim);
                engine.later(downNanos, "", () -> start(victim));
            }
        });
    }

    Outcome outcomeOf(CompletionStage<?> stage) {
        CompletableFuture<?> future = stage.toCompletableFuture();
        return reaches(future::isDone) ? Outcome.ofStage(future) : Outcome.NONE;
    }

    /** A replica that has found its state to differ from the others' would otherwise only look like a stopped one. */
    void requireSameStates() {
        for (ApplicationGroup group : groups) {
            for (SimNode node : group.nodes()) {
                if (node.diverged() || node.halted() != null) {
                    throw Invariant.SAME_STATE.violatedBy(node.label() + " has diverged or halted.");
                }
            }
        }
    }

    private final class BillingGroup extends ApplicationGroup {
        private static final int HASH_EVERY = 32;

        private final NodeLimits limits = new NodeLimits(
                NodeLimits.WIDE.gatewayBytesMax(),
                NodeLimits.WIDE.logBytesMax(),
                0,
                NodeLimits.WIDE.chunkBytes(),
                NodeLimits.WIDE
                        .machine()
                        .withSnapshotBytes(profile.snapshotBytes())
                        .withHashEvery(HASH_EVERY));

        BillingGroup(int place, SimGroup group, TableProfile tables) {
            super(TenancyCluster.this.engine, place, group, tables);
        }

        @Override
        public NodeLimits limits() {
            return limits;
        }

        @Override
        public ElectionSettings election(SimNode node, Duration timeout) {
            return new ElectionSettings(
                    timeout, 0, OptionalInt.empty(), node.host().several());
        }

        @Override
        public WaitBudget waitBudget(SimNode node) {
            return Objects.requireNonNull(waitBudgets.get(node.name()));
        }
    }
}

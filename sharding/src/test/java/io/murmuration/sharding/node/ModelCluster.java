package io.murmuration.sharding.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.GroupChange;
import io.murmuration.Status;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.sharding.Placement;
import io.murmuration.sharding.placement.Move;
import io.murmuration.sharding.placement.PlacementCommand.ConfirmMove;
import io.murmuration.sharding.placement.PlacementCommand.MoveRequested;
import io.murmuration.sharding.placement.PlacementCommand.Observe;
import io.murmuration.sharding.placement.PlacementCommand.Outcome;
import io.murmuration.sharding.placement.PlacementEffect;
import io.murmuration.sharding.placement.PlacementEffect.RequestMove;
import io.murmuration.sharding.placement.PlacementMap;
import io.murmuration.sharding.placement.PlacementView;
import io.murmuration.sharding.placement.Planning;
import io.murmuration.sharding.placement.Profile;
import io.murmuration.sharding.placement.Rules;
import io.murmuration.sharding.placement.ServiceIdentity;
import io.murmuration.sharding.placement.Sizes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The production machine, planner and agents, over modelled groups and a network that loses, delays and repeats. */
final class ModelCluster {
    static final Duration TICK = Duration.ofMillis(100);
    static final List<String> INITIAL = List.of("n1", "n2", "n3");
    static final Rules RULES =
            new Rules(INITIAL, Duration.ofSeconds(8), Duration.ofSeconds(4), 3, 2, 2, Duration.ofMillis(300));

    private static final int REQUEST_TICKS = 100;

    final ModelMap map = new ModelMap();
    final SortedMap<Integer, ModelGroup> groups = new TreeMap<>();
    final SortedMap<String, NodeRun> processes = new TreeMap<>();

    /** Running nodes that the Pekko cluster does not see. */
    final Set<String> outsideCluster = new HashSet<>();

    boolean faulty;
    int outageTicks;

    private final Random random;
    private final ServiceIdentity identity;
    private final boolean zones;
    private final SortedMap<Long, List<Runnable>> later = new TreeMap<>();

    /** The effects that the placement leader is delivering. */
    private final Set<Long> delivering = new HashSet<>();

    private long ticks;

    ModelCluster(Random random, int shards, boolean zones) {
        this.random = random;
        this.identity = new ServiceIdentity(shards, 3, 1);
        this.zones = zones;
        IntStream.range(PlacementMap.PLACEMENT, shards).forEach(each -> groups.put(each, new ModelGroup(random)));
    }

    ModelGroup group(int shard) {
        return Objects.requireNonNull(groups.get(shard));
    }

    Placement placement() {
        return PlacementView.of("s", identity, map.map, shard -> "s" + shard, true);
    }

    void start(String node) {
        if (processes.containsKey(node)) {
            return;
        }
        processes.put(node, new NodeRun(node));
        groups.forEach((shard, group) -> {
            if (shard == PlacementMap.PLACEMENT && INITIAL.contains(node)) {
                group.start(node, group.exists() ? List.of() : INITIAL);
            } else if (group.disks.containsKey(node)) {
                group.start(node, List.of());
            }
        });
    }

    void crash(String node) {
        processes.remove(node);
        groups.values().forEach(group -> group.crash(node));
    }

    void wipe(String node) {
        crash(node);
        groups.values().forEach(group -> group.disks.remove(node));
    }

    /** A new placement leader delivers all pending effects again. */
    void redeliver() {
        delivering.clear();
    }

    void tick() {
        ticks++;
        map.now = map.now.plus(TICK);
        outageTicks = Math.max(0, outageTicks - 1);
        groups.values().forEach(ModelGroup::tick);
        Objects.requireNonNullElse(later.remove(ticks), List.<Runnable>of()).forEach(Runnable::run);
        if (isAvailable()) {
            map.fireTimers();
            map.deliverable().forEach((id, effect) -> {
                if (delivering.add(id)) {
                    deliver(id, effect.value());
                }
            });
            processes.values().forEach(NodeRun::tick);
        }
    }

    private boolean isAvailable() {
        return outageTicks == 0 && group(PlacementMap.PLACEMENT).leader != null;
    }

    private boolean sometimes(int oneIn) {
        return faulty && random.nextInt(oneIn) == 0;
    }

    private void send(Runnable message) {
        after(sometimes(6) ? 1 + random.nextInt(200) : 1, message);
    }

    private void after(int delay, Runnable action) {
        later.computeIfAbsent(ticks + delay, at -> new ArrayList<>()).add(action);
    }

    private void deliver(long id, PlacementEffect effect) {
        if (!(effect instanceof RequestMove request)) {
            Command<?> plan = Planning.plan(map.map, Sizes.PAGE_MIN);
            send(() -> map.complete(id, plan));
            return;
        }
        Move move = request.move();
        if (!Boolean.TRUE.equals(
                map.apply(new ConfirmMove(request.shard(), move.id())).reply())) {
            map.complete(id, null);
            return;
        }
        Consumer<Outcome> result =
                outcome -> send(() -> map.complete(id, new MoveRequested(request.shard(), move.id(), outcome, "why")));
        for (int copies = sometimes(10) ? 0 : sometimes(5) ? 2 : 1; copies > 0; copies--) {
            send(() -> group(request.shard()).request(move.kind(), move.voters(), move.to(), result));
        }
        after(REQUEST_TICKS, () -> result.accept(Outcome.UNKNOWN));
    }

    /** A command without a reply. */
    private static final class NoReply extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** One run of a node. */
    final class NodeRun implements Replicas, MapClient {
        private final String node;
        private final ShardingSettings settings;
        private final Agent agent;
        private PlacementMap copy = PlacementMap.EMPTY;
        private boolean read;

        NodeRun(String node) {
            this.node = node;
            String zone = zones ? "z" + node.charAt(1) % 3 : "";
            settings = new ShardingSettings(node, zone, RULES, Duration.ofSeconds(20), TICK, Sizes.PAGE_MIN);
            ReplicaTasks tasks = new ReplicaTasks(node, this, shard -> "s" + shard, () -> {});
            agent = new Agent(settings, identity, this, tasks, this, map.now.toNanos());
        }

        /** Time passes between a read and the round that uses it. */
        void tick() {
            if (random.nextInt(faulty ? 4 : 2) != 0) {
                return;
            }
            read = !read;
            if (read) {
                copy = map.refresh(copy);
                assertThat(copy.equals(map.map))
                        .as("a refreshed copy equals the map")
                        .isTrue();
                return;
            }
            try {
                Set<String> reachable = new HashSet<>(processes.keySet());
                reachable.removeAll(outsideCluster);
                Observe observed = Observer.differences(copy, settings, reachable, map.time());
                if (observed != null && node.equals(group(PlacementMap.PLACEMENT).leader)) {
                    ask(observed);
                }
                agent.round(copy, new Profile(settings.zone(), true, false), map.now.toNanos());
            } catch (NoReply expected) {
                // The next round starts again from the map.
            }
        }

        @Override
        @SuppressWarnings({"unchecked", "NullAway"}) // The reply of a Command<Void> is null.
        public <R> R ask(Command<R> command) {
            if (sometimes(6)) {
                for (int copies = random.nextInt(3); copies > 0; copies--) {
                    after(1 + random.nextInt(100), () -> map.apply(command));
                }
                throw new NoReply();
            }
            Applied<PlacementMap, ?> applied = map.apply(command);
            assertThat(applied.reason()).isNull();
            return (R) applied.reply();
        }

        @Override
        public Set<Integer> running() {
            return groups.keySet().stream()
                    .filter(shard -> group(shard).runs(node))
                    .collect(Collectors.toSet());
        }

        @Override
        public @Nullable GroupChange view(int shard) {
            return group(shard).runs(node) ? group(shard).view(node) : null;
        }

        @Override
        public Map<Integer, Status> statuses(Collection<Integer> shards) {
            return shards.stream()
                    .filter(shard -> group(shard).runs(node) && !sometimes(20))
                    .collect(Collectors.toMap(
                            shard -> shard, shard -> group(shard).status(node)));
        }

        @Override
        public CompletionStage<Void> join(int shard) {
            return create(shard, List.of());
        }

        @Override
        public CompletionStage<Void> create(int shard, List<String> members) {
            return task(() -> {
                group(shard).start(node, members);
                return true;
            });
        }

        @Override
        public CompletionStage<Void> erase(int shard, boolean force) {
            return task(() -> group(shard).erase(node, force));
        }

        private CompletionStage<Void> task(BooleanSupplier succeeds) {
            return !sometimes(20) && succeeds.getAsBoolean()
                    ? CompletableFuture.completedFuture(null)
                    : CompletableFuture.failedFuture(new IllegalStateException("refused"));
        }
    }
}

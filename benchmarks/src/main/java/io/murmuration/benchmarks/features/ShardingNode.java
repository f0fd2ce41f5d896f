package io.murmuration.benchmarks.features;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.murmuration.GroupClient;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.benchmarks.CounterLoad;
import io.murmuration.benchmarks.measure.ClosedLoop;
import io.murmuration.benchmarks.measure.OpenLoop;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.Placement;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import io.murmuration.sharding.Sharding;
import io.murmuration.testkit.jvm.JvmChild;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.pcollections.TreePMap;

/** A node or client of {@link ShardingBenchmark}. A request is a verb, a service and the verb's numbers. */
final class ShardingNode {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int REPLICAS = 3;
    private static final int HOT_KEYS = 4_096;
    private static final byte[] PADDING = new byte[64];

    private final MurmurationNode node;
    private final Map<String, ShardedService> services = new ConcurrentHashMap<>();
    private final List<Add> adds = IntStream.range(0, HOT_KEYS)
            .mapToObj(key -> new Add("key-" + key, PADDING))
            .toList();

    /** A count for each key, and their sum. */
    record Counts(TreePMap<String, Long> byKey, long sum) {}

    @SuppressWarnings("ArrayRecordComponent") // Encoded, never compared.
    record Add(String key, byte[] padding) implements Command<Long> {}

    record Sum() implements Query<Long> {}

    private ShardingNode(MurmurationNode node) {
        this.node = node;
    }

    public static void main(String[] options) {
        MurmurationNode.run(options, node -> {
            ShardingNode self = new ShardingNode(node);
            JvmChild.serve(request -> self.answer(request.split(" ", -1)).thenApply(String::valueOf));
            JvmChild.ready("");
        });
    }

    private static ShardedGroup<Counts> definition(String name, int shards) {
        StateMachine<Counts> machine = StateMachine.startingFrom(new Counts(TreePMap.empty(), 0))
                .on(Add.class, (counts, add, meta) -> {
                    long count = counts.byKey().getOrDefault(add.key(), 0L) + 1;
                    return Applied.of(new Counts(counts.byKey().plus(add.key(), count), counts.sum() + 1), count);
                })
                .answering(Sum.class, (counts, asked) -> counts.sum())
                .covering(Add.class, Sum.class);
        return ShardedGroup.of(
                name,
                machine,
                Add.class,
                Add::key,
                ShardSettings.ofShards(shards).withReplicationFactor(REPLICAS));
    }

    private CompletionStage<?> answer(String[] words) {
        int[] n = Arrays.stream(words).skip(2).mapToInt(Integer::parseInt).toArray();
        Sharding sharding = Sharding.get(node.system());
        return switch (words[0]) {
            case "start" -> remember(sharding.start(definition(words[1], n[0])));
            case "connect" -> remember(sharding.client(definition(words[1], n[0])));
            case "heap" -> completedFuture(liveHeap());
            default -> answer(words[0], Objects.requireNonNull(services.get(words[1])), n);
        };
    }

    private CompletionStage<?> answer(String verb, ShardedService service, int[] n) {
        AtomicInteger turn = new AtomicInteger();
        IntSupplier hotKey = () -> turn.getAndIncrement() & (HOT_KEYS - 1);
        Supplier<CompletionStage<?>> routed = () -> service.ask(adds.get(hotKey.getAsInt()));
        return switch (verb) {
            case "balanced" -> service.admin().placement(TIMEOUT).thenApply(ShardingNode::balancedNodes);
            case "sum" ->
                service.queryAll(new Sum(), TIMEOUT)
                        .thenApply(sums -> sums.perShard().stream().reduce(0L, Long::sum));
            case "fill" -> fill(service, n[0], n[1]);
            case "routed" -> closedLoop(n, routed);
            case "direct" -> closedLoop(n, direct(service, hotKey));
            case "at-rate" ->
                new OpenLoop(routed).run(n[0], Duration.ofMillis(n[1])).thenApply(CounterLoad::json);
            default -> throw new IllegalArgumentException("Unknown request " + verb + ".");
        };
    }

    private CompletionStage<Integer> remember(ShardedService service) {
        services.put(service.group(), service);
        return completedFuture(0);
    }

    private static int balancedNodes(Placement placement) {
        return placement.balanced() ? placement.nodes().size() : 0;
    }

    private static CompletionStage<Integer> fill(ShardedService service, int from, int to) {
        return CompletableFuture.allOf(IntStream.range(from, to)
                        .mapToObj(key -> service.ask(new Add("key-" + key, PADDING), TIMEOUT)
                                .toCompletableFuture())
                        .toArray(CompletableFuture[]::new))
                .thenApply(all -> to - from);
    }

    /** Sends the same commands to the same replicas as the service does, but looks them up beforehand. */
    private Supplier<CompletionStage<?>> direct(ShardedService service, IntSupplier hotKey) {
        Map<String, Replica<?>> replicas = new HashMap<>();
        Murmuration.get(node.system()).replicas().forEach(replica -> replicas.put(replica.group(), replica));
        ShardedGroup<?> definition = service.definition();
        List<GroupClient> targets = adds.stream()
                .<GroupClient>map(
                        add -> Objects.requireNonNull(replicas.get(definition.groupName(definition.shardOf(add)))))
                .toList();
        return () -> {
            int key = hotKey.getAsInt();
            return targets.get(key).ask(adds.get(key));
        };
    }

    private static CompletionStage<String> closedLoop(int[] openAndMillis, Supplier<CompletionStage<?>> request) {
        return new ClosedLoop(request)
                .run(openAndMillis[0], Duration.ofMillis(openAndMillis[1]))
                .thenApply(CounterLoad::json);
    }

    private static long liveHeap() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}

package io.murmuration.benchmarks.soak;

import static io.murmuration.benchmarks.measure.Checks.check;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.typesafe.config.Config;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.murmuration.Indexed;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.ReplicaRole;
import io.murmuration.Status;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.jvm.JvmChild;
import io.murmuration.tool.MurmurationCommand;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** A member of the {@link Soak}. It answers each request with a number. */
final class SoakNode {
    static final String SHARDS = "soak.shards";
    static final String KEY_TIME = "soak.key-time";

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);

    /** The parent gives up sooner. */
    private static final Duration ADMIN_TIMEOUT = Duration.ofDays(1);

    private static final String SNAPSHOTS = "murmuration.snapshots";

    private final MeterRegistry meters = new SimpleMeterRegistry();
    private final MurmurationNode node;
    private final ShardedGroup<?> definition;

    private SoakNode(MurmurationNode node) {
        this.node = node;
        Config config = node.system().settings().config();
        this.definition = SoakMachine.service(config.getInt(SHARDS), config.getDuration(KEY_TIME));
        meters.config().meterFilter(MeterFilter.denyUnless(id -> id.getName().equals(SNAPSHOTS)));
    }

    public static void main(String[] options) {
        MurmurationNode.run(options, node -> {
            SoakNode self = new SoakNode(node);
            JvmChild.serve(request -> self.answer(request.split(" ", -1)).thenApply(String::valueOf));
            node.start(self.definition);
            JvmChild.ready("");
        });
    }

    private CompletionStage<Long> answer(String[] words) {
        return switch (words[0]) {
            case "heap" -> completedFuture(survivingHeap());
            case "limit" -> completedFuture(containerLimit());
            case "leaders" -> total(status -> status.replicaRole() == ReplicaRole.LEADER ? 1 : 0);
            case "timers" -> total(Status::timers);
            case "keys" -> total(Status::idempotencyKeys);
            case "recovered" -> total(status -> status.replicaRole() == ReplicaRole.RECOVERING ? 0 : 1);
            case "last" -> total(Status::last);
            case "applied" -> total(Status::applied);
            case "snapshots" -> completedFuture(snapshots(words[1]));
            case "snapshot" -> sum(replica -> replica.admin().snapshot(ADMIN_TIMEOUT));
            case "compiling" ->
                completedFuture(ManagementFactory.getCompilationMXBean().getTotalCompilationTime());
            case "caught-up" -> sum(SoakNode::caughtUp);
            case "verify" ->
                replica(Integer.parseInt(words[1]))
                        .admin()
                        .verify(ADMIN_TIMEOUT)
                        .thenApply(comparison -> {
                            check(comparison.consistent(), comparison.toString());
                            return (long) comparison.hashes().size();
                        });
            default -> throw new IllegalArgumentException("Unknown request " + words[0] + ".");
        };
    }

    /** Fails unless the replica votes, and its own state is recent enough for a linearizable read. */
    private static CompletionStage<Long> caughtUp(Replica<?> replica) {
        return replica.status().thenCompose(status -> {
            check(
                    status.problem() == null
                            && status.members().contains(status.node())
                            && status.outgoing().isEmpty()
                            && status.learners().isEmpty(),
                    status.toString());
            return replica.readIndexed(state -> 1L, READ_TIMEOUT).thenApply(Indexed::value);
        });
    }

    private long snapshots(String result) {
        Murmuration.get(node.system()).metrics().bindTo(meters);
        return (long)
                meters.get(SNAPSHOTS).tag("result", result).functionCounter().count();
    }

    private CompletionStage<Long> total(ToLongFunction<Status> figure) {
        return sum(replica -> replica.status().thenApply(figure::applyAsLong));
    }

    private CompletionStage<Long> sum(Function<Replica<?>, CompletionStage<Long>> figure) {
        CompletionStage<Long> sum = completedFuture(0L);
        for (int shard = 0; shard < definition.shards(); shard++) {
            sum = sum.thenCombine(figure.apply(replica(shard)), Long::sum);
        }
        return sum;
    }

    private Replica<?> replica(int shard) {
        String group = definition.groupName(shard);
        return Murmuration.get(node.system())
                .replica(group)
                .orElseThrow(() -> new IllegalStateException("The node has no replica of " + group + "."));
    }

    /** Omits new objects, most of which are garbage. Forcing a collection instead would disturb the run. */
    private static long survivingHeap() {
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool ->
                        pool.getType() == MemoryType.HEAP && !pool.getName().contains("Eden"))
                .mapToLong(pool -> pool.getUsage().getUsed())
                .sum();
    }

    /** The formula of docs/operations/memory.md. */
    private long containerLimit() {
        long heap = Long.parseLong(ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                .getVMOption("MaxHeapSize")
                .getValue());
        long configured = node.system().settings().config().getBytes("murmuration.entities.memory-max");
        long tables = configured == 0 ? Math.min(heap / 2, 256L << 20) : configured;
        return heap + heap / 10 + tables + tables / 2 + ((300L + definition.shards()) << 20);
    }

    /** The {@code murmuration} command, in a JVM that exits with the soak. */
    static final class Tool {
        private Tool() {}

        public static void main(String[] arguments) {
            JvmChild.endWithParent();
            MurmurationCommand.main(arguments);
        }
    }
}

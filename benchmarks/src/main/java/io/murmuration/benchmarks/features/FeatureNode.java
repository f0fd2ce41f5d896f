package io.murmuration.benchmarks.features;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.benchmarks.CounterLoad;
import io.murmuration.benchmarks.features.FeatureMachine.Add;
import io.murmuration.benchmarks.features.FeatureMachine.Cancel;
import io.murmuration.benchmarks.features.FeatureMachine.CancelMany;
import io.murmuration.benchmarks.features.FeatureMachine.Change;
import io.murmuration.benchmarks.features.FeatureMachine.Expire;
import io.murmuration.benchmarks.features.FeatureMachine.Schedule;
import io.murmuration.benchmarks.features.FeatureMachine.ScheduleMany;
import io.murmuration.benchmarks.measure.ClosedLoop;
import io.murmuration.benchmarks.measure.OpenLoop;
import io.murmuration.benchmarks.measure.Recorder;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.machine.Command;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.jvm.JvmChild;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/** A node of {@link FeatureBenchmark}. A request is a verb, a group and the verb's numbers. */
final class FeatureNode {
    /** The setting for the size of the table of idempotency keys. */
    static final String KEY_BYTES = "benchmark.key-bytes";

    private static final Add ADD = new Add(1, new byte[64]);
    private static final int DAY = FeatureMachine.DAY_MILLIS;

    private final Map<String, Replica<?>> groups = new HashMap<>();
    private final MeterRegistry meters = new SimpleMeterRegistry();
    private volatile Recorder lateness = new Recorder();

    private FeatureNode(MurmurationNode node) {
        long keyBytes = node.system().settings().config().getLong(KEY_BYTES);
        StateMachine<Long> plain = FeatureMachine.builder().covering(Change.class);
        Map<String, StateMachine<Long>> machines = Map.of(
                "plain",
                plain,
                "few",
                plain,
                "many",
                plain,
                "firing",
                plain.observed((command, meta, before, result) -> applied(command)),
                "dry",
                FeatureMachine.builder().rejectingOnException().covering(Change.class),
                "keyed",
                FeatureMachine.builder()
                        .retainingKeys(MachineOptions.Retention.DEFAULT.time(), keyBytes)
                        .covering(Change.class));
        machines.forEach((name, machine) -> groups.put(name, node.start(Group.of(name, machine))));
        Murmuration.get(node.system()).metrics().bindTo(meters);
    }

    public static void main(String[] options) {
        MurmurationNode.run(options, node -> {
            FeatureNode self = new FeatureNode(node);
            JvmChild.serve(request -> self.answer(request.split(" ", -1)).thenApply(String::valueOf));
            JvmChild.ready("");
        });
    }

    private CompletionStage<?> answer(String[] words) {
        Replica<?> group = Objects.requireNonNull(groups.get(words[1]));
        int[] n = Arrays.stream(words).skip(2).mapToInt(Integer::parseInt).toArray();
        return switch (words[0]) {
            case "lead" -> lead(group);
            case "count" -> count(group);
            case "snapshot" -> group.status().thenApply(status -> status.snapshot());
            case "pending" -> completedFuture(pending(group));
            case "heap" -> count(group).thenApplyAsync(caughtUp -> liveHeap());
            case "schedule" -> group.ask(new ScheduleMany(n[0], n[1], n[2], n[3]));
            case "cancel" -> group.ask(new CancelMany(n[0], n[1]));
            case "probe" -> group.ask("probe", ADD);
            case "add" -> closedLoop(n, () -> group.ask(ADD));
            case "add-keyed" -> closedLoop(n, () -> group.ask(newKey(), ADD));
            case "change-timers" -> closedLoop(n, () -> group.ask(timerChange(n[2])));
            case "add-at-rate" ->
                new OpenLoop(() -> group.ask(ADD))
                        .run(n[0], Duration.ofMillis(n[1]))
                        .thenApply(CounterLoad::json);
            case "lateness" -> completedFuture(takeLateness());
            default -> throw new IllegalArgumentException("Unknown request " + words[0] + ".");
        };
    }

    private static CompletionStage<Long> count(Replica<?> group) {
        return group.read(Long.class::cast);
    }

    private static CompletionStage<Long> lead(Replica<?> group) {
        return count(group)
                .thenCompose(elected -> group.status())
                .thenCompose(status -> status.node().equals(status.leader())
                        ? completedFuture(0L)
                        : group.admin()
                                .transferLeadership(status.node(), Duration.ofSeconds(10))
                                .thenApply(done -> 1L));
    }

    /** A group without timers has no gauge. */
    private long pending(Replica<?> group) {
        Gauge gauge = meters.find("murmuration.pending.timers")
                .tag("group", group.group())
                .gauge();
        return gauge == null ? 0 : (long) gauge.value();
    }

    private static long liveHeap() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    private static CompletionStage<String> closedLoop(int[] openAndMillis, Supplier<CompletionStage<?>> request) {
        return new ClosedLoop(request)
                .run(openAndMillis[0], Duration.ofMillis(openAndMillis[1]))
                .thenApply(CounterLoad::json);
    }

    /** Avoids {@link UUID#randomUUID}, whose secure generator is the caller's cost and not the group's. */
    private static String newKey() {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        return new UUID(random.nextLong(), random.nextLong()).toString();
    }

    /** One command in four cancels, so three quarters of the ids stay pending. */
    private static Command<Long> timerChange(int ids) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        int id = random.nextInt(ids);
        return random.nextInt(4) == 0 ? new Cancel(id) : new Schedule(id, DAY + random.nextInt(DAY));
    }

    private void applied(Command<?> command) {
        if (command instanceof Expire expire) {
            Duration late = Duration.between(Instant.ofEpochMilli(expire.dueMillis()), Instant.now());
            if (late.isNegative()) {
                lateness.failed(new IllegalStateException("A timer fired " + late.negated() + " early."));
            } else {
                lateness.answered(System.nanoTime() - late.toNanos());
            }
        }
    }

    private String takeLateness() {
        Recorder ended = lateness;
        lateness = new Recorder();
        return CounterLoad.json(ended.measured());
    }
}

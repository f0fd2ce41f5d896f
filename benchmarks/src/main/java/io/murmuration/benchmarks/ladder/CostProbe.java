package io.murmuration.benchmarks.ladder;

import com.sun.management.ThreadMXBean;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.murmuration.Murmuration;
import io.murmuration.actor.replica.NodeTables;
import io.murmuration.benchmarks.idle.Traffic;
import io.murmuration.benchmarks.ladder.Costs.Kind;
import io.murmuration.bootstrap.MurmurationNode;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Statistics;
import org.rocksdb.TickerType;

/** Reads the counters of this process, without the calling thread, which is the HTTP client. Not thread-safe. */
final class CostProbe {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private static final Pattern SLEEPS =
            Pattern.compile("(?s)^Name:\\smurmuration-(?:mur|pek).*\\nvoluntary_ctxt_switches:\\s(\\d+)");

    private final List<MurmurationNode> nodes;
    private final MeterRegistry meters = new SimpleMeterRegistry();

    /** By thread id, so that a thread still counts after it has ended. */
    private final Map<Long, Long> allocatedBytes = new HashMap<>();

    private final Map<File, Long> wakeUps = new HashMap<>();

    CostProbe(List<MurmurationNode> nodes) {
        this.nodes = nodes;
        nodes.forEach(node -> Murmuration.get(node.system()).metrics().bindTo(meters));
    }

    Map<Kind, Long> totals() throws ReflectiveOperationException {
        Map<Kind, Long> totals = nativeThreadTimes();
        long process =
                ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
        totals.put(Kind.CPU, process - totals.getOrDefault(Kind.JIT, 0L) - THREADS.getCurrentThreadCpuTime());
        for (long thread : THREADS.getAllThreadIds()) {
            allocatedBytes.merge(thread, THREADS.getThreadAllocatedBytes(thread), Math::max);
        }
        totals.put(
                Kind.ALLOCATED,
                allocatedBytes.values().stream().reduce(0L, Long::sum) - THREADS.getCurrentThreadAllocatedBytes());
        totals.put(
                Kind.READS,
                rocksDb(TickerType.NUMBER_KEYS_READ, TickerType.NUMBER_MULTIGET_KEYS_READ, TickerType.NUMBER_DB_SEEK));
        totals.put(Kind.SCANNED, rocksDb(TickerType.NUMBER_DB_NEXT, TickerType.NUMBER_DB_PREV));
        totals.put(Kind.MESSAGES, Traffic.messages());
        totals.put(Kind.ACTOR_MESSAGES, CountingMailbox.messages());
        meters.find("murmuration.fsync.duration")
                .timers()
                .forEach(node -> totals.merge(Kind.FSYNCS, node.count(), Long::sum));
        // How often the journal's thread waits within an fsync depends on the file system.
        totals.put(Kind.WAKE_UPS, wakeUps() + totals.getOrDefault(Kind.FSYNCS, 0L));
        return totals;
    }

    /** Java does not list these threads. Without Linux, the result is empty. */
    private static Map<Kind, Long> nativeThreadTimes() {
        Map<Kind, Long> nanos = new EnumMap<>(Kind.class);
        for (File thread : threads()) {
            try {
                String name = Files.readString(thread.toPath().resolve("comm"));
                boolean compiles = name.contains(" CompilerThre") || name.startsWith("Sweeper thread");
                if (compiles || name.startsWith("rocksdb:")) {
                    String running = Files.readString(thread.toPath().resolve("schedstat"))
                            .split(" ", 2)[0];
                    nanos.merge(compiles ? Kind.JIT : Kind.COMPACTION, Long.parseLong(running), Long::sum);
                }
            } catch (IOException ended) {
                // The threads that count here never end.
            }
        }
        return nanos;
    }

    /** How often the threads of the dispatchers and event loops have slept. Only Linux reports it. */
    private long wakeUps() {
        for (File thread : threads()) {
            try {
                String status = Files.readString(thread.toPath().resolve("status"));
                Matcher sleeps = SLEEPS.matcher(status);
                if (sleeps.find()) {
                    wakeUps.put(thread, Long.valueOf(sleeps.group(1)));
                }
            } catch (IOException ended) {
                // Its last count stays.
            }
        }
        return wakeUps.values().stream().reduce(0L, Long::sum);
    }

    private static File[] threads() {
        return Objects.requireNonNullElse(new File("/proc/self/task").listFiles(), new File[0]);
    }

    /** Uses reflection, because releases have no metric for reads, and both sides must be counted alike. */
    private long rocksDb(TickerType... tickers) throws ReflectiveOperationException {
        long sum = 0;
        for (MurmurationNode node : nodes) {
            Object engine = field(NodeTables.of(node.system()), "engine");
            if (engine != null) {
                Statistics statistics = (Statistics) Objects.requireNonNull(field(engine, "statistics"));
                sum += Stream.of(tickers).mapToLong(statistics::getTickerCount).sum();
            }
        }
        return sum;
    }

    private static @Nullable Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }
}

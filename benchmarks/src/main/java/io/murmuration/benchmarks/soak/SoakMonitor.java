package io.murmuration.benchmarks.soak;

import io.murmuration.benchmarks.measure.ResidentMemory;
import io.murmuration.testkit.jvm.JvmNode;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** Samples the load and the nodes of the {@link Soak} at a fixed interval. Thread-safe. */
final class SoakMonitor implements AutoCloseable {
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final long start = System.nanoTime();
    private final List<JvmNode> nodes;
    private final SoakClient client;
    private final SoakVerdict verdict;
    private final List<Sample> samples = new ArrayList<>();
    private final Histogram micros = new Histogram(2);

    /** By process, so that the time of a killed one still counts. */
    private final Map<ProcessHandle, Duration> cpu = new HashMap<>();

    /** The latest answers. Sampling does not wait for a node that is starting or paused. */
    private final Map<ProcessHandle, Long> heaps = new ConcurrentHashMap<>();

    private long peakResident;

    /** The counts and the nodes' CPU time are cumulative. The p99 is since the last sample, and 0 without replies. */
    record Sample(double second, long succeeded, long failed, long cpuNanos, long p99Micros, List<Usage> nodes) {}

    /** One node's bytes, or 0 where they are unknown. */
    record Usage(long heap, long resident, long disk) {}

    SoakMonitor(List<JvmNode> nodes, SoakClient client, SoakVerdict verdict) {
        this.nodes = nodes;
        this.client = client;
        this.verdict = verdict;
    }

    void sampleEvery(long seconds) {
        Future<?> _ = thread.scheduleWithFixedDelay(
                () -> {
                    try {
                        sample();
                    } catch (IOException | RuntimeException e) {
                        verdict.violated("Sampling failed", e.toString());
                    }
                },
                0,
                seconds,
                TimeUnit.SECONDS);
    }

    /** The time since the load began. */
    double second() {
        return (System.nanoTime() - start) / 1e9;
    }

    private synchronized void sample() throws IOException {
        List<Usage> usage = new ArrayList<>();
        for (JvmNode node : nodes) {
            ProcessHandle process = node.handle();
            Future<?> _ = node.ask("heap").thenAccept(bytes -> heaps.put(process, Long.valueOf(bytes)));
            usage.add(new Usage(
                    heaps.getOrDefault(process, 0L),
                    ResidentMemory.bytes(process, ResidentMemory.NOW),
                    diskBytes(node.folder())));
        }
        readProcesses();
        Histogram latest = client.takeLatencies();
        micros.add(latest);
        samples.add(new Sample(
                second(),
                micros.getTotalCount(),
                verdict.failedCommands(),
                cpu.values().stream().mapToLong(Duration::toNanos).sum(),
                latest.getValueAtPercentile(99),
                usage));
    }

    /** Reads the figures that end with a process, so it must precede a kill. */
    synchronized void readProcesses() {
        for (JvmNode node : nodes) {
            ProcessHandle process = node.handle();
            process.info().totalCpuDuration().ifPresent(time -> cpu.put(process, time));
            peakResident = Math.max(peakResident, ResidentMemory.bytes(process, ResidentMemory.PEAK));
        }
    }

    /** The kernel's high-water mark of any node since its start, or 0 if it is unknown. */
    synchronized long peakResident() {
        readProcesses();
        return peakResident;
    }

    synchronized List<Sample> samples() {
        return List.copyOf(samples);
    }

    synchronized double latencyMillis(double percentile) {
        return micros.getValueAtPercentile(percentile) / 1e3;
    }

    /** The nodes' CPU time for each successful command, between the samples that are nearest to two times. */
    static double cpuMicrosEach(List<Sample> samples, double from, double to) {
        Sample first = Collections.min(samples, Comparator.comparingDouble(each -> Math.abs(each.second() - from)));
        Sample last = Collections.min(samples, Comparator.comparingDouble(each -> Math.abs(each.second() - to)));
        return (last.cpuNanos() - first.cpuNanos()) / 1e3 / (last.succeeded() - first.succeeded());
    }

    /** Counts a file once, although a table and its checkpoints have hard links to it. */
    static long diskBytes(Path directory) throws IOException {
        Map<Object, Long> sizes = new HashMap<>();
        Files.walkFileTree(directory, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                sizes.put(Objects.requireNonNullElse(attributes.fileKey(), file), attributes.size());
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path deletedMeanwhile, IOException failure) {
                return FileVisitResult.CONTINUE;
            }
        });
        return sizes.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Ends the sampling. The figures stay available. */
    @Override
    public void close() {
        thread.shutdown();
    }
}

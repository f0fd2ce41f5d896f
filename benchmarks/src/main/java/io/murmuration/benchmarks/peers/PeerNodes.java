package io.murmuration.benchmarks.peers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** The three processes of one system, and the faults that can be applied to any system from outside. Thread-safe. */
final class PeerNodes {
    /** Makes Linux kill the nodes even if this process gets SIGKILL. */
    private static final Path SETPRIV = Path.of("/usr/bin/setpriv");

    /** The program that {@code peers/drive} compiles into the directory. */
    private static final String SLOW_FSYNC = "slow-fsync";

    private final PeerAdapter adapter;
    private final Ports ports;
    private final Path directory;
    private final long fsyncDelayMicros;
    private final Map<Integer, Process> processes = new ConcurrentHashMap<>();

    PeerNodes(PeerAdapter adapter, Ports ports, Path directory, long fsyncDelayMicros) {
        this.adapter = adapter;
        this.ports = ports;
        this.directory = directory;
        this.fsyncDelayMicros = fsyncDelayMicros;
    }

    /** Starts a node, with the data that it had before. */
    void start(int node) throws IOException {
        List<String> command = new ArrayList<>();
        if (fsyncDelayMicros > 0) {
            command.addAll(List.of(directory.resolve(SLOW_FSYNC).toString(), String.valueOf(fsyncDelayMicros)));
        }
        if (Files.isExecutable(SETPRIV)) {
            command.addAll(List.of(SETPRIV.toString(), "--pdeathsig", "KILL"));
        }
        command.addAll(adapter.command(node, ports, Files.createDirectories(directory.resolve("n" + node))));
        processes.put(
                node,
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(
                                directory.resolve("n" + node + ".log").toFile()))
                        .start());
    }

    boolean areAlive() {
        return processes.values().stream().allMatch(Process::isAlive);
    }

    void kill(int node) {
        Process process = process(node).destroyForcibly();
        process.onExit().completeOnTimeout(process, 10, TimeUnit.SECONDS).join();
    }

    void killAll() {
        processes.keySet().forEach(this::kill);
        adapter.cleanUp(ports);
    }

    /** Lets a node run for only 20 ms of every 100, until the result is closed. */
    AutoCloseable slowDown(int node) throws IOException {
        String script = "trap 'kill -CONT $0; exit' TERM; while kill -0 $PPID && kill -STOP $0;"
                + " do sleep 0.08; kill -CONT $0; sleep 0.02; done";
        Process loop = new ProcessBuilder("sh", "-c", script, "" + process(node).pid()).start();
        return () -> {
            loop.destroy();
            loop.waitFor();
        };
    }

    long cpuNanos(int node) {
        ProcessHandle main = process(node).toHandle();
        return cpuNanos(main)
                + (adapter.forks()
                        ? main.descendants().mapToLong(PeerNodes::cpuNanos).sum()
                        : 0);
    }

    static long cpuNanos(ProcessHandle process) {
        return process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos();
    }

    private Process process(int node) {
        Process process = processes.get(node);
        if (process == null) {
            throw new IllegalStateException("There is no node " + node + ". The client knows no leader.");
        }
        return process;
    }
}

package io.murmuration.benchmarks.compare;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.benchmarks.measure.CpuTimes;
import io.murmuration.benchmarks.measure.Medians;
import io.murmuration.benchmarks.measure.Window;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Controls a driver process, which runs three nodes of one system and acts as their client. benchmarks/README.md
 * describes the protocol. Not thread-safe.
 */
public final class Driver implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int END_SECONDS = 60;
    private static final int POOL_PASSES = 3;

    /** Generous, because a custom driver may build its system before it first responds. */
    private static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(15);
    /** Lets nodes exchange heartbeats between two pauses, so that the pauses do not add up to a timeout. */
    private static final long RESUME_MILLIS = 100;

    private final String system;
    private final Process process;
    private final PrintWriter requests;
    private final BufferedReader answers;
    private final Map<Load, Integer> pools = new HashMap<>();

    /** The workload of a window. The payload of a read is 0. */
    public record Load(String operation, int open, int payload) {}

    public Driver(List<String> command, String system, int firstPort) throws IOException {
        this(command, system, firstPort, Map.of());
    }

    Driver(List<String> command, String system, int firstPort, Map<String, String> environment) throws IOException {
        this.system = system;
        ProcessBuilder builder = new ProcessBuilder(Stream.concat(command.stream(), Stream.of(system, "" + firstPort))
                        .toList())
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().putAll(environment);
        process = builder.start();
        requests = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8), true);
        answers = process.inputReader(StandardCharsets.UTF_8);
    }

    /** Returns the system's configuration, once the system is running. */
    String settings() throws IOException {
        return ask("settings", RESPONSE_TIMEOUT);
    }

    String system() {
        return system;
    }

    /** Sets the round trip between the nodes. */
    void roundTrip(double millis) throws IOException {
        var _ = ask("rtt " + decimal(millis), RESPONSE_TIMEOUT);
    }

    /** Writes this many keys. Later windows choose uniformly among them. */
    public void fill(int keys, int payload) throws IOException {
        var _ = ask("fill " + keys + " " + payload, RESPONSE_TIMEOUT);
    }

    /** Tries pool sizes in alternating windows, keeps the fastest for this load, and describes the result. */
    String choosePool(Load load, List<Integer> sizes, double seconds) throws IOException {
        Map<Integer, List<Window>> windows = new TreeMap<>();
        for (int pass = 0; pass < POOL_PASSES; pass++) {
            for (int size : sizes) {
                pools.put(load, size);
                windows.computeIfAbsent(size, any -> new ArrayList<>()).add(measure(load, seconds, Long.MAX_VALUE));
            }
        }
        Map<Integer, Long> rates = new TreeMap<>();
        windows.forEach((size, own) -> rates.put(size, Medians.of(own).get(0).perSecond()));
        int best =
                Collections.max(rates.entrySet(), Map.Entry.comparingByValue()).getKey();
        pools.put(load, best);
        return "changed to " + best + " for " + load.operation() + " " + load.open() + ", from the rates " + rates;
    }

    /** Fails unless all balances match the transfers so far. */
    String checkBalances() throws IOException {
        return ask("check", RESPONSE_TIMEOUT);
    }

    /** Kills and restarts the leader, and returns the outage in milliseconds. */
    double failover() throws IOException {
        return Double.parseDouble(ask("kill", RESPONSE_TIMEOUT));
    }

    private static String decimal(double number) {
        return BigDecimal.valueOf(number).stripTrailingZeros().toPlainString();
    }

    /** Measures one window, and marks it if other work used more than {@code othersMax} percent of a core. */
    public Window measure(Load load, double seconds, long othersMax) throws IOException {
        if (pools.containsKey(load)) {
            var _ = ask("pool " + pools.get(load), RESPONSE_TIMEOUT);
        }
        List<ProcessHandle> own = processes();
        CpuTimes before = CpuTimes.now(own.stream());
        JsonNode response = JSON.readTree(ask(
                load.operation() + " " + load.open() + " " + load.payload() + " " + decimal(seconds),
                RESPONSE_TIMEOUT.plusSeconds((long) seconds)));
        CpuTimes after = CpuTimes.now(own.stream());
        long perSecond = response.required("opsPerSec").asLong();
        Map<String, Double> cpu = new LinkedHashMap<>();
        cpu.put("leader", micros(response.required("cpuLeader").asDouble(), perSecond));
        cpu.put("followers", micros(2 * response.required("cpuFollower").asDouble(), perSecond));
        cpu.put("client", micros(response.required("cpuClient").asDouble(), perSecond));
        long others = after.othersPercent(before);
        long stolen = after.stolenPercent(before);
        int leader = response.path("leader").asInt(-1);

        return new Window(
                new Window.Work(3, 1, system, load.operation(), load.payload(), load.open(), false),
                system,
                leader < 0 ? "" : "n" + leader,
                response.path("term").asLong(-1),
                perSecond,
                response.required("errors").asLong(),
                "",
                response.required("p50us").asLong(),
                response.required("p99us").asLong(),
                response.required("p999us").asLong(),
                response.required("maxUs").asLong(),
                cpu,
                others,
                stolen,
                others + stolen > othersMax);
    }

    /** Pauses all processes of these systems while another is measured. */
    static Window pauseDuring(List<Driver> idle, Callable<Window> other) throws Exception {
        if (idle.isEmpty()) {
            return other.call();
        }
        String pids = idle.stream()
                .flatMap(each -> each.processes().stream())
                .map(each -> " " + each.pid())
                .collect(Collectors.joining());
        // The shell resumes them when its input ends, which also happens if this process is killed.
        String script = "trap '' INT TERM PIPE; kill -STOP" + pids + "; echo; read end; kill -CONT" + pids;
        Process guard = new ProcessBuilder("sh", "-c", script).start();
        try {
            guard.getInputStream().readNBytes(1);
            return other.call();
        } finally {
            guard.getOutputStream().close();
            guard.waitFor();
            TimeUnit.MILLISECONDS.sleep(RESUME_MILLIS);
        }
    }

    public List<ProcessHandle> processes() {
        return Stream.concat(Stream.of(process.toHandle()), process.descendants())
                .toList();
    }

    private static double micros(double cores, long perSecond) {
        return Window.micros(Duration.ofNanos(Math.round(cores * 1e9)), perSecond);
    }

    String ask(String request, Duration timeout) throws IOException {
        requests.println(request);
        FutureTask<String> line = new FutureTask<>(answers::readLine);
        Thread reader = new Thread(line, system + "-answer");
        reader.setDaemon(true);
        reader.start();
        String answer;
        try {
            answer = line.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("Interrupted while waiting for " + system + ".", e);
        } catch (ExecutionException e) {
            throw new IOException("Cannot read the response of " + system + ": " + e.getCause(), e);
        } catch (TimeoutException e) {
            throw new IOException(
                    "The driver of " + system + " did not respond to \"" + request + "\" within " + timeout.toSeconds()
                            + " s. See its output above.",
                    e);
        }
        if (answer == null) {
            throw new IOException("The driver of " + system + " exited without responding to \"" + request
                    + "\". See its output above.");
        }
        return answer;
    }

    @Override
    public void close() {
        List<ProcessHandle> nodes = process.descendants().toList();
        requests.close();
        process.onExit()
                .completeOnTimeout(process, END_SECONDS, TimeUnit.SECONDS)
                .join()
                .destroyForcibly();
        nodes.forEach(ProcessHandle::destroyForcibly);
    }
}

package io.murmuration.benchmarks;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A process that runs three nodes of some system and is their client; benchmarks/README.md says what it is asked and
 * what it answers. Of one thread.
 */
final class Driver implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int END_SECONDS = 60;

    /** Before its first answer a driver may have to build its system. */
    private static final Duration PATIENCE = Duration.ofMinutes(15);
    /** Nodes hear of each other between two pauses, so that these do not add up to a time-out. */
    private static final long BREATH_MILLIS = 300;

    private final String system;
    private final Process process;
    private final PrintWriter requests;
    private final BufferedReader answers;

    /** What is asked in a window; the payload of a read is 0. */
    record Load(String operation, int open, int payload) {}

    Driver(List<String> command, String system, int firstPort) throws IOException {
        this.system = system;
        process = new ProcessBuilder(Stream.concat(command.stream(), Stream.of(system, "" + firstPort))
                        .toList())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        requests = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8), true);
        answers = process.inputReader(StandardCharsets.UTF_8);
    }

    /** Its version and what is set, as soon as the system answers. */
    String settings() throws IOException {
        return ask("settings", PATIENCE);
    }

    /** Other load of more than {@code othersMax} percent of a core marks the window. */
    Window measure(Load load, int seconds, long othersMax) throws IOException {
        List<ProcessHandle> own = processes();
        CpuTimes before = CpuTimes.now(own.stream());
        JsonNode said = JSON.readTree(ask(
                load.operation() + " " + load.open() + " " + load.payload() + " " + seconds,
                PATIENCE.plusSeconds(seconds)));
        CpuTimes after = CpuTimes.now(own.stream());
        long perSecond = said.required("opsPerSec").asLong();
        Map<String, Double> cpu = new LinkedHashMap<>();
        cpu.put("leader", micros(said.required("cpuLeader").asDouble(), perSecond));
        cpu.put("followers", micros(2 * said.required("cpuFollower").asDouble(), perSecond));
        cpu.put("client", micros(said.required("cpuClient").asDouble(), perSecond));
        long others = after.othersPercent(before);
        long stolen = after.stolenPercent(before);
        return new Window(
                new Window.Work(3, 1, system, load.operation(), load.payload(), load.open(), false),
                system,
                "",
                perSecond,
                said.required("errors").asLong(),
                "",
                said.required("p50us").asLong(),
                said.required("p99us").asLong(),
                said.required("p999us").asLong(),
                said.required("maxUs").asLong(),
                cpu,
                others,
                stolen,
                others + stolen > othersMax);
    }

    /** None of this system's processes runs while another one is measured. */
    Window standStillFor(Callable<Window> other) throws Exception {
        String pids = processes().stream().map(each -> " " + each.pid()).collect(Collectors.joining());
        // They go on when the shell's input ends, and so also if this process is killed.
        String script = "trap '' INT TERM PIPE; kill -STOP" + pids + "; echo; read end; kill -CONT" + pids;
        Process guard = new ProcessBuilder("sh", "-c", script).start();
        try {
            guard.getInputStream().readNBytes(1);
            return other.call();
        } finally {
            guard.getOutputStream().close();
            guard.waitFor();
            TimeUnit.MILLISECONDS.sleep(BREATH_MILLIS);
        }
    }

    private List<ProcessHandle> processes() {
        return Stream.concat(Stream.of(process.toHandle()), process.descendants())
                .toList();
    }

    private static double micros(double cores, long perSecond) {
        return Window.micros(Duration.ofNanos(Math.round(cores * 1e9)), perSecond);
    }

    String ask(String request, Duration patience) throws IOException {
        requests.println(request);
        FutureTask<String> line = new FutureTask<>(answers::readLine);
        Thread reader = new Thread(line, system + "-answer");
        reader.setDaemon(true);
        reader.start();
        String answer;
        try {
            answer = line.get(patience.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("Interrupted while waiting for " + system + ".", e);
        } catch (ExecutionException e) {
            throw new IOException("Cannot read the answer of " + system + ": " + e.getCause(), e);
        } catch (TimeoutException e) {
            throw new IOException(
                    "The driver of " + system + " gave no answer to \"" + request + "\" within " + patience.toSeconds()
                            + " s; see what it printed above.",
                    e);
        }
        if (answer == null) {
            throw new IOException("The driver of " + system + " ended without an answer to \"" + request
                    + "\"; see what it printed above.");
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

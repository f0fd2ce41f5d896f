package io.murmuration.benchmarks.ladder;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.testkit.jvm.JvmChild;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import jdk.jfr.Configuration;
import jdk.jfr.Recording;
import org.jspecify.annotations.Nullable;

/** One side of a {@link Ladder}. All its nodes and rungs share this JVM, so that their code is compiled only once. */
final class LadderProcess {
    static final ObjectMapper JSON = new ObjectMapper();

    private final List<String> settings;
    private @Nullable RungCluster cluster;
    private @Nullable Recording recording;

    /** The parent chooses the three remoting and three management ports, so that two sides never take the same. */
    record Start(Service service, List<Integer> ports) {}

    private LadderProcess(List<String> settings) {
        this.settings = settings;
    }

    public static void main(String[] settings) {
        LadderProcess self = new LadderProcess(List.of(settings));
        // CostProbe needs the same thread each time.
        Executor thread = Executors.newSingleThreadExecutor();
        thread.execute(() -> JvmChild.ready(""));
        JvmChild.serve(request -> CompletableFuture.supplyAsync(() -> self.answer(request.split(" ", 2)), thread));
    }

    private String answer(String[] request) {
        try {
            return JSON.writeValueAsString(
                    switch (request[0]) {
                        case "start" -> start(JSON.readValue(request[1], Start.class));
                        case "record" -> record(request[1]);
                        case "awaits-expiry" -> cluster().deposits.awaitsExpiry();
                        case "stop" -> stop();
                        default -> load(request[0], request[1].split(" ", 2));
                    });
        } catch (Exception failure) {
            failure.printStackTrace();
            throw new CompletionException(failure);
        }
    }

    private boolean start(Start start) throws IOException {
        cluster = new RungCluster(start.service(), start.ports(), Files.createTempDirectory("rung"), settings);
        cluster.fill();
        return true;
    }

    /** The first number is the requests in flight or, for the feed, the index of a node. */
    private Object load(String kind, String[] numbers) throws Exception {
        int number = Integer.parseInt(numbers[0]);
        Duration time = Duration.ofMillis(Long.parseLong(numbers[1]));
        return switch (kind) {
            case "deposit" -> cluster().measure(() -> cluster().deposits.run(number, time));
            case "page" -> cluster().measure(() -> cluster().deposits.page(number, time));
            case "backlog" ->
                cluster().measure(() -> cluster().consumerOn(number).readBacklog(time));
            case "latency" -> cluster().consumerOn(number).latencies(time);
            default -> throw new IllegalArgumentException("Unknown request " + kind + ".");
        };
    }

    /** Writes the current recording, and starts the next unless its file is empty. */
    private boolean record(String file) throws Exception {
        if (recording != null) {
            recording.stop();
        }
        recording = file.isEmpty() ? null : new Recording(Configuration.getConfiguration("profile"));
        if (recording != null) {
            recording.setDestination(Path.of(file));
            recording.start();
        }
        return true;
    }

    private boolean stop() throws Exception {
        record("");
        cluster().deposits.verify();
        cluster().close();
        cluster = null;
        // Otherwise the next rung would pay for collecting this one.
        ManagementFactory.getMemoryMXBean().gc();
        return true;
    }

    private RungCluster cluster() {
        return Objects.requireNonNull(cluster, "No rung is running.");
    }
}

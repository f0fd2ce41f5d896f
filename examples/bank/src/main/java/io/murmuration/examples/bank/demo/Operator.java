package io.murmuration.examples.bank.demo;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.examples.bank.fleet.Fleet;
import io.murmuration.examples.bank.fleet.FleetException;
import io.murmuration.examples.bank.fleet.JavaCommand;
import io.murmuration.examples.bank.fleet.NodeSpec;
import io.murmuration.tool.MurmurationCommand;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Operates the demo's nodes through their management ports, with an admin token that it generates. */
final class Operator implements AutoCloseable {
    private static final String TOKEN_VARIABLE = "MURMURATION_ADMIN_TOKEN";

    private final Fleet fleet;
    private final String token = UUID.randomUUID().toString();
    private final UUID pause = UUID.randomUUID();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Path drainLog;
    private @Nullable Process drain;

    /** Must be created before the nodes start. */
    Operator(Fleet fleet) {
        this.fleet = fleet;
        this.drainLog = fleet.dir().resolve("drain.log");
        fleet.setEnvironment(Map.of(TOKEN_VARIABLE, token));
    }

    /** Starts the real {@code murmuration drain} command. */
    void startDrain(String node, Duration timeout) throws IOException {
        JavaCommand command = JavaCommand.likeThisOne(
                MurmurationCommand.class.getName(),
                "drain",
                "--url=" + url(node),
                "--timeout=" + timeout.toSeconds() + "s");
        ProcessBuilder builder =
                new ProcessBuilder(command.line()).redirectErrorStream(true).redirectOutput(drainLog.toFile());
        builder.environment().put(TOKEN_VARIABLE, token);
        drain = builder.start();
    }

    boolean isDraining() {
        return drain != null && drain.isAlive();
    }

    /** Returns the command's output if it has failed. */
    List<String> drainProblems() throws IOException {
        int code = Objects.requireNonNull(drain).exitValue();
        return code == 0
                ? List.of()
                : List.of("It exited with " + code + ": "
                        + Files.readString(drainLog).strip());
    }

    /** Holds up all commands between shards, as a backup does. */
    void pauseDeliveries(Duration lease) throws IOException, InterruptedException {
        post("services/bank/pause", "{\"pause\":\"" + pause + "\",\"leaseMillis\":" + lease.toMillis() + "}");
    }

    void resumeDeliveries() throws IOException, InterruptedException {
        post("services/bank/resume", "{\"pause\":\"" + pause + "\"}");
    }

    private void post(String path, String body) throws IOException, InterruptedException {
        HttpResponse<String> response =
                send(request(path).header("Content-Type", "application/json").POST(BodyPublishers.ofString(body)));
        while (response.statusCode() == 202) {
            response = send(request("operations/"
                    + new ObjectMapper()
                            .readTree(response.body())
                            .path("operation")
                            .asText()));
        }
        if (response.statusCode() != 200) {
            throw new FleetException("POST /murmuration/" + path + " failed: " + response.body());
        }
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(url("n1") + "/murmuration/" + path))
                .timeout(Duration.ofMinutes(2))
                .header("Authorization", "Bearer " + token);
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return http.send(request.build(), BodyHandlers.ofString());
    }

    private String url(String id) {
        NodeSpec node = fleet.node(id);
        return "http://" + node.host() + ":" + node.managementPort();
    }

    @Override
    public void close() {
        if (drain != null) {
            drain.destroyForcibly();
        }
    }
}

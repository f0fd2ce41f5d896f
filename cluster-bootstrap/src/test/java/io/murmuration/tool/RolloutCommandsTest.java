package io.murmuration.tool;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.murmuration.tool.cli.Output;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs the commands that gate a rollout against three scripted nodes, each below a path of one server. */
final class RolloutCommandsTest {
    /** How often n3 was asked for its statuses. */
    private final AtomicInteger rounds = new AtomicInteger();

    private volatile Consumer<ObjectNode> changeOnN3 = report -> {};
    private volatile boolean followersAreCut;
    private HttpServer server;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::respond);
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void explainPrintsStarvationButFailsOnlyForOtherFindings() {
        changeOnN3 = report -> addFinding(report, "CPU_STARVED");
        assertThat(run("explain").exits(0).out()).contains("g/n3: CPU_STARVED");

        changeOnN3 = report -> {
            addFinding(report, "CPU_STARVED");
            addFinding(report, "EFFECT_FAILING");
        };
        run("explain").exits(1);
    }

    @Test
    void okToStopAwaitsAScanWithoutBeingToldToWait() {
        changeOnN3 = report -> {
            if (rounds.get() == 1) {
                report.putArray("scanning").add("g");
            }
        };

        run("ok-to-stop n2").exits(0);
        assertThat(rounds).hasValueGreaterThan(1);
    }

    @Test
    void aVoterCountsOnceItHasAppliedWhatWasCommittedARoundEarlier() {
        changeOnN3 = report -> replica(report).put("commit", 10 + rounds.get()).put("applied", 9 + rounds.get());

        run("ok-to-stop n2").exits(0);
        assertThat(rounds).hasValueGreaterThan(1);
    }

    @Test
    void aVoterThatStaysOneEntryShortDoesNotCount() {
        changeOnN3 = report -> replica(report).put("applied", 9);

        assertThat(run("ok-to-stop n2").exits(1).out()).contains("n3 is stalled or not caught up");
    }

    @Test
    void okToStopHasTheNodesProbeTheirLinks() {
        followersAreCut = true;

        assertThat(run("ok-to-stop n1 --json").exits(1).json().findValuesAsText("reason"))
                .containsExactly("not_connected");
    }

    private static ObjectNode replica(ObjectNode report) {
        return (ObjectNode) report.at("/groups/0");
    }

    private static void addFinding(ObjectNode report, String kind) {
        replica(report).withArrayProperty("findings").addObject().put("kind", kind);
    }

    private CommandRun run(String command) {
        String base = "http://127.0.0.1:" + server.getAddress().getPort();
        String line = "%s --url %s/n1,%s/n2,%s/n3".formatted(command, base, base, base);
        return CommandRun.of((Object[]) line.split(" "));
    }

    /** One document serves as the statuses, the explanations and the view. The leader never lags. */
    private void respond(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        String node = path.substring(1, 3);
        ObjectNode report =
                Output.object().put("node", node).put("healthy", true).put("electionTimeoutMillis", 10);
        report.putArray("groups")
                .addObject()
                .put("group", "g")
                .put("groupId", "id")
                .put("node", node)
                .put("role", node.equals("n1") ? "leader" : "follower")
                .put("leader", "n1")
                .put("commit", 10)
                .put("applied", Long.MAX_VALUE)
                .putArray("members")
                .add("n1")
                .add("n2")
                .add("n3");
        if (followersAreCut && "probe=true".equals(exchange.getRequestURI().getQuery())) {
            report.putObject("reaches").putArray("g").add("n1");
        }
        if (node.equals("n3")) {
            if (path.endsWith("/groups")) {
                rounds.incrementAndGet();
            }
            changeOnN3.accept(report);
        }
        byte[] body = AdminResponses.complete(path.split("/", 4)[3], report.toString())
                .getBytes(UTF_8);
        try (exchange) {
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
    }
}

package io.murmuration.tool;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code status --discover} against scripted nodes, each below a path of one server. */
final class MemberDiscoveryTest {
    private static final String UNKNOWN = "{'error': 'None.', 'code': 'unknown_group'}";

    private final Map<String, String> routes = new ConcurrentHashMap<>();
    private final Set<String> gotToken = ConcurrentHashMap.newKeySet();
    private HttpServer server;
    private Path token;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        token = Files.writeString(directory.resolve("token"), "secret");
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::respond);
        server.start();
        List.of("n1", "n2", "n3").forEach(node -> run(node, node));
        routes.put("n1/nodes", "{'node': 'n1', 'others': [" + other("n2") + ", " + other("n3") + "]}");
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void sendsNoTokenToAnotherNodeAtAnAnnouncedUrl() {
        run("n3", "stranger");

        assertThat(status("n1").exits(1).out()).contains("n3 announces this URL, but another node answers");
        assertThat(gotToken).containsExactlyInAnyOrder("n1", "n2");
    }

    @Test
    void keepsEveryListedNodeAndReportsEachNodeOnce() {
        run("forwarded", "n2");
        routes.put("forwarded/nodes", "{'node': 'n2', 'others': []}");

        assertThat(status("forwarded,n3,n1").exits(0).json().findValuesAsText("url"))
                .containsExactly(url("forwarded"), url("n3"), url("n1"));
    }

    @Test
    void reportsTheNodesThatItFindsIfOthersCannotBeFound() {
        routes.put(
                "n1/nodes",
                "{'node': 'n1', 'why': 'No quorum.', 'others': [" + other("n2")
                        + ", {'node': 'n3', 'url': 'not a URL'}]}");

        CommandRun run = status("n1").exits(1);

        assertThat(run.json().findValuesAsText("url")).containsExactly(url("n1"), url("n2"), "n3", "others");
        assertThat(run.out()).contains("No quorum.", "it announces not a URL");
    }

    @Test
    void judgesAGroupByItsMembersOnly() {
        routes.put("n2/groups/g", "{'group': 'g', 'node': 'n2', 'healthy': true, 'members': ['n2']}");
        assertThat(status("n1", "--group", "g").exits(0).json().findValuesAsText("url"))
                .containsExactly(url("n2"));

        routes.put("n2/groups/g", "{'group': 'g', 'node': 'n2', 'healthy': true, 'members': ['n2', 'n3']}");
        status("n1", "--group", "g").exits(1);
        status("n1", "--group", "misspelled").exits(2);
    }

    private CommandRun status(String listed, String... more) {
        String urls = Stream.of(listed.split(",")).map(this::url).collect(Collectors.joining(","));
        List<Object> arguments = new ArrayList<>(List.of("status", "--discover", "--json", "--token-file", token));
        arguments.addAll(List.of("--url", urls));
        arguments.addAll(List.of(more));
        return CommandRun.of(arguments.toArray());
    }

    private void run(String place, String node) {
        routes.put(place + "/services", "{'node': '" + node + "'}");
        routes.put(place + "/groups", "{'node': '" + node + "', 'healthy': true, 'groups': []}");
    }

    private String other(String node) {
        return "{'node': '" + node + "', 'url': '" + url(node) + "'}";
    }

    private String url(String place) {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/" + place;
    }

    private void respond(HttpExchange exchange) throws IOException {
        String route = exchange.getRequestURI().getPath().substring(1).replace("/murmuration", "");
        if (exchange.getRequestHeaders().containsKey("Authorization")) {
            gotToken.add(route.substring(0, route.indexOf('/')));
        }
        String json = routes.getOrDefault(route, UNKNOWN).replace('\'', '"');
        byte[] body = (routes.containsKey(route) ? AdminResponses.complete(route.split("/", 2)[1], json) : json)
                .getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(routes.containsKey(route) ? 200 : 404, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }
}

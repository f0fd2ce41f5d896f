package io.murmuration.bootstrap.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeOptions;
import io.murmuration.bootstrap.tls.SslContexts;
import io.murmuration.bootstrap.tls.TestAuthority;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.net.SocketFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends each method to each documented route of a real node. One raw connection reveals a body after HEAD. */
final class HttpMethodsTest {
    private static final String ADMIN = "admin-0123456789abcdef";
    private static final String READER = "reader-0123456789abcdef";
    private static final String NOBODY = "";

    private final List<Integer> ports = FreePorts.take(2);
    private SocketFactory sockets = SocketFactory.getDefault();
    private OutputStream requests;
    private BufferedReader responses;

    @TempDir
    private Path folder;

    /** {@code head} has the status line and the headers, without those that vary or describe the body's length. */
    private record Response(List<String> head, String body) {
        int status() {
            return Integer.parseInt(head.get(0).split(" ", -1)[1]);
        }

        JsonNode json() throws IOException {
            assertThat(head).contains("Content-Type: application/json");
            return new ObjectMapper().readTree(body);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void headIsAGetWithoutABodyAndEveryErrorIsJson(boolean tls) throws IOException {
        try (MurmurationNode node = start(tls);
                Socket socket = sockets.createSocket("127.0.0.1", ports.get(1))) {
            socket.setSoTimeout(30_000);
            requests = socket.getOutputStream();
            responses = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1));
            Replica<Long> replica = node.start(ConsoleNodes.counter("sums", () -> {}));
            replica.ask(new ConsoleNodes.Add(1), Duration.ofSeconds(30))
                    .toCompletableFuture()
                    .join();

            checkReads(tls);
            checkWrites();
            checkUnknownPaths();
            checkThatHeadKeepsABackup();
        }
    }

    private void checkReads(boolean tls) throws IOException {
        List<String> reads = documented("GET");
        assertThat(reads).contains("/murmuration/groups/sums/effects", "/murmuration/console/");
        reads.addAll(List.of("/murmuration/console", "/murmuration/operations/1"));
        for (String path : reads) {
            assertRefusesAllBut("GET, HEAD", "POST", path);
            assertRefusesAllBut("GET, HEAD", "DELETE", path);
        }
        reads.addAll(List.of("/metrics", "/ready", "/alive"));
        for (String path : reads) {
            for (String token : tls ? List.of(NOBODY, READER, ADMIN) : List.of(NOBODY, ADMIN)) {
                assertThat(headLikeGet(path, token)).as(path).isNotEqualTo(405);
            }
        }
        assertThat(headLikeGet("/ready", NOBODY)).isEqualTo(200);
        assertThat(headLikeGet("/metrics", NOBODY)).isEqualTo(tls ? 401 : 200);
        assertThat(headLikeGet("/murmuration/groups", NOBODY)).isEqualTo(tls ? 401 : 200);
        assertThat(headLikeGet("/murmuration/operations/1", READER)).isEqualTo(403);
    }

    private void checkWrites() throws IOException {
        List<String> writes = documented("POST");
        assertThat(writes).contains("/murmuration/groups/sums/members/set", "/murmuration/groups/sums/effects/retry");
        for (String path : writes) {
            assertThat(headLikeGet(path, ADMIN)).as(path).isEqualTo(405);
            assertRefusesAllBut("POST", "GET", path);
            assertRefusesAllBut("POST", "PUT", path);
        }
    }

    private void checkUnknownPaths() throws IOException {
        for (String path : List.of(
                "",
                "/",
                "/nope",
                "/nope/a/b",
                "/explain/a",
                "/operations",
                "//groups",
                "/drain//a",
                "/groups/sums/a")) {
            for (String method : List.of("GET", "POST", "DELETE")) {
                Response response = send(method, "/murmuration" + path, ADMIN);
                assertThat(response.status()).as(method + " " + path).isEqualTo(404);
                assertThat(response.json().path("code").asText()).isEqualTo("unknown_route");
                assertThat(response.json().path("error").asText()).contains("/murmuration" + path);
            }
            assertThat(headLikeGet("/murmuration" + path, ADMIN)).isEqualTo(404);
        }
        // The application may serve these.
        for (String path : List.of("/murmurations", "/nope")) {
            assertThat(headLikeGet(path, ADMIN)).isEqualTo(404);
            assertThat(send("GET", path, ADMIN).body()).doesNotContain("unknown_route");
        }
    }

    private void checkThatHeadKeepsABackup() throws IOException {
        JsonNode backup = send("POST", "/murmuration/groups/sums/backup", ADMIN).json();
        String download = "/murmuration/backups/" + backup.path("backup").asText();

        assertThat(headLikeGet(download, ADMIN)).isEqualTo(405);

        assertThat(send("POST", download, ADMIN).body())
                .hasSize(backup.path("bytes").asInt());
    }

    private int headLikeGet(String path, String token) throws IOException {
        Response head = send("HEAD", path, token);
        assertThat(head)
                .as(path)
                .isEqualTo(new Response(send("GET", path, token).head(), ""));
        return head.status();
    }

    private void assertRefusesAllBut(String allowed, String method, String path) throws IOException {
        Response response = send(method, path, ADMIN);
        assertThat(response.status()).as(method + " " + path).isEqualTo(405);
        assertThat(response.head()).contains("Allow: " + allowed);
        assertThat(response.json().path("code").asText()).isEqualTo("bad_request");
    }

    /** The paths in the manual's table for a method. There, {@code .../b} is a sibling of the path before it. */
    private static List<String> documented(String method) throws IOException {
        String page = Files.readString(Path.of("../docs/operations/admin-api.md"));
        String table = page.substring(page.indexOf("| " + method + " |")).split("\n\n", 2)[0];
        List<String> paths = new ArrayList<>();
        for (String row : table.lines().toList()) {
            String cell = row.split("\\|", -1)[1];
            Pattern.compile("`(\\.\\.\\.)?(/[^`]*)`").matcher(cell).results().forEach(match -> {
                String path = match.group(2).replaceAll("\\{\\w+}", "sums");
                String replaced = path.replaceAll("/[^/]+", "/[^/]+") + "$";
                paths.add(
                        match.group(1) == null
                                ? "/murmuration" + path
                                : paths.get(paths.size() - 1).replaceFirst(replaced, path));
            });
        }
        return paths;
    }

    private Response send(String method, String path, String token) throws IOException {
        String request = method + " " + path + " HTTP/1.1\r\nHost: 127.0.0.1\r\n"
                + (method.equals("POST") ? "Content-Type: application/json\r\nContent-Length: 0\r\n" : "")
                + (token.equals(NOBODY) ? "" : "Authorization: Bearer " + token + "\r\n") + "\r\n";
        requests.write(request.getBytes(StandardCharsets.US_ASCII));
        List<String> head = new ArrayList<>();
        char[] body = {};
        for (String line = responses.readLine(); !line.isEmpty(); line = responses.readLine()) {
            if (line.startsWith("Content-Length: ") && !method.equals("HEAD")) {
                body = new char[Integer.parseInt(line.split(" ", -1)[1])];
            } else if (!line.matches("(Date|Content-Length): .*")) {
                head.add(line);
            }
        }
        assertThat(head.get(0)).as("the line after the previous response").startsWith("HTTP/1.1 ");
        for (int at = 0; at < body.length; at++) {
            body[at] = (char) responses.read();
        }
        return new Response(head, new String(body));
    }

    private MurmurationNode start(boolean tls) throws IOException {
        Path tokens = Files.writeString(folder.resolve("tokens"), "a admin " + ADMIN + "\nr read-only " + READER);
        NodeOptions options = new NodeOptions("n1", "n1", folder.resolve("data"))
                .addresses(ports.subList(0, 1))
                .with("--tokens-file", tokens.toString(), "-Dpekko.management.http.port=" + ports.get(1));
        if (tls) {
            TestAuthority.Identity own = new TestAuthority("ca").issue(folder, "n1");
            options.with(own.options());
            sockets = SslContexts.fromPem(own.ca()).getSocketFactory();
        }
        return options.start();
    }
}

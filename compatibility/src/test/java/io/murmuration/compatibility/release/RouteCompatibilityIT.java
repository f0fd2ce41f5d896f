package io.murmuration.compatibility.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.testkit.jvm.FreePorts;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Running nodes answer the requests in each release's {@code routes.txt} as that release did. */
@Tag("parallel")
final class RouteCompatibilityIT {
    private static final String BANK = "io.murmuration.examples.bank.cli.BankMain";
    private static final String INVENTORY = "io.murmuration.examples.inventory.Main";
    private static final String LEDGER = "io.murmuration.examples.ledger.Main";

    /** Each name in braces stands for a free port. */
    private static final String BANK_UP = BANK + " up --nodes 1 --dir bank --http-port {bank}"
            + " --management-port {management} --remoting-port {remoting}";

    private static final List<String> PROGRAMS_OF_0_2_0 = List.of(
            BANK_UP + " --page-port {page}",
            BANK + " node --id n1 --shards 2 --dir sharded --http-port {sharded-bank} --management-port {unused}"
                    + " --member n1=127.0.0.1:{n1} --member n2=127.0.0.1:{n2} --member n3=127.0.0.1:{n3}",
            INVENTORY + " warehouse {warehouse}",
            INVENTORY + " node -Dinventory.webhook=http://127.0.0.1:{warehouse}"
                    + nodeOptions("inventory", "inventory"),
            "com.example.inventory.Main" + nodeOptions("starter", "inventory"));

    private static final List<String> PROGRAMS_OF_0_3_0 = Stream.concat(
                    PROGRAMS_OF_0_2_0.stream(),
                    Stream.of(
                            "io.murmuration.examples.locks.Main" + nodeOptions("locks", "murmuration"),
                            "io.murmuration.examples.wallets.Main node" + nodeOptions("wallets", "murmuration")))
            .toList();

    private static final List<String> PROGRAMS_OF_0_4_0 = Stream.concat(
                    PROGRAMS_OF_0_3_0.stream(),
                    Stream.of("io.murmuration.examples.shop.Main node" + nodeOptions("shop", "murmuration")))
            .toList();

    private static final List<String> PROGRAMS = Stream.concat(
                    PROGRAMS_OF_0_4_0.stream(),
                    Stream.of(
                            LEDGER + " issuer --port {issuer}",
                            LEDGER + " node -Dledger.issuer=http://127.0.0.1:{issuer} -Dledger.audience=ledger"
                                    + " -Dledger.keys=http://127.0.0.1:{issuer}/keys"
                                    + nodeOptions("ledger", "murmuration")))
            .toList();

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Map<String, Integer> ports = new LinkedHashMap<>();

    @TempDir
    Path directory;

    @Test
    @Tag("extended")
    void servesTheRoutesOfEveryRelease() throws Exception {
        Expectations routes = Expectations.of("routes.txt");
        assertThat(routes.required()).contains("management GET /metrics 200", "bank GET /total 200");

        try (ServerProcess servers = start(CurrentBuild.classPath(), PROGRAMS)) {
            servers.awaitListening(List.of(ports.get("warehouse")));
            assertServes(servers, routes);
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void recordsWhatTheReleaseServes(Release release) throws Exception {
        // "bank up" leaves the jar that holds the testkit off its nodes' class path.
        Path copy = Files.copy(release.jar(), directory.resolve("copy.jar"));
        String classPath = release.classPath() + File.pathSeparator + copy;
        List<String> programs = switch (release) {
            case V0_1_0 -> List.of(BANK_UP);
            case V0_2_0 -> PROGRAMS_OF_0_2_0;
            case V0_3_0 -> PROGRAMS_OF_0_3_0;
            case V0_4_0 -> PROGRAMS_OF_0_4_0;
            default -> PROGRAMS;
        };

        try (ServerProcess servers = start(classPath, programs)) {
            assertServes(servers, Expectations.uncorrected(release.recorded("routes.txt")));
        }
    }

    private void assertServes(ServerProcess servers, Expectations expected) throws Exception {
        List<Route> routes = expected.required().stream().map(Route::parse).toList();
        servers.awaitListening(routes.stream()
                .map(route -> ports.get(route.server()))
                .distinct()
                .toList());

        expected.check(lines -> missing(lines.stream().map(Route::parse).toList()));
        assertThat(routes)
                .as("routes whose recorded response does not tell them from an unknown path")
                .noneMatch(route -> missing(List.of(route.withUnknownPath())).isEmpty());
    }

    private List<String> missing(List<Route> routes) {
        List<String> missing = new ArrayList<>();
        for (Route route : routes) {
            // A node that is starting answers with a server error.
            Response response = await(route.toString())
                    .pollDelay(Duration.ZERO)
                    .atMost(ServerProcess.TIMEOUT)
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> send(route), answer -> answer.status() < 500);
            if (response.status() != route.status() || !response.body().contains(route.text())) {
                missing.add(route + " was answered with " + response);
            }
        }
        return missing;
    }

    private Response send(Route route) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + ports.get(route.server()) + route.target()))
                .header("Authorization", "Bearer " + tokenFor(route.server()))
                .header("Content-Type", "application/json")
                .method(
                        route.method(),
                        HttpRequest.BodyPublishers.ofString(route.method().equals("POST") ? "{\"unknown\": 1}" : ""))
                .build();
        HttpResponse<InputStream> response = http.send(request, HttpResponse.BodyHandlers.ofInputStream());
        try (InputStream body = response.body()) {
            // A retry turns 201 into 200, and the body of an event stream never ends.
            return response.statusCode() < 300
                    ? new Response(200, "")
                    : new Response(response.statusCode(), new String(body.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    /** The ledger accepts only the tokens of its issuer. */
    private String tokenFor(String server) throws IOException, InterruptedException {
        if (!server.equals("ledger")) {
            return ServerProcess.ADMIN_TOKEN;
        }
        HttpRequest request = Requests.get(URI.create("http://127.0.0.1:" + ports.get("issuer")), "/token/acme/ann")
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }

    private ServerProcess start(String classPath, List<String> programs) throws IOException {
        List<String> arguments = programs.stream()
                .map(program -> Pattern.compile("\\{([\\w-]+)}")
                        .matcher(program)
                        .replaceAll(name -> ports.computeIfAbsent(
                                        name.group(1), key -> FreePorts.take(1).get(0))
                                .toString()))
                .toList();
        return new ServerProcess(classPath, directory, MainMethods.class, arguments);
    }

    private static String nodeOptions(String name, String prefix) {
        return (" --node n1 --members n1 --addresses n1=127.0.0.1:{NAME-remoting} --data-dir NAME"
                        + " -Dmurmuration.bootstrap.management=off"
                        + " -DPREFIX.http.host=127.0.0.1 -DPREFIX.http.port={NAME}")
                .replace("PREFIX", prefix)
                .replace("NAME", name);
    }

    private record Response(int status, String body) {}

    /** A request, the status of its response, and a text that the body of an error contains. */
    private record Route(String server, String method, String target, int status, String text) {
        static Route parse(String line) {
            String[] words = line.split(" ", 5);
            return new Route(
                    words[0], words[1], words[2], Integer.parseInt(words[3]), words.length > 4 ? words[4] : "");
        }

        Route withUnknownPath() {
            return new Route(server, method, target.replaceFirst("/?(\\?|$)", "/no/such/path$1"), status, text);
        }

        @Override
        public String toString() {
            return "%s %s %s %d %s"
                    .formatted(server, method, target, status, text)
                    .strip();
        }
    }
}

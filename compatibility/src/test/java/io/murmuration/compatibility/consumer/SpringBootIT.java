package io.murmuration.compatibility.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Builds the project of the Spring Boot guide with each supported version, and runs three of its executable jars. */
@Tag("slow")
final class SpringBootIT {
    private static final Path GUIDE = Path.of("../docs/guide/spring-boot.md");
    private static final Path SAMPLE = Path.of("../spring-boot-starter/src/test/java/io/murmuration/spring/sample");
    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();
    private static final String JAR = "target/consumer-1.jar";
    private static final String TOKEN = "an-admin-token";
    private static final Duration WAIT = Duration.ofMinutes(1);

    private final List<Integer> ports = FreePorts.take(12);
    private final Map<Integer, Child> nodes = new TreeMap<>();
    private Project project;

    /** That project also has the generated API, whose Jackson 2 must work beside Jackson 3. */
    private boolean boot4;

    @AfterEach
    void close() throws IOException {
        nodes.values().forEach(Child::close);
        project.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"spring-boot.version", "spring-boot-4.version"})
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void runsTheGuide(String versionProperty, @TempDir Path temporary) throws Exception {
        project = new Project(temporary);
        build(Project.property(versionProperty));
        try (Child mistyped = start(1, false, "--murmuration.ask-timout=5s")) {
            assertThat(mistyped.awaitExit(1))
                    .contains("APPLICATION FAILED TO START", "Did you mean murmuration.ask-timeout?");
        }
        for (int n = 1; n <= 3; n++) {
            nodes.put(n, start(n, n == 1));
        }
        awaitReady();
        assertThat(Http.post(web(2), "/add/5", "first")).isEqualTo("200 5");
        assertObservable(2);
        if (boot4) {
            assertTheGeneratedApiContinuesATrace(2);
        }

        assertThat(Http.post(web(2), "/add/-1", "negative"))
                .startsWith("409 ")
                .contains("problem:rejected", "The amount is negative");

        assertTheToolTakesTheJar(2);

        int killed = leader();
        nodes.remove(killed).close();
        int survivor = killed % 3 + 1;
        assertThat(Http.post(web(survivor), "/add/2", "second")).isEqualTo("200 7");
        assertThat(Http.post(web(survivor), "/add/5", "first")).isEqualTo("200 5");
        nodes.put(killed, start(killed, false));
        awaitReady();
        assertThat(Http.get(web(killed), "/value")).isEqualTo("200 7");

        assertDrainsAndThenTransfersLeadership(leader());

        nodes.remove(leader()).close();
        int last = nodes.keySet().iterator().next();
        await().atMost(WAIT).until(() -> probe(last, "readiness").startsWith("503 "));
        assertThat(probe(last, "liveness")).startsWith("200 ");
        assertThat(health(last).get("status").asText()).isEqualTo("OUT_OF_SERVICE");
    }

    private void build(String version) throws Exception {
        boot4 = version.startsWith("4.");
        project.writePom(
                block("xml", 1)
                        + (boot4 ? Project.murmuration("http") : "")
                        + Project.dependency(
                                "org.springframework.ai",
                                "spring-ai-model",
                                Project.version(Project.property(boot4 ? "spring-ai-2.version" : "spring-ai.version")))
                        + Project.dependency("io.micrometer", "micrometer-tracing-bridge-otel", "")
                        + (boot4
                                ? Project.dependency(
                                        "org.springframework.boot", "spring-boot-micrometer-tracing-opentelemetry", "")
                                : ""),
                Project.springBoot(version) + block("xml", 0));
        project.copy(SAMPLE.resolve("Counter.java"), "src/main/java/Counter.java");
        project.copy(SAMPLE.resolve("CounterApplication.java"), "src/main/java/CounterApplication.java");
        if (boot4) {
            project.copy(SAMPLE.resolve("CounterApi.java"), "src/main/java/CounterApi.java");
        }
        project.copy(SAMPLE.resolve("CounterTest.java"), "src/test/java/CounterTest.java");
        project.copy(Path.of("src/test/spring-boot"), "src");
        String yaml = block("yaml", 0);
        for (int n = 1; n <= 3; n++) {
            yaml = yaml.replace(":2552" + n + "\n", ":" + ports.get(n + 2) + "\n");
        }
        Files.createDirectories(project.resolve("src/main/resources"));
        Files.writeString(project.resolve("src/main/resources/application.yml"), yaml);

        assertThat(project.maven("package")).contains("Tests run: 4, Failures: 0, Errors: 0, Skipped: 0");

        assertMetadataIsPackaged();
        try (ZipFile jar = new ZipFile(project.resolve(JAR).toFile())) {
            List<String> libraries = jar.stream()
                    .map(entry -> entry.getName().replace("BOOT-INF/lib/", ""))
                    .toList();
            assertThat(libraries)
                    .filteredOn(name -> name.matches("spring-boot-(?!jarmode).*"))
                    .isNotEmpty()
                    .allMatch(name -> name.endsWith("-" + version + ".jar"));
            assertThat(libraries.stream().anyMatch(name -> name.startsWith("jackson-databind-3.")))
                    .isEqualTo(boot4);
            assertThat(libraries).contains("jackson-databind-" + Project.property("jackson.version") + ".jar");
            Project.assertOnlyTheMaintainedLz4(libraries);
        }
    }

    private void assertMetadataIsPackaged() throws IOException {
        try (FileSystem jar = FileSystems.newFileSystem(project.resolve(JAR));
                FileSystem starter = FileSystems.newFileSystem(
                        jar.getPath("BOOT-INF/lib/murmuration-spring-boot-starter-" + Project.VERSION + ".jar"))) {
            assertThat(Files.readString(starter.getPath("META-INF/spring-configuration-metadata.json")))
                    .contains("murmuration.election-timeout");
        }
    }

    private static String block(String language, int index) throws IOException {
        List<String> blocks = Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(GUIDE))
                .results()
                .map(block -> block.group(1))
                .toList();
        assertThat(blocks).as("the blocks of %s in the guide", language).hasSizeGreaterThan(index);
        return blocks.get(index);
    }

    private void assertTheToolTakesTheJar(int n) throws Exception {
        ProcessBuilder export = project.command(List.of(
                JAVA,
                "-jar",
                Project.TOOL.toString(),
                "export",
                "--out=counter.jsonl",
                "--url=http://127.0.0.1:" + ports.get(n + 5),
                "--class-path=" + JAR,
                "--definition=io.murmuration.spring.sample.CounterApplication.counter"));
        export.environment().put("MURMURATION_ADMIN_TOKEN", TOKEN);
        try (Child tool = new Child(export)) {
            tool.awaitExit(0);
        }
        assertThat(project.resolve("counter.jsonl")).content().contains("{\"value\":5}");
    }

    private void assertObservable(int n) throws Exception {
        assertThat(Http.get(web(n), "/actuator/prometheus"))
                .contains("murmuration_asks_total{node=\"n" + n + "\",outcome=\"ok\"} 1.0", "murmuration_call_seconds");
        assertThat(Http.get(ports.get(n + 5), "/metrics")).startsWith("200 ").contains("murmuration_role{");
        assertThat(Http.get(web(n), "/actuator/health")).startsWith("200 ").doesNotContain(TOKEN);

        nodes.get(n).awaitOutput("span http post /add/{amount} ");
        Matcher request = Pattern.compile("span http post /add/\\S+ (\\w+)")
                .matcher(nodes.get(n).output());
        assertThat(request.find()).isTrue();
        assertThat(nodes.get(n).output()).containsPattern("span ask counter add \\w+ of " + request.group(1));
    }

    private void assertTheGeneratedApiContinuesATrace(int n) throws Exception {
        HttpRequest traced = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(n + 8) + "/add"))
                .header("traceparent", "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01")
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{\"amount\": \"0\"}"))
                .build();
        assertThat(HttpClient.newHttpClient()
                        .send(traced, HttpResponse.BodyHandlers.ofString())
                        .body())
                .isEqualTo("\"5\"");
        assertThat(nodes.get(n).output())
                .containsPattern(
                        "(?s)span ask counter add \\w+ of (\\w+)\\R.*span http post /add \\1 of 00f067aa0ba902b7");
        assertThat(Http.get(ports.get(n + 8), "/openapi.json"))
                .startsWith("200 ")
                .contains("\"amount\"");
    }

    private void assertDrainsAndThenTransfersLeadership(int leader) throws Exception {
        // Longer than a node that owns the shutdown lets its process live.
        CompletableFuture<String> inFlight = Http.send("POST", web(leader), "/add-after/11");
        try (Child stopping = nodes.remove(leader)) {
            stopping.awaitOutput("Adding in 11 s");
            stopping.terminate();

            assertThat(inFlight.join()).isEqualTo("200 8");
            assertThat(stopping.awaitExit(143))
                    .containsSubsequence("Graceful shutdown complete", "Running CoordinatedShutdown")
                    .doesNotContain(" ERROR ", "did not shut down gracefully");
        }
        assertThat(nodes.get(leader()).output()).contains("n" + leader + " transfers leadership");
    }

    private void awaitReady() throws IOException {
        for (int n : nodes.keySet()) {
            nodes.get(n).awaitOutput("Started CounterApplication");
        }
        await().atMost(WAIT)
                .until(() -> nodes.keySet().stream()
                        .allMatch(n -> probe(n, "readiness").startsWith("200 ")));
    }

    private int leader() {
        return await().atMost(WAIT)
                .until(
                        () -> {
                            for (int n : nodes.keySet()) {
                                if (health(n)
                                        .at("/details/groups/counter/role")
                                        .asText()
                                        .equals("leader")) {
                                    return n;
                                }
                            }
                            return 0;
                        },
                        n -> n > 0);
    }

    private String probe(int n, String group) {
        return Http.get(web(n), "/actuator/health/" + group);
    }

    private JsonNode health(int n) throws IOException {
        return new ObjectMapper()
                .readTree(Http.get(web(n), "/actuator/health").substring(4))
                .at("/components/murmuration");
    }

    private int web(int n) {
        return ports.get(n - 1);
    }

    private Child start(int n, boolean bootstrap, String... more) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                JAVA,
                "-Xmx256m",
                "-jar",
                JAR,
                "--murmuration.node=n" + n,
                "--server.port=" + web(n),
                "--pekko.management.http.port=" + ports.get(n + 5),
                "--management.tracing.sampling.probability=1"));
        command.addAll(List.of(more));
        if (boot4) {
            command.add("--murmuration.http.port=" + ports.get(n + 8));
        }
        ProcessBuilder process = project.command(command);
        process.environment()
                .putAll(Map.of(
                        "MURMURATION_BOOTSTRAP",
                        String.valueOf(bootstrap),
                        "MURMURATION_ADMIN_TOKEN",
                        TOKEN,
                        // Three new JVMs may share two cores.
                        "MURMURATION_ELECTION_TIMEOUT",
                        "1s",
                        "MURMURATION_ASKTIMEOUT",
                        "PT25S"));
        return new Child(process);
    }
}

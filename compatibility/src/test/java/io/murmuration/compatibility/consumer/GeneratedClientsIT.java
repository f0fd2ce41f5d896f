package io.murmuration.compatibility.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Unedited clients, generated from a running service's document, use every kind of operation and type through nginx,
 * and keep paying while the leader is killed.
 */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Tag("slow")
@Tag("parallel")
final class GeneratedClientsIT {
    private static final Duration WAIT = Duration.ofMinutes(5);
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Those of the nodes' APIs, of their remoting, and of nginx. */
    private final List<Integer> ports = FreePorts.take(7);

    private final String url = "http://127.0.0.1:" + ports.get(6);
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** The nodes come first. */
    private final List<Child> processes = new ArrayList<>();

    private final Project project;

    GeneratedClientsIT(@TempDir Path temporary) throws IOException {
        project = new Project(temporary);
    }

    @AfterEach
    void stop() throws IOException {
        processes.forEach(Child::close);
        project.close();
    }

    @Test
    void python() throws Exception {
        String sample = Files.readString(Path.of("src/test/clients/caller.py")).split("# sample retry \\w+\n", -1)[1];
        assertThat(Path.of("../docs/guide/http-clients.md")).content().contains(sample);
        String python = Objects.requireNonNullElse(System.getenv("PYTHON"), "python3");
        require(python, "-c", "import dateutil, urllib3; from pydantic import validate_call");
        generate("python", "generated");
        ProcessBuilder caller = project.command(List.of(python, "caller.py"));
        caller.environment().put("PYTHONPATH", "generated");
        paysOnce(new Child(caller));
    }

    /** Without modules, so that the client's one dependency can come from Debian's package. */
    @Test
    void go() throws Exception {
        require("env", "GO111MODULE=off", "go", "list", "gopkg.in/validator.v2");
        generate("go", "go/src/generated");
        ProcessBuilder caller = project.command(List.of("go", "run", "caller.go"));
        caller.environment().putAll(Map.of("GO111MODULE", "off", "CGO_ENABLED", "0"));
        caller.environment()
                .merge("GOPATH", project.resolve("go").toString(), (given, own) -> own + File.pathSeparator + given);
        paysOnce(new Child(caller));
    }

    @Test
    void java() throws Exception {
        generate("java", "generated");
        Files.copy(
                project.resolve("generated/pom.xml"), project.resolve("pom.xml"), StandardCopyOption.REPLACE_EXISTING);
        String classPath = project.classPathWith("classes");
        project.javac(classPath, "-sourcepath", "generated/src/main/java", "Caller.java");
        paysOnce(project.java("-cp", classPath, "caller.Caller"));
    }

    /** Skips the test if a command fails, except in CI. */
    private static void require(String... command) throws InterruptedException {
        boolean works;
        try {
            works = new ProcessBuilder(command).start().waitFor() == 0;
        } catch (IOException missing) {
            works = false;
        }
        assumeTrue(works || "true".equals(System.getenv("CI")), "This must work: " + List.of(command));
    }

    private void generate(String language, String directory) throws Exception {
        require("nginx", "-v");
        project.copy(Path.of("src/test/clients"), ".");
        // The generator's jar includes its dependencies.
        project.writePom(
                Project.httpService()
                        + Project.library("org.openapitools", "openapi-generator-cli", "openapi-generator")
                                .replace(
                                        "</version>",
                                        "</version><exclusions><exclusion><groupId>*</groupId>"
                                                + "<artifactId>*</artifactId></exclusion></exclusions>"),
                "");
        Map<Boolean, String> jars = Stream.of(project.classPathWith("classes").split(File.pathSeparator, -1))
                .collect(Collectors.partitioningBy(
                        jar -> jar.contains("openapi-generator"), Collectors.joining(File.pathSeparator)));
        startNodes(jars.get(false));
        startNginx();
        try (Child generator = project.java(
                "-jar", jars.get(true), "generate", "-i", url + "/openapi.json", "-g", language, "-o", directory)) {
            generator.awaitExit(0);
        }
    }

    private void startNodes(String classPath) throws Exception {
        project.javac(classPath, "Payments.java");
        String addresses = IntStream.range(0, 3)
                .mapToObj(n -> "n" + n + "=127.0.0.1:" + ports.get(3 + n))
                .collect(Collectors.joining(","));
        for (int n = 0; n < 3; n++) {
            processes.add(project.java(
                    "-cp",
                    classPath,
                    "payments.Payments",
                    "--node",
                    "n" + n,
                    "--members",
                    "n0,n1,n2",
                    "--addresses",
                    addresses,
                    "--data-dir",
                    "n" + n,
                    "-Dmurmuration.election-timeout=1s", // Four new JVMs may share two cores.
                    "-Dmurmuration.bootstrap.management=off",
                    "-Dmurmuration.http.origins.0=http://payments",
                    "-Dmurmuration.http.port=" + ports.get(n)));
        }
        for (Child node : processes) {
            node.awaitOutput("The service is ready.");
        }
    }

    /** Only its files and addresses differ from the defaults. */
    private void startNginx() throws IOException {
        Path settings = Files.writeString(
                project.resolve("nginx.conf"), """
        daemon off; master_process off; pid nginx.pid; error_log stderr;
        events {}
        http {
          access_log off;
          client_body_temp_path t1; proxy_temp_path t2; fastcgi_temp_path t3;
          uwsgi_temp_path t4; scgi_temp_path t5;
          upstream payments { server 127.0.0.1:%d; server 127.0.0.1:%d; server 127.0.0.1:%d; }
          server { listen 127.0.0.1:%d; location / { proxy_pass http://payments; } }
        }
        """.formatted(ports.get(0), ports.get(1), ports.get(2), ports.get(6)));
        processes.add(new Child(
                project.command(List.of("nginx", "-p", project.resolve("") + "/", "-c", settings.toString()))));
        await().atMost(WAIT).ignoreExceptions().until(() -> paid().isEmpty());
    }

    private void paysOnce(Child caller) throws Exception {
        processes.add(caller);
        awaitPayments(caller, 20);
        int leader = await().atMost(WAIT)
                .until(
                        () -> ports.subList(0, 3).stream()
                                .map(port -> Http.get(port, "/leads"))
                                .toList()
                                .indexOf("200 true"),
                        n -> n >= 0);
        processes.get(leader).close();
        awaitPayments(caller, awaitPayments(caller, 0) + 20);
        Files.createFile(project.resolve("stop"));

        String output = caller.awaitExit(0).strip();
        int count = Integer.parseInt(output.substring(output.lastIndexOf("paid ") + "paid ".length()));
        assertThat(paid())
                .isEqualTo(IntStream.rangeClosed(1, count)
                        .mapToObj(String::valueOf)
                        .toList());
        JsonNode stored = post("/stored", "{}");
        assertThat(stored).isEqualTo(post("/store", Files.readString(project.resolve("everything.json"))));
    }

    private int awaitPayments(Child caller, int count) throws IOException {
        int found = await().atMost(WAIT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> paid().size(), size -> size >= count || !caller.isAlive());
        assertThat(caller.isAlive()).as(caller.output()).isTrue();
        return found;
    }

    private List<String> paid() throws Exception {
        return post("/receipts", "{\"payer\":\"load\",\"least\":0,\"without\":[]}")
                .findValuesAsText("amount");
    }

    private JsonNode post(String path, String json) throws Exception {
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(URI.create(url + path))
                        .headers("Authorization", "Bearer test", "Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(json))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new IOException(response.body());
        }
        return JSON.readTree(response.body());
    }
}

package io.murmuration.compatibility.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A copy of the starter builds against the deployed artifacts and grows to three nodes, as its README describes. */
@Tag("slow")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("parallel")
final class StarterIT {
    private static final String REPOSITORY = "-Dmurmuration.repository=" + Project.STAGING.toUri();
    private static final Duration LONG = Duration.ofMinutes(2);
    private static final int TERMINATED = 143;

    private final int port = freeBasePort();
    private Project project;

    @BeforeEach
    void copyTheStarter(@TempDir Path temporary) throws IOException {
        project = new Project(temporary);
        for (String path : List.of("pom.xml", "run-cluster", "src")) {
            project.copy(Project.STARTER.resolve(path), path);
        }
    }

    @AfterEach
    void closeProject() throws IOException {
        project.close();
    }

    @Test
    void keepsItsDataThroughAChangedFoldMoreNodesAKillAndALostDisk() throws Exception {
        assertThat(project.maven("package", REPOSITORY)).contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0");
        try (Child cluster = runCluster(1)) {
            assertThat(optionsOf(1)).contains("--bootstrap");
            assertThat(Http.post(port + 1, "/items/bolt/restock/10")).isEqualTo("200 10");
            assertThat(Http.post(port + 1, "/items/bolt/reserve/3", "order-17")).isEqualTo("200 7");
            assertThat(Http.post(port + 1, "/items/washer/restock/1")).isEqualTo("200 1");
            assertThat(Http.post(port + 1, "/items/washer/reserve/1")).isEqualTo("200 0");
            assertThat(Http.get(port + 1, "/items/" + "x".repeat(1500))).isEqualTo("200 0");
            assertThat(project.resolve("target/native/n1")).isDirectoryContaining("glob:**rocksdb*");
            stop(cluster);
        }

        Files.move(project.resolve("data/n1"), project.resolve("n1"));
        assertThat(refusal(3)).contains("no node has its data");
        Files.move(project.resolve("n1"), project.resolve("data/n1"));

        // The new fold would have rejected the reservation of the last washer.
        Path folds = project.resolve("src/main/java/com/example/inventory/Inventory.java");
        Files.writeString(folds, Files.readString(folds).replace("quantity() > stock", "quantity() >= stock"));
        try (Child cluster = runCluster(3, REPOSITORY)) {
            assertThat(Http.post(port + 1, "/items/bolt/reserve/7")).startsWith("409 ");
            assertThat(Http.get(port + 2, "/items/washer")).isEqualTo("200 0");
            await().atMost(LONG)
                    .pollInterval(Duration.ofMillis(500))
                    .until(
                            () -> Http.get(port + 21, "/murmuration/services/inventory"),
                            it -> it.contains("\"balanced\":true") && it.contains("\"n3\""));
            assertThat(Http.get(port + 3, "/items/bolt")).isEqualTo("200 7");
            survivesAKill(cluster, 1);
        }

        Files.move(project.resolve("data/n1"), project.resolve("lost"));
        assertThat(refusal(1)).contains("n1 alone is no majority");
        try (Child cluster = runCluster(3)) {
            assertThat(optionsOf(1)).contains("--node").doesNotContain("--bootstrap");
            for (int n = 1; n <= 3; n++) {
                assertThat(Http.get(port + n, "/items/bolt")).isEqualTo("200 5");
            }
            assertThat(Http.get(port + 1, "/stock-of?item=nut")).isEqualTo("200 \"4\"");
            assertThat(Http.get(port + 1, "/items/unknown")).isEqualTo("200 0");
            assertThat(Http.post(port + 1, "/items/bolt/reserve/6")).contains("409 ", "Only 5 of bolt in stock.");
            assertThat(Http.post(port + 3, "/items/bolt/reserve/3", "order-17")).isEqualTo("200 7");
            assertThat(Http.post(port + 3, "/items/bolt/reserve/4", "order-17")).startsWith("422 ");
            assertThat(Http.post(port + 3, "/items/bolt/reserve/4", "k".repeat(257)))
                    .startsWith("400 ");
            assertThat(Http.post(port + 1, "/items/bolt/restock/0")).startsWith("400 ");
            assertThat(Http.post(port + 1, "/items/bolt/restock/5/")).startsWith("404 Use GET /leader");
            stop(cluster);
        }
    }

    /** Up to 0.5.0, the starter kept a plain state in a group with the name that its service has now. */
    @Test
    void servesNoEmptyInventoryOnTheDataOfTheEarlierStarter() throws Exception {
        project.maven("package", "-DskipTests", REPOSITORY);
        Files.writeString(project.resolve("Plain.java"), """
                import io.murmuration.Group;
                import io.murmuration.bootstrap.MurmurationNode;
                import io.murmuration.machine.*;

                public record Plain(long bolts) {
                    public record Restock(long bolts) implements Command<Long> {}

                    public static void main(String[] options) {
                        var machine = StateMachine.startingFrom(new Plain(0))
                                .on(Restock.class, (plain, add, meta) -> Applied.of(new Plain(add.bolts()), 0L))
                                .covering(Restock.class);
                        MurmurationNode.run(options, node -> node.start(Group.of("inventory", machine))
                                .ask(new Restock(7), java.time.Duration.ofMinutes(2))
                                .thenRun(() -> System.out.println("Restocked")));
                    }
                }
                """);
        project.javac("target/lib/*", "Plain.java");
        Files.createDirectory(project.resolve("data"));
        try (Child earlier = project.java(("-cp classes:target/lib/* Plain --node n1 --members n1 --data-dir data/n1"
                        + " -Dmurmuration.bootstrap.management=off --addresses n1=127.0.0.1:" + (port + 11))
                .split(" ", -1))) {
            earlier.awaitOutput("Restocked");
        }

        assertThat(refusal(3)).contains("STORED_NAMESAKE", "holds the group inventory");

        try (Child node = project.java(("-jar target/inventory.jar --bootstrap --node n1 --members n1"
                        + " --data-dir data/n1 -Dinventory.http.port=%d --addresses n1=127.0.0.1:%d"
                        + " -Dpekko.management.http.port=%d")
                .formatted(port + 1, port + 11, port + 21)
                .split(" ", -1))) {
            node.awaitOutput("Not ready: ");
            assertThat(Http.get(port + 1, "/items/bolt")).startsWith("503 ").contains("STORED_NAMESAKE");
            assertThat(Http.get(port + 1, "/leader")).isEqualTo("200 none");
            assertThat(Http.get(port + 21, "/ready")).startsWith("5");
        }
    }

    @Test
    void runsAsAShadedJar() throws Exception {
        // Without it the jar cannot reach target/lib.
        project.editPom("<classpathPrefix>lib/<", "<classpathPrefix>nowhere/<");

        survivesALeaderKill("-Pshaded");
    }

    @Test
    void theImageStartsFromAClassArchiveWhoseTrainingTouchesNoRealData() throws Exception {
        Files.writeString(
                project.resolve("src/main/resources/logback.xml"), """
                <configuration>
                  <appender name="file" class="ch.qos.logback.core.FileAppender">
                    <file>%s</file><encoder><pattern>%%msg%%n</pattern></encoder>
                  </appender>
                  <root level="INFO"><appender-ref ref="file"/></root>
                </configuration>
                """.formatted(project.resolve("service.log")));
        project.maven("package", "-DskipTests", REPOSITORY);
        String dockerfile = Files.readString(Project.STARTER.resolve("../../deploy/Dockerfile"));
        String training = dockerfile
                .lines()
                .filter(line -> line.startsWith("RUN java "))
                .findFirst()
                .orElseThrow();
        ProcessBuilder builder = project.command(List.of(
                training.substring("RUN ".length()).replace("/app/", "target/").split(" ", -1)));
        builder.environment()
                .put("MURMURATION_DATA_DIR", project.resolve("real").toString());
        builder.environment().put("MURMURATION_TLS_KEY", "missing.pem");
        try (Child run = new Child(builder)) {
            assertThat(run.awaitExit(0).lines()).allMatch(line -> line.startsWith("Picked up JAVA_TOOL_OPTIONS"));
        }
        assertThat(project.resolve("real")).doesNotExist();
        assertThat(project.resolve("service.log")).doesNotExist();
        assertThat(dockerfile).contains("ENTRYPOINT [\"java\", \"@/app/jvm.options\"");

        try (Child node = project.java(
                "@target/jvm.options",
                "-Xlog:class+load:file=loaded",
                "-jar",
                "target/inventory.jar",
                "--bootstrap",
                "--node",
                "n1",
                "--members",
                "n1",
                "--addresses",
                "n1=127.0.0.1:" + (port + 11),
                "--data-dir",
                "real",
                "-Dinventory.http.port=" + (port + 1),
                "-Dpekko.management.http.port=" + (port + 21))) {
            node.awaitOutput("Ready");
            assertThat(Http.post(port + 1, "/items/bolt/restock/10")).isEqualTo("200 10");
        }
        List<String> loaded = Files.readAllLines(project.resolve("loaded"));
        assertThat(loaded.stream()
                        .filter(line -> line.contains("shared objects file"))
                        .count())
                .isGreaterThan(loaded.size() * 3L / 4);
    }

    @Test
    void namesTheCauseWhenShadingDropsReferenceFiles() throws Exception {
        project.editPom("<resource>reference.conf<", "<resource>other.conf<");
        project.maven("package", "-Pshaded", "-DskipTests", REPOSITORY);

        try (Child node = project.java("-jar", "target/inventory.jar", "--node", "n1")) {
            assertThat(node.awaitExit(1)).contains("The reference.conf of ", "AppendingTransformer");
        }
    }

    private void survivesALeaderKill(String... mavenArguments) throws Exception {
        String[] arguments =
                Stream.concat(Stream.of(REPOSITORY), Stream.of(mavenArguments)).toArray(String[]::new);
        try (Child cluster = runCluster(3, arguments)) {
            assertThat(Http.post(port + 1, "/items/bolt/restock/10")).isEqualTo("200 10");
            survivesAKill(cluster, leader());
        }
    }

    /** Leaves 5 of the 10 bolts and 4 nuts in stock, and stops the cluster. */
    private void survivesAKill(Child cluster, int victim) throws Exception {
        assertThat(Http.post(port + 2, "/items/bolt/reserve/3", "order-17")).isEqualTo("200 7");
        String nuts = "{\"item\":\"nut\",\"quantity\":\"4\"}";
        assertThat(Http.postJson(port + 1, "/restock", "order-17", nuts)).isEqualTo("200 \"4\"");
        assertThat(Http.postJson(port + 2, "/restock", "order-17", nuts)).isEqualTo("200 \"4\"");
        assertThat(Http.get(port + 3, "/stock-of?item=nut")).isEqualTo("200 \"4\"");
        assertThat(Http.get(port + 3, "/docs/swagger-ui.css")).startsWith("200 ");
        assertThat(Http.send("HEAD", port + 3, "/items/bolt").join()).isEqualTo("200 ");
        assertThat(Http.get(port + 21, "/cluster/members")).startsWith("200 ");
        assertThat(Http.get(port + 21, "/metrics")).contains("murmuration_role{");
        assertThat(leader()).isBetween(1, 3);

        cluster.killDescendant(pidOf(victim));

        assertThat(Http.post(port + victim % 3 + 1, "/items/bolt/reserve/2")).isEqualTo("200 5");
        assertThat(Http.get(port + (victim + 1) % 3 + 1, "/items/bolt")).isEqualTo("200 5");
        stop(cluster);
    }

    private int leader() {
        String answer = await().atMost(LONG).until(() -> Http.get(port + 1, "/leader"), it -> it.matches("200 n\\d"));
        return Integer.parseInt(answer.substring("200 n".length()));
    }

    private long pidOf(int node) throws IOException {
        return Long.parseLong(
                Files.readString(project.resolve("data/n" + node + ".pid")).strip());
    }

    private String[] optionsOf(int node) throws IOException {
        return ProcessHandle.of(pidOf(node)).orElseThrow().info().arguments().orElseThrow();
    }

    /** Three nodes are the default. */
    private Child launch(int nodes, String... mavenArguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("./run-cluster"));
        command.addAll(List.of(mavenArguments));
        ProcessBuilder builder = project.command(command);
        builder.environment().put("PORT", String.valueOf(port));
        builder.environment().compute("NODES", (name, inherited) -> nodes == 3 ? null : String.valueOf(nodes));
        return new Child(builder);
    }

    private String refusal(int nodes) throws Exception {
        try (Child cluster = launch(nodes)) {
            return cluster.awaitExit(1, LONG);
        }
    }

    private Child runCluster(int nodes, String... mavenArguments) throws IOException {
        Child cluster = launch(nodes, mavenArguments);
        try {
            cluster.awaitOutput(nodes == 1 ? "One node is running." : "Three nodes are running.");
            for (int n = 1; n <= nodes; n++) {
                int management = port + 20 + n;
                await().atMost(LONG).until(() -> Http.get(management, "/ready"), it -> it.startsWith("200 "));
            }
            return cluster;
        } catch (IOException | RuntimeException | AssertionError failure) {
            cluster.close();
            throw failure;
        }
    }

    private void stop(Child cluster) throws Exception {
        cluster.terminate();
        cluster.awaitExit(TERMINATED);
        assertThat(isFree(port)).as("all nodes have exited").isTrue();
    }

    private static int freeBasePort() {
        return Stream.generate(() -> FreePorts.take(1).get(0))
                .filter(StarterIT::isFree)
                .findFirst()
                .orElseThrow();
    }

    private static boolean isFree(int basePort) {
        return IntStream.of(1, 2, 3, 11, 12, 13, 21, 22, 23).allMatch(offset -> {
            try (ServerSocket socket = new ServerSocket(basePort + offset, 1, InetAddress.getLoopbackAddress())) {
                return socket.isBound();
            } catch (IOException taken) {
                return false;
            }
        });
    }
}

package io.murmuration.compatibility.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.example.seats.Main;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts the lines that the tutorial's service prints with all loggers at INFO, including those of the JVM. */
@Tag("slow")
@Tag("alone")
final class QuietStartIT {
    private static final int LINES_MAX = 10;
    private static final Pattern BUSY_MACHINE = Pattern.compile("starved of CPU|heartbeat (was delayed|interval)");

    private final List<Integer> ports = FreePorts.take(9);
    private final List<Child> nodes = new ArrayList<>();

    @TempDir
    private Path folder;

    @AfterEach
    void stop() {
        nodes.forEach(Child::close);
        nodes.clear();
    }

    @Test
    void oneNodeStartsAndRestartsQuietly() throws IOException {
        start(0, 1, "--bootstrap");
        assertQuietOnceServing();
        stop();

        start(0, 1);
        assertQuietOnceServing();
    }

    @Test
    void threeNodesStartQuietly() throws IOException {
        for (int n = 0; n < 3; n++) {
            start(n, 3, "--bootstrap");
        }
        assertQuietOnceServing();
    }

    private void assertQuietOnceServing() throws IOException {
        for (int n = 0; n < nodes.size(); n++) {
            int api = ports.get(3 + n);
            nodes.get(n).awaitOutput("service is ready");
            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .until(() -> Http.get(api, "/find?seat=A1").startsWith("200 "));
        }
        for (Child node : nodes) {
            assertThat(node.output().lines().filter(BUSY_MACHINE.asPredicate().negate()))
                    .hasSizeLessThanOrEqualTo(LINES_MAX)
                    .noneMatch(line -> line.contains("WARN") || line.contains("ERROR"));
        }
    }

    private void start(int n, int count, String... options) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-Dtest.log.level=INFO"));
        command.addAll(List.of("--enable-native-access=ALL-UNNAMED", "-Dsun.misc.unsafe.memory.access=allow"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Main.class.getName()));
        command.addAll(List.of("--node", "n" + n, "--data-dir", "n" + n));
        command.add("-Dmurmuration.members="
                + IntStream.range(0, count).mapToObj(i -> "n" + i).collect(Collectors.joining(",")));
        for (int i = 0; i < count; i++) {
            command.add("-Dmurmuration.addresses.n" + i + "=127.0.0.1:" + ports.get(i));
        }
        command.addAll(List.of(
                "-Dconfig.file=" + Files.writeString(folder.resolve("empty.conf"), ""),
                "-Dmurmuration.bootstrap-mode=never",
                "-Dmurmuration.entities.storage=disk",
                // A pause of the machine must not cause elections or warnings.
                "-Dmurmuration.election-timeout=3s",
                "-Dmurmuration.http.port=" + ports.get(3 + n),
                "-Dpekko.management.http.port=" + ports.get(6 + n)));
        command.addAll(List.of(options));
        nodes.add(new Child(new ProcessBuilder(command).directory(folder.toFile())));
    }
}

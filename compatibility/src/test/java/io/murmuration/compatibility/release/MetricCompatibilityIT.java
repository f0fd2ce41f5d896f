package io.murmuration.compatibility.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Running nodes export the metrics in each release's {@code metrics.txt}, with the same types and tag keys, to a
 * Micrometer registry and to Prometheus.
 */
@Tag("parallel")
final class MetricCompatibilityIT {
    private static final Pattern SAMPLE = Pattern.compile("(?m)^((?:murmuration|process_resident)\\w+)(\\{.*}|) ");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"[^\"]*\"");
    private static final Pattern DOCUMENTED = Pattern.compile("(?m)^\\| `(murmuration_\\w+)` \\|");

    private final List<Integer> ports = FreePorts.take(5);
    private final Set<String> exported = new TreeSet<>();

    @TempDir
    Path directory;

    @Test
    @Tag("extended")
    void exportsTheMetricsOfEveryRelease() throws Exception {
        Expectations expected = Expectations.of("metrics.txt");
        List<String> released = expected.required();
        assertThat(released)
                .contains(
                        "murmuration.asks counter [node, outcome]",
                        "murmuration_sharding_leaders [node, sharded_service]");

        awaitExported(CurrentBuild.classPath(), Release.NEWEST, released);

        expected.check(this::missing);
        List<String> unknown = List.of("murmuration_unknown [node]", "murmuration.asks counter [node]");
        assertThat(missing(unknown)).isEqualTo(unknown);
    }

    /** 0.1.0 has no metrics. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "V0_1_0")
    @Tag("slow")
    void recordsWhatTheReleaseExports(Release release) throws Exception {
        List<String> recorded = release.recorded("metrics.txt");

        awaitExported(release.classPath(), release, recorded);

        assertThat(exported.stream().filter(line -> !recorded.contains(line)))
                .as("lines to add to metrics.txt")
                .isEmpty();
        // Up to 0.3.0, the monitoring page listed the metrics.
        Path reference = release.sources().resolve("docs/reference/metrics.md");
        String page = Files.readString(
                Files.exists(reference) ? reference : release.sources().resolve("docs/operations/monitoring.md"));
        assertThat(DOCUMENTED.matcher(page).results().map(row -> row.group(1)))
                .isNotEmpty()
                .allSatisfy(name -> assertThat(recorded).anyMatch(line -> line.matches(name + "(_bucket)? .*")));
    }

    private void awaitExported(String classPath, Release release, List<String> expected) throws IOException {
        List<String> arguments = Stream.<Object>concat(ports.stream(), Stream.of(release.name()))
                .map(String::valueOf)
                .toList();
        try (ServerProcess nodes = new ServerProcess(classPath, directory, MeteredNodes.class, arguments)) {
            nodes.awaitListening(ports);
            await().atMost(Duration.ofMinutes(1))
                    .pollInterval(Duration.ofMillis(500))
                    .untilAsserted(() -> {
                        get(ports.get(4), "/meters").lines().forEach(exported::add);
                        scrape(ports.get(2), "/metrics").forEach(exported::add);
                        scrape(ports.get(3), "/metrics").forEach(exported::add);
                        scrape(ports.get(4), "/n3").forEach(exported::add);
                        assertThat(missing(expected))
                                .as("released metrics that are not exported")
                                .isEmpty();
                    });
        }
    }

    private List<String> missing(Collection<String> expected) {
        // Only Linux reports the resident memory.
        return expected.stream()
                .filter(line -> !exported.contains(line))
                .filter(line -> OS.LINUX.isCurrentOs() || !line.startsWith("process_resident"))
                .toList();
    }

    private static Stream<String> scrape(int port, String path) throws IOException {
        return SAMPLE.matcher(get(port, path))
                .results()
                .map(sample -> sample.group(1) + " "
                        + LABEL.matcher(sample.group(2))
                                .results()
                                .map(label -> label.group(1))
                                .sorted()
                                .toList());
    }

    private static String get(int port, String path) throws IOException {
        try (InputStream body =
                URI.create("http://127.0.0.1:" + port + path).toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}

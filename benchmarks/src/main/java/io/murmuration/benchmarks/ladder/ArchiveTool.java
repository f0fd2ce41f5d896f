package io.murmuration.benchmarks.ladder;

import static io.murmuration.benchmarks.ladder.LadderProcess.JSON;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.benchmarks.measure.Checks;
import io.murmuration.testkit.jvm.JvmChild;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import io.murmuration.tool.MurmurationCommand;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;

/** Runs the {@code murmuration} commands for one archive, each in a JVM with 256 MB of heap. Not thread-safe. */
final class ArchiveTool implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(30);
    private static final Pattern RESTORABLE =
            Pattern.compile("(?m)^murmuration_archive_restorable_timestamp_seconds\\S* (\\S+)$");

    private final JvmCluster jvms;
    private final Path archive;

    /** The time includes the start of the JVM. */
    record Restore(double seconds, long entries) {}

    ArchiveTool(Path parent) {
        jvms = JvmCluster.createIn(parent).options("-Xmx256m", "-XX:+UseSerialGC", "-XX:-UsePerfData");
        archive = jvms.folder("archive");
    }

    /** Runs the tool until the benchmark exits. */
    public static void main(String[] arguments) {
        JvmChild.endWithParent();
        MurmurationCommand.main(arguments);
    }

    /** Creates a token, and returns the settings with which nodes serve the archiver. */
    Map<String, String> admit() throws IOException {
        String token = UUID.randomUUID().toString();
        Files.writeString(jvms.folder("token"), token);
        Path tokens = Files.writeString(jvms.folder("tokens"), "archiver admin " + token + "\n");
        return Map.of("murmuration.bootstrap.management", "on", "murmuration.admin.tokens-file", tokens.toString());
    }

    JvmNode follow(List<String> urls, int intervalSeconds) {
        return begin(
                "backup",
                "--follow",
                "--out=" + archive,
                "--interval=" + intervalSeconds + "s",
                "--url=" + String.join(",", urls),
                "--token-file=" + jvms.folder("token"));
    }

    /** Waits until a node reports that the archive restores the present. */
    static void awaitPresent(JvmNode archiver, String url) throws IOException, InterruptedException {
        double now = System.currentTimeMillis() / 1e3;
        for (long start = System.nanoTime(); !restoresAfter(now, url); Thread.sleep(250)) {
            if (!archiver.isRunning() || System.nanoTime() - start > TIMEOUT.toNanos()) {
                throw new IllegalStateException("The archiver does not catch up." + archiver.output());
            }
        }
    }

    private static boolean restoresAfter(double seconds, String url) throws IOException {
        try (InputStream metrics = URI.create(url + "/metrics").toURL().openStream()) {
            return RESTORABLE
                    .matcher(new String(metrics.readAllBytes(), StandardCharsets.UTF_8))
                    .results()
                    .anyMatch(sample -> Double.parseDouble(sample.group(1)) > seconds);
        }
    }

    /** Throws if the archive has a gap, because the archiver has then skipped work. */
    void requireNoGap() throws IOException {
        JsonNode intervals = run("check-backup", archive.toString(), "--json").findPath("intervals");
        Checks.check(intervals.size() == 1, "The archive has a gap: " + intervals);
    }

    Restore restore(String until) throws IOException {
        Path backup = jvms.folder("backup-" + jvms.nodes().size());
        long start = System.nanoTime();
        JsonNode result = run("restore", archive.toString(), "--until=" + until, "--out=" + backup, "--json");
        double seconds = (System.nanoTime() - start) / 1e9;
        return new Restore(
                seconds,
                result.required("groups").findValues("applied").stream()
                        .mapToLong(JsonNode::asLong)
                        .sum());
    }

    private JsonNode run(String... arguments) throws IOException {
        JvmNode command = begin(arguments);
        Checks.check(
                command.awaitExit(TIMEOUT) == 0, "murmuration " + arguments[0] + " has failed." + command.output());
        return JSON.readTree(command.printed());
    }

    private JvmNode begin(String... arguments) {
        return jvms.node("tool-" + jvms.nodes().size(), ArchiveTool.class, arguments)
                .begin();
    }

    @Override
    public void close() {
        jvms.close();
    }
}

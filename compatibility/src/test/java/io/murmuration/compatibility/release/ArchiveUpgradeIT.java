package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.ResultsWriter.ARCHIVE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.data.archive.Archive;
import io.murmuration.data.archive.ArchivePaths;
import io.murmuration.testkit.jvm.FreePorts;
import io.murmuration.tool.MurmurationCommand;
import io.murmuration.tool.ToolRun;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The archivers of the previous release and of this build take turns on one archive, against each other's nodes. */
@Tag("slow")
@Tag("parallel")
final class ArchiveUpgradeIT {
    private static final String METRIC = "murmuration_archive_restorable_timestamp_seconds{";

    @TempDir
    Path directory;

    private final List<String> wallets = new ArrayList<>();

    @Test
    void oneTimelineAndItsBaseLastThroughAnUpgradeAndARollback() throws Exception {
        Release release = Release.NEWEST;
        Path data = ReleasedData.RESULTS.extract(release, directory);
        Path archive = data.resolve(ARCHIVE);
        String current = System.getProperty("java.class.path");
        List<Path> timelines = ArchivePaths.timelines(archive);
        int bases = Archive.read(archive, line -> {}).bases().size();
        boolean recordedEarlier = Instant.parse(
                        TreasuryRecording.read(data, ResultsWriter.TAIL).time())
                .isBefore(Instant.now());

        follow(data, current, release.classPath());
        follow(data, release.classPath(), current);

        if (recordedEarlier) {
            assertThat(ArchivePaths.timelines(archive)).isEqualTo(timelines);
            assertThat(Archive.read(archive, line -> {}).bases()).hasSize(bases);
        }
        Path backup = directory.resolve("latest");
        Path export = directory.resolve("latest.jsonl");
        String newest = Archive.read(archive, line -> {}).timelines().stream()
                .reduce((older, newer) -> newer)
                .orElseThrow()
                .id();
        ToolRun.of("check-backup " + archive).succeeds();
        ToolRun.of("restore " + archive + " --until latest --timeline " + newest + " --out " + backup)
                .succeeds();
        ToolRun.of("export " + backup + " --out=" + export + " " + ResultsWriter.DEFINITION)
                .succeeds();
        assertThat(Files.readString(export)).contains(wallets).contains("deposit " + ResultsWriter.TAIL);
    }

    /** Opens a wallet, and waits until every node's metric says that the archive has it. */
    @SuppressWarnings("try") // the processes only have to run
    private void follow(Path data, String nodesClassPath, String archiverClassPath) throws Exception {
        List<Integer> ports = FreePorts.take(FixtureNode.NAMES.size());
        String wallet = TreasuryRecording.TENANTS.get(0) + "/continued-" + wallets.size();
        wallets.add(wallet);
        String level = Integer.toString(Release.NEWEST.featureLevel());
        List<String> arguments = new ArrayList<>(List.of(data.toString(), wallet, level));
        ports.forEach(port -> arguments.add(port.toString()));
        List<String> command = List.of(
                "backup",
                "--follow",
                "--interval=1s",
                "--retention=99999d",
                "--base-every=99999d",
                "--service=" + Treasury.SERVICE,
                "--out=" + data.resolve(ARCHIVE),
                ports.stream().map(port -> "http://127.0.0.1:" + port).collect(Collectors.joining(",", "--url=", "")));
        Path home = Files.createTempDirectory(directory, "nodes");
        try (ServerProcess nodes = new ServerProcess(nodesClassPath, home, TreasuryNodes.class, arguments);
                ServerProcess archiver = new ServerProcess(
                        archiverClassPath,
                        Files.createTempDirectory(directory, "archiver"),
                        MurmurationCommand.class,
                        command)) {
            nodes.awaitListening(ports);
            await().atMost(ServerProcess.TIMEOUT).until(() -> Files.exists(home.resolve(TreasuryNodes.READY)));
            double opened = System.currentTimeMillis() / 1e3;
            for (int port : ports) {
                await().atMost(ServerProcess.TIMEOUT)
                        .untilAsserted(() ->
                                assertThat(restorableSeconds(port)).isNotEmpty().allMatch(seconds -> seconds > opened));
            }
        }
    }

    private static List<Double> restorableSeconds(int port) throws Exception {
        try (InputStream in =
                URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(METRIC))
                    .map(line -> Double.valueOf(line.substring(line.lastIndexOf(' ') + 1)))
                    .toList();
        }
    }
}

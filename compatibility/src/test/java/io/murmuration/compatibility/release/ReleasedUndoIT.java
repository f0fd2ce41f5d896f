package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.join;
import static io.murmuration.compatibility.release.UndoWriter.ARCHIVE;
import static io.murmuration.compatibility.release.UndoWriter.BACKUP;
import static io.murmuration.compatibility.release.UndoWriter.BEFORE;
import static io.murmuration.compatibility.release.UndoWriter.CONFIRM;
import static io.murmuration.compatibility.release.UndoWriter.SERVICE;
import static io.murmuration.compatibility.release.UndoWriter.TAIL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import io.murmuration.Finding;
import io.murmuration.GroupClient;
import io.murmuration.tool.ToolRun;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** This build keeps the hold, the wall-clock timers and the outcomes of an undo that a release has stored. */
@ParameterizedClass
@MethodSource("releases")
@Tag("extended")
@Tag("parallel")
final class ReleasedUndoIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final List<String> delivered = new CopyOnWriteArrayList<>();

    @Parameter
    Release release;

    @TempDir
    Path directory;

    private Path data;

    static List<Release> releases() {
        return ReleasedData.UNDO.releases();
    }

    @BeforeEach
    void extract() throws IOException {
        data = ReleasedData.UNDO.extract(release, directory);
    }

    @Test
    void holdsTheWorkInTheDataDirectoryUntilItIsReleased() throws IOException {
        requireFinishedAfterRelease(data, BillingRecording.read(data, TAIL), _ -> {});

        assertThat(delivered).containsOnly("effect " + TAIL);
    }

    @Test
    void deliversNoEffectAgainWhoseOutcomeIsInTheBackup() throws IOException {
        Files.delete(data.resolve(BACKUP + ".hold.json"));
        UndoWriter.restore(data.resolve(BACKUP), directory);

        requireFinishedAfterRelease(directory, BillingRecording.read(data, BEFORE), UndoWriter::decide);

        assertThat(delivered).containsOnly(UndoWriter.DELIVERED);
    }

    @Test
    void refusesTheBackupBecauseTheArchiveHasALaterRelease() throws IOException {
        UndoWriter.pointHoldRecord(data, data.resolve(ARCHIVE));

        ToolRun check = ToolRun.of("check-backup " + data.resolve(BACKUP));

        check.exitsWith(1);
        assertThat(check.printed()).contains("The service was released at");
    }

    @Test
    void restoresBothTimelinesLikeTheRelease() throws IOException {
        for (String round : List.of(BEFORE, TAIL)) {
            assertThat(UndoWriter.exportAt(data, round, directory))
                    .hasSameTextualContentAs(data.resolve(round + TablesWriter.EXPORT));
        }
    }

    @Test
    void marksTheUndoneCommandsInTheArchive() throws IOException {
        try (Stream<Path> files = Files.walk(data.resolve(ARCHIVE))) {
            assertThat(files).anyMatch(file -> file.endsWith("start.epochs"));
        }

        ToolRun history = ToolRun.of("entity history acme/ann --archive " + data.resolve(ARCHIVE));

        history.succeeds();
        assertThat(history.printed().lines().filter(line -> line.contains("[discarded]")))
                .anyMatch(line -> line.contains("mistake"))
                .noneMatch(line -> line.contains("keyed"));
    }

    @Test
    @Tag("slow")
    void holdsTheWorkInTheExportUntilItIsReleased() throws IOException {
        Path backup = directory.resolve("imported");
        FixtureCluster.murmuration(
                "import", data.resolve(TAIL + TablesWriter.EXPORT), "--out=" + backup, UndoWriter.DEFINITION);
        UndoWriter.restore(backup, directory);

        requireFinishedAfterRelease(directory, BillingRecording.read(data, TAIL), _ -> {});
    }

    private void requireFinishedAfterRelease(Path nodes, BillingRecording recorded, Consumer<SingleNode> operator)
            throws IOException {
        try (SingleNode node = new SingleNode(nodes, "-Dmurmuration.bootstrap-mode=never")) {
            GroupClient client = node.node().start(Billing.service(delivered::add));
            join(client.ready());
            requireRetriesToMatch(node, client, recorded);
            assertThat(Billing.notesOf(client)).isEqualTo(recorded.notes());
            for (String shard : Billing.shards()) {
                assertThat(join(node.cluster.replicas(shard).getFirst().explain())
                                .findings())
                        .extracting(Finding::kind)
                        .contains(Finding.Kind.HELD);
            }
            assertThat(delivered).isEmpty();

            // The second one releases the wall-clock timers, once the recording is more than seven days old.
            node.murmuration("release", SERVICE, CONFIRM);
            node.murmuration("release", SERVICE, CONFIRM);
            operator.accept(node);

            await().atMost(TIMEOUT).untilAsserted(() -> {
                assertThat(Billing.timersOf(node)).hasSize(1);
                assertThat(Billing.effectsOf(node)).isEmpty();
                assertThat(Billing.notesOf(client))
                        .containsExactlyInAnyOrderElementsOf(
                                Stream.concat(recorded.notes().stream(), recorded.pending().stream())
                                        .toList());
            });
            assertThat(Instant.now().plus(Billing.timersOf(node).getFirst().dueIn()))
                    .isCloseTo(UndoWriter.DISTANT, within(TIMEOUT));
        }
    }

    private static void requireRetriesToMatch(SingleNode node, GroupClient client, BillingRecording recorded)
            throws IOException {
        assertThat(join(client.ask(UndoWriter.KEY, UndoWriter.KEYED))).isZero();
        URI server = UndoWriter.serve(node, client);
        for (CardsRecording.Call call : recorded.calls()) {
            String unquoted = call.header().replace("\"", "");
            assertThat(CardsRecording.call(server, "/note", unquoted, call.body())
                            .outcome())
                    .isEqualTo(call.outcome());
        }
    }
}

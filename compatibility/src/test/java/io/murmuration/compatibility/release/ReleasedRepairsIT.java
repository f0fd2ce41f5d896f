package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.NAMES;
import static io.murmuration.compatibility.release.FixtureNode.join;
import static io.murmuration.compatibility.release.HaltsWriter.DELETED;
import static io.murmuration.compatibility.release.HaltsWriter.FORKED;
import static io.murmuration.compatibility.release.HaltsWriter.KEPT;
import static io.murmuration.compatibility.release.HaltsWriter.RECOVERED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Replica;
import io.murmuration.ReplicaRole;
import io.murmuration.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** This build replays the failures and repairs that a release has logged, and keeps its halted replicas halted. */
@ParameterizedClass
@MethodSource("releases")
@Tag("extended")
@Tag("parallel")
final class ReleasedRepairsIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String NO_BOOTSTRAP = "-Dmurmuration.bootstrap-mode=never";

    @Parameter
    Release release;

    @TempDir
    Path directory;

    static List<Release> releases() {
        return ReleasedData.REPAIRS.releases();
    }

    @ParameterizedTest
    @ValueSource(strings = {RepairsWriter.REPAIRED, RepairsWriter.UPGRADED, RepairsWriter.FULL})
    void replaysTheLogToTheSameState(String stage) throws IOException {
        Path data = ReleasedData.REPAIRS.extract(release, directory).resolve(stage);
        List<String> notes = Files.readAllLines(data.resolve(RepairsWriter.NOTES));
        boolean upgraded = !stage.equals(RepairsWriter.REPAIRED);

        try (SingleNode node = new SingleNode(data, NO_BOOTSTRAP)) {
            Workshop workshop = new Workshop();
            Replica<?> replica = node.node().start(upgraded ? workshop.secondVersion() : workshop.firstVersion());
            join(replica.ask(RepairsWriter.KEY, RepairsWriter.KEYED));

            assertThat(join(replica.status()))
                    .returns(upgraded ? 2 : 0, Status::machineVersion)
                    .returns(0, Status::timers)
                    .returns(0, Status::effects);
            assertThat(Workshop.notesOf(replica)).isEqualTo(notes);
            assertThat(Workshop.sortedNotesOf(replica))
                    .isEqualTo(notes.stream().sorted().toList());
            assertThat(join(replica.admin().verify(TIMEOUT)).consistent()).isTrue();
        }
    }

    /** n2 and n3 start without n1, so that they cannot learn of a halt again from the other history. */
    @Test
    void keepsEachHaltAndFinishesTheDeletion() throws IOException {
        Path data = ReleasedData.HALTS.extract(release, directory);
        try (FixtureCluster cluster =
                new FixtureCluster(data, NAMES, List.of("n2", "n3"), _ -> List.of(NO_BOOTSTRAP))) {
            requireRoles(cluster, FORKED, ReplicaRole.FORKED, ReplicaRole.FORKED);
            requireRoles(cluster, RECOVERED, ReplicaRole.DUPLICATE, ReplicaRole.SUPERSEDED);
        }
        try (FixtureCluster cluster =
                new FixtureCluster(data, NAMES, List.of("n1", "n2"), _ -> List.of(NO_BOOTSTRAP))) {
            Replica<Diary> kept = cluster.node("n1").start(DiaryGroups.plain(KEPT, Diary.Errand::run));
            join(kept.ask(new Diary.Write("new")));
            assertThat(join(kept.read(Diary::texts))).containsExactly(HaltsWriter.ON_ALL, HaltsWriter.ON_N1, "new");

            HaltsWriter.start(cluster, DELETED);
            await().atMost(TIMEOUT).until(() -> cluster.replicas(DELETED).isEmpty());
        }
    }

    private static void requireRoles(FixtureCluster cluster, String group, ReplicaRole... roles) {
        HaltsWriter.start(cluster, group);
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(HaltsWriter.roles(cluster, group)).containsExactly(roles));
    }
}

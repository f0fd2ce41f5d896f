package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.NAMES;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The stopped clusters have the tails that {@link StoppedGroup} describes. {@link StoppedClustersIT} relies on it. */
final class StoppedClustersTest {
    @Test
    void eachReleasedLevelHasAStoppedCluster() {
        assertThat(StoppedCluster.all().map(StoppedCluster::level))
                .containsAll(IntStream.rangeClosed(0, Release.NEWEST.featureLevel())
                        .boxed()
                        .toList());
    }

    @ParameterizedTest
    @MethodSource("io.murmuration.compatibility.release.StoppedCluster#all")
    void theTailsDifferAndArePartlyUncommitted(StoppedCluster stopped, @TempDir Path directory) throws IOException {
        Path data = stopped.extract(directory);
        for (StoppedGroup group : StoppedGroup.at(stopped.level())) {
            List<StoredLog> logs = NAMES.stream()
                    .map(node -> StoredLog.of(data.resolve(node), group.group()))
                    .toList();

            assertThat(logs).map(log -> log.members().featureLevel()).containsOnly(stopped.level());
            assertThat(logs.stream().map(StoredLog::last).distinct())
                    .as("the ends of %s", group)
                    .hasSizeGreaterThanOrEqualTo(group.changesMembers() ? 2 : 3);
            assertThat(logs.getFirst().last().index())
                    .isGreaterThan(logs.getFirst().recovered().metadata().commit());
            List<String> stored = DiaryRecording.read(data, group).unacknowledged().stream()
                    .filter(text ->
                            logs.stream().anyMatch(log -> log.entryWith(text).isPresent()))
                    .toList();
            assertThat(stored.size()).isGreaterThanOrEqualTo(group == StoppedGroup.JOINT ? 0 : 1);
            stored.forEach(text -> requireUncommitted(text, group, logs));
            requireShape(group, logs.get(0), logs.get(1), logs.get(2));
        }
    }

    private static void requireUncommitted(String text, StoppedGroup group, List<StoredLog> logs) {
        List<StoredLog> holders =
                logs.stream().filter(log -> log.entryWith(text).isPresent()).toList();
        assertThat(holders)
                .as("the logs of %s with \"%s\"", group, text)
                .hasSize(1)
                .doesNotContain(logs.getLast())
                .allMatch(log -> log.entryWith(text).orElseThrow().index()
                        > log.recovered().metadata().commit());
    }

    private static void requireShape(StoppedGroup group, StoredLog n1, StoredLog n2, StoredLog n3) {
        List<Boolean> joint =
                List.of(n1.members().joint(), n2.members().joint(), n3.members().joint());
        switch (group) {
            case CONFLICTING, ENTITIES -> {
                EntryId replaced = n1.last();
                assertThat(List.of(n2, n3))
                        .allSatisfy(log -> assertThat(log.recovered().entries())
                                .map(Entry::id)
                                .anyMatch(id -> id.index() == replaced.index() && id.term() > replaced.term()));
            }
            case LAGGING ->
                assertThat(n3.last().index())
                        .isLessThan(n1.recovered().base().index())
                        .isLessThan(n2.recovered().base().index());
            case JOINT -> assertThat(joint).containsExactly(true, true, false);
            case JOINT_ON_LEADER -> assertThat(joint).containsExactly(true, false, false);
            case DIFFERING ->
                assertThat(n3.entryWith("diverging"))
                        .as("the command that n3 would fold correctly if it replayed it")
                        .isEmpty();
        }
    }
}

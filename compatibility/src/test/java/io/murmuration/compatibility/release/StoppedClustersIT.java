package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.NAMES;
import static io.murmuration.compatibility.release.FixtureNode.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.murmuration.NotAppliedException;
import io.murmuration.Replica;
import io.murmuration.Status;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.compatibility.release.Diary.Errand;
import io.murmuration.compatibility.release.Diary.Plan;
import io.murmuration.core.model.FeatureLevel;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A cluster that has stopped at any feature level, with different and partly uncommitted tails, continues on this build
 * whichever majority starts first. {@link StoppedClustersTest} checks those tails.
 */
@Tag("extended")
@Tag("parallel")
final class StoppedClustersIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final List<List<String>> STARTS =
            List.of(List.of("n2", "n3"), NAMES, List.of("n1", "n2"), List.of("n1", "n3"));

    private final Map<StoppedGroup, List<Plan>> newPlans = new EnumMap<>(StoppedGroup.class);
    private final Map<StoppedGroup, DiaryRecording> recordings = new EnumMap<>(StoppedGroup.class);

    @TempDir
    Path directory;

    @AutoClose
    private FixtureCluster cluster;

    /** {@code first} are the nodes that start before the others. */
    record Start(StoppedCluster stopped, List<String> first) {
        boolean isDefault() {
            return first.equals(STARTS.get(stopped.level() % STARTS.size()));
        }
    }

    static Stream<Start> oneStartOfEachLevel() {
        return starts().filter(Start::isDefault);
    }

    static Stream<Start> otherStarts() {
        return starts().filter(start -> !start.isDefault());
    }

    private static Stream<Start> starts() {
        return StoppedCluster.all().flatMap(stopped -> STARTS.stream().map(first -> new Start(stopped, first)));
    }

    @ParameterizedTest
    @MethodSource("oneStartOfEachLevel")
    void keepsEachAcknowledgedCommandAndContinues(Start start) throws IOException {
        int level = start.stopped.level();
        Path data = start.stopped.extract(directory);
        Map<StoppedGroup, List<String>> surviving = new EnumMap<>(StoppedGroup.class);
        for (StoppedGroup group : StoppedGroup.at(level)) {
            recordings.put(group, DiaryRecording.read(data, group));
            if (start.first.size() < NAMES.size() && group.servesWith(start.first, level)) {
                surviving.put(group, storedByNextLeader(data, group, start.first));
            }
        }
        cluster = new FixtureCluster(
                data,
                NAMES,
                List.of(),
                _ -> List.of("-Dmurmuration.bootstrap-mode=never", StoppedClusterWriter.STORAGE));

        start(start.first);
        surviving.keySet().forEach(group -> plan(group, "with a majority"));
        surviving.forEach((group, texts) -> assertThat(requireContinued(group)).isEqualTo(texts));

        start(NAMES.stream().filter(node -> !start.first.contains(node)).toList());
        if (recordings.containsKey(StoppedGroup.DIFFERING)) {
            requireRefusalsUntilReseeded();
        }
        recordings.keySet().forEach(group -> plan(group, "with all"));
        for (StoppedGroup group : recordings.keySet()) {
            List<String> survivors = requireContinued(group);
            assertThat(survivors).as(group.group()).isEqualTo(surviving.getOrDefault(group, survivors));
            assertThat(join(replicaOf(group).admin().verify(TIMEOUT)).consistent())
                    .as("equal states in %s", group)
                    .isTrue();
        }
        assertThat(join(replicaOf(StoppedGroup.JOINT).status()).members()).containsExactly("n1", "n3");
    }

    @ParameterizedTest
    @MethodSource("otherStarts")
    @Tag("slow")
    void continuesWithEveryMajority(Start start) throws IOException {
        keepsEachAcknowledgedCommandAndContinues(start);
    }

    /** Of two nodes, only the one whose log is more up to date can win, and it commits its whole log (§5.4.1). */
    private List<String> storedByNextLeader(Path data, StoppedGroup group, List<String> majority) {
        StoredLog winner = majority.stream()
                .map(node -> StoredLog.of(data.resolve(node), group.group()))
                .max(StoredLog.UP_TO_DATE)
                .orElseThrow();
        return recordings.get(group).unacknowledged().stream()
                .filter(text -> winner.entryWith(text).isPresent())
                .toList();
    }

    private void start(List<String> names) {
        for (MurmurationNode node : names.stream().map(cluster::start).toList()) {
            recordings.keySet().forEach(group -> node.start(group.definition(Errand::run)));
        }
    }

    private void requireRefusalsUntilReseeded() {
        List<Replica<?>> replicas = cluster.replicas(StoppedGroup.DIFFERING.group());
        eventually()
                .untilAsserted(() -> assertThat(replicas.stream()
                                .flatMap(replica -> join(replica.explain()).findings().stream())
                                .map(Object::toString))
                        // If n3 has led the comparison, it has stopped and reports the difference itself.
                        .anyMatch(
                                finding -> finding.matches("(?s).*(n3 differs|diverged from the majority).*reseed.*")));

        assertThatThrownBy(() -> join(replicas.getFirst().ask(new Diary.Write("refused"), Duration.ofSeconds(1))))
                .hasCauseInstanceOf(NotAppliedException.class);
        assertThat(replicas).allMatch(replica -> join(replica.status()).featureLevel() <= FeatureLevel.CHECKED_REPLAY);
        replicas.getLast().admin().reseed();
    }

    private void plan(StoppedGroup group, String text) {
        join(replicaOf(group).ask(new Plan(text), TIMEOUT));
        newPlans.computeIfAbsent(group, _ -> new ArrayList<>()).add(new Plan(text));
    }

    /** Returns the unacknowledged commands that were applied. */
    private List<String> requireContinued(StoppedGroup group) {
        DiaryRecording recorded = recordings.get(group);
        Diary diary = awaitIdle(group);
        List<String> survivors = recorded.unacknowledged().stream()
                .filter(diary.texts()::contains)
                .toList();
        List<String> commands = new ArrayList<>(recorded.committed().texts());
        commands.addAll(survivors);
        newPlans.get(group).forEach(plan -> commands.add(plan.text()));
        Stream<String> consequences = Stream.concat(
                        recorded.plans().stream().filter(commands::contains).map(Plan::new),
                        newPlans.get(group).stream())
                .flatMap(plan -> plan.consequences().stream());

        assertThat(diary.lines())
                .as(group.group())
                .startsWith(recorded.committed().lines().toArray(Diary.Line[]::new));
        assertThat(diary.texts())
                .as(group.group())
                .containsExactlyInAnyOrderElementsOf(Stream.concat(commands.stream(), consequences)
                        .distinct()
                        .toList());
        assertThat(membersOf(group).map(group::read)).as(group.group()).containsOnly(diary);
        return survivors;
    }

    /** Waits until each running member has applied all entries, and has no pending work or membership change. */
    private Diary awaitIdle(StoppedGroup group) {
        eventually().untilAsserted(() -> {
            List<Status> statuses =
                    membersOf(group).map(member -> join(member.status())).toList();
            assertThat(statuses)
                    .hasSizeGreaterThan(1)
                    .allSatisfy(status -> assertThat(status)
                            .returns(FeatureLevel.LATEST, Status::featureLevel)
                            .returns(List.of(), Status::outgoing)
                            .returns(statuses.getFirst().last(), Status::applied)
                            .returns(0, Status::timers)
                            .returns(0, Status::effects));
        });
        return group.read(replicaOf(group));
    }

    private Stream<Replica<?>> membersOf(StoppedGroup group) {
        List<String> members = join(replicaOf(group).status()).members();
        return cluster.replicas(group.group()).stream()
                .filter(replica -> members.contains(join(replica.status()).node()));
    }

    /** That of the first running node, which no membership change removes. */
    private Replica<?> replicaOf(StoppedGroup group) {
        return cluster.replicas(group.group()).getFirst();
    }

    private static ConditionFactory eventually() {
        return await().atMost(TIMEOUT).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(20));
    }
}

package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.LONG;
import static io.murmuration.tool.AdminNodes.counter;
import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.persistence.JournalInspection;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs each remedy that a node names when its journal has lost its end. */
@Tag("slow")
@Tag("parallel")
final class ShortenedJournalIT {
    private static final String NEVER = "-Dmurmuration.bootstrap-mode=never";
    private static final List<String> ALL = List.of("n1", "n2", "n3");

    @TempDir
    private Path root;

    @Test
    void aNodeCannotFormAMajorityWithALaggingOneUntilItIsCopiedAgainOrReplaced() throws IOException {
        try (AdminNodes nodes = new AdminNodes(root, "n1,n2,n3")) {
            List<Replica<Long>> first = ALL.stream()
                    .map(node -> nodes.start(node).start(counter("a")))
                    .toList();
            add(first.get(0), 10);
            assertThat(sum(first.get(2))).isEqualTo(10);
            nodes.stop("n3");
            add(first.get(0), 200);
            List.of("n1", "n2").forEach(nodes::stop);
            Path segment = Path.of(newest(root.resolve("n2")).file());
            byte[] whole = Files.readAllBytes(segment);
            shorten(root.resolve("n2"), 0.5);

            Replica<Long> lagging = nodes.start("n3").start(counter("a"));
            assertRefused(nodes, "n2");
            assertRefused(nodes, "n2");

            Files.write(segment, whole);
            nodes.start("n2").start(counter("a"));
            assertThat(sum(lagging)).isEqualTo(210);

            nodes.start("n1").start(counter("a"));
            nodes.stop("n2");
            shorten(root.resolve("n2"), 0.5);
            String refusal = assertRefused(nodes, "n2");
            Files.move(root.resolve("n2"), root.resolve("n2.old"));
            Replica<Long> replaced = nodes.start("n2", NEVER).start(counter("a"));
            nodes.follow("n1,n3", refusal, "members replace", "n2", "a").exits(0);
            assertThat(sum(replaced)).isEqualTo(210);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"cut", "cut after a restart", "emptied", "restored"})
    void anOnlyMemberContinuesWithWhatIsLeft(String how) throws IOException {
        Path directory = root.resolve("n1");
        try (AdminNodes nodes = new AdminNodes(root, "n1")) {
            Replica<Long> replica =
                    nodes.start("n1", "-Dmurmuration.tail-bytes-max=0").start(counter("a"));
            add(replica, 10);
            nodes.run("n1", "backup --group a --out", root.resolve("backup")).exits(0);
            add(replica, 90);
            nodes.stop("n1");
            if (how.endsWith("restart")) {
                assertThat(sum(nodes.start("n1").start(counter("a")))).isEqualTo(100);
                nodes.stop("n1");
            }
            Path segment = shorten(directory, how.equals("emptied") ? 0 : 0.5);
            if (how.equals("emptied")) {
                String corrupt = recover("--group=a", "--confirm=a").exits(1).err();
                assertThat(corrupt).contains("move that segment");
                assertThat(Remedies.followOffline(corrupt, "journal verify").out())
                        .contains("damaged: ");
                Files.move(segment, root.resolve("segment"));
            }
            String refusal = assertRefused(nodes, "n1");

            if (how.equals("restored")) {
                Files.move(directory, root.resolve("old"));
                CommandRun.of("restore", root.resolve("backup"), "--data-dir", directory, "--node=n1", "--members=n1")
                        .exits(0);
            } else {
                assertThat(Remedies.followOffline(refusal, "recover", directory, "a")
                                .succeeded()
                                .out())
                        .contains("--confirm a");
                assertThat(recover("--group=a", "--confirm=a").exits(0).out())
                        .contains("even acknowledged ones", "Start n1");
            }

            CommandRun.of("journal", "verify", directory).exits(0);
            long left = sum(nodes.start("n1").start(counter("a")));
            assertThat(left).matches(sum -> how.startsWith("cut") ? sum > 10 && sum < 100 : sum == 10);
        }
    }

    @Test
    void aReplicaThatWasErasedBesideARecoveredOneWaitsToBeReplaced() throws IOException {
        try (AdminNodes nodes = new AdminNodes(root, "n1,n2,n3")) {
            List<MurmurationNode> started = ALL.stream().map(nodes::start).toList();
            add(Murmuration.get(started.get(0).system()).host().create(counter("own"), List.of("n1"), List::of), 3);
            Replica<Long> shared = started.stream()
                    .map(node -> node.start(counter("a")))
                    .toList()
                    .get(0);
            add(shared, 100);
            assertThat(sum(shared)).isEqualTo(100);
            nodes.stop("n1");
            shorten(root.resolve("n1"), 0.7);

            assertThat(recover("--group=own", "--confirm=own").exits(1).out()).contains("n1 cannot start yet");
            assertThat(Remedies.followOffline(assertRefused(nodes, "n1"), "recover", "own")
                            .succeeded()
                            .out())
                    .contains("to be recovered or erased: a");
            String erasure = recover("--group=own", "--confirm=own", "--erase-others")
                    .exits(0)
                    .out();

            MurmurationNode node = nodes.start("n1", NEVER);
            assertThat(sum(node.start(counter("own")))).isEqualTo(3);
            Replica<Long> erased = node.start(counter("a"));
            await().atMost(LONG).until(() -> result(erased.status()).role().equals("waiting"));
            nodes.follow("n2,n3", erasure, "members replace", "a").exits(0);
            assertThat(sum(erased)).isEqualTo(100);
        }
    }

    @Test
    void aShardedServiceRefillsItsErasedReplicas() throws IOException {
        ShardedGroup<Long> sums = ShardedGroup.of(
                "sums", counter("any").machine(), AdminNodes.Add.class, add -> "key", ShardSettings.ofShards(2));
        try (AdminNodes nodes = new AdminNodes(root, "n1,n2,n3")) {
            ShardedService service = ALL.stream()
                    .map(node -> nodes.start(node, nodes.seedOption()).start(sums))
                    .toList()
                    .get(0);
            result(service.ask(new AdminNodes.Add(5), LONG));
            nodes.run("n1", "shards --wait").exits(0);
            nodes.stop("n3");
            shorten(root.resolve("n3"), 0.95);

            CommandRun.of(
                            "recover",
                            "--data-dir",
                            root.resolve("n3"),
                            "--service=sums",
                            "--confirm=sums",
                            "--accept-loss",
                            "--erase-others")
                    .exits(0);

            MurmurationNode node = nodes.start("n3", nodes.seedOption(), NEVER);
            node.start(sums);
            for (String group : List.of(sums.groupName(0), sums.groupName(1), sums.placementGroup())) {
                await().atMost(LONG)
                        .ignoreExceptions()
                        .until(() -> List.of("follower", "leader")
                                .contains(result(Murmuration.get(node.system())
                                                .replica(group)
                                                .orElseThrow()
                                                .status())
                                        .role()));
            }
        }
    }

    @Test
    void aShardedServiceThatReplacesNothingByItselfNamesTheCommand() throws IOException {
        ShardedGroup<Long> sums = ShardedGroup.of(
                "sums", counter("any").machine(), AdminNodes.Add.class, add -> "key", ShardSettings.ofShards(1));
        String manual = "-Dmurmuration.replace-lost=manual";
        try (AdminNodes nodes = new AdminNodes(root, "n1,n2,n3")) {
            ALL.forEach(node -> nodes.start(node, nodes.seedOption(), manual).start(sums));
            nodes.run("n1", "shards --wait").exits(0);
            nodes.run("n1,n2,n3", "status --wait").exits(0);
            nodes.stop("n3");
            Files.move(root.resolve("n3"), root.resolve("n3.old"));
            nodes.start("n3", nodes.seedOption(), manual, NEVER).start(sums);

            String advice = await().atMost(LONG)
                    .until(() -> nodes.run("n1", "shards").out(), out -> out.contains("have lost their data"));
            for (String group : List.of(sums.groupName(0), sums.placementGroup())) {
                nodes.follow("n1,n2", advice, "members replace", "n3", group).exits(0);
            }

            nodes.run("n1", "shards --wait --timeout 50s").exits(0);
        }
    }

    private String assertRefused(AdminNodes nodes, String node) {
        Throwable refusal = catchThrowable(() -> nodes.start(node));
        assertThat(refusal).hasMessageContainingAll("has lost its end", "--accept-loss");
        assertThat(CommandRun.of("journal", "verify", root.resolve(node))
                        .exits(1)
                        .out())
                .contains("has lost its end")
                .doesNotContain("harmless");
        return refusal.getMessage();
    }

    private CommandRun recover(String... options) {
        Stream<Object> common = Stream.of("recover", "--data-dir", root.resolve("n1"), "--accept-loss");
        return CommandRun.of(Stream.concat(common, Stream.of(options)).toArray());
    }

    /** Keeps this fraction of the newest segment's records, and returns the file. */
    static Path shorten(Path directory, double kept) throws IOException {
        JournalInspection.SegmentFile segment = newest(directory);
        Path file = Path.of(segment.file());
        return Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) (segment.used() * kept)));
    }

    private static JournalInspection.SegmentFile newest(Path directory) {
        try (JournalInspection inspection = JournalInspection.of(directory)) {
            return inspection.segments().stream()
                    .filter(each -> each.use() == JournalInspection.Use.LIVE)
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static void add(Replica<Long> replica, int count) {
        for (int i = 0; i < count; i++) {
            result(replica.ask(new AdminNodes.Add(1), LONG));
        }
    }

    private static long sum(Replica<Long> replica) {
        return result(replica.readIndexed(sum -> sum, LONG)).value();
    }
}

package io.murmuration.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.Status;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose data directory was wrongly restored from an older copy reports that it does not count as a member. */
@Tag("slow")
@Tag("parallel")
final class RestoredFolderIT {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final List<String> NAMES = List.of("n1", "n2", "n3");

    private final TreeMap<String, MurmurationNode> nodes = new TreeMap<>();
    private final List<Integer> ports = FreePorts.take(3);

    @TempDir
    private Path folder;

    @AfterEach
    void stop() {
        nodes.values().stream().map(MurmurationNode::stop).toList().forEach(RestoredFolderIT::result);
    }

    @Test
    void followerRestoredFromAnOlderCopyIsNotReadyAndNamesTheRemedy() throws Exception {
        NAMES.forEach(this::start);
        add("n1");
        String follower = follower();
        stop(follower);
        copy(folder.resolve(follower), folder.resolve("older"));
        start(follower);
        add(follower);
        await().atMost(LONG)
                .until(() -> status(follower).applied() == status(leader()).last());

        stop(follower);
        wipe(folder.resolve(follower));
        copy(folder.resolve("older"), folder.resolve(follower));
        start(follower);

        List<Boolean> ready = new ArrayList<>();
        String why = await().atMost(LONG)
                .pollInterval(Duration.ofMillis(20))
                .until(
                        () -> {
                            ready.add(ready(follower));
                            return status(follower).problem();
                        },
                        said -> said != null && said.contains("acknowledged"));
        ready.add(ready(follower));
        assertThat(why)
                .contains(
                        "excludes this node from replication and the quorum",
                        "Run explain on " + leader() + " for the remedy");
        assertThat(ready)
                .as("whoever restarts nodes one by one goes on when it is")
                .containsOnly(false);
        assertThat(ready(leader())).isTrue();
    }

    private void start(String name) {
        MurmurationNode node = new NodeOptions(name, String.join(",", NAMES), folder.resolve(name))
                .addresses(ports)
                .withoutManagement()
                // A new leader would not know what the follower had acknowledged.
                .with("-Dmurmuration.election-timeout=3s")
                .with("-Dpekko.cluster.seed-nodes=[]", "-Dpekko.remote.artery.advanced.shutdown-flush-timeout=50ms")
                .start();
        nodes.put(name, node);
        node.start(Group.of("tally", Tally.machine()));
    }

    private void stop(String name) {
        result(Objects.requireNonNull(nodes.remove(name)).stop());
    }

    private void add(String name) {
        for (int i = 0; i < 20; i++) {
            result(replica(name).ask(new Tally.Add("one"), LONG));
        }
    }

    private String leader() {
        return Objects.requireNonNull(
                await().atMost(LONG).until(() -> status(nodes.firstKey()).leader(), Objects::nonNull));
    }

    private String follower() {
        String leader = leader();
        return NAMES.stream().filter(name -> !name.equals(leader)).findFirst().orElseThrow();
    }

    @SuppressWarnings("unchecked")
    private Replica<Tally> replica(String name) {
        return (Replica<Tally>)
                Murmuration.get(node(name).system()).replicas().iterator().next();
    }

    private Status status(String name) {
        return result(replica(name).status());
    }

    private boolean ready(String name) {
        return result(new ReadyCheck(node(name).system().classicSystem()).get());
    }

    private MurmurationNode node(String name) {
        return Objects.requireNonNull(nodes.get(name));
    }

    private static <T> T result(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    private static void wipe(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}

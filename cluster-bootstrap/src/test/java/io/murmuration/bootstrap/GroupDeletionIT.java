package io.murmuration.bootstrap;

import static io.murmuration.bootstrap.Installation.ALL;
import static io.murmuration.bootstrap.Installation.GROUP;
import static io.murmuration.bootstrap.Installation.LONG;
import static io.murmuration.bootstrap.Installation.await;
import static io.murmuration.bootstrap.Installation.failure;
import static io.murmuration.bootstrap.Installation.result;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Group;
import io.murmuration.NotAppliedException;
import io.murmuration.Replica;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
@Tag("parallel")
class GroupDeletionIT {

    private Installation nodes;

    @BeforeEach
    void create(@TempDir Path root) {
        nodes = new Installation(root);
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private List<Path> snapshots(String node) throws IOException {
        try (Stream<Path> files = Files.walk(nodes.directory(node).resolve("snapshots"))) {
            return files.skip(1).toList();
        }
    }

    private void awaitDeleted(String node) {
        await(() -> assertThat(nodes.on(node).replicas()).isEmpty());
        await(() -> assertThat(snapshots(node)).isEmpty());
        assertThat(nodes.on(node).failed()).isEmpty();
        assertThat(failure(nodes.replica(node).ask(new Installation.Add(1))))
                .isInstanceOf(NotAppliedException.Closed.class)
                .hasMessageContaining("was deleted");
    }

    private void snapshotAll() {
        for (String node : ALL) {
            nodes.replica(node).admin().requestSnapshot();
            await(() -> assertThat(nodes.status(node).snapshot()).isPositive());
        }
    }

    @Test
    void neitherAMemberThatWasAwayNorAStartResurrectsADeletedGroup() {
        nodes.startAll();
        snapshotAll();
        nodes.stop("n3");

        result(nodes.replica("n2").admin().deleteGroup(LONG));

        assertThat(nodes.on("n2").replicas()).isEmpty();
        awaitDeleted("n1");
        awaitDeleted("n2");
        nodes.stop("n1", "n2");
        nodes.start("n1");
        awaitDeleted("n1");
        nodes.start("n3");
        awaitDeleted("n3");
    }

    @Test
    void theNameIsUsedAgainByAnExplicitCallAlsoOnAMemberThatWasAway() {
        nodes.startAll();
        String id = nodes.status("n1").groupId();
        result(nodes.on("n3").stop(GROUP));
        result(nodes.replica("n1").admin().deleteGroup(LONG));
        await(() -> assertThat(nodes.on("n2").replicas()).isEmpty());

        ALL.forEach(nodes::createGroup);

        assertThat(nodes.add("n3", 5)).isEqualTo(5);
        nodes.awaitHealthy("n1", "n2", "n3");
        assertThat(nodes.status("n3").groupId()).isNotEqualTo(id);
        nodes.stop("n1");
        nodes.start("n1");
        assertThat(nodes.sum("n1")).isEqualTo(5);
        result(nodes.replica("n3").admin().deleteGroup(LONG));
        await(() -> assertThat(nodes.on("n1").replicas()).isEmpty());
    }

    @Test
    void aDeletionFreesTheJournal() throws IOException {
        nodes.boot("n1", "--members", "n1", "-Dmurmuration.journal.segment-bytes=1MiB");
        Replica<Integer> large = nodes.on("n1")
                .start(Group.of(
                        "large",
                        StateMachine.startingFrom(0)
                                .fold(Fill.class, (count, fill) -> count + 1)
                                .covering(Fill.class)));
        for (int i = 0; i < 300; i++) {
            result(large.ask(new Fill("x".repeat(100_000)), LONG));
        }
        assertThat(bytes()).isGreaterThan(30_000_000);

        result(large.admin().deleteGroup(LONG));

        await(() -> assertThat(bytes()).isLessThan(6_000_000));
    }

    record Fill(String text) implements Command<Integer> {}

    private long bytes() throws IOException {
        try (Stream<Path> files = Files.walk(nodes.directory("n1"))) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        }
    }

    @Test
    void aNewGroupIsDeletedWithoutWaitingForItToBeReady() {
        nodes.boot("n1", "--members", "n1");

        result(nodes.createGroup("n1").admin().deleteGroup(LONG));

        await(() -> assertThat(nodes.on("n1").replicas()).isEmpty());
    }
}

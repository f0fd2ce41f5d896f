package io.murmuration.bootstrap;

import static io.murmuration.bootstrap.LocalNodes.LONG;
import static io.murmuration.bootstrap.LocalNodes.add;
import static io.murmuration.bootstrap.LocalNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.Backup;
import io.murmuration.DeclinedException;
import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.NotAppliedException;
import io.murmuration.OutcomeUnknownException;
import io.murmuration.Replica;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SnapshotStageTest {
    private static volatile CompletableFuture<Void> writable = CompletableFuture.completedFuture(null);

    private LocalNodes nodes;

    record Write(String text, int times) implements Command<Void> {}

    /** A snapshot is verified by decoding it, so the test can hold one up here. */
    record Page(String text) {
        Page {
            writable.join();
        }
    }

    @BeforeEach
    void create(@TempDir Path folder) {
        nodes = new LocalNodes(folder);
    }

    @AfterEach
    void stop() {
        writable.complete(null);
        nodes.close();
    }

    private static Group<Page> pages() {
        return Group.of(
                "pages",
                StateMachine.startingFrom(new Page(""))
                        .on(
                                Write.class,
                                (page, write, meta) ->
                                        Applied.of(new Page(write.text().repeat(write.times()))))
                        .covering(Write.class));
    }

    private static void assertFails(CompletionStage<?> stage, Class<? extends Throwable> type, String text) {
        assertThat(stage)
                .failsWithin(LONG)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(type)
                .withMessageContaining(text);
    }

    @Test
    void completesOnceEverythingAppliedIsDurable() {
        MurmurationNode node = nodes.start("n1", "n1");
        Replica<Long> replica = node.start(nodes.counter("sums"));
        long first = 0;
        for (int round = 0; round < 2; round++) {
            add(replica);
            long applied = result(replica.readLocal(sum -> sum)).index();
            List<CompletionStage<Long>> many = Stream.generate(
                            () -> replica.admin().snapshot(LONG))
                    .limit(40)
                    .toList();
            CompletionStage<Backup> backup = replica.admin().backup(LONG);

            assertThat(applied).isGreaterThan(first);
            assertThat(many).allSatisfy(each -> assertThat(result(each)).isGreaterThanOrEqualTo(applied));
            assertThat(result(backup).info().index()).isGreaterThanOrEqualTo(applied);
            first = applied;
        }
        long durable = result(replica.admin().snapshot(LONG));
        assertThatThrownBy(() -> replica.admin().snapshot(Duration.ZERO)).hasMessage("A timeout must be positive.");

        result(Murmuration.get(node.system()).stop("sums"));
        assertFails(replica.admin().snapshot(LONG), NotAppliedException.Closed.class, "stopped");
        Replica<Long> restarted = node.start(nodes.counter("sums"));
        assertThat(add(restarted)).isEqualTo(3);
        assertThat(result(restarted.status()).snapshot()).isEqualTo(durable);
    }

    @Test
    void reportsAFailureATimeoutAndAStop() {
        MurmurationNode node = nodes.start("n1", "n1", "-Dmurmuration.snapshot-bytes-max=1MiB");
        Replica<Page> replica = node.start(pages());

        // The first state is too large itself, and the second only with the rest of the snapshot.
        for (int size : new int[] {2 << 20, (1 << 20) - 64}) {
            result(replica.ask(new Write("x", size), LONG));
            assertFails(replica.admin().snapshot(LONG), DeclinedException.class, "murmuration.snapshot-bytes-max");
            assertFails(replica.admin().backup(LONG), DeclinedException.class, "murmuration.snapshot-bytes-max");
        }
        result(replica.ask(new Write("x", 1), LONG));
        long durable = result(replica.admin().snapshot(LONG));

        assertThat(result(replica.admin().snapshot(LONG)))
                .as("the same snapshot")
                .isEqualTo(durable);
        result(replica.ask(new Write("y", 1), LONG));
        writable = new CompletableFuture<>();
        CompletionStage<Long> patient = replica.admin().snapshot(LONG);
        CompletionStage<Backup> backup = replica.admin().backup(LONG);
        assertFails(replica.admin().snapshot(Duration.ofSeconds(1)), OutcomeUnknownException.class, "within 1000 ms");

        result(Murmuration.get(node.system()).stop("pages"));
        assertFails(patient, NotAppliedException.Closed.class, "stopped during the snapshot");
        assertFails(backup, NotAppliedException.Closed.class, "stopped during the backup");
    }
}

package io.murmuration.bootstrap;

import static io.murmuration.bootstrap.LocalNodes.LONG;
import static io.murmuration.bootstrap.LocalNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.machine.StateMachine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
final class TransferDuringCatchUpTest {
    private static final int COMMANDS = 2_000;

    /** The restarted replica takes one for each fold. */
    private final Semaphore folds = new Semaphore(0);

    @Test
    void waitsWhileTheTargetReplaysAnotherGroup(@TempDir Path folder) {
        try (LocalNodes nodes = new LocalNodes(folder)) {
            Murmuration n1 = Murmuration.get(nodes.startPlain("n1", ConfigFactory.empty()));
            Murmuration n2 = Murmuration.get(nodes.startPlain("n2", ConfigFactory.empty()));
            Replica<Long> small = n1.start(nodes.counter("small"));
            Replica<Long> large = n1.start(nodes.counter("large"));
            n2.start(nodes.counter("small"));
            n2.start(nodes.counter("large"));
            result(small.admin().transferLeadership("n1", LONG));
            Stream.generate(() -> large.ask(new LocalNodes.Add(1), LONG))
                    .limit(COMMANDS)
                    .toList()
                    .forEach(LocalNodes::result);
            result(n2.stop("large"));
            await().atMost(LONG).until(() -> !large.isLeader());

            n2.start(slowCounter("large"));
            try {
                replayUntil(large::isLeader);
                replayUntil(large.readIndexed(sum -> sum, LONG).toCompletableFuture()::isDone);
                var early = small.admin()
                        .transferLeadership("n2", Duration.ofSeconds(2))
                        .toCompletableFuture();
                replayUntil(early::isDone);

                assertThat(early)
                        .failsWithin(Duration.ZERO)
                        .withThrowableThat()
                        .withMessageContaining("n2 is catching up in other groups");
            } finally {
                folds.release(COMMANDS);
            }
            result(small.admin().transferLeadership("n2", LONG));
        }
    }

    /** Allows one fold at each poll, so that the replica is slow but not stalled. */
    private void replayUntil(BooleanSupplier done) {
        await().atMost(LONG).pollInterval(Duration.ofMillis(100)).until(() -> {
            folds.release();
            return done.getAsBoolean();
        });
    }

    private Group<Long> slowCounter(String name) {
        return Group.of(
                name,
                StateMachine.startingFrom(0L)
                        .fold(LocalNodes.Add.class, (sum, add) -> {
                            folds.acquireUninterruptibly();
                            return sum + add.amount();
                        })
                        .fold(LocalNodes.Hang.class, (sum, hang) -> sum)
                        .answering(LocalNodes.Sum.class, (sum, question) -> sum)
                        .covering(LocalNodes.Change.class, LocalNodes.Question.class));
    }
}

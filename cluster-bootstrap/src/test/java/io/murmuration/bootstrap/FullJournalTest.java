package io.murmuration.bootstrap;

import static io.murmuration.bootstrap.LocalNodes.LONG;
import static io.murmuration.bootstrap.LocalNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.actor.GroupMessage;
import io.murmuration.persistence.MurmurationStorage;
import io.murmuration.persistence.StallingDisk;
import java.nio.file.Path;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSelection;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose journal finds no disk space. */
@Tag("extended")
final class FullJournalTest {
    @Test
    void aGroupOutlastsItsStopTimeoutAndResumesOnceThereIsSpace(@TempDir Path folder) {
        StallingDisk.install();
        try (MetricsNodes nodes = new MetricsNodes(folder)) {
            Murmuration node = nodes.start(1, "n1", "-Dmurmuration.bootstrap.management=off");
            Replica<Long> replica = node.start(nodes.group("a"));
            MetricsNodes.add(replica);

            StallingDisk.fill(true);
            var waiting = replica.ask(new MetricsNodes.Add(1), LONG);
            await().atMost(LONG)
                    .until(() ->
                            MurmurationStorage.get(nodes.system(1)).monitor().wasFullWithin(LONG));
            // The real timer would take two minutes.
            ActorSelection group = nodes.system(1).classicSystem().actorSelection("/system/murmuration/a~");
            group.tell(new GroupMessage.StillStopping(), ActorRef.noSender());
            result(group.resolveOne(LONG));
            assertThat(waiting).isNotDone();

            StallingDisk.fill(false);
            assertThat(result(waiting)).isEqualTo(2);
            assertThat(node.failed()).isEmpty();
        } finally {
            StallingDisk.fill(false);
        }
    }
}

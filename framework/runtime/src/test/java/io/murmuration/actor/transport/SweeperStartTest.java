package io.murmuration.actor.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.murmuration.persistence.pekko.PekkoAssumption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.stream.impl.fusing.GraphInterpreter$;
import org.apache.pekko.stream.scaladsl.RestartWithBackoffLogic;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The sweeper's check of itself does not depend on how fast its stream starts. */
@Tag("extended")
final class SweeperStartTest {
    private GraphStageLogic[] original;

    @Test
    void aDecoyThatTheFirstSearchMissesIsFoundLater() throws Exception {
        ActorSystem system =
                ActorSystem.create("sweeper", ConfigFactory.parseString("""
                pekko.actor.provider = remote
                pekko.remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
                """).withFallback(ConfigFactory.load()));
        CompletableFuture<Void> checked = new CompletableFuture<>();
        // The restarting stage is hidden for a second after the first element.
        Props props = ArteryStreamSweeper.props(
                decoy -> decoy.watchTermination((_, end) -> end.whenComplete((done, failure) -> checked.complete(null)))
                        .mapConcat(element -> List.of(true, false))
                        .filter(first -> first ? hide() : reveal()));
        try {
            system.actorOf(props);
            checked.get(60, TimeUnit.SECONDS);

            assertThat(PekkoAssumption.failures()).noneMatch(failure -> failure.contains("Artery abandons"));
        } finally {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().get(60, TimeUnit.SECONDS);
        }
    }

    private boolean hide() {
        GraphStageLogic[] stages =
                GraphInterpreter$.MODULE$.currentInterpreter().logics();
        original = stages.clone();
        Arrays.setAll(stages, at -> original[at] instanceof RestartWithBackoffLogic ? null : original[at]);
        return true;
    }

    private boolean reveal() {
        await().atMost(Duration.ofSeconds(30)).pollDelay(Duration.ofSeconds(1)).until(() -> true);
        Arrays.setAll(GraphInterpreter$.MODULE$.currentInterpreter().logics(), at -> original[at]);
        return false;
    }
}

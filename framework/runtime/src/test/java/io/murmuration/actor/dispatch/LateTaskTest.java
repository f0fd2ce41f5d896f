package io.murmuration.actor.dispatch;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.ActorSystem;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LateTaskTest {

    /** A journal's replay can complete after its node has stopped. */
    @ParameterizedTest
    @ValueSource(strings = {"murmuration.loops", "murmuration.entities.fold-dispatcher"})
    void aTaskAfterTerminationRunsAndLeavesNoThread(String id) throws Exception {
        ActorSystem system = ActorSystem.create("late-task", ConfigFactory.parseString("pekko.actor.provider = local"));
        Executor dispatcher = system.dispatchers().lookup(id);
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().get(30, SECONDS);

        Thread thread =
                CompletableFuture.supplyAsync(Thread::currentThread, dispatcher).get(30, SECONDS);

        assertThat(thread.getName()).contains(id);
        await().atMost(30, SECONDS)
                .until(() -> Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(each -> each.getName().startsWith("late-task-" + id)));
    }
}

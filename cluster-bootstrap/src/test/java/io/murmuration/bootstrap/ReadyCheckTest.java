package io.murmuration.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Group;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import io.murmuration.sharding.Sharding;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the readiness check that a load balancer sees while a node starts. */
final class ReadyCheckTest {
    private static final Duration LONG = Duration.ofSeconds(40);

    @TempDir
    private Path folder;

    @Test
    void nodeWithStorageIsNotReadyBeforeItsFirstGroup() throws Exception {
        MurmurationNode node = start("on");
        try {
            assertThat(ready(node)).as("nothing was started yet").isFalse();

            node.start(Group.of("tally", Tally.machine()));

            await().atMost(LONG).until(() -> ready(node));
        } finally {
            node.stop().toCompletableFuture().get(40, TimeUnit.SECONDS);
        }
    }

    record Touch(String key) implements Command<Void> {}

    @Test
    void aServiceThatLacksNodesFailsTheCheckOnlyIfNothingElseIsServed() throws Exception {
        MurmurationNode node = start("on");
        try {
            StateMachine<Touch> last = StateMachine.startingFrom(new Touch(""))
                    .on(Touch.class, (state, touch, meta) -> Applied.of(touch))
                    .covering(Touch.class);
            ShardedService service = Sharding.get(node.system())
                    .start(ShardedGroup.of("new", last, Touch.class, Touch::key, new ShardSettings(1, 3)));
            await().atMost(LONG)
                    .untilAsserted(
                            () -> assertThat(service.admin().local().problem()).contains("not created yet"));
            assertThat(ready(node)).isFalse();

            node.start(Group.of("tally", Tally.machine()));

            await().atMost(LONG).until(() -> ready(node));
        } finally {
            node.stop().toCompletableFuture().get(40, TimeUnit.SECONDS);
        }
    }

    @Test
    void nodeWithoutStorageIsReadyAtOnce() throws Exception {
        MurmurationNode node = start("off");
        try {
            assertThat(ready(node)).isTrue();
        } finally {
            node.stop().toCompletableFuture().get(40, TimeUnit.SECONDS);
        }
    }

    private MurmurationNode start(String storage) {
        return NodeOptions.singleNode(folder.resolve("n1"))
                .with("-Dmurmuration.bootstrap.storage=" + storage)
                .start();
    }

    private static boolean ready(MurmurationNode node) throws Exception {
        return new ReadyCheck(node.system().classicSystem())
                .get()
                .toCompletableFuture()
                .get(30, TimeUnit.SECONDS);
    }
}

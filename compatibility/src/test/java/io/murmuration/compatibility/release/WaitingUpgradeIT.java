package io.murmuration.compatibility.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.GroupClient;
import io.murmuration.Murmuration;
import io.murmuration.NotAppliedException;
import io.murmuration.Replica;
import io.murmuration.Versioned;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.compatibility.release.QueriedNode.Add;
import io.murmuration.compatibility.release.QueriedNode.Sum;
import io.murmuration.testkit.jvm.FreePorts;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** This build waits on a group whose leader runs 0.2.0, first as a remote client and then as a follower. */
@Tag("slow")
final class WaitingUpgradeIT {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final Sum SUM = new Sum(-1);

    private final List<Integer> ports = FreePorts.take(2);

    @Test
    void waitsOnAMemberThatCannotHoldQueries() throws Exception {
        String release = Release.V0_2_0.classPath();
        try (JvmCluster cluster = JvmCluster.create()) {
            JvmNode old = cluster.node("n1", QueriedNode.class, options(cluster, "n1"))
                    .classPath(release);
            cluster.run(() -> {
                cluster.startAll(LONG);
                try (MurmurationNode node = MurmurationNode.start(NodeConfig.load(options(cluster, "n2")))) {
                    GroupClient client = node.client("sum", Add.class, Sum.class);
                    CompletableFuture<?> failing = client.await(new Sum(2), sum -> false, LONG);
                    Versioned<Long> polled = requireWaking(client, old);
                    assertThat(failing)
                            .failsWithin(LONG)
                            .withThrowableThat()
                            .havingCause()
                            .isInstanceOf(NotAppliedException.QueryFailed.class)
                            .withMessageContaining("The sum is 2.");

                    Murmuration groups = Murmuration.get(node.system());
                    result(groups.stop("sum"));
                    Replica<Long> follower = groups.host().join(QueriedNode.group(), () -> List.of("n1"));
                    result(follower.admin().members().add("n2"));
                    assertThat(result(follower.awaitChange(SUM, null, LONG))).isEqualTo(polled);
                    requireWaking(follower, old);
                    assertThat(follower.isLeader()).isFalse();
                    assertThat(old.printed()).doesNotContain("cannot read", "was dropped");
                }
            });
        }
    }

    private String[] options(JvmCluster cluster, String name) {
        return new String[] {
            "--node",
            name,
            "--members",
            "n1",
            "--addresses",
            "n1=127.0.0.1:" + ports.get(0) + ",n2=127.0.0.1:" + ports.get(1),
            "--data-dir",
            cluster.folder(name).toString(),
            "-Dmurmuration.bootstrap.management=off"
        };
    }

    /** Adds two, and returns the last answer. */
    private static Versioned<Long> requireWaking(GroupClient group, JvmNode old) {
        Versioned<Long> before = result(group.awaitChange(SUM, null, LONG));
        CompletableFuture<Long> two = group.await(SUM, sum -> sum == before.value() + 2, LONG);
        CompletableFuture<Versioned<Long>> changed = group.awaitChange(SUM, before.version(), LONG);

        result(old.ask("add"));
        assertThat(result(changed).value()).isEqualTo(before.value() + 1);
        assertThat(two).isNotDone();
        result(old.ask("add"));
        assertThat(result(two)).isEqualTo(before.value() + 2);
        return result(group.awaitChange(SUM, null, LONG));
    }

    private static <T> T result(CompletionStage<T> stage) {
        assertThat(stage).succeedsWithin(LONG);
        return stage.toCompletableFuture().join();
    }
}

package io.murmuration.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code ReplicaAdmin.verify} on three JVMs under load. */
@Tag("slow")
final class VerifyIT {
    private static final Duration LONG = TallyNodes.LONG;
    private static final List<String> GROUPS = List.of("stock", "shelf");
    private static final String CONSISTENT = "hashed=[n1, n2, n3] differing=[] {}";

    @Test
    void stopsTheMemberWhoseFoldCorruptsItsStateAndNoOther() throws Exception {
        try (JvmCluster cluster = JvmCluster.create()) {
            TallyNodes nodes = new TallyNodes(cluster, VerifyNode.class);
            cluster.run(() -> {
                nodes.start();
                nodes.all().forEach(VerifyIT::awaitRunning);
                assertThat(verify(nodes.all())).as("idle").containsOnly(CONSISTENT);

                List<TallyLoad> loads = GROUPS.stream()
                        .map(group -> new TallyLoad(nodes.get(1), group))
                        .toList();
                await().atMost(LONG).until(() -> loads.stream().allMatch(load -> load.acknowledged() > 300));
                assertThat(verify(nodes.all())).as("under load").containsOnly(CONSISTENT);

                restartFromSnapshots(nodes, nodes.get(2));
                assertThat(verify(nodes.all())).as("restored").containsOnly(CONSISTENT);

                JvmNode odd = nodes.get(3);
                tell(odd, "corrupt");
                tell(odd, "add");
                await().atMost(LONG)
                        .untilAsserted(() -> assertThat(verify(nodes.all()))
                                .allSatisfy(result -> assertThat(result)
                                        .startsWith("hashed=[n1, n2] differing=[] {n3=")
                                        .contains("has diverged from the majority")));

                tell(odd, "reseed");
                await().atMost(LONG).until(() -> odd.printed().split("state replaced", -1).length > GROUPS.size());
                assertThat(verify(nodes.all())).as("reseeded").containsOnly(CONSISTENT);

                loads.forEach(load -> load.stop(LONG));
                assertThat(loads).allMatch(load -> load.failed() == 0);
            });
        }
    }

    private static void restartFromSnapshots(TallyNodes nodes, JvmNode node) {
        tell(node, "snapshot");
        for (String group : GROUPS) {
            await().atMost(LONG)
                    .until(() -> !TallyNodes.answer(node, "status " + group).contains(" snapshot=0"));
        }
        node.kill();
        assertThat(verify(nodes.others(node)))
                .allSatisfy(
                        result -> assertThat(result).startsWith("hashed=[n1, n3] differing=[] {n2=It did not answer."));
        node.start();
        awaitRunning(node);
    }

    private static void awaitRunning(JvmNode node) {
        for (String group : GROUPS) {
            await().atMost(LONG)
                    .until(() -> TallyNodes.answer(node, "status " + group).matches(".*role=(leader|follower).*"));
        }
    }

    private static void tell(JvmNode node, String request) {
        GROUPS.forEach(group ->
                assertThat(TallyNodes.answer(node, request + " " + group)).startsWith("done"));
    }

    /** Compares both groups from all these nodes at once. */
    private static List<String> verify(List<JvmNode> askers) {
        List<CompletableFuture<String>> results = askers.stream()
                .flatMap(node -> GROUPS.stream().map(group -> node.ask("verify " + group)))
                .toList();
        return results.stream().map(CompletableFuture::join).toList();
    }
}

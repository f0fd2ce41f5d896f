package io.murmuration.bootstrap;

import static io.murmuration.bootstrap.TallyNodes.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNetwork;
import io.murmuration.testkit.jvm.JvmNode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Real nodes whose links to the leader stay down for longer than an unreachable client is kept. */
@Tag("slow")
final class CutLinkIT {
    private long added;

    @Test
    void followerAndClientAreServedThroughTheThirdMemberAndStayInTheCluster() throws Exception {
        try (JvmCluster cluster = JvmCluster.create()) {
            JvmNetwork network = cluster.network();
            TallyNodes nodes = new TallyNodes(cluster, TallyNodes.LINKS, "-D" + ClientReaper.TIMEOUT + "=10s");
            JvmNode web = nodes.addClient();
            cluster.run(() -> {
                nodes.start();
                web.begin();
                web.awaitReady(LONG);
                serveFor(Duration.ofSeconds(8), List.of(web));
                JvmNode leader = nodes.leader(nodes.all());
                JvmNode follower = nodes.others(leader).get(0);

                network.block(leader.name(), follower.name());
                network.block(web.name(), leader.name());
                serveFor(Duration.ofSeconds(25), List.of(follower, web));

                assertThat(follower.printed()).contains("relays requests");
                assertThat(nodes.all()).noneMatch(node -> node.printed().contains("removing an unreachable client"));
                network.heal();
                assertThat(TallyNodes.awaitEqual(nodes.all())).containsEntry("a", added);
            });
        }
    }

    /** Fails at the first call that is not answered correctly. */
    private void serveFor(Duration duration, List<JvmNode> callers) {
        await().pollInSameThread().during(duration).atMost(LONG).until(() -> {
            for (JvmNode caller : callers) {
                added++;
                assertThat(caller.ask("add a 30s").join()).isEqualTo("done " + added);
                assertThat(caller.ask("count a").join()).isEqualTo("done " + added);
            }
            return true;
        });
    }
}

package io.murmuration.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.testkit.jvm.FreePorts;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A node restarts at another address with the same name and data directory. The others find it through Pekko Cluster,
 * without an admin request.
 */
@Tag("slow")
@Tag("parallel")
final class MovedNodeIT {
    private static final Duration LONG = TallyNodes.LONG;
    private static final int SOME = 100;

    private final JvmCluster cluster = JvmCluster.create();
    /** In ascending order, because a joining node learns of the members in the order of their addresses. */
    private final List<Integer> ports = FreePorts.take(5).stream().sorted().toList();

    private final String seeds =
            "-Dpekko.cluster.seed-nodes=[\"" + place(ports.get(1)) + "\",\"" + place(ports.get(2)) + "\"]";
    private final JvmNode n1 = node("n1", NodeMain.class, ports.get(1));
    private final JvmNode n2 = node("n2", NodeMain.class, ports.get(2));
    private final JvmNode n3 = node("n3", NodeMain.class, ports.get(4));
    private final JvmNode web = node("web", ClientMain.class, ports.get(3), "-Dmurmuration.bootstrap.storage=off");

    private JvmNode node(String name, Class<?> main, int port, String... more) {
        List<String> options = new ArrayList<>(List.of(
                "--node",
                name,
                "--members",
                "n1,n2,n3",
                "--data-dir",
                cluster.folder(name).toString(),
                "-Dmurmuration.bootstrap.management=off",
                "-Dpekko.remote.artery.canonical.hostname=127.0.0.1",
                seeds));
        options.addAll(List.of(more));
        return listensAt(cluster.node(name, main, options.toArray(String[]::new)), port);
    }

    private static String place(int port) {
        return "pekko://" + MurmurationNode.SYSTEM + "@127.0.0.1:" + port;
    }

    private static JvmNode listensAt(JvmNode node, int port) {
        return node.options("-Dpekko.remote.artery.canonical.port=" + port);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void membersAndClientsFindANodeThatDiedAndWasStartedElsewhere() throws Exception {
        cluster.run(() -> {
            List<JvmNode> all = List.of(n1, n2, n3, web);
            all.forEach(JvmNode::begin);
            all.forEach(node -> node.awaitReady(LONG));
            assertThat(TallyNodes.answer(web, "add before 60s")).isEqualTo("done 1");
            TallyLoad load = new TallyLoad(n1, "n1");
            load.slow(true);

            n3.kill();
            listensAt(n3, ports.get(0)).start();

            // It may have joined through n2, which may not have told n1 yet.
            n2.kill();
            // Nothing is committed without it now.
            assertThat(TallyNodes.answer(web, "add moved 90s")).isEqualTo("done 1");
            awaitMore(load);
            load.stop(LONG);
            load.check(TallyNodes.read(n3));

            // A node that joins now learns the new address. It can join because the old address has been removed.
            n2.start();
            await().atMost(LONG)
                    .until(
                            () -> TallyNodes.answer(n2, "places"),
                            places -> places.contains(ports.get(0) + "=") && !places.contains(ports.get(4) + "="));
            n1.kill();
            assertThat(TallyNodes.answer(n2, "add returned 90s")).isEqualTo("done 1");
            assertThat(TallyNodes.awaitEqual(List.of(n2, n3))).containsEntry("moved", 1L);
        });
    }

    /** While a member is unreachable, Pekko Cluster admits no node and does not send it the member list. */
    @Test
    void aNodeThatIsRestartedWhileAnotherOneIsAwayFindsTheOthers() throws Exception {
        cluster.run(() -> {
            List<JvmNode> all = List.of(n1, n2, n3);
            all.forEach(JvmNode::begin);
            all.forEach(node -> node.awaitReady(LONG));
            assertThat(TallyNodes.answer(n2, "add before 60s")).isEqualTo("done 1");

            n3.kill();
            assertThat(TallyNodes.answer(n1, "add two 60s")).isEqualTo("done 1");
            n2.kill();
            n2.start();
            assertThat(TallyNodes.answer(n1, "add after 60s")).isEqualTo("done 1");

            // The first seed node may form a cluster of its own.
            n1.kill();
            n1.start();
            assertThat(TallyNodes.answer(n1, "add again 60s")).isEqualTo("done 1");
        });
    }

    /** Both seed nodes restarted together and formed their own cluster, in which no node knows the leader. */
    @Test
    void aClientFindsALeaderThatItsClusterDoesNotKnow() throws Exception {
        cluster.run(() -> {
            n3.options("-Dpekko.remote.artery.canonical.port=" + ports.get(4), "-Dmurmuration.priority=10");
            List<JvmNode> members = List.of(n1, n2, n3);
            members.forEach(JvmNode::begin);
            members.forEach(node -> node.awaitReady(LONG));
            await().atMost(LONG)
                    .until(() -> TallyNodes.answer(n3, "places").split(",(?=\\d)", -1).length == members.size());
            // A node that is still joining repeats its request, and the new cluster would admit it.
            await().atMost(LONG).until(() -> TallyNodes.answer(n3, "cluster-status"), "Up"::equals);
            assertThat(TallyNodes.answer(n3, "add before 60s")).isEqualTo("done 1");
            n1.kill();
            n2.kill();
            n1.begin();
            n2.begin();
            List.of(n1, n2).forEach(node -> node.awaitReady(LONG));
            await().atMost(LONG)
                    .until(() -> members.stream()
                            .allMatch(node -> node.ask("leader").join().equals("n3")));
            assertThat(TallyNodes.answer(n1, "places")).doesNotContain(ports.get(4) + "=");

            web.start();

            assertThat(TallyNodes.answer(web, "add some 30s")).isEqualTo("done 1");
        });
    }

    private static void awaitMore(TallyLoad load) {
        int before = load.acknowledged();
        await().atMost(LONG).until(() -> load.acknowledged() >= before + SOME);
    }
}

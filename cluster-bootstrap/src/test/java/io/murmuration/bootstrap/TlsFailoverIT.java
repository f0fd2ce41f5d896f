package io.murmuration.bootstrap;

import static io.murmuration.bootstrap.TallyNodes.LONG;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.bootstrap.tls.TestAuthority;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class TlsFailoverIT {
    @Test
    void followersNoticeAKilledLeaderWithoutTheElectionTimeout(@TempDir Path directory) throws Exception {
        try (JvmCluster cluster = JvmCluster.create()) {
            cluster.run(() -> {
                TestAuthority authority = new TestAuthority("ca");
                TallyNodes nodes = new TallyNodes(cluster);
                nodes.all()
                        .forEach(node -> node.options(authority
                                .issue(directory, node.name())
                                .options()
                                .toArray(String[]::new)));
                nodes.start();
                nodes.all().forEach(node -> assertThat(add(node)).startsWith("done"));
                JvmNode leader = nodes.leader(nodes.all());
                List<JvmNode> others = nodes.others(leader);

                leader.kill();

                assertThat(add(others.get(0))).isEqualTo("done 4");
                assertThat(others).anyMatch(node -> node.printed().contains("(the process of the leader is gone)"));
                assertThat(add(leader.start())).isEqualTo("done 5");
                assertThat(nodes.all()).allMatch(node -> node.printed().contains("Loaded the TLS certificate"));
            });
        }
    }

    private static String add(JvmNode node) {
        return node.ask("add a " + LONG.toSeconds() + "s").join();
    }
}

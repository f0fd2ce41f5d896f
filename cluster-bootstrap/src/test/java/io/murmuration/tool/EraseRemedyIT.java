package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.LONG;
import static io.murmuration.tool.AdminNodes.counter;
import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.core.model.text.Remedy;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands that messages name for discarding one replica, on a node that has another group. */
@Tag("extended")
@Tag("parallel")
final class EraseRemedyIT {
    @Test
    void replacesOneVoterAndKeepsTheNodesOtherGroup(@TempDir Path root) throws Exception {
        try (AdminNodes nodes = new AdminNodes(root, "n1,n2,n3")) {
            start(nodes, "n1");
            start(nodes, "n2");
            for (Replica<Long> replica : start(nodes, "n3")) {
                result(replica.ask(new AdminNodes.Add(5), LONG));
            }
            nodes.run("n1,n2,n3", "status --wait").exits(0);
            List<String> commands = Pattern.compile("\"murmuration ([^\"]+)\"")
                    .matcher(Remedy.named(Remedy.forceErase("n3") + Remedy.thenReplace("n3"), "a"))
                    .results()
                    .map(found -> found.group(1))
                    .toList();

            nodes.run("n3", commands.get(0)).exits(0);
            nodes.stop("n3");
            List<Replica<Long>> replicas = start(nodes, "n3", "-Dmurmuration.bootstrap-mode=never");
            await().atMost(LONG)
                    .until(() -> result(replicas.get(0).status()).role().equals("waiting"));
            nodes.run("n1", commands.get(1)).exits(0);

            nodes.run("n3", "status --wait").exits(0);
            for (Replica<Long> replica : replicas) {
                Long stored = result(replica.read(sum -> sum));
                assertThat(stored).isEqualTo(5L);
            }
        }
    }

    private static List<Replica<Long>> start(AdminNodes nodes, String name, String... options) {
        MurmurationNode node = nodes.start(name, options);
        return List.of(node.start(counter("a")), node.start(counter("b")));
    }
}

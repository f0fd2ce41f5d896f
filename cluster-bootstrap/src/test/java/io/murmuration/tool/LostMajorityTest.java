package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.counter;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
final class LostMajorityTest {
    @Test
    @Timeout(180) // It starts several nodes and waits for their deadlines.
    void replacePointsToRecoverEvenIfTheFirstUrlIsTheEmptyNode(@TempDir Path root) throws IOException {
        try (AdminNodes nodes = new AdminNodes(root, "n1,n2")) {
            List.of("n1", "n2").forEach(name -> nodes.start(name).start(counter("sums")));
            nodes.run("n1,n2", "status --wait --timeout 40s").exits(0);
            nodes.stop("n1");
            Files.move(root.resolve("n1"), root.resolve("lost"));
            nodes.start("n1").start(counter("sums"));
            await().atMost(AdminNodes.LONG)
                    .until(() -> nodes.run("n2", "explain").out().contains("n1 answers with an empty disk"));

            CommandRun replace = nodes.run("n1,n2", "members replace n1 --timeout 1s");

            assertThat(replace.exits(1).err()).contains("Nothing was done", "murmuration recover");
            assertThat(nodes.follow("n1,n2", replace.err(), "explain").out()).contains("NO_LEADER");
            List.of("n1", "n2").forEach(nodes::stop);
            assertThat(Remedies.followOffline(replace.err(), "recover", root.resolve("n2"))
                            .succeeded()
                            .out())
                    .contains("Kept:", "--confirm sums");
        }
    }
}

package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.counter;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Operates real nodes from the URL of one. */
@Tag("extended")
@Tag("parallel")
final class DiscoverIT {
    private static final String FAST = "-Dmurmuration.election-timeout=300ms";

    @TempDir
    private Path root;

    @Test
    void reportsEveryMemberEvenIfItsUrlIsUnknown() throws IOException {
        try (AdminNodes nodes = new AdminNodes(root, "n1,n2,n3")) {
            List.of("n1", "n2", "n3").forEach(name -> nodes.start(name, FAST).start(counter("sums")));

            assertThat(urls(nodes.run("n2", "status --discover --wait --json").exits(0)))
                    .isEqualTo(nodes.url("n2,n1,n3"));
            assertThat(urls(nodes.run("n2", "status --wait --json").exits(0))).isEqualTo(nodes.url("n2"));
            assertThat(nodes.run("n2", "status").err()).contains("only n2", "--discover");
            assertThat(nodes.run("n2", "snapshot --discover").exits(2).err()).contains("acts on one node");

            nodes.stop("n3");
            assertThat(nodes.run("n3,n2", "status --discover").exits(1).out())
                    .contains(nodes.url("n3") + ": cannot connect");

            nodes.stop("n2");
            nodes.start("n2", FAST).start(counter("sums"));
            nodes.run("n2", "status --wait").exits(0);
            assertThat(nodes.run("n2", "status --discover").exits(1).out())
                    .contains("n3: " + nodes.url("n2") + " does not know this member's URL");
        }
    }

    @Test
    void backsUpAServiceFromANodeThatHasJustJoined() throws IOException {
        ShardedGroup<Long> service = ShardedGroup.of(
                "s",
                counter("any").machine(),
                AdminNodes.Add.class,
                add -> "key",
                ShardSettings.ofShards(2).withReplicationFactor(1));
        try (AdminNodes nodes = new AdminNodes(root, "n1")) {
            nodes.start("n1", FAST, nodes.seedOption()).start(service);
            nodes.run("n1", "shards --wait").exits(0);
            AdminNodes.result(
                    nodes.start("n2", FAST, nodes.seedOption()).start(service).ready());

            assertThat(urls(nodes.run("n2", "status --discover --wait --json").exits(0)))
                    .isEqualTo(nodes.url("n2,n1"));
            for (String group : List.of("s-0-of-2", "s-1-of-2")) {
                nodes.run("n2", "status --discover --wait --timeout 50s --group", group)
                        .exits(0);
            }
            nodes.run("n2", "backup --discover --out", root.resolve("backup")).exits(0);

            CommandRun.of("check-backup", root.resolve("backup")).exits(0);
        }
    }

    private static String urls(CommandRun run) {
        return String.join(",", run.json().findValuesAsText("url"));
    }
}

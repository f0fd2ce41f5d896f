package io.murmuration.compatibility.release;

import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.tool.ToolRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The only node of a cluster, with a management port. It has no peer to recover from what it cannot read. */
final class SingleNode implements AutoCloseable {
    static final String NAME = "n1";
    private static final String TOKEN = "compatibility";

    final FixtureCluster cluster;
    private final ManagementPorts ports = new ManagementPorts();
    private final Path tokenFile;

    SingleNode(Path data, String... options) throws IOException {
        tokenFile = Files.writeString(Files.createTempFile("admin", ".token"), TOKEN);
        List<String> all = ports.options(NAME, EntitiesWriter.options("heap"));
        all.add("-Dmurmuration.admin.token=" + TOKEN);
        all.addAll(List.of(options));
        cluster = new FixtureCluster(data, List.of(NAME), _ -> all);
    }

    MurmurationNode node() {
        return cluster.node(NAME);
    }

    /** Runs the {@code murmuration} command against this node, and requires the exit code 0. */
    void murmuration(Object... arguments) {
        String line = Stream.of(arguments).map(String::valueOf).collect(Collectors.joining(" "));
        ToolRun.of(line + " --url=" + ports.url(NAME) + " --token-file=" + tokenFile)
                .succeeds();
    }

    @Override
    public void close() throws IOException {
        cluster.close();
        Files.delete(tokenFile);
    }
}

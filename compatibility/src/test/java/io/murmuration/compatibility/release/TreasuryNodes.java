package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.NAMES;
import static io.murmuration.compatibility.release.FixtureNode.join;

import io.murmuration.GroupClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs the nodes of a {@link ResultsWriter}, on the classes of the previous release or of this build. The arguments are
 * the data, the key of a wallet to open, the highest feature level, and the management ports. It then creates the file
 * {@link #READY}.
 */
final class TreasuryNodes {
    static final String READY = "ready";

    private TreasuryNodes() {}

    public static void main(String[] arguments) throws Exception {
        FixtureWriter.haltOnFailure();
        FixtureCluster cluster = new FixtureCluster(Path.of(arguments[0]), NAMES, name -> {
            List<String> options = new ArrayList<>(EntitiesWriter.options(EntitiesWriter.STORAGE.get(name)));
            options.addAll(List.of(
                    "-Dmurmuration.bootstrap-mode=never",
                    "-Dmurmuration.feature-level-max=" + arguments[2],
                    "-Dmurmuration.bootstrap.management=on",
                    "-Dpekko.management.http.port=" + arguments[3 + NAMES.indexOf(name)]));
            return options;
        });
        GroupClient client =
                cluster.onEach(node -> node.start(Treasury.service())).get(0);
        join(client.ready());
        join(client.ask(new Treasury.Open(arguments[1], "terms"), FixtureNode.TIMEOUT));
        Files.createFile(Path.of(READY));
    }
}

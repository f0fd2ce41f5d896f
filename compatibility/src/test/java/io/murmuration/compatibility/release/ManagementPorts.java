package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.NAMES;

import io.murmuration.testkit.jvm.FreePorts;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Free management ports for the nodes of a {@link FixtureCluster}. A {@link ServerProcess} provides the token. */
final class ManagementPorts {
    private final List<Integer> ports = FreePorts.take(NAMES.size());

    /** Adds the options that open a node's port. */
    List<String> options(String node, List<String> others) {
        List<String> options = new ArrayList<>(others);
        options.add("-Dmurmuration.bootstrap.management=on");
        options.add("-Dpekko.management.http.port=" + url(node).getPort());
        return options;
    }

    URI url(String node) {
        return URI.create("http://127.0.0.1:" + ports.get(NAMES.indexOf(node)));
    }

    String urls() {
        return NAMES.stream().map(node -> url(node).toString()).collect(Collectors.joining(","));
    }
}

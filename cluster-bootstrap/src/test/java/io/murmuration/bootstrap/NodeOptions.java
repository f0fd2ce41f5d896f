package io.murmuration.bootstrap;

import com.typesafe.config.Config;
import io.murmuration.testkit.jvm.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The command line of a node in a test. Later options override earlier ones. */
public final class NodeOptions {
    private final List<String> options = new ArrayList<>();

    public NodeOptions(String name, String members, Path directory) {
        with("--node", name, "--members", members, "--data-dir", directory.toString());
    }

    /** The node n1 as the only member, on a free port and without Pekko Management. */
    public static NodeOptions singleNode(Path directory) {
        return new NodeOptions("n1", "n1", directory)
                .addresses(FreePorts.take(1))
                .withoutManagement();
    }

    /** The value of {@code --addresses} for the nodes n1, n2 and so on, one for each port. */
    static String addressList(List<Integer> ports) {
        return IntStream.range(0, ports.size())
                .mapToObj(i -> "n" + (i + 1) + "=127.0.0.1:" + ports.get(i))
                .collect(Collectors.joining(","));
    }

    public NodeOptions addresses(List<Integer> ports) {
        return with("--addresses", addressList(ports));
    }

    public NodeOptions withoutManagement() {
        return with("-Dmurmuration.bootstrap.management=off");
    }

    public NodeOptions with(String... more) {
        return with(List.of(more));
    }

    public NodeOptions with(List<String> more) {
        options.addAll(more);
        return this;
    }

    String[] toArray() {
        return options.toArray(String[]::new);
    }

    public Config load() {
        return NodeConfig.load(toArray());
    }

    /** Starts the node in this JVM. */
    public MurmurationNode start() {
        return MurmurationNode.start(load());
    }
}

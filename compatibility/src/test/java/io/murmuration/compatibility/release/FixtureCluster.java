package io.murmuration.compatibility.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.Status;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.testkit.jvm.FreePorts;
import io.murmuration.tool.MurmurationCommand;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Nodes in this JVM that form a Pekko cluster, on this build or on the newest release. */
final class FixtureCluster implements AutoCloseable {
    private final Map<String, MurmurationNode> nodes = new TreeMap<>();
    private final Function<String, MurmurationNode> starter;

    /** Starts a node for each name, in the subdirectory of that name and with the options for that name. */
    FixtureCluster(Path data, List<String> names, Function<String, List<String>> options) {
        this(data, names, names, options);
    }

    /** Starts only some of the members. */
    FixtureCluster(Path data, List<String> members, List<String> started, Function<String, List<String>> options) {
        String addresses = members.stream()
                .map(name -> name + "=127.0.0.1:" + FreePorts.take(1).get(0))
                .collect(Collectors.joining(","));
        starter = name -> {
            List<String> all = new ArrayList<>(FixtureNode.options(name, members, addresses, data));
            all.add("-Dmurmuration.sharding.zone=zone-" + name);
            all.addAll(options.apply(name));
            return MurmurationNode.start(NodeConfig.load(all.toArray(String[]::new)));
        };
        started.forEach(this::start);
    }

    MurmurationNode start(String name) {
        nodes.put(name, starter.apply(name));
        return nodes.get(name);
    }

    /** Runs the {@code murmuration} command in this JVM, and requires the exit code 0. */
    static void murmuration(Object... arguments) {
        StringWriter output = new StringWriter();
        int code = new CommandLine(MurmurationCommand.class)
                .setOut(new PrintWriter(output, true))
                .setErr(new PrintWriter(output, true))
                .execute(Stream.of(arguments).map(String::valueOf).toArray(String[]::new));
        assertThat(code).as("murmuration %s: %s", List.of(arguments), output).isZero();
    }

    MurmurationNode node(String name) {
        return nodes.get(name);
    }

    /** Starts something on every node, and returns the results in the order of the nodes. */
    <T> List<T> onEach(Function<MurmurationNode, T> start) {
        return nodes.values().stream().map(start).toList();
    }

    List<Replica<?>> replicas(String group) {
        List<Replica<?>> replicas = new ArrayList<>();
        nodes.values()
                .forEach(node -> Murmuration.get(node.system()).replica(group).ifPresent(replicas::add));
        return replicas;
    }

    List<Status> statuses(String group) {
        return replicas(group).stream()
                .map(replica -> FixtureNode.join(replica.status()))
                .toList();
    }

    @Override
    public void close() {
        onEach(MurmurationNode::stop).forEach(FixtureNode::join);
    }
}

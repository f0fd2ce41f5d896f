package io.murmuration.examples.support;

import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.testkit.jvm.FreePorts;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The names of three members and of any clients, with their addresses on 127.0.0.1. */
public final class Topology {
    private final List<String> members;
    private final String addresses;

    /** The members are named by the prefix and a number. */
    public Topology(String prefix, String... clients) {
        members = List.of(prefix + 1, prefix + 2, prefix + 3);
        addresses = Stream.concat(members.stream(), Stream.of(clients))
                .map(name -> name + "=127.0.0.1:" + FreePorts.take(1).get(0))
                .collect(Collectors.joining(","));
    }

    public List<String> members() {
        return members;
    }

    /** Adds the JVM of the member with this index, without starting it. */
    public JvmNode addMember(JvmCluster jvms, int index, Class<?> main, List<String> more) {
        String name = members.get(index);
        List<String> options = identity(name);
        options.addAll(List.of("--data-dir", jvms.folder(name).toString()));
        options.addAll(more);
        return jvms.node(name, main, options.toArray(String[]::new));
    }

    MurmurationNode startClient(String name) {
        List<String> options = identity(name);
        options.add("-Dmurmuration.bootstrap.storage=off");
        return MurmurationNode.start(NodeConfig.load(options.toArray(String[]::new)));
    }

    private List<String> identity(String name) {
        return new ArrayList<>(
                List.of("--node", name, "--members", String.join(",", members), "--addresses", addresses));
    }
}

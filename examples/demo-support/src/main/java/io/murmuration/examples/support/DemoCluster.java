package io.murmuration.examples.support;

import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.testkit.jvm.FreePorts;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** Three nodes that serve the admin API, each in its own JVM, and a client in this one. */
public final class DemoCluster {
    private static final String CLIENT = "demo";

    private final Topology topology;
    private final List<JvmNode> nodes = new ArrayList<>();
    private final List<String> urls = new ArrayList<>();
    private final String token = UUID.randomUUID().toString();
    private final Path tokenFile;
    private final String temporaryDirectory;

    /** The nodes are named by the prefix and a number. None is started yet. */
    public DemoCluster(JvmCluster jvms, String prefix, Class<?> main, List<String> settings) throws IOException {
        topology = new Topology(prefix, CLIENT);
        // Only this user can read the directory, unlike a command line.
        tokenFile = Files.writeString(jvms.folder(prefix + ".token"), token);
        Path tokens = Files.writeString(jvms.folder(prefix + ".tokens"), "demo admin " + token + "\n");
        // RocksDB unpacks its library there, and a killed JVM does not delete it.
        temporaryDirectory = "-Djava.io.tmpdir=" + Files.createDirectories(jvms.folder("tmp"));

        for (int port : FreePorts.take(topology.members().size())) {
            List<String> options = new ArrayList<>(List.of("--tokens-file", tokens.toString()));
            options.add("-Dmurmuration.bootstrap.management=on");
            options.add("-Dpekko.management.http.port=" + port);
            options.addAll(settings);
            nodes.add(topology.addMember(jvms, nodes.size(), main, options));
            urls.add("http://127.0.0.1:" + port);
        }
    }

    public List<String> members() {
        return topology.members();
    }

    public List<JvmNode> nodes() {
        return List.copyOf(nodes);
    }

    /** Starts a node without waiting for it. It keeps these JVM options for later starts. */
    public JvmNode begin(JvmNode node, String... jvmOptions) {
        Stream<String> options = Stream.concat(Stream.of(temporaryDirectory), Stream.of(jvmOptions));
        return node.options(options.toArray(String[]::new)).begin();
    }

    /** Starts the client, which the caller must close. */
    public MurmurationNode startClient() {
        return topology.startClient(CLIENT);
    }

    /** {@return the given arguments of a {@code murmuration} command, followed by the nodes' URLs and the token} */
    public List<String> command(String... arguments) {
        Stream<String> access = Stream.of("--url", String.join(",", urls), "--token-file", tokenFile.toString());
        return Stream.concat(Stream.of(arguments), access).toList();
    }

    /** Reads a route of the first node's admin API. */
    public InputStream get(String path) throws IOException {
        URLConnection connection = URI.create(urls.get(0) + path).toURL().openConnection();
        connection.setRequestProperty("Authorization", "Bearer " + token);
        return connection.getInputStream();
    }
}

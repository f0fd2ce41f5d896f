package io.murmuration.compatibility.life;

import io.murmuration.Finding;
import io.murmuration.tool.ToolRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The nodes, their files, and the command-line tool. */
final class Cluster implements AutoCloseable {

    final List<Node> nodes = new ArrayList<>();
    private final Path directory;
    private final Hosts hosts;
    private Path data;
    private int paths;

    Cluster(Path directory, int size, String storage, Builds builds, Targets targets) throws IOException {
        this.directory = directory;
        this.hosts = new Hosts(newPath("token"), size, storage);
        this.data = Files.createDirectory(newPath("data"));
        hosts.all().forEach(host -> nodes.add(new Node(host, builds, targets)));
    }

    Path newPath(String name) {
        return directory.resolve(++paths + "-" + name);
    }

    /** The parent of the data directories that are in use. */
    Path data() {
        return data;
    }

    void run(Node node, Release release) {
        node.run(release, data.resolve(node.name));
    }

    void runAll(Release release) {
        nodes.forEach(node -> run(node, release));
    }

    /** Runs a command with the URLs of all nodes. */
    ToolRun admin(String line) {
        return hosts.admin(line);
    }

    Path backup() {
        Path backup = newPath("backup");
        admin("backup --service " + Application.NAME + " --out " + backup).succeeds();
        return backup;
    }

    /** Stops the nodes, and gives each a new data directory. */
    void restore(Path backup, String options) throws IOException {
        close();
        data = Files.createDirectory(newPath("data"));
        nodes.forEach(
                node -> restore(backup, options, node, data.resolve(node.name)).succeeds());
    }

    ToolRun restore(Path backup, String options, Node node, Path into) {
        return ToolRun.of("restore " + backup + options + " --data-dir " + into + " --node " + node.name + " --members "
                + hosts.members);
    }

    List<Finding> findings() {
        return nodes.stream()
                .flatMap(node -> node.findings().stream())
                .distinct()
                .toList();
    }

    @Override
    public void close() {
        nodes.stream().map(Node::stop).toList().forEach(Waits::join);
    }
}

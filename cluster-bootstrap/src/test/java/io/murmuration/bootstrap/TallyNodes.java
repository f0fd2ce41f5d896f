package io.murmuration.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.testkit.jvm.FreePorts;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Child JVMs that replicate one {@link Tally}. There are three by default. */
final class TallyNodes {
    static final Duration LONG = Duration.ofMinutes(2);
    /** The option that enables links. Without it, nodes use Artery alone. */
    static final String LINKS = "-Dmurmuration.links.enabled=on";

    private static final int TERMINATED = 143;

    private final List<JvmNode> nodes = new ArrayList<>();
    private final JvmCluster cluster;
    private final String initialMembers;
    private final String addresses;

    TallyNodes(JvmCluster cluster, String... more) {
        this(cluster, NodeMain.class, more);
    }

    /** Uses another main class, which must support the same requests as {@link NodeMain}. */
    TallyNodes(JvmCluster cluster, Class<?> main, String... more) {
        this(cluster, main, 3, "n1,n2,n3", more);
    }

    /** Uses the given nodes, n1 to n9, some of which bootstrap the group. */
    TallyNodes(JvmCluster cluster, Class<?> main, int count, String initialMembers, String... more) {
        this.cluster = cluster;
        this.initialMembers = initialMembers;
        addresses = NodeOptions.addressList(FreePorts.take(count));
        for (int i = 1; i <= count; i++) {
            nodes.add(cluster.node(
                    "n" + i, main, options("n" + i, addresses).with(more).toArray()));
        }
    }

    /** Adds the node "web", which runs {@link ClientMain} without storage. The caller starts it. */
    JvmNode addClient(String... more) {
        String known = addresses + ",web=127.0.0.1:" + FreePorts.take(1).get(0);
        NodeOptions options = options("web", known).with("-Dmurmuration.bootstrap.storage=off");
        return cluster.node("web", ClientMain.class, options.with(more).toArray());
    }

    private NodeOptions options(String name, String knownAddresses) {
        return new NodeOptions(name, initialMembers, cluster.folder(name))
                .with("--addresses", knownAddresses)
                .withoutManagement();
    }

    /** Starts the stopped nodes concurrently and waits for all of them. */
    void start() {
        nodes.stream().filter(node -> !node.isRunning()).forEach(JvmNode::begin);
        nodes.forEach(node -> node.awaitReady(LONG));
    }

    /** Waits for the graceful shutdown of a node that received SIGTERM. */
    static void awaitTerminated(JvmNode node) {
        assertThat(node.awaitExit(LONG)).as(node.output()).isEqualTo(TERMINATED);
        assertThat(node.output()).doesNotContain("halting the JVM");
    }

    /** Waits until a node has opened a link in its current run. */
    static void awaitLink(JvmNode node) {
        await().atMost(LONG).until(() -> node.printed().contains("Opened a TCP link"));
    }

    JvmNode get(int number) {
        return nodes.get(number - 1);
    }

    List<JvmNode> all() {
        return nodes;
    }

    List<JvmNode> others(JvmNode node) {
        return nodes.stream().filter(other -> other != node).toList();
    }

    /** The leader that these nodes agree on. */
    JvmNode leader(List<JvmNode> asked) {
        return await().atMost(LONG).until(() -> agreed(asked), leader -> leader != null);
    }

    private JvmNode agreed(List<JvmNode> asked) {
        List<String> named =
                asked.stream().map(node -> node.ask("leader").join()).distinct().toList();
        return nodes.stream()
                .filter(node -> named.size() == 1 && node.name().equals(named.get(0)))
                .findFirst()
                .orElse(null);
    }

    /** What a linearizable read on a node shows, once it can answer. */
    static Map<String, Long> read(JvmNode node) {
        return parse(await().atMost(LONG).until(() -> node.ask("read").join(), answer -> !answer.startsWith("!")));
    }

    /** Waits until these nodes have the same local state at the same index. */
    static Map<String, Long> awaitEqual(List<JvmNode> asked) {
        List<String> seen = await().atMost(LONG)
                .until(
                        () -> asked.stream()
                                .map(node -> node.ask("local").join())
                                .distinct()
                                .toList(),
                        // A replica that is still starting replies with "!".
                        states -> states.size() == 1 && !states.get(0).startsWith("!"));
        return parse(seen.get(0));
    }

    static String answer(JvmNode node, String request) {
        String answer = node.ask(request).join();
        assertThat(answer).as(node.name()).doesNotStartWith("!");
        return answer;
    }

    /** Returns a numeric field of a node's status. */
    static long status(JvmNode node, String component) {
        String status = answer(node, "status");
        Matcher found = Pattern.compile("[\\[ ]" + component + "=(\\d+)").matcher(status);
        assertThat(found.find()).as(component + " in " + status).isTrue();
        return Long.parseLong(found.group(1));
    }

    private static Map<String, Long> parse(String answer) {
        Map<String, Long> tally = new TreeMap<>();
        for (String pair : answer.substring(answer.indexOf(' ') + 1).split(",", -1)) {
            if (!pair.isEmpty()) {
                tally.put(pair.substring(0, pair.indexOf('=')), Long.valueOf(pair.substring(pair.indexOf('=') + 1)));
            }
        }
        return tally;
    }
}

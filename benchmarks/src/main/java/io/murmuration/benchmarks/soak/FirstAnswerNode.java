package io.murmuration.benchmarks.soak;

import io.murmuration.Group;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.testkit.jvm.FreePorts;
import io.murmuration.testkit.jvm.JvmChild;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A group of one with the soak's machine, which reports its CPU time as soon as it has answered a command. */
final class FirstAnswerNode {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private FirstAnswerNode() {}

    /** Starts a node with an empty disk, and returns its CPU seconds until the first answer. */
    static double measure(SoakCluster.Build build, Path folder, List<String> jvm) {
        List<Integer> ports = FreePorts.take(2);
        try (JvmCluster jvms = JvmCluster.createIn(folder).options()) {
            JvmNode node = jvms.node(
                    "n1",
                    FirstAnswerNode.class,
                    "--node",
                    "n1",
                    "--members",
                    "n1",
                    "--addresses",
                    "n1=127.0.0.1:" + ports.get(0),
                    "--data-dir",
                    jvms.folder("n1").toString(),
                    "-Dpekko.management.http.port=" + ports.get(1));
            return Long.parseLong(build.begin(node, jvm).awaitReady(TIMEOUT)) / 1e9;
        }
    }

    public static void main(String[] options) {
        MurmurationNode.run(options, node -> {
            JvmChild.endWithParent();
            node.start(Group.of(SoakMachine.SERVICE, SoakMachine.machine(TIMEOUT)))
                    .ask("key", new SoakMachine.Annotate("account", "note"), TIMEOUT)
                    .toCompletableFuture()
                    .join();
            JvmChild.ready(String.valueOf(ProcessHandle.current()
                    .info()
                    .totalCpuDuration()
                    .orElseThrow()
                    .toNanos()));
        });
    }
}

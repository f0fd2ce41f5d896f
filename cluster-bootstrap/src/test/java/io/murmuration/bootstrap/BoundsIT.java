package io.murmuration.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Memory stays bounded while one of three nodes hangs and the others write as fast as they can. */
@Tag("slow")
@Tag("alone")
final class BoundsIT {
    private static final Duration LONG = TallyNodes.LONG;
    private static final Duration CATCH_UP_LIMIT = Duration.ofSeconds(30);
    private static final long MIB = 1 << 20;
    /** Covers the log, the Machine's window, pending commands and the rest; an idle JVM has a live heap of 30 MiB. */
    private static final long ALIVE_MAX = 64 * MIB;

    private static final long LOG_BYTES_MAX = 16 * MIB;
    /** 64 commands of 4 KiB on each of two nodes, a few more than their Gateways accept. */
    private static final String FLOOD = "flood 64 4096";

    private final JvmCluster cluster = JvmCluster.create();
    private final TallyNodes nodes = new TallyNodes(
            cluster,
            BlocksNode.class,
            "-Dmurmuration.snapshot-every-bytes=4MiB",
            "-Dmurmuration.tail-bytes-max=4MiB",
            "-Dmurmuration.log-bytes-max=" + LOG_BYTES_MAX,
            "-Dmurmuration.gateway-bytes-max=240KiB");

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void memoryIsBoundedWhileAFollowerHangsForMinutes() throws Exception {
        Duration hanging = Duration.ofMinutes(3);
        cluster.run(() -> {
            nodes.start();
            assertThat(TallyNodes.answer(nodes.get(1), "add first")).isEqualTo("done 1");
            warmUp();
            JvmNode leader = nodes.leader(nodes.all());
            JvmNode hangs = nodes.others(leader).get(0);
            List<JvmNode> others = nodes.others(hangs);
            long term = TallyNodes.status(leader, "term");
            long warm = TallyNodes.status(leader, "applied");

            hangs.pause();
            others.forEach(node -> TallyNodes.answer(node, FLOOD));
            Peak peak = new Peak(leader);
            await().pollInterval(Duration.ofSeconds(1))
                    .atMost(hanging.plus(LONG))
                    .during(hanging)
                    .until(peak::isBounded);
            // A slow machine needs longer to write more than the log can hold.
            await().pollInterval(Duration.ofSeconds(1))
                    .atMost(hanging.multipliedBy(5))
                    .until(() -> peak.isBounded()
                            && TallyNodes.status(leader, "applied") - warm > hanging.toSeconds() * 200);
            long before = TallyNodes.status(leader, "applied");
            hangs.resume();
            long start = System.nanoTime();
            await().atMost(CATCH_UP_LIMIT).until(() -> TallyNodes.status(hangs, "applied") >= before);
            Duration caughtUp = Duration.ofNanos(System.nanoTime() - start);
            List<String> ends =
                    others.stream().map(node -> TallyNodes.answer(node, "ebb")).toList();

            assertThat(ends)
                    .as("done, or told when to come back")
                    .allMatch(end -> end.endsWith("other=none") && !end.contains("overloaded=0"));
            assertThat(before - warm).as("full load").isGreaterThan(hanging.toSeconds() * 200);
            assertThat(TallyNodes.status(leader, "term"))
                    .as("nobody stood for election")
                    .isEqualTo(term);
            TallyNodes.awaitEqual(nodes.all());
            System.out.println("A follower hung for " + hanging.toSeconds() + " s: " + (before - warm) + " entries, "
                    + peak + "; it caught up within " + caughtUp.toMillis() + " ms; " + ends);
        });
    }

    /**
     * Floods all nodes until each has taken a snapshot. In the first second of load, a new JVM loads and interprets its
     * code and answers heartbeats hundreds of milliseconds late. With one follower left, that can cost the leader its
     * majority, whatever the hanging follower does.
     */
    private void warmUp() {
        nodes.all().forEach(node -> TallyNodes.answer(node, FLOOD));
        nodes.all().forEach(node -> await().atMost(LONG).until(() -> TallyNodes.status(node, "snapshot") > 0));
        nodes.all().forEach(node -> TallyNodes.answer(node, "ebb"));
        TallyNodes.awaitEqual(nodes.all());
    }

    /** The peak memory use observed on a node. */
    private static final class Peak {
        private final JvmNode node;
        private long alive;
        private long log;

        Peak(JvmNode node) {
            this.node = node;
        }

        boolean isBounded() {
            alive = Math.max(alive, Long.parseLong(TallyNodes.answer(node, "heap")));
            log = Math.max(log, TallyNodes.status(node, "logBytes"));
            assertThat(alive).as("bytes that are alive").isLessThan(ALIVE_MAX);
            assertThat(log).as("bytes of the log").isLessThanOrEqualTo(LOG_BYTES_MAX);
            return true;
        }

        @Override
        public String toString() {
            return "at most " + alive / MIB + " MiB alive, " + log / MIB + " MiB of log";
        }
    }
}

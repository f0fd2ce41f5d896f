package io.murmuration.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** Runs three nodes under load that snapshot after every 512 KiB of log and discard all entries that it covers (§7). */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("extended")
@Tag("alone")
final class SnapshotIT {
    private static final Duration LONG = TallyNodes.LONG;
    /** 8 MiB of state in chunks of 16 KiB, so that a download takes a while. */
    private static final String SOME_STATE = "keep 128 65536";

    private static final int SOME = 300;
    private static final int KILLS = 2;
    private static final String PULLS = "pulls a snapshot";
    private static final String REPLACED = "state replaced";

    private final JvmCluster cluster = JvmCluster.create();
    private final TallyNodes nodes = new TallyNodes(
            cluster,
            BlocksNode.class,
            "-Dmurmuration.snapshot-every-bytes=512KiB",
            "-Dmurmuration.tail-bytes-max=0",
            "-Dmurmuration.log-bytes-max=16MiB",
            "-Dmurmuration.journal.segment-bytes=1MiB",
            "-Dpekko.remote.artery.advanced.maximum-large-frame-size=32KiB");
    private final List<TallyLoad> loads = new ArrayList<>();

    @BeforeAll
    void fill() throws Exception {
        cluster.run(() -> {
            nodes.all().forEach(node -> node.options("-Dpadding=500"));
            nodes.start();
            nodes.leader(nodes.all());
            assertThat(TallyNodes.answer(nodes.get(1), SOME_STATE)).isEqualTo("kept");
        });
    }

    @BeforeEach
    void start() throws Exception {
        loads.clear();
        cluster.run(nodes::start);
    }

    @AfterAll
    void close() {
        cluster.close();
    }

    @Test
    void followerBehindTheCompactedLogInstallsASnapshotWhileWritesContinue() throws Exception {
        cluster.run(() -> {
            warmUp();
            JvmNode leader = nodes.leader(nodes.all());
            JvmNode follower = nodes.others(leader).get(0);
            long term = TallyNodes.status(leader, "term");
            follower.kill();
            nodes.others(follower).forEach(node -> load(node, "return"));
            awaitNewSnapshot(leader);

            returns(follower);
            awaitCaughtUp(follower, leader);
            end();

            assertThat(follower.printed()).contains(PULLS, REPLACED);
            assertThat(loads).as("no ask failed").allMatch(load -> load.failed() == 0);
            assertThat(nodes.all())
                    .as("nobody stood for election")
                    .allMatch(node -> TallyNodes.status(node, "term") == term);
            assertThat(TallyNodes.status(follower, "snapshot")).isPositive();
        });
    }

    @Test
    @Tag("slow")
    void snapshotDownloadMovesToAnotherNodeWhenTheLeaderIsKilled() throws Exception {
        cluster.run(() -> {
            JvmNode leader = nodes.leader(nodes.all());
            JvmNode follower = nodes.others(leader).get(0);
            JvmNode other = nodes.others(leader).get(1);
            follower.kill();
            load(other, "middle");
            awaitNewSnapshot(leader);
            awaitNewSnapshot(other);

            loads.forEach(load -> load.slow(true));
            follower.begin();
            await().atMost(LONG)
                    .pollInterval(Duration.ofMillis(10))
                    .until(() -> follower.printed().contains(PULLS + " from=" + leader.name()));
            leader.kill();
            follower.awaitReady(LONG);
            loads.forEach(load -> load.slow(false));

            await().atMost(LONG).until(() -> follower.printed().contains(PULLS + " from=" + other.name()));
            awaitCaughtUp(follower, other);
            assertThat(nodes.leader(nodes.others(leader))).isSameAs(other);
            leader.start();
            end();
        });
    }

    @Test
    @Tag("slow")
    void commandsApplyExactlyOnceWhileLeadersAreKilled() throws Exception {
        cluster.run(() -> {
            for (int kill = 1; kill <= KILLS; kill++) {
                JvmNode leader = nodes.leader(nodes.all());
                loads.clear();
                for (JvmNode node : nodes.others(leader)) {
                    load(node, "once-" + kill);
                }
                awaitMore();

                leader.kill();

                awaitMore();
                returns(leader);
                end();
                assertThat(loads)
                        .as("asked again under the same serial until the outcome was known")
                        .allMatch(load -> load.failed() == 0);
            }
        });
    }

    /** Runs last, because nodes that were paused count as starved for a while. */
    @Test
    @Order(Integer.MAX_VALUE)
    void allNodesRecoverFromTheirOwnSnapshotsAfterAllWereKilled() throws Exception {
        cluster.run(() -> {
            nodes.all().forEach(node -> load(node, "all"));
            nodes.all().forEach(SnapshotIT::awaitNewSnapshot);
            String sum = TallyNodes.answer(nodes.get(1), "sum");
            Map<JvmNode, Long> snapshots = new HashMap<>();
            nodes.all().forEach(node -> snapshots.put(node, TallyNodes.status(node, "snapshot")));

            nodes.all().forEach(JvmNode::kill);
            loads.forEach(load -> load.stop(LONG));

            Map<JvmNode, Long> recovered = new HashMap<>();
            nodes.all().forEach(node -> recovered.put(node, recoverAlone(node, snapshots.get(node), sum)));
            nodes.all().forEach(JvmNode::resume);
            end();

            assertThat(sums()).containsOnly(sum);
            assertThat(TallyNodes.answer(nodes.get(3), "add after-all")).isEqualTo("done 1");
            // No tail is kept, so a node that was killed a few entries before the others may need their next snapshot.
            recovered.forEach((node, applied) -> assertThat(downloads(node))
                    .as("the snapshots that %s downloaded after it had recovered up to %d", node.name(), applied)
                    .allMatch(index -> index > applied));
        });
    }

    /** Runs a node while no other can give it a snapshot, pauses it, and returns the index that it has recovered. */
    private static long recoverAlone(JvmNode node, long snapshot, String sum) {
        node.start();
        await().atMost(LONG).until(() -> !node.ask("local").join().startsWith("!"));
        await().atMost(LONG).until(() -> TallyNodes.status(node, "applied") >= snapshot);
        assertThat(TallyNodes.status(node, "snapshot")).as(node.name()).isGreaterThanOrEqualTo(snapshot);
        assertThat(TallyNodes.answer(node, "sum")).as(node.name()).isEqualTo(sum);
        long applied = TallyNodes.status(node, "applied");
        node.pause();
        return applied;
    }

    /** The indices of the snapshots that a node has begun to download in its current run. */
    private static List<Long> downloads(JvmNode node) {
        return Pattern.compile(PULLS + " from=\\S+ index=(\\d+)")
                .matcher(node.printed())
                .results()
                .map(found -> Long.valueOf(found.group(1)))
                .toList();
    }

    /** A JVM answers heartbeats late in its first second of load, which matters once only one follower is left. */
    private void warmUp() {
        nodes.all().forEach(node -> load(node, "warm"));
        nodes.all().forEach(SnapshotIT::awaitNewSnapshot);
        end();
        loads.clear();
    }

    private void load(JvmNode node, String run) {
        loads.add(new TallyLoad(node, node.name() + "-" + run));
    }

    /** Slows the loads, because at full speed they would starve a starting JVM of CPU. */
    private void returns(JvmNode node) {
        loads.forEach(load -> load.slow(true));
        node.start();
        loads.forEach(load -> load.slow(false));
    }

    private void awaitMore() {
        loads.forEach(load -> {
            int before = load.acknowledged();
            await().atMost(LONG).until(() -> load.acknowledged() >= before + SOME);
        });
    }

    /** Afterwards, all earlier entries are covered by a snapshot and removed from the log. */
    private static void awaitNewSnapshot(JvmNode node) {
        long last = TallyNodes.status(node, "last");
        await().atMost(LONG).until(() -> TallyNodes.status(node, "snapshot") > last);
    }

    private static void awaitCaughtUp(JvmNode behind, JvmNode ahead) {
        await().atMost(LONG).until(() -> running(behind));
        long applied = TallyNodes.status(ahead, "applied");
        await().atMost(LONG).until(() -> TallyNodes.status(behind, "applied") >= applied);
    }

    private static boolean running(JvmNode node) {
        String status = TallyNodes.answer(node, "status");
        return status.contains("role=follower") || status.contains("role=leader");
    }

    /** Stops the load and checks that all nodes have the same state, with each acknowledged addition applied once. */
    private void end() {
        loads.forEach(load -> load.stop(LONG));
        Map<String, Long> tally = TallyNodes.read(nodes.get(1));
        assertThat(TallyNodes.awaitEqual(nodes.all())).isEqualTo(tally);
        loads.forEach(load -> load.check(tally));
        assertThat(sums().stream().distinct()).as("blocks on all nodes").hasSize(1);
    }

    private List<String> sums() {
        return nodes.all().stream().map(node -> TallyNodes.answer(node, "sum")).toList();
    }
}

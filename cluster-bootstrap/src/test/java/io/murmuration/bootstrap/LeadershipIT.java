package io.murmuration.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** Leadership transfers when the leader's disk or fold hangs, when the leader stops, and on an operator's request. */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("alone")
final class LeadershipIT {
    private static final Duration LONG = TallyNodes.LONG;
    private static final Duration T = Duration.ofMillis(500);
    /** 4 T. */
    private static final Duration STALL = T.multipliedBy(4);

    /** For the ordered tests. The one with a stall is first: a recent transfer would delay the reaction to it. */
    private final JvmCluster shared = JvmCluster.create();

    private final TallyNodes sharedNodes = new TallyNodes(shared, Faults.class);
    private JvmCluster cluster;
    private int origins;

    @BeforeEach
    void create() {
        cluster = JvmCluster.create();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @AfterAll
    void closeShared() {
        shared.close();
    }

    private List<TallyLoad> load(List<JvmNode> on) {
        List<TallyLoad> loads = new ArrayList<>();
        on.forEach(node -> {
            TallyLoad load = new TallyLoad(node, node.name() + "-" + origins++);
            load.slow(true);
            loads.add(load);
        });
        await("load").atMost(LONG).until(() -> loads.stream().allMatch(load -> load.acknowledged() > 20));
        return loads;
    }

    /** Returns how long the other nodes take to agree on a new leader. */
    private static Duration anotherLeads(TallyNodes nodes, JvmNode old) {
        long start = System.nanoTime();
        await("another leader")
                .pollInterval(Duration.ofMillis(20))
                .atMost(LONG)
                .until(() -> nodes.others(old).stream()
                        .map(node -> node.ask("leader").join())
                        .allMatch(name -> !name.equals(old.name()) && !name.equals("null")));
        return Duration.ofNanos(System.nanoTime() - start);
    }

    @Test
    @Order(1)
    void leadershipLeavesANodeWhoseDiskHangsWithinTwoStallTimeouts() throws Exception {
        TallyNodes nodes = sharedNodes;
        shared.run(() -> {
            nodes.start();
            JvmNode stalled = nodes.leader(nodes.all());
            List<TallyLoad> loads = load(nodes.others(stalled));

            TallyNodes.answer(stalled, "stall-disk");
            Duration took = anotherLeads(nodes, stalled);
            long term = TallyNodes.status(nodes.others(stalled).get(0), "term");
            String served = TallyNodes.answer(nodes.others(stalled).get(0), "add served");
            TallyNodes.answer(stalled, "free-disk");
            loads.forEach(load -> load.stop(LONG));

            Map<String, Long> tally = TallyNodes.awaitEqual(nodes.all());
            assertThat(took).isLessThan(STALL.multipliedBy(2));
            assertThat(served).isEqualTo("done 1");
            loads.forEach(load -> load.check(tally));
            assertThat(loads).as("failed asks").allMatch(load -> load.failed() == 0);
            assertThat(TallyNodes.status(stalled, "term")).as("no flapping").isEqualTo(term);
        });
    }

    @Test
    @Tag("slow")
    void leadershipLeavesANodeWhoseFoldHangsForOneThatHasAppliedMore() throws Exception {
        TallyNodes nodes = new TallyNodes(cluster, Faults.class);
        cluster.run(() -> {
            nodes.start();
            JvmNode stalled = nodes.leader(nodes.all());
            List<TallyLoad> loads = load(nodes.others(stalled));

            TallyNodes.answer(stalled, "stall-fold");
            Duration took = anotherLeads(nodes, stalled);
            String served = TallyNodes.answer(nodes.others(stalled).get(0), "add served");
            TallyNodes.answer(stalled, "free-fold");
            loads.forEach(load -> load.stop(LONG));

            Map<String, Long> tally = TallyNodes.awaitEqual(nodes.all());
            assertThat(took).isLessThan(STALL.multipliedBy(2));
            assertThat(served).isEqualTo("done 1");
            loads.forEach(load -> load.check(tally));
            assertThat(loads).as("failed asks").allMatch(load -> load.failed() == 0);
        });
    }

    @Test
    @Order(3)
    void terminatedLeaderTransfersLeadershipFirst() throws Exception {
        TallyNodes nodes = sharedNodes;
        shared.run(() -> {
            nodes.start();
            JvmNode leaving = nodes.leader(nodes.all());
            List<JvmNode> others = nodes.others(leaving);
            List<TallyLoad> loads = load(others);
            long term = TallyNodes.status(leaving, "term");
            loads.forEach(TallyLoad::longestGap);

            leaving.terminate();
            Duration took = anotherLeads(nodes, leaving);
            TallyNodes.awaitTerminated(leaving);
            loads.forEach(load -> load.stop(LONG));

            Map<String, Long> tally = TallyNodes.awaitEqual(others);
            loads.forEach(load -> load.check(tally));
            assertThat(loads).as("failed asks").allMatch(load -> load.failed() == 0);
            // An election without a transfer could be as fast, but its candidate would report another reason.
            String candidate = (term + 1) + " candidate] role changed (" + leaving.name() + " transfers leadership)";
            assertThat(others)
                    .as("the reason of the candidate")
                    .anyMatch(node -> node.printed().contains(candidate));
            assertThat(loads).as("gaps").allMatch(load -> load.longestGap().compareTo(T.multipliedBy(12)) < 0);
            assertThat(took).isLessThan(T.multipliedBy(12));
            assertThat(TallyNodes.status(others.get(0), "term")).isEqualTo(term + 1);
        });
        shared.close();
    }

    /** T is so long that an election after a timeout would be too late. */
    @Test
    @Tag("slow")
    void killedLeaderIsReplacedBeforeTheElectionTimeout() throws Exception {
        Duration timeout = Duration.ofSeconds(8);
        TallyNodes nodes =
                new TallyNodes(cluster, Faults.class, "-Dmurmuration.election-timeout=" + timeout.toSeconds() + "s");
        cluster.run(() -> {
            nodes.start();
            JvmNode killed = nodes.leader(nodes.all());
            List<JvmNode> others = nodes.others(killed);
            List<TallyLoad> loads = load(others);

            killed.kill();
            Duration took = anotherLeads(nodes, killed);
            loads.forEach(load -> load.stop(LONG));

            Map<String, Long> tally = TallyNodes.awaitEqual(others);
            loads.forEach(load -> load.check(tally));
            assertThat(took).isLessThan(timeout);
            assertThat(others)
                    .as("the reason of the candidate")
                    .anyMatch(node ->
                            node.printed().contains("candidate] role changed (the process of the leader is gone)"));
        });
    }

    @Test
    @Order(2)
    @Tag("slow")
    void leadershipMovesToTheNodeThatAnOperatorRequests() throws Exception {
        TallyNodes nodes = sharedNodes;
        shared.run(() -> {
            nodes.start();
            List<TallyLoad> loads = load(nodes.all());
            for (int round = 0; round < 5; round++) {
                JvmNode leader = nodes.leader(nodes.all());
                JvmNode next = nodes.others(leader).get(round % 2);

                TallyNodes.answer(nodes.others(leader).get(0), "lead " + next.name());

                assertThat(nodes.leader(nodes.all())).isSameAs(next);
            }
            loads.forEach(load -> load.stop(LONG));

            Map<String, Long> tally = TallyNodes.awaitEqual(nodes.all());
            loads.forEach(load -> load.check(tally));
            assertThat(loads).as("failed asks").allMatch(load -> load.failed() == 0);
        });
    }

    /** The lease of a paused leader has expired by the time that it resumes. */
    @Test
    @Tag("slow")
    void leaderThatWasPausedPastItsLeaseServesNoOldValue() throws Exception {
        TallyNodes nodes = new TallyNodes(cluster, Faults.class, "-Dmurmuration.lease-reads=10%");
        cluster.run(() -> {
            nodes.start();
            for (int round = 1; round <= 5; round++) {
                JvmNode old = nodes.leader(nodes.all());
                TallyNodes.answer(old, "read");
                old.pause();
                anotherLeads(nodes, old);
                String written = TallyNodes.answer(nodes.others(old).get(0), "add paused");

                List<CompletableFuture<String>> reads = new ArrayList<>();
                for (int i = 0; i < 20; i++) {
                    reads.add(old.ask("read"));
                }
                old.resume();

                assertThat(written).isEqualTo("done " + round);
                String now = "paused=" + round;
                reads.forEach(read -> assertThat(read.join()).endsWith(now));
            }
        });
    }
}

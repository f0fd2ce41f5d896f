package io.murmuration.bootstrap;

import static io.murmuration.bootstrap.LocalNodes.LONG;
import static io.murmuration.bootstrap.LocalNodes.result;
import static io.murmuration.bootstrap.MetricsNodes.add;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.murmuration.GroupClient;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.Status;
import io.murmuration.core.model.ElectionRpc;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The metrics of several nodes in one JVM, and of a node with many groups. */
@Tag("slow")
final class MetricsClusterIT {
    private static final String MEMBERS = "n1,n2,n3";

    /** Long enough that a busy machine causes no election of its own. */
    private static final String TIMEOUT = "-Dmurmuration.election-timeout=1500ms";

    private final Map<Integer, Murmuration> members = new TreeMap<>();
    private final Map<Integer, Replica<Long>> replicas = new TreeMap<>();
    private MetricsNodes nodes;

    @BeforeEach
    void createNodes(@TempDir Path folder) {
        nodes = new MetricsNodes(folder);
    }

    @AfterEach
    void closeNodes() {
        nodes.close();
    }

    @Test
    void followsAGroupFromItsStartToItsDeletion() {
        for (int n = 1; n <= 3; n++) {
            members.put(n, nodes.start(n, MEMBERS, TIMEOUT));
            replicas.put(n, members.get(n).start(nodes.group("a")));
        }
        result(replicas.get(1).admin().transferLeadership("n1", LONG));
        add(replicas.get(1));

        agreesWithTheStatusOfEachMember();
        letsTheGroupStayQuiescent();
        countsAClientsRequestsOnItsOwnNode();
        int leader = showsAFailoverAndTheLagOfTheMissingMember();
        countsNoCommitTwiceWhenAReplicaRestarts();

        result(replicas.get(leader).admin().members().remove("n1"));
        Scrape removed = nodes.await(
                leader, scrape -> assertThat(scrape.select("* follower=n1")).isEmpty());
        assertThat(removed.labels("follower_lag_entries", "follower")).containsExactly("n" + (5 - leader));

        result(replicas.get(leader).admin().deleteGroup(LONG));
        for (int n = 2; n <= 3; n++) {
            nodes.await(n, scrape -> assertThat(scrape.select("* group=a")).isEmpty());
            assertThat(nodes.scrape(n).sum("replicas")).isZero();
        }
    }

    private void agreesWithTheStatusOfEachMember() {
        Status status = result(replicas.get(1).status());
        for (int n = 1; n <= 3; n++) {
            nodes.await(n, "applied_index group=a", status.commit());
            Scrape scrape = nodes.await(n, "commit_index group=a", status.commit());
            assertThat(scrape.labels("role", "role")).containsExactly(n == 1 ? "leader" : "follower");
            assertThat(scrape.whole("term group=a")).isEqualTo(status.term());
            assertThat(scrape.value("has_leader group=a")).isEqualTo(1);
            assertThat(scrape.whole("entries_committed_total")).isEqualTo(status.commit());
            assertThat(scrape.whole("entries_applied_total")).isEqualTo(status.commit());
            assertThat(scrape.value("asks_total outcome=ok")).isEqualTo(n == 1 ? 1 : 0);
            assertThat(scrape.labels("follower_lag_entries", "follower"))
                    .isEqualTo(n == 1 ? List.of("n2", "n3") : List.of());
            assertThat(scrape.labels("batch_held_seconds", "reason")).isEqualTo(n == 1 ? List.of("none") : List.of());
        }
    }

    /** A leader that is woken sends heartbeats without the proposal of quiescence. */
    private void letsTheGroupStayQuiescent() {
        AtomicInteger quiescent = new AtomicInteger();
        AtomicInteger awake = new AtomicInteger();
        AppenderBase<ILoggingEvent> messages = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                Object[] values = event.getArgumentArray();
                if (values[values.length - 1] instanceof ElectionRpc.Heartbeat heartbeat) {
                    (heartbeat.doze() ? quiescent : awake).incrementAndGet();
                }
            }
        };
        messages.start();
        Logger logger = (Logger) LoggerFactory.getLogger("io.murmuration.actor.replica.ActorHost");
        logger.addAppender(messages);
        logger.setAdditive(false);
        logger.setLevel(Level.DEBUG);
        try {
            Awaitility.await().atMost(LONG).until(() -> quiescent.get() >= 4);
            awake.set(0);
            quiescent.set(0);
            Awaitility.await().pollInSameThread().atMost(LONG).until(() -> {
                members.keySet().forEach(nodes::scrape);
                return quiescent.get() >= 2;
            });
            assertThat(awake).hasValue(0);
        } finally {
            logger.setLevel(null);
            logger.setAdditive(true);
            logger.detachAppender(messages);
        }
    }

    private void countsAClientsRequestsOnItsOwnNode() {
        Murmuration node = nodes.start(4, MEMBERS, TIMEOUT, "-Dmurmuration.bootstrap.storage=off");
        GroupClient client = node.client("a", MetricsNodes.Change.class, MetricsNodes.Sum.class);
        add(client);
        result(client.query(new MetricsNodes.Sum(), LONG));
        GroupClient missing = node.client("missing", MetricsNodes.Change.class);
        var waiting = missing.ask(new MetricsNodes.Add(1), LONG);
        assertThat(missing.ask(new MetricsNodes.Add(1), Duration.ofMillis(100))).failsWithin(LONG);

        Scrape scrape = nodes.await(4, "pending_commands", 1);

        assertThat(scrape.value("queue_bytes queue=gateway")).isPositive();
        assertThat(scrape.value("clients")).isEqualTo(2);
        assertThat(scrape.value("asks_total outcome=ok")).isEqualTo(1);
        assertThat(scrape.value("asks_total outcome=no_leader")).isEqualTo(1);
        assertThat(scrape.value("reads_total consistency=linearizable outcome=ok"))
                .isEqualTo(1);
        assertThat(scrape.sum("replicas") + scrape.sum("replicas_with_finding")).isZero();
        assertThat(scrape.text()).doesNotContain("group=", "murmuration_disk");
        members.keySet()
                .forEach(n -> assertThat(nodes.scrape(n).sum("reads_total")).isZero());
        result(node.stop("missing"));
        assertThat(waiting).failsWithin(LONG);
        nodes.await(4, "clients", 1);
        nodes.stop(4);
    }

    /** Returns the new leader. */
    private int showsAFailoverAndTheLagOfTheMissingMember() {
        Map<Integer, Scrape> before = Map.of(2, nodes.scrape(2), 3, nodes.scrape(3));

        result(members.get(1).stop("a"));
        add(replicas.get(2));

        assertThat(nodes.scrape(1).select("* group=a")).isEmpty();
        Status status = result(replicas.get(2).status());
        int leader = Integer.parseInt(status.leader().substring(1));
        before.forEach((n, old) -> {
            Scrape scrape = nodes.await(n, "term group=a", status.term());
            assertThat(scrape.value("leader_changes_total")).isEqualTo(old.value("leader_changes_total") + 1);
            assertThat(scrape.value("elections_total")).isEqualTo(old.value("elections_total") + (n == leader ? 1 : 0));
        });
        Scrape behind = nodes.await(leader, "findings group=a kind=member_behind", 1);
        assertThat(behind.labels("role", "role")).containsExactly("leader");
        IntStream.range(0, 5).forEach(i -> add(replicas.get(2)));
        long lag = behind.whole("follower_lag_entries follower=n1") + 5;
        assertThat(nodes.await(leader, "follower_lag_entries group=a follower=n1", lag)
                        .whole("max_follower_lag_entries follower=n1"))
                .isEqualTo(lag);

        replicas.put(1, members.get(1).start(nodes.group("a")));
        nodes.await(leader, "follower_lag_entries follower=n1", 0);
        nodes.await(leader, "replicas_with_finding kind=member_behind", 0);
        nodes.await(1, "role group=a role=follower", 1);
        return leader;
    }

    private void countsNoCommitTwiceWhenAReplicaRestarts() {
        long commit = result(replicas.get(2).readIndexed(sum -> sum, LONG)).index();
        Scrape before = nodes.await(1, "applied_index group=a", commit);
        assertThat(before.whole("entries_committed_total")).isEqualTo(commit);

        replicas.get(1).admin().reseed();
        nodes.await(1, "snapshots_total result=received", 1);
        add(replicas.get(2));

        Scrape after = nodes.await(1, "applied_index group=a", commit + 1);
        assertThat(after.whole("entries_committed_total")).isEqualTo(commit + 1);
        assertThat(after.value("entries_applied_total")).isEqualTo(before.value("entries_applied_total") + 1);
        assertThat(after.value("leader_changes_total")).isEqualTo(before.value("leader_changes_total"));
        assertThat(after.select("snapshot_age_seconds group=a")).hasSize(1);
    }

    @Test
    void boundsTheSeriesOfAThousandGroupsAndStillNamesAnUnhealthyOne() {
        Murmuration node = nodes.start(1, "n1", "-Dmurmuration.election-timeout=3s");
        add(node.start(nodes.group("g0")));
        long ofTheNode = seriesWithoutGroup(nodes.await(1, "replicas role=leader", 1));
        List<Replica<Long>> all = IntStream.range(1, 1_000)
                .mapToObj(i -> node.start(nodes.group("g" + i)))
                .toList();
        all.stream()
                .map(replica -> replica.ask(new MetricsNodes.Add(1), Duration.ofMinutes(3)))
                .toList()
                .forEach(stage -> stage.toCompletableFuture().join());
        Scrape healthy = nodes.await(1, "replicas role=leader", 1_000);
        assertThat(healthy.value("asks_total outcome=ok")).isEqualTo(1_000);
        assertThat(healthy.select("* group=g999")).isEmpty();

        var _ = all.getLast().ask(new MetricsNodes.Hang());

        Scrape scrape = nodes.await(1, "findings group=g999 kind=stalled", 1);
        assertThat(scrape.value("replicas_with_finding kind=stalled")).isEqualTo(1);
        assertThat(scrape.value("replicas_omitted")).isEqualTo(900);
        assertThat(scrape.select("role")).hasSize(100);
        assertThat(seriesWithoutGroup(scrape)).isEqualTo(ofTheNode);
        assertThat(scrape.samples().size() - ofTheNode)
                .isLessThanOrEqualTo(100 * 8 + scrape.select("findings").size());
    }

    private static long seriesWithoutGroup(Scrape scrape) {
        return scrape.samples().stream()
                .filter(sample -> !sample.labels().containsKey("group"))
                .count();
    }
}

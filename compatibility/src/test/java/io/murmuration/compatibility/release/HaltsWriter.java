package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureCluster.murmuration;
import static io.murmuration.compatibility.release.FixtureNode.NAMES;
import static io.murmuration.compatibility.release.FixtureNode.TIMEOUT;
import static io.murmuration.compatibility.release.FixtureNode.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.ReplicaRole;
import io.murmuration.Status;
import io.murmuration.core.model.FeatureLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;

/**
 * Writes the data of three nodes whose replicas have halted after an operator's mistakes, into the directory named by
 * its argument. It runs on the classes of the newest release.
 */
final class HaltsWriter {
    /** n2 has been put back to an older copy, so n1 and n3 have acknowledged different commands. All have halted. */
    static final String FORKED = "forked";

    /** Has forked too, and continues with the history of n1. */
    static final String KEPT = "kept";

    /** Was recovered on n1 and again on n2, which has halted as a duplicate. n3 has halted as superseded. */
    static final String RECOVERED = "recovered";

    /** n1 has stored its deletion, but has not committed it. */
    static final String DELETED = "deleted";

    static final String ON_ALL = "on all";
    static final String ON_N1 = "on n1 and n2";

    private static final Pattern TOKEN = Pattern.compile("murmuration\\.keep-history = [^ ,]+");

    private HaltsWriter() {}

    public static void main(String[] arguments) throws IOException {
        FixtureWriter.haltOnFailure();
        Awaitility.setDefaultTimeout(TIMEOUT);
        Path data = Path.of(arguments[0]);
        Path copy = Path.of("n2.zip");
        write(data, NAMES, ON_ALL, FORKED, KEPT, RECOVERED, DELETED);
        Zip.create(data.resolve("n2"), copy);
        write(data, List.of("n1", "n2"), ON_N1, FORKED, KEPT);
        Files.move(data.resolve("n2"), Path.of("replaced"));
        Zip.extract(copy, data.resolve("n2"));
        write(data, List.of("n2", "n3"), "on n2 and n3", FORKED, KEPT);
        // The recovery with the longer log wins.
        recover(data.resolve("n1"), 2_000);
        recover(data.resolve("n2"), 1_000);
        keepHistory(data, awaitHalts(data));
        Runtime.getRuntime().halt(0);
    }

    static List<Replica<Diary>> start(FixtureCluster cluster, String group) {
        return cluster.onEach(node -> node.start(DiaryGroups.plain(group, Diary.Errand::run)));
    }

    static List<ReplicaRole> roles(FixtureCluster cluster, String group) {
        return cluster.statuses(group).stream().map(Status::replicaRole).toList();
    }

    private static void write(Path data, List<String> nodes, String text, String... groups) {
        try (FixtureCluster cluster = new FixtureCluster(data, NAMES, nodes, _ -> List.of())) {
            for (String group : groups) {
                List<Replica<Diary>> replicas = start(cluster, group);
                await().until(() -> cluster.statuses(group).stream()
                        .allMatch(status -> status.featureLevel() == FeatureLevel.LATEST));
                join(replicas.getFirst().ask(new Diary.Write(text)));
                replicas.forEach(replica -> join(replica.read(Diary::texts)));
            }
        }
    }

    private static void recover(Path node, int advance) {
        murmuration(
                "recover",
                "--data-dir=" + node,
                "--group=" + RECOVERED,
                "--confirm=" + RECOVERED,
                "--advance-index=" + advance);
    }

    /** Returns the setting that keeps the history of n1 in {@link #KEPT}. */
    private static String awaitHalts(Path data) {
        try (FixtureCluster cluster = new FixtureCluster(data, NAMES, _ -> List.of())) {
            List.of(FORKED, KEPT, RECOVERED).forEach(group -> start(cluster, group));
            await().untilAsserted(() -> {
                assertThat(roles(cluster, FORKED)).containsOnly(ReplicaRole.FORKED);
                assertThat(roles(cluster, KEPT)).containsOnly(ReplicaRole.FORKED);
                assertThat(roles(cluster, RECOVERED))
                        .containsExactly(ReplicaRole.LEADER, ReplicaRole.DUPLICATE, ReplicaRole.SUPERSEDED);
            });
            Matcher token = TOKEN.matcher(
                    join(cluster.replicas(KEPT).getFirst().explain()).toString());
            assertThat(token.find()).isTrue();
            return "-D" + token.group().replace(" ", "");
        }
    }

    private static void keepHistory(Path data, String setting) {
        FixtureCluster cluster =
                new FixtureCluster(data, NAMES, _ -> List.of(setting, "-Dmurmuration.election-timeout=3s"));
        Replica<Diary> kept = cluster.node("n1").start(DiaryGroups.plain(KEPT, Diary.Errand::run));
        await().ignoreExceptions()
                .untilAsserted(() -> assertThat(join(kept.read(Diary::texts))).containsExactly(ON_ALL, ON_N1));

        Replica<Diary> deleted = start(cluster, DELETED).getFirst();
        join(deleted.read(Diary::texts));
        join(deleted.admin().transferLeadership("n1", TIMEOUT));
        join(deleted.read(Diary::texts));
        List.of("n2", "n3")
                .forEach(node ->
                        join(Murmuration.get(cluster.node(node).system()).stop(DELETED)));
        long last = join(deleted.status()).last();
        CompletableFuture<Void> deletion = deleted.admin().deleteGroup(TIMEOUT).toCompletableFuture();
        await().until(() -> join(deleted.status()).durable() > last);
        assertThat(deletion).isNotCompleted();
    }
}

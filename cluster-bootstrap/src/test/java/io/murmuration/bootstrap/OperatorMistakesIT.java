package io.murmuration.bootstrap;

import static io.murmuration.bootstrap.Installation.ALL;
import static io.murmuration.bootstrap.Installation.GROUP;
import static io.murmuration.bootstrap.Installation.LONG;
import static io.murmuration.bootstrap.Installation.failure;
import static io.murmuration.bootstrap.Installation.result;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Finding.Kind;
import io.murmuration.NotAppliedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mistakes with data directories and settings are reported, and the documented remedies work. */
@Tag("slow")
@Tag("parallel")
class OperatorMistakesIT {

    private Installation nodes;

    @BeforeEach
    void create(@TempDir Path root) {
        nodes = new Installation(root);
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    void aForkHaltsEveryMemberUntilAnOperatorChoosesAHistory() throws IOException {
        nodes.startAll();
        nodes.stop("n2");
        nodes.copy("n2", "backup");
        nodes.start("n2");
        nodes.awaitHealthy("n2");
        nodes.stop("n3");
        nodes.add("n1", 10);
        nodes.sum("n1");
        nodes.stop("n1", "n2");
        nodes.copy("backup", "n2");
        nodes.enableAdminApi("n2", "n3");
        nodes.start("n2");
        nodes.start("n3");
        assertThat(nodes.add("n2", 100)).as("n2 and n3 have lost a command").isEqualTo(101);

        nodes.start("n1");
        ALL.forEach(node -> nodes.awaitFinding(node, Kind.FORKED, "from index", "n1 ends", "n2 ends", "n3 ends"));
        assertThat(failure(nodes.replica("n2").readLocal(sum -> sum))).hasMessageContaining("has forked");
        String token = token(nodes.awaitFinding("n1", Kind.FORKED, "keep-history"));

        nodes.stop("n1", "n2");
        nodes.start("n2", "-Dmurmuration.keep-history=" + token);
        nodes.awaitFinding("n2", Kind.FORKED, "keeps its data");
        nodes.start("n1", "-Dmurmuration.keep-history=" + token);
        assertThat(nodes.sum("n1")).isEqualTo(11);
        for (String other : List.of("n2", "n3")) {
            nodes.follow(other, nodes.awaitFinding(other, Kind.FORKED, "n1 continues the group"), "erase");
            nodes.startGroup(other);
        }
        result(nodes.replica("n1").admin().members().set(ALL, LONG));
        assertThat(ALL.stream().map(nodes::sum)).containsOnly(11L);
    }

    private static String token(String sentence) {
        Matcher token = Pattern.compile("keep-history = ([\\w-]+)").matcher(sentence);
        assertThat(token.find()).isTrue();
        return token.group(1);
    }

    @Test
    void groupBootstrappedByAWipedInitialMemberHaltsAndTheOriginalContinues() throws IOException {
        String[] grown = {"--members", "n1"};
        ALL.forEach(node -> nodes.start(node, grown));
        nodes.add("n1", 1);
        result(nodes.replica("n1").admin().members().set(ALL, LONG));
        nodes.awaitHealthy("n2", "n3");
        nodes.stop("n1", "n2", "n3");
        nodes.wipe("n1");
        nodes.start("n1", grown);
        assertThat(nodes.add("n1", 500)).isEqualTo(500);

        nodes.start("n2", grown);
        nodes.start("n3", grown);
        nodes.awaitFinding("n1", Kind.OTHER_GROUP, "bootstrapped by mistake");
        nodes.awaitFinding("n2", Kind.OTHER_GROUP, "n1 belongs to another group");
        assertThat(failure(nodes.replica("n1").ask(new Installation.Add(1)))).isInstanceOf(NotAppliedException.class);
        assertThat(nodes.add("n2", 1)).isEqualTo(2);

        nodes.stop("n1", "n2", "n3");
        nodes.start("n1", grown);
        String advice = nodes.awaitFinding("n1", Kind.OTHER_GROUP, "keeps its data");
        String token = token(advice);
        nodes.stop("n1");
        nodes.copy("n1", "halted");
        nodes.start("n1", "--members", "n1", "-Dmurmuration.keep-history=" + token);
        assertThat(nodes.sum("n1")).isEqualTo(500);

        nodes.stop("n1");
        nodes.copy("halted", "n1");
        nodes.enableAdminApi("n1", "n2");
        ALL.forEach(node -> nodes.start(node, "--members", "n1", "-Dmurmuration.bootstrap-mode=never"));
        nodes.awaitFinding("n1", Kind.OTHER_GROUP, "keeps its data");
        nodes.follow("n1", advice, "erase");
        nodes.startGroup("n1");
        nodes.follow("n2", advice, "members replace");
        assertThat(nodes.sum("n1")).isEqualTo(2);
    }

    @Test
    void installationsWithEqualNamesReportEachOtherAndNeitherHalts() throws IOException {
        nodes.startAll();
        nodes.stop("n1", "n2", "n3");
        nodes.copy("n3", "foreign");
        for (String node : ALL) {
            nodes.wipe(node);
        }
        nodes.startAll();
        nodes.stop("n3");
        nodes.copy("foreign", "n3");

        nodes.start("n3");

        nodes.awaitFinding("n1", Kind.OTHER_GROUP, "n3 belongs to another group");
        nodes.awaitFinding("n3", Kind.NO_LEADER, "belongs to another group", "data directory");
        assertThat(nodes.add("n1", 1)).isEqualTo(2);
        assertThat(result(nodes.replica("n3").readLocal(sum -> sum)).value()).isOne();
    }

    @Test
    void nodeRemovedWhileOfflineReportsItAndCanThenBeErased() {
        nodes.startAll();
        assertThat(failure(nodes.on("n3").host().removeReplica(GROUP, false))).hasMessageContaining("is a member");
        result(nodes.on("n3").stop(GROUP));
        assertThat(failure(nodes.on("n3").host().removeReplica(GROUP, false))).hasMessageContaining("is a member");
        result(nodes.replica("n1").admin().members().remove(List.of("n3"), LONG));
        // The next leader has never had n3 as a follower.
        String other = nodes.status("n1").role().equals("leader") ? "n2" : "n1";
        result(nodes.replica("n1").admin().transferLeadership(other, LONG));

        nodes.startGroup("n3");

        nodes.awaitFinding("n3", Kind.NOT_A_MEMBER, "was removed");
        result(nodes.on("n3").host().removeReplica(GROUP, false));
        nodes.stop("n1", "n2", "n3");
        nodes.start("n3", "--members", "n3");
        nodes.awaitFinding("n3", Kind.REPLICA_DOWN, "may not bootstrap");
    }

    @Test
    void aRestartWithoutAQuorumServesWhatWasCommitted() {
        nodes.startAll();
        nodes.add("n2", 6);
        nodes.sum("n2");
        nodes.stop("n1", "n2", "n3");

        assertThat(result(nodes.start("n2").readLocal(sum -> sum)).value()).isEqualTo(7);
    }

    @Test
    void theLeaderReportsAMemberWithOtherTimingSettings() {
        nodes.start("n1", "-Dmurmuration.priority=9"); // so it leads again after an unplanned election
        nodes.start("n2");
        nodes.start("n3", "-Dmurmuration.election-timeout=2s", "-Dmurmuration.lease-reads=10%");
        result(nodes.replica("n1").admin().transferLeadership("n1", LONG));

        nodes.awaitFinding("n1", Kind.SETTINGS_DIFFER, "election-timeout is 2000 ms on n3", "lease-reads is on on n3");
    }

    @Test
    void bootstrapIsExplicitAndWorksOnce() {
        String[] never = {"--members", "n1", "-Dmurmuration.bootstrap-mode=never"};
        String[] once = {"--members", "n1", "-Dmurmuration.bootstrap-mode=never", "--bootstrap"};
        nodes.start("n1", never);
        nodes.awaitFinding("n1", Kind.REPLICA_DOWN, "--bootstrap");
        nodes.stop("n1");

        nodes.start("n1", once);
        nodes.add("n1", 1);
        result(nodes.on("n1").stop(GROUP));
        nodes.startGroup("n1");
        assertThat(nodes.sum("n1")).as("in the same process").isOne();
        nodes.stop("n1");

        assertThat(failure(nodes.start("n1", once).ask(new Installation.Add(1), LONG)))
                .hasMessageContaining("Restart it without that option");
        nodes.stop("n1");
        nodes.start("n1", never);
        assertThat(nodes.sum("n1")).isOne();
    }
}

package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.counter;
import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Operates a cluster of nodes in the test's JVM, using only the commands. */
@Tag("extended")
@Tag("parallel")
final class AdminCommandsIT {
    private static final String ALL = "n1,n2,n3";
    private static final List<String> GROUPS = List.of("a", "b", "c", "d");

    private final AtomicLong factorOfN3 = new AtomicLong(1);
    private AdminNodes nodes;

    @BeforeEach
    void createNodes(@TempDir Path root) throws IOException {
        nodes = new AdminNodes(root, ALL);
    }

    @AfterEach
    void closeNodes() {
        nodes.close();
    }

    private List<String> leaders() {
        return nodes.run("n1", "status --wait --json").exits(0).json().findValuesAsText("leader");
    }

    @Test
    void drainsANodeWithTheHighestPriorityUntilTheDrainIsCancelled() {
        GROUPS.stream().map(AdminNodes::counter).forEach(start("n1", "-Dmurmuration.priority=9")::start);
        GROUPS.stream().map(AdminNodes::counter).forEach(start("n2")::start);
        GROUPS.stream().map(AdminNodes::counter).forEach(start("n3")::start);
        await().atMost(AdminNodes.LONG).until(() -> leaders().stream().allMatch("n1"::equals));

        JsonNode drained = nodes.run("n1", "drain --json").exits(0).json();

        assertThat(drained.path("moved").findValuesAsText("group")).isEqualTo(GROUPS);
        // Longer than the 2 T after which the priority would apply, and the 10 T between automatic transfers.
        await().atMost(AdminNodes.LONG)
                .during(Duration.ofSeconds(4))
                .until(() -> !leaders().contains("n1"));
        nodes.run("n1", "drain --cancel").exits(0);
        await().atMost(AdminNodes.LONG).until(() -> leaders().stream().allMatch("n1"::equals));
    }

    private MurmurationNode start(String name, String... options) {
        return nodes.start(
                name,
                Stream.concat(Stream.of("-Dmurmuration.election-timeout=300ms"), Stream.of(options))
                        .toArray(String[]::new));
    }

    @Test
    void transfersVerifiesReseedsAndChangesMembers() {
        Replica<Long> first = start("n1").start(counter("sums"));
        start("n2").start(counter("sums"));
        start("n3").start(counter("sums", factorOfN3::get));
        nodes.run(ALL, "explain --wait").exits(0);
        await().atMost(AdminNodes.LONG).until(() -> nodes.run("n1", "verify").code() == 0);

        nodes.run("n1", "transfer --to n2").exits(0);
        assertThat(nodes.run("n1", "transfer --json")
                        .exits(0)
                        .json()
                        .path("leader")
                        .asText())
                .isIn("n1", "n3");
        findsAndReseedsTheMemberThatDiffers(first);
        swapsN3ForN4();
        reportsALostMemberAndThenALostMajority();
    }

    private void findsAndReseedsTheMemberThatDiffers(Replica<Long> first) {
        factorOfN3.set(2);
        result(first.ask(new AdminNodes.Add(1), AdminNodes.LONG));
        nodes.awaitFinding("n3", "DIVERGED");
        String verdict = nodes.run("n2", "verify").exits(1).out();
        assertThat(verdict).contains("n3: This replica of group sums has diverged from the majority");

        factorOfN3.set(1);
        String reseeded = nodes.follow("n3", verdict, "reseed").exits(0).out();
        assertThat(nodes.run("n2", Remedies.commandIn(reseeded, "verify"), "--json")
                        .exits(0)
                        .json()
                        .path("hashes"))
                .hasSize(3);
    }

    private void swapsN3ForN4() {
        start("n4", "-Dmurmuration.bootstrap-mode=never").start(counter("sums"));
        assertThat(nodes.run("n4", "status").exits(1).out()).contains("n4");
        assertThat(nodes.run("n4,n1", "members add n4").exits(0).out()).contains("n1,n2,n3,n4");
        String refusal = nodes.run("n3", "erase --confirm sums").exits(1).err();
        assertThat(nodes.follow("n1", refusal, "members remove").exits(0).out()).contains("n1,n2,n4");
        await().atMost(AdminNodes.LONG)
                .until(() -> nodes.run("n3", "erase --confirm sums").code() == 0);
        assertThat(nodes.run("n3", "status").exits(1).out()).contains("has not started any group");
    }

    private void reportsALostMemberAndThenALostMajority() {
        nodes.stop("n4");
        await().atMost(AdminNodes.LONG)
                .until(() -> nodes.run("n1,n2", "explain").out().contains("MEMBER_BEHIND: n4"));
        assertThat(nodes.run("n1", "verify --timeout 2s").exits(1).out()).containsPattern("n4 +NO ANSWER");

        nodes.stop("n2");
        await().atMost(AdminNodes.LONG).until(() -> nodes.run("n1", "status").code() == 1);
        CommandRun replace = nodes.run("n1", "members replace n2 --timeout 1s --json");
        assertThat(replace.exits(1).json().path("code").asText()).isEqualTo("no_leader");
    }
}

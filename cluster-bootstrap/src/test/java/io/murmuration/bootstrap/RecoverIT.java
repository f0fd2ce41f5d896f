package io.murmuration.bootstrap;

import static io.murmuration.bootstrap.Installation.ALL;
import static io.murmuration.bootstrap.Installation.LONG;
import static io.murmuration.bootstrap.Installation.await;
import static io.murmuration.bootstrap.Installation.failure;
import static io.murmuration.bootstrap.Installation.result;
import static io.murmuration.bootstrap.Tokens.GROUP;
import static io.murmuration.bootstrap.Tokens.contents;
import static io.murmuration.bootstrap.Tokens.issue;
import static io.murmuration.bootstrap.Tokens.read;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.Replica;
import io.murmuration.Status;
import io.murmuration.persistence.DyingDisk;
import io.murmuration.tool.OfflineCli;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Recovers a group that has lost its majority with the command-line tool. */
@Tag("extended")
@Tag("parallel")
class RecoverIT {
    @TempDir
    Path root;

    private Installation nodes;

    @BeforeEach
    void prepare() {
        nodes = new Installation(root);
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private Replica<Tokens> start(String node, String... options) {
        return nodes.boot(node, options).start(Tokens.group());
    }

    private static Status status(Replica<?> replica) {
        return result(replica.status());
    }

    private OfflineCli recover(String directory, String... options) {
        Stream<Object> arguments = Stream.of("recover", "--data-dir", nodes.directory(directory), "--group", GROUP);
        return OfflineCli.run(Stream.concat(arguments, Stream.of(options)).toArray());
    }

    @Test
    void continuesFromTheSurvivorAndStopsAnOldMajorityThatReturns() throws IOException {
        List<Replica<Tokens>> old = ALL.stream().map(this::start).toList();
        issue(old.get(0));
        result(old.get(2).admin().backup(LONG)); // takes a snapshot
        issue(old.get(1));
        issue(old.get(2));
        Tokens kept = read(old.get(2));
        recover("n3").failed(2, "is in use");
        nodes.stop("n3");
        long lost = issue(old.get(0));
        String oldId = status(old.get(0)).groupId();
        nodes.stop("n1", "n2");

        Map<Path, Integer> before = contents(nodes.directory("n3"));
        assertThat(recover("n3").succeeded().out())
                .contains(
                        "Kept: the state up to index",
                        "that only n1, n2 stored",
                        "Nothing was changed",
                        "--confirm " + GROUP);
        recover("n3", "--confirm", "other").failed(2, "does not match");
        OfflineCli.run("recover", "--data-dir", nodes.directory("n3"), "--group", "other")
                .failed(2, "holds no group other");
        assertThat(contents(nodes.directory("n3"))).isEqualTo(before);

        JsonNode report =
                recover("n3", "--confirm", GROUP, "--json").succeeded().json();
        Replica<Tokens> survivor = start("n3");
        assertThat(read(survivor)).isEqualTo(kept);
        assertThat(issue(survivor)).isGreaterThan(lost);
        assertThat(status(survivor).groupId())
                .isEqualTo(report.get("groupId").asText())
                .isNotEqualTo(oldId);
        assertThat(report.get("predecessor").asText()).isEqualTo(oldId);

        nodes.enableAdminApi("n1");
        List<Replica<Tokens>> returned = List.of(start("n1"), start("n2"));
        for (Replica<Tokens> replica : returned) {
            await(() -> assertThat(status(replica).role()).isEqualTo("superseded"));
            assertThat(failure(replica.ask(new Tokens.Issue()))).hasMessageContaining("This group was superseded");
        }
        assertThat(failure(survivor.admin().members().set(Set.of("n1", "n3"), LONG)))
                .hasMessageContaining("n1 belongs to another group");

        nodes.follow("n1", status(returned.get(0)).problem(), "erase");
        Replica<Tokens> reused = nodes.on("n1").start(Tokens.group());
        result(survivor.admin().members().set(Set.of("n1", "n3"), LONG));
        assertThat(read(reused))
                .isEqualTo(read(survivor))
                .extracting(Tokens::issued)
                .isEqualTo(kept.issued() + 1);

        // The halt is durable, although no member of the recovered group runs.
        nodes.stop("n1", "n2", "n3");
        Replica<Tokens> alone = start("n2");
        await(() -> assertThat(status(alone).role()).isEqualTo("superseded"));
    }

    @Test
    void leavesTheOldReplicaOrTheNewOneWhereverItIsInterrupted() throws IOException {
        Replica<Tokens> original = start("n1", "--members", "n1");
        issue(original);
        result(original.admin().backup(LONG));
        issue(original);
        Tokens kept = read(original);
        nodes.stop("n1");
        nodes.copy("n1", "original");
        String oldId = recover("n1", "--json").json().get("predecessor").asText();

        Set<String> outcomes = new HashSet<>();
        for (int changes = 0; ; changes++) {
            nodes.copy("original", "n1");
            try (DyingDisk disk = DyingDisk.after(changes)) {
                int code = recover("n1", "--confirm", GROUP).code();
                if (!disk.died()) {
                    assertThat(code).isZero();
                    break;
                }
            }
            JsonNode found = OfflineCli.run("journal", "inspect", nodes.directory("n1"), "--json")
                    .succeeded()
                    .json();
            boolean switched = !recover("n1", "--json")
                    .succeeded()
                    .json()
                    .get("predecessor")
                    .asText()
                    .equals(oldId);
            if (outcomes.add(switched + " " + found.get("snapshots").size())) {
                nodes.copy("n1", "interrupted");
                assertStartsWith(kept);
                nodes.copy("interrupted", "n1");
                recover("n1", "--confirm", GROUP).succeeded();
                assertThat(nodes.directory("n1/snapshots").toFile().list()).hasSize(1);
                assertStartsWith(kept);
            }
        }
        assertThat(outcomes).containsExactlyInAnyOrder("false 1", "false 2", "true 2", "true 1");
    }

    private void assertStartsWith(Tokens state) {
        assertThat(read(start("n1", "--members", "n1"))).isEqualTo(state);
        nodes.stop("n1");
    }

    @Test
    void recoversALogWithoutASnapshotAndRefusesOneThatHasLostIt() throws IOException {
        Replica<Tokens> original = start("n1", "--members", "n1");
        long token = issue(original);
        Tokens kept = read(original);
        nodes.stop("n1");

        long last = recover("n1", "--confirm", GROUP, "--advance-index", "0", "--json")
                .succeeded()
                .json()
                .get("startIndex")
                .asLong();
        assertThat(last).isBetween(token + 1, token + 2);
        assertStartsWith(kept);

        nodes.wipe("n1/snapshots");
        Map<Path, Integer> before = contents(nodes.directory("n1"));
        recover("n1", "--confirm", GROUP).failed(1, "no intact snapshot", "Nothing was changed");
        assertThat(contents(nodes.directory("n1"))).isEqualTo(before);
    }
}

package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.LONG;
import static io.murmuration.tool.AdminNodes.counter;
import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.persistence.JournalInspection;
import io.murmuration.persistence.JournalInspection.Event;
import io.murmuration.persistence.OfflineStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands that messages name for discarding one replica, on a node that has another group. */
@Tag("parallel")
@Tag("extended")
final class EraseRemedyIT {
    private static final String OTHERS = "n1,n2";

    @TempDir
    private Path root;

    private AdminNodes nodes;

    @BeforeEach
    void startAll() throws IOException {
        nodes = new AdminNodes(root, "n1,n2,n3");
        start("n1");
        start("n2");
        start("n3").forEach(replica -> result(replica.ask(new AdminNodes.Add(5), LONG)));
        nodes.run("n1,n2,n3", "status --wait").exits(0);
    }

    @AfterEach
    void stopAll() {
        nodes.close();
    }

    @Test
    void discardsABackupThatWasRestoredOnOneMember() throws IOException {
        restoreOnN3("n1,n2,n3");

        String advice =
                nodes.run(OTHERS, "members replace n3 --group a").exits(1).err();
        String erase = Remedies.commandIn(advice, "erase");
        String own = nodes.awaitFinding("n3", "is to be a member of the restored group");
        String refusal = nodes.run("n3", "erase --group a --confirm a").exits(1).err();
        nodes.run("n3", erase).exits(0);

        assertThat(advice).contains("n3 holds a restored backup");
        assertThat(List.of(own, refusal))
                .allMatch(text -> Remedies.commandIn(text, "erase").equals(erase));
        rejoin("members replace n3 --group a");
    }

    @Test
    @Tag("slow")
    void discardsAGroupThatOneMemberHasStartedFromABackup() throws IOException {
        restoreOnN3("n3");
        nodes.run("n3", "status --wait --group a").exits(0);

        String advice =
                nodes.run(OTHERS, "members replace n3 --group a").exits(1).err();
        assertThat(nodes.follow("n3", advice, "status").out()).contains("leader");
        nodes.follow("n3", advice, "erase").exits(0);

        rejoin("members replace n3 --group a");
    }

    @Test
    @Tag("slow")
    void replacesAVoterThatHasLostAcknowledgedEntries() throws IOException {
        nodes.stop("n3");
        Path older = JournalCommandIT.copy(root.resolve("n3"), root.resolve("older"));
        // Without the other group, which would lose an entry too if it has just changed its leader.
        Replica<Long> replica =
                nodes.start("n3", "-Dmurmuration.bootstrap-mode=never").start(counter("a"));
        result(replica.ask(new AdminNodes.Add(0), LONG));
        result(replica.read(sum -> sum));
        nodes.stop("n3");
        Files.move(root.resolve("n3"), root.resolve("newer"));
        Files.move(older, root.resolve("n3"));
        result(start("n3").get(0).ask(new AdminNodes.Add(0), LONG));

        String advice = nodes.awaitFinding(OTHERS, "To replace that replica");
        nodes.follow("n3", advice, "erase").exits(0);

        rejoin(Remedies.commandIn(advice, "members replace"));
    }

    @Test
    @Tag("slow")
    void replacesAReplicaWhoseRecordsContradictEachOther() throws IOException {
        nodes.stop("n3");
        repeatFirstEntries(root.resolve("n3"), "murmuration|a|n3");

        String advice =
                CommandRun.of("journal", "verify", root.resolve("n3")).exits(1).out();
        start("n3");
        nodes.awaitFinding("n3", "contradicts itself");
        nodes.follow("n3", advice, "erase").exits(0);

        rejoin(Remedies.commandIn(advice, "members replace"));
    }

    private static void repeatFirstEntries(Path directory, String id) throws IOException {
        List<Event> events = new ArrayList<>();
        try (JournalInspection journal = JournalInspection.of(directory)) {
            journal.events(id, 1, Long.MAX_VALUE, events::add);
        }
        Event first = events.stream()
                .filter(event -> event.manifest().startsWith("e"))
                .findFirst()
                .orElseThrow();
        ByteBuffer payload = ByteBuffer.allocate(first.payload().remaining()).put(first.payload());
        try (OfflineStorage storage = OfflineStorage.open(directory, "n3")) {
            storage.append(
                    id,
                    List.of(new Event(
                            storage.highestSequenceNr(id) + 1, 0, first.serializer(), first.manifest(), payload)));
        }
    }

    /** The new directory lacks the other group, whose own remedy replaces it. */
    private void restoreOnN3(String members) throws IOException {
        Path backup = root.resolve("backup");
        nodes.run("n1", "backup --group a --out", backup).exits(0);
        nodes.stop("n3");
        Files.move(root.resolve("n3"), root.resolve("old"));
        CommandRun.of("restore", backup, "--data-dir", root.resolve("n3"), "--node=n3", "--members", members)
                .exits(0);
        start("n3");
        nodes.follow(OTHERS, nodes.awaitFinding("n3", "was lost or replaced"), "members replace")
                .exits(0);
    }

    private void rejoin(String command) {
        nodes.stop("n3");
        List<Replica<Long>> replicas = start("n3");
        nodes.run(OTHERS, command).exits(0);

        nodes.run("n3", "status --wait").exits(0);
        replicas.forEach(
                replica -> assertThat(result(replica.<Long>read(sum -> sum))).isEqualTo(5L));

        // Nothing is committed without the new replicas now.
        nodes.stop("n2");
        replicas.forEach(replica -> result(replica.ask(new AdminNodes.Add(1), LONG)));
    }

    private List<Replica<Long>> start(String name) {
        MurmurationNode node =
                name.equals("n3") ? nodes.start(name, "-Dmurmuration.bootstrap-mode=never") : nodes.start(name);
        return List.of(node.start(counter("a")), node.start(counter("b")));
    }
}

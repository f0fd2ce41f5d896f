package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.LONG;
import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.actor.format.BackupFormat;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.Payload;
import io.murmuration.data.archive.ArchivePaths;
import io.murmuration.data.archive.Segment;
import io.murmuration.data.archive.SegmentFile;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code backup --follow} against real nodes, whose logs keep no tail unless the archiver pins it. */
@Tag("extended")
@Tag("parallel")
final class FollowIT {
    private static final String NO_TAIL = "-Dmurmuration.tail-bytes-max=0";
    private static final String FAST = "-Dmurmuration.election-timeout=500ms";

    record Note(String text) {}

    /** The result is as long as the fold makes it, so a small command can make a large entry. */
    record Write(String key, int length) implements Command<Void> {}

    @TempDir
    private Path root;

    private static StateMachine<Entities<Note>> notes() {
        return Entities.startingFrom(new Note(""), Write.class, Write::key)
                .on(Write.class, (note, write, meta) -> Applied.of(new Note("x".repeat(write.length()))))
                .build();
    }

    @Test
    void copiesEveryCommandOfAServiceThroughItsOwnRestartAndALostNode() throws Exception {
        ShardedGroup<?> definition = ShardedGroup.of("notes", notes(), ShardSettings.ofShards(3));
        try (AdminNodes nodes = new AdminNodes(root, "n1,n2,n3")) {
            List<MurmurationNode> started = Stream.of("n1", "n2", "n3")
                    .map(name -> nodes.start(name, nodes.seedOption(), NO_TAIL, FAST))
                    .toList();
            ShardedService service = started.stream()
                    .map(node -> node.start(definition))
                    .toList()
                    .get(0);
            nodes.run("n1", "shards --wait --timeout=50s").exits(0);

            ArchiveFollower first = new ArchiveFollower(nodes, "n1", out(), "--discover");
            first.awaitNow();
            write(service, 40);
            assertThat(nodes.run("n1", "backup --follow --out", out()).exits(2).err())
                    .contains("Another murmuration backup");
            assertThat(first.stop().out()).contains("restores until");

            write(service, 40);
            for (MurmurationNode node : started) {
                Murmuration.get(node.system())
                        .replicas()
                        .forEach(replica -> result(replica.admin().snapshot(LONG)));
            }
            ArchiveFollower second = new ArchiveFollower(nodes, "n1", out(), "--discover");
            second.awaitNow();
            nodes.stop("n2");
            write(service, 40);
            second.awaitNow();
            await().atMost(LONG)
                    .untilAsserted(() -> assertThat(metrics(nodes, "n3"))
                            .containsPattern("archive_restorable_timestamp_seconds\\{group=\"notes-2-of-3\".* [1-9]"));
            assertThat(second.stop().err()).contains("Continuing timeline").doesNotContain("gap");

            assertThat(ArchivePaths.timelines(out())).hasSize(1);
            assertThat(verifiedEntries()).filteredOn(FollowIT::hasResult).hasSize(120);
            assertThat(nodes.run("n1,n3", "backup --out", out()).exits(2).err()).contains("holds an archive");
        }
    }

    @Test
    void archivesAGroupThroughAPurgeAndRefusesWhatItCannotRestore() throws Exception {
        try (AdminNodes nodes = new AdminNodes(root, "n1")) {
            MurmurationNode node = nodes.start("n1", NO_TAIL, FAST);
            result(node.start(AdminNodes.counter("plain")).ready());
            Replica<?> group = node.start(Group.of("notes", notes()));
            result(node.start(Group.of("other", notes())).ready());
            result(group.ready());

            assertThat(nodes.run("n1", "backup --follow --group plain --out", out())
                            .exits(2)
                            .err())
                    .contains("plain state", "without --follow");
            Path wrong = Files.writeString(root.resolve("wrong-token"), "wrong");
            CommandRun.of(
                            "backup",
                            "--follow",
                            "--group=notes",
                            "--out",
                            out(),
                            "--url",
                            nodes.url("n1"),
                            "--token-file",
                            wrong)
                    .exits(4);

            ArchiveFollower follower = new ArchiveFollower(nodes, "n1", out(), "--group", "notes", "--retention", "1m");
            follower.awaitNow();
            write(group, 10);
            result(group.ask(new Write("large", 3 << 20), LONG));
            assertThat(nodes.run("n1", "purge --group notes").exits(0).out()).contains("backup --follow");
            follower.awaitNow();
            assertThat(follower.stop().err())
                    .contains("--retention is 1 minute, which is shorter than --base-every (1 day)")
                    .doesNotContain("clock");

            assertThat(ArchivePaths.timelines(out())).hasSize(1);
            assertThat(verifiedEntries()).filteredOn(FollowIT::hasResult).hasSize(11);
            assertThat(nodes.run("n1", "backup --follow --group other --out", out())
                            .exits(2)
                            .err())
                    .contains("holds the archive of notes");
            try (Stream<Path> files = Files.walk(out())) {
                assertThat(files)
                        .allSatisfy(
                                file -> assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                                        .endsWith("------"));
            }
        }
    }

    private static boolean hasResult(Entry entry) {
        return entry.payload() instanceof Payload.Evaluated;
    }

    private Path out() {
        return root.resolve("archive");
    }

    private static void write(GroupClient notes, int count) {
        IntStream.range(0, count)
                .mapToObj(key -> notes.ask(new Write("k" + key, 10), LONG))
                .toList()
                .forEach(AdminNodes::result);
    }

    private static String metrics(AdminNodes nodes, String name) throws IOException {
        try (var in = URI.create(nodes.url(name) + "/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Reads all files of the first timeline, and checks that each log continues without a gap. */
    private List<Entry> verifiedEntries() throws IOException {
        Path timeline = ArchivePaths.timelines(out()).get(0);
        List<SegmentFile> files = ArchivePaths.segments(timeline);
        long[] last = files.get(0).describe().parts().stream()
                .mapToLong(part -> part.last().index())
                .toArray();
        List<Entry> all = new ArrayList<>();
        for (SegmentFile file : files) {
            Segment segment = file.describe();
            for (int log = 0; log < last.length; log++) {
                for (Segment.Chunk chunk : segment.parts().get(log).chunks()) {
                    for (Entry entry : file.entries(chunk)) {
                        assertThat(entry.index()).isEqualTo(++last[log]);
                        all.add(entry);
                    }
                }
            }
            if (segment.base() != null) {
                Path base = ArchivePaths.base(timeline, segment.base().id());
                for (var info : segment.base().groups()) {
                    assertThat(BackupFormat.read(
                                    ArchivePaths.backup(base, info.group()), OutputStream.nullOutputStream()))
                            .isEqualTo(info);
                }
            }
        }
        return all;
    }
}

package io.murmuration.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.PendingWork;
import io.murmuration.Replica;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.Index;
import io.murmuration.machine.Query;
import io.murmuration.machine.RowPage;
import io.murmuration.machine.Table;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rows, indices and answers on real nodes, through changes of the application. */
@Tag("slow")
@Tag("parallel")
final class RowsIT {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final Table<Line> LINES = Table.of("lines", Line.class);
    private static final Index<Line, Integer> NUMBER =
            LINES.index("number", Line::number).addedIn(1);
    private static final Index<Book, String> TITLE = Index.of("title", Book.class, Book::title);

    record Book(String title) {}

    record Line(int number, String text) {}

    sealed interface Change {
        String book();
    }

    record Write(String book, int from, int count, int bytes) implements Change, Command<Void> {}

    record Rename(String book, String title) implements Change, Command<Void> {}

    record Burn(String book) implements Change, Command<Void> {}

    record Ask(String book, Write write) implements Change, Command<Void> {}

    record Title(String book) implements Query<String> {}

    record Lines(Optional<String> next) implements Query<RowPage<Line>> {}

    record Titles() implements Query<RowPage<Book>> {}

    @TempDir
    private Path folder;

    private LocalCluster cluster;

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static EntityBuilder<Book> books() {
        return Entities.startingFrom(new Book(""), Change.class, Change::book)
                .table(LINES)
                .onRows(Write.class, (book, rows, write, meta) -> {
                    IntStream.range(write.from(), write.from() + write.count())
                            .forEach(n -> rows.put(LINES, "r" + n, new Line(n, "x".repeat(write.bytes()))));
                    return Applied.of(book);
                })
                .on(Rename.class, (book, rename, meta) -> Applied.of(new Book(rename.title())))
                .on(Burn.class, (book, burn, meta) -> Applied.of(book).delete())
                .on(Ask.class, (book, ask, meta) -> Applied.of(book).request("k", ask.write()))
                .answering(Title.class, Title::book, (book, query) -> book.title())
                .pagingRows(
                        Lines.class,
                        query -> NUMBER.all().descending().limitedTo(1_000).continuingAt(query.next()),
                        (page, query) -> page)
                .pagingRows(Titles.class, query -> TITLE.all(), (page, query) -> page);
    }

    private static EntityBuilder<Book> answering() {
        return books().onAnswer(Write.class, (book, rows, write, answer, meta) -> {
            if (book.title().equals("broken")) {
                rows.put(LINES, "", new Line(0, ""));
            }
            return Applied.of(new Book(book.title() + answer.outcome()));
        });
    }

    private Replica<Entities<Book>> start(int n, EntityBuilder<Book> release, String... options) {
        if (cluster.node(n) != null) {
            cluster.stop(n);
        }
        return cluster.start(n, n == 1 ? "disk" : "heap", options).start(Group.of("books", release.build()));
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    private static void awaitLines(GroupClient books, int count) {
        await().atMost(LONG).ignoreExceptions().untilAsserted(() -> {
            List<Integer> found = new ArrayList<>();
            Optional<String> next = Optional.empty();
            do {
                RowPage<Line> page = join(books.query(new Lines(next), LONG));
                page.values().forEach(line -> found.add(line.number()));
                next = page.next();
            } while (next.isPresent());
            assertThat(found)
                    .isEqualTo(IntStream.range(0, count)
                            .mapToObj(n -> count - 1 - n)
                            .toList());
        });
    }

    @Test
    void anIndexIsAddedToALiveTableAndALargeEntityIsDeleted() {
        cluster = new LocalCluster(folder, 2);
        start(1, books());
        var heap = start(2, books());
        for (int from = 0; from < 12_000; from += 1_000) {
            join(heap.ask(new Write(from == 0 ? "small" : "large", from, 1_000, 50), LONG));
        }
        var disk = start(1, books().index(NUMBER).version(1));
        assertThatThrownBy(() -> join(disk.query(new Lines(Optional.empty()), LONG)))
                .hasMessageContaining("machine version 1 is active");
        heap = start(2, books().index(NUMBER).version(1));
        join(disk.ask(new Write("large", 12_000, 500, 50), LONG));
        awaitLines(disk, 12_500);
        awaitLines(heap, 12_500);
        join(disk.ask(new Burn("large"), LONG));
        awaitLines(disk, 1_000);
        var restarted = start(1, books().index(NUMBER).version(1));
        awaitLines(restarted, 1_000);
        await().atMost(LONG).until(() -> join(restarted.status()).timers() == 0);
        assertThat(join(restarted.admin().verify(LONG)).consistent()).isTrue();
    }

    @Test
    void theLogKeepsNoCommandOfADroppedTableForNewMembers() {
        String tail = "-Dmurmuration.tail-bytes-max=64MiB";
        cluster = new LocalCluster(folder, 2);
        var members = List.of(start(1, books(), tail), start(2, books(), tail));
        join(members.get(0).ask(new Write("a", 0, 10, 1), LONG));
        for (var member : members) {
            join(member.query(new Title("a"), LONG));
            join(member.admin().snapshot(LONG));
        }
        var release = Entities.startingFrom(new Book(""), Rename.class, Rename::book)
                .on(Rename.class, (book, rename, meta) -> Applied.of(new Book(rename.title())))
                .droppingTable("lines");
        // A restart also lowers logBytes, so the member that is measured restarts first.
        var dropping = start(1, release, tail);
        join(dropping.ask(new Rename("a", "x".repeat(50_000)), LONG));
        assertThat(join(dropping.status()).logBytes()).isGreaterThan(50_000);

        start(2, release, tail);

        await().atMost(LONG).until(() -> join(dropping.status()).logBytes() < 50_000);
    }

    private static PendingWork.Timer awaitSetAside(Replica<?> books) {
        return await().atMost(LONG)
                .ignoreExceptions()
                .until(
                        () -> join(books.admin().pendingWork().timers(null, 1))
                                .items()
                                .get(0),
                        timer -> timer.state() == PendingWork.TimerState.SET_ASIDE);
    }

    @Test
    void aMigrationPastALimitIsSetAside() {
        cluster = new LocalCluster(folder, 1);
        assertThat(awaitSetAside(start(1, books().version(1, (from, to) -> new Write("a", 0, 100, 100_000))))
                        .error())
                .contains("more than 4,194,304 bytes");
    }

    private static void discardFailing(Replica<?> books) {
        PendingWork work = books.admin().pendingWork();
        join(work.discardEffect(
                await().atMost(LONG)
                        .ignoreExceptions()
                        .until(() -> join(work.effects(null, 1)).items().get(0), effect -> effect.error() != null)
                        .id(),
                LONG));
    }

    @Test
    void aDiscardedRequestIsAnsweredAsUnknownAndStopsNoReplica() {
        cluster = new LocalCluster(folder, 1);
        var books = start(1, answering());
        Write throwing = new Write("b", 0, 1, -1);
        join(books.ask(new Rename("c", "broken"), LONG));
        join(books.ask(new Ask("c", throwing), LONG));
        discardFailing(books);
        discardFailing(books);
        join(books.ask(new Ask("a", throwing), LONG));
        discardFailing(books);
        assertThat(books.await(new Title("a"), title -> !title.isEmpty(), LONG).join())
                .isEqualTo("UNKNOWN");
        join(books.ask(new Ask("a", throwing), LONG));
        join(books.admin().snapshot(LONG));
        var unreading = start(1, books());
        discardFailing(unreading);
        assertThat(awaitSetAside(unreading).key()).startsWith("//discarded/");
        join(unreading.ask(new Rename("a", "alive"), LONG));
    }

    @Test
    void aServiceWithLargeRowsIsBackedUpRestoredAndVerified() throws IOException {
        cluster = new LocalCluster(Files.createDirectory(folder.resolve("old")), 1);
        int port = FreePorts.take(1).get(0);
        String[] managed = {
            "-Dmurmuration.bootstrap.management=on",
            "-Dmurmuration.admin.token=secret",
            "-Dpekko.management.http.hostname=127.0.0.1",
            "-Dpekko.management.http.port=" + port
        };
        String url = "--url=http://127.0.0.1:" + port;
        String token = "--token-file=" + Files.writeString(folder.resolve("token"), "secret");
        Path backup = folder.resolve("backup");
        var service = ShardedGroup.of(
                "books",
                answering().index(NUMBER).version(1).build(),
                ShardSettings.ofShards(3).withReplicationFactor(1));
        GroupClient books = cluster.start(1, "disk", managed).start(service);
        for (int n = 0; n < 8; n++) {
            join(books.ask(new Ask("a", new Write("b" + n, 2 * n, 2, n * 15_000)), LONG));
        }
        Cli.exits(0, "backup", "--service=books", "--out", backup, url, token);
        cluster.close();
        cluster = new LocalCluster(Files.createDirectory(folder.resolve("new")), 1);
        Cli.exits(0, "restore", backup, "--data-dir", cluster.dataDirectory(1), "--node=n1", "--members=n1");
        books = cluster.start(1, "heap", managed).start(service);
        awaitLines(books, 16);
        books.await(new Title("a"), "ACCEPTED".repeat(8)::equals, LONG).join();
        assertThat(Cli.exits(0, "verify", "--service=books", url, token)).contains("4 of 4 groups are consistent");
        assertThat(Cli.exits(2, "verify", "--service=books", "--group=x", url, token))
                .contains("either --service or --group");
    }

    @Test
    void unchangedRowsCountTowardTheLimit() {
        cluster = new LocalCluster(folder, 1);
        var books = start(1, books());
        join(books.ask(new Write("a", 0, 30, 100_000), LONG));
        join(books.ask(new Write("a", 30, 30, 100_000), LONG));
        assertThatThrownBy(() -> join(books.ask(new Write("a", 0, 60, 100_000), LONG)))
                .hasMessageContaining("more than 4,194,304 bytes");
    }

    record Grow() implements Command<Void> {}

    @Test
    void aChainOfTimersCannotFillTheHeapWithRows() {
        cluster = new LocalCluster(folder, 1);
        var endless = Entities.startingFrom(0L, Grow.class, grow -> "a")
                .table(LINES)
                .onRows(Grow.class, (count, rows, grow, meta) -> {
                    rows.put(LINES, "r" + count, new Line(0, "x".repeat(100_000)));
                    return Applied.of(count + 1).schedule("next", Duration.ZERO, grow);
                });
        var replica = cluster.start(1, "heap", "-Dmurmuration.heap-bytes-max=16MiB")
                .start(Group.of("endless", endless.build()));
        join(replica.ask(new Grow(), LONG));
        await().atMost(LONG)
                .untilAsserted(
                        () -> assertThat(join(replica.explain()).describe()).contains("Timers wait for memory"));
    }

    enum Length {
        BRIEF
    }

    @Test
    void anAliasKeepsTheEntriesOfARenamedConstant() {
        cluster = new LocalCluster(folder, 1);
        var first = start(1, books().index(Index.of("title", Book.class, book -> "SHORT")));
        join(first.ask(new Rename("a", "Title"), LONG));
        join(first.admin().snapshot(LONG));
        var renamed = start(
                1,
                books().index(Index.of("title", Book.class, book -> Length.BRIEF)),
                "-Dpekko.serialization.jackson.murmuration-cbor.aliases.\"" + Length.class.getName()
                        + "#BRIEF\"=SHORT");
        assertThat(join(renamed.query(new Titles(), LONG)).values()).hasSize(1);
    }
}

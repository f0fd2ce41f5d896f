package io.murmuration.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.persistence.JournalInspection;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import io.murmuration.testkit.ReplayTestKit;
import io.murmuration.testkit.jvm.JvmChild;
import io.murmuration.testkit.jvm.JvmCluster;
import io.murmuration.testkit.jvm.JvmNode;
import io.murmuration.tool.data.CheckReleaseCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.pekko.stream.javadsl.FileIO;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Real nodes restart with a changed fold. If replicas fold for themselves, each way out that they name is taken. */
@Tag("extended")
@Tag("parallel")
final class ChangedFoldIT {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final String ALARM = "gives other results";

    @TempDir
    Path folder;

    sealed interface Change {
        String account();
    }

    record Credit(String account, long amount) implements Change, Command<Void> {}

    record Transfer(String account, String to, long amount) implements Change, Command<Void> {}

    record Balance(String account) implements Query<Long> {}

    record Book(List<Long> balances) {
        Book {
            balances = Collections.unmodifiableList(balances);
        }
    }

    /** A release that debits only a part of each transfer. No reply shows that. */
    private static StateMachine<Entities<Long>> wallets(long divisor) {
        return wallets(divisor, 0);
    }

    private static StateMachine<Entities<Long>> wallets(long divisor, long fee) {
        return Entities.startingFrom(0L, Change.class, Change::account)
                .on(Credit.class, (balance, credit, meta) -> Applied.of(balance + credit.amount()))
                .on(
                        Transfer.class,
                        (balance, transfer, meta) -> Applied.of(balance - transfer.amount() / divisor)
                                .emit(transfer.to(), new Credit(transfer.to(), transfer.amount() - fee)))
                .answering(Balance.class, Balance::account, (balance, query) -> balance)
                .emitting(Credit.class)
                .build(Balance.class);
    }

    /** Each shard has the sum of its credits and their bonuses. */
    private static ShardedGroup<Long> totals(long bonus) {
        StateMachine<Long> machine = StateMachine.startingFrom(0L)
                .on(Credit.class, (total, credit, meta) -> Applied.of(total + credit.amount() + bonus))
                .answering(Balance.class, (total, query) -> total)
                .covering(Credit.class, Balance.class);
        return ShardedGroup.of("wallets", machine, Credit.class, Credit::account, new ShardSettings(2, 1))
                .routing(Balance.class, Balance::account);
    }

    /** A plain state of this many balances, each of which is the sum of all credits and their bonuses. */
    private static Group<Book> book(String name, int size, LongSupplier bonus) {
        return Group.of(
                name,
                StateMachine.startingFrom(new Book(List.of(0L)))
                        .on(
                                Credit.class,
                                (book, credit, meta) -> Applied.of(new Book(Collections.nCopies(
                                        size, book.balances().get(0) + credit.amount() + bonus.getAsLong()))))
                        .covering(Credit.class));
    }

    @Test
    void entitiesKeepTheirPastAndUseTheChangedFoldFromThenOn() {
        try (LocalCluster cluster = new LocalCluster(folder, 1)) {
            recordTransfer(cluster);
            assertThat(checkRelease(cluster.dataDirectory(1), "changedWallets"))
                    .contains(ALARM, "The replay has compared", "Differences: 1. Verdict: needs a step.");

            Replica<?> changed = cluster.start(1, "disk").start(changedWallets());
            assertThat(join(changed.query(new Balance("a"), LONG))).isEqualTo(40);
            join(changed.ask(new Transfer("a", "b", 20), LONG));
            assertThat(join(changed.query(new Balance("a"), LONG))).isEqualTo(30);
        }
    }

    /** Leaves a backup, and a stopped node with a later transfer in its log, in which the kit finds the change. */
    private void recordTransfer(LocalCluster cluster) {
        Group<?> first = Group.of("wallets", wallets(1));
        Replica<?> replica = cluster.start(1, "disk").start(first);
        join(replica.ask(new Credit("a", 100), LONG));
        backUp(cluster, replica);
        transfer(replica);
        cluster.stop(1);
        assertThat(ReplayTestKit.check(cluster.dataDirectory(1), first).commands())
                .isEqualTo(2);
        assertThatThrownBy(() -> ReplayTestKit.check(cluster.dataDirectory(1), changedWallets()))
                .hasMessageContainingAll(ALARM, "the entities", "Transfer");
    }

    private void backUp(LocalCluster cluster, Replica<?> replica) {
        join(replica.admin().snapshot(LONG));
        join(join(replica.admin().backup(LONG))
                .source()
                .runWith(
                        FileIO.toPath(folder.resolve("backup")), cluster.node(1).system()));
    }

    @Test
    void aPlainStateStopsUntilTheChangeIsAccepted() {
        Group<Book> changed = changedBook();
        try (LocalCluster cluster = new LocalCluster(folder, 1)) {
            Replica<Book> first = cluster.start(1, "heap").start(book("book", 1, () -> 0));
            join(first.ask(new Credit("", 100), LONG));
            backUp(cluster, first);
            join(first.ask(new Credit("", 1), LONG));
            cluster.stop(1);
            assertThat(checkRelease(cluster.dataDirectory(1), "changedBook")).contains(ALARM, "Verdict: breaking.");

            Replica<Book> stopped = cluster.start(1, "heap").start(changed);
            String range = alarmOf(stopped).replaceAll("(?s).*\\[\"(book:.*)\"].*", "$1");
            assertThatThrownBy(() -> join(stopped.readIndexed(Book::balances, Duration.ofMillis(200))))
                    .hasMessageContaining(ALARM);
            cluster.stop(1);

            Replica<Book> accepted = cluster.start(1, "heap", "-Dmurmuration.accept-changed-replay.0=" + range)
                    .start(changed);
            assertThat(join(accepted.readIndexed(Book::balances, LONG)).value()).containsExactly(106L);
            long end = Long.parseLong(range.substring(range.indexOf('-') + 1));
            await().atMost(LONG).until(() -> join(accepted.status()).snapshot() >= end);
            cluster.stop(1);
            assertThatThrownBy(() -> ReplayTestKit.check(cluster.dataDirectory(1), changed))
                    .hasMessageContaining("nothing to compare");
        }
    }

    @Test
    @Tag("slow")
    void theKitComparesTheLoggedCommandsThatShardsSend() {
        ShardedGroup<Entities<Long>> wallets =
                ShardedGroup.of("wallets", wallets(1), ShardSettings.ofShards(2).withReplicationFactor(1));
        try (LocalCluster cluster = new LocalCluster(folder, 1)) {
            ShardedService service = cluster.start(1, "heap").start(wallets);
            transfer(service);
            join(service.admin().resumeDeliveries(new UUID(1, 1), LONG)); // as a backup does, which must not count
            cluster.stop(1);
            Path data = cluster.dataDirectory(1);
            assertThat(ReplayTestKit.check(data, wallets)).isEqualTo(new ReplayTestKit.Result(2, false));
            assertThatThrownBy(() -> ReplayTestKit.check(data, wallets.withMachine(wallets(1, 5))))
                    .hasMessageContainingAll("is in the effects or sent commands", "only new commands are affected");
        }
    }

    @Test
    @Tag("slow")
    void aShardOfAPlainStateKeepsItsDataUntilTheRollback() {
        ShardedGroup<Long> wallets = totals(0);
        ShardedGroup<Long> changed = totals(5);
        try (LocalCluster cluster = new LocalCluster(folder, 1)) {
            ShardedService service = cluster.start(1, "heap").start(wallets);
            join(service.ask(new Credit("a", 100), LONG));
            cluster.stop(1);
            Path dataDirectory = cluster.dataDirectory(1);
            // sample replay begins
            ReplayTestKit.Result result = ReplayTestKit.check(dataDirectory, wallets);
            assertThat(result.typesChanged()).isFalse();
            // sample replay ends
            assertThatThrownBy(() -> ReplayTestKit.check(dataDirectory, changed))
                    .hasMessageContaining(ALARM);
            assertThatThrownBy(() -> ReplayTestKit.check(dataDirectory, Group.of("other", wallets(1))))
                    .hasMessageContaining("no replica of \"other\"");

            ShardedService stopped = cluster.start(1, "heap").start(changed);
            await().atMost(LONG)
                    .untilAsserted(() -> assertThatThrownBy(
                                    () -> join(stopped.query(new Balance("a"), Duration.ofMillis(300))))
                            .hasMessageContaining(ALARM));
            cluster.stop(1);

            assertThat(join(cluster.start(1, "heap").start(wallets).query(new Balance("a"), LONG)))
                    .isEqualTo(100);
        }
    }

    /** Credits a small and a large plain state, and waits to be killed. */
    static final class Victim {
        public static void main(String[] arguments) {
            MurmurationNode node = new LocalCluster(Path.of(arguments[0]), 1).start(1, "heap");
            books(0).forEach(group -> join(node.start(group).ask(new Credit("", 1), LONG)));
            JvmChild.serve(CompletableFuture::completedFuture);
            JvmChild.ready("");
        }

        static List<Group<Book>> books(long bonus) {
            return List.of(book("small", 1, () -> bonus), book("large", 2_000_000, () -> bonus));
        }
    }

    @Test
    @Tag("slow")
    void aChangedPlainStateIsFoundAfterSigkill() throws Exception {
        try (JvmCluster jvms = JvmCluster.create();
                LocalCluster cluster = new LocalCluster(folder, 1)) {
            JvmNode victim = jvms.node("n1", Victim.class, folder.toString()).start();
            await().atMost(LONG).ignoreExceptions().until(() -> stateHashes(cluster.dataDirectory(1)) == 2);
            victim.kill();

            MurmurationNode node = cluster.start(1, "heap");
            for (Group<Book> changed : Victim.books(1)) {
                assertThat(alarmOf(node.start(changed))).contains("the state after them");
            }
        }
    }

    /** Counts them in a copy, because the node holds the lock. */
    private long stateHashes(Path directory) throws IOException {
        Path copy = Files.createTempDirectory(folder, "copy").resolve("n1");
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(directory.relativize(file)));
            }
        }
        List<String> manifests = new ArrayList<>();
        try (JournalInspection journal = JournalInspection.of(copy)) {
            journal.streams()
                    .forEach(stream -> journal.events(
                            stream.persistenceId(), 1, Long.MAX_VALUE, event -> manifests.add(event.manifest())));
        }
        return Collections.frequency(manifests, "sn");
    }

    private static Group<Book> changedBook() {
        return book("book", 1, () -> 5);
    }

    private static Group<?> changedWallets() {
        return Group.of("wallets", wallets(2));
    }

    private String checkRelease(Path dataDirectory, String definition) {
        StringWriter printed = new StringWriter();
        new CommandLine(new CheckReleaseCommand())
                .setOut(new PrintWriter(printed))
                .execute(
                        folder.resolve("backup").toString(),
                        "--replay=" + dataDirectory,
                        "--definition=" + getClass().getName() + "." + definition);
        return printed.toString();
    }

    private static void transfer(GroupClient client) {
        join(client.ask(new Transfer("a", "b", 60), LONG));
        await().atMost(LONG).until(() -> join(client.query(new Balance("b"), LONG)) == 60);
    }

    private static String alarmOf(Replica<?> replica) {
        return await().atMost(LONG)
                .until(() -> String.valueOf(join(replica.status()).problem()), problem -> problem.contains(ALARM));
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}

package io.murmuration.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.murmuration.Group;
import io.murmuration.NotAppliedException;
import io.murmuration.Replica;
import io.murmuration.machine.Entities;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What three members do by themselves about the files of their tables. */
@Tag("slow")
@Tag("parallel")
final class TableUpkeepIT {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final String GROUP = "accounts";
    private static final int ACCOUNTS = 100;

    private final List<Replica<Entities<Account>>> replicas = new ArrayList<>();
    private LocalCluster cluster;

    @BeforeEach
    void fill(@TempDir Path folder) {
        cluster = new LocalCluster(folder, 3);
        IntStream.rangeClosed(1, 3).forEach(n -> replicas.add(start(n)));
        forAll(n -> {
            byte[] note = new byte[15_000];
            new Random(n).nextBytes(note);
            return replicas.get(0)
                    .ask(new Account.Deposit("a" + n, 1, Base64.getEncoder().encodeToString(note)), LONG);
        });
        for (Replica<?> replica : replicas) {
            join(replica.query(new Account.Balance("a0"), LONG));
            join(replica.admin().snapshot(LONG));
        }
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void idleMembersFreeTheSpaceOfDeletedEntities() {
        assertThat(bytes()).isGreaterThan(5_000_000);

        forAll(n -> replicas.get(0).ask(new Account.Close("a" + n), LONG));

        await().atMost(LONG).ignoreExceptions().until(this::bytes, bytes -> bytes < 1_600_000);
    }

    @Test
    void aBackupThatMeetsCorruptionFailsAndStartsTheRepair() throws IOException {
        Path corrupt = corrupt(2);

        assertThatThrownBy(() -> backUp(2)).hasMessageContaining("is corrupt");

        await().atMost(LONG).until(() -> Files.notExists(corrupt));
        await().atMost(LONG).ignoreExceptions().untilAsserted(() -> backUp(2));
        assertThat(join(replicas.get(0).admin().verify(LONG)).consistent()).isTrue();
    }

    @Test
    void membersThatAreAllCorruptFailOnlyTheQueriesThatNeedTheBlock() throws IOException {
        for (int n = 1; n <= 3; n++) {
            corrupt(n);
        }
        Replica<?> first = replicas.get(0);

        assertThat(join(first.admin().verify(LONG)).hashes()).isEmpty();

        await().atMost(LONG).until(() -> join(first.explain()).describe().contains("restore a backup"));
        assertThatThrownBy(() -> join(first.query(new Account.Accounts(Optional.empty()), LONG)))
                .hasCauseInstanceOf(NotAppliedException.QueryFailed.class)
                .hasMessageContaining("is corrupt");
        assertThat(join(first.ask(new Account.Deposit("other", 1, ""), LONG))).isEqualTo(1);
    }

    private void backUp(int n) {
        join(join(replicas.get(n - 1).admin().backup(LONG))
                .source()
                .run(cluster.node(n).system()));
    }

    /** Overwrites a part of the first entities, and returns the checkpoint's file. */
    private Path corrupt(int n) throws IOException {
        await().atMost(LONG)
                .until(() -> cluster.tableEntries(n, GROUP, ".checkpoint").size() == 1);
        Path largest = LocalCluster.entries(
                        cluster.tableEntries(n, GROUP, ".checkpoint").get(0), ".sst")
                .stream()
                .max(Comparator.comparingLong(file -> file.toFile().length()))
                .orElseThrow();
        return Files.write(largest, new byte[100], StandardOpenOption.WRITE);
    }

    private Replica<Entities<Account>> start(int n) {
        return cluster.start(n, "disk", "-Dmurmuration.entities.memory-max=64MiB")
                .start(Group.of(GROUP, Account.machine()));
    }

    private List<Path> files(int n) {
        return cluster.tableEntries(n, GROUP, "").stream()
                .flatMap(entry -> LocalCluster.entries(entry, ".sst").stream())
                .toList();
    }

    private long bytes() {
        return IntStream.rangeClosed(1, 3)
                .boxed()
                .flatMap(n -> files(n).stream())
                .mapToLong(file -> file.toFile().length())
                .sum();
    }

    private static void forAll(IntFunction<CompletionStage<?>> call) {
        IntStream.range(0, ACCOUNTS).mapToObj(call).toList().forEach(TableUpkeepIT::join);
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}

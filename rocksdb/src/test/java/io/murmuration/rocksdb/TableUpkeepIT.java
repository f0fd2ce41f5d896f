package io.murmuration.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.machine.Entities;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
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

package io.murmuration.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Group;
import io.murmuration.PendingWork;
import io.murmuration.Replica;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Timers, effects and idempotency keys in RocksDB, on members whose storage differs and changes. */
@Tag("extended")
@Tag("parallel")
final class PendingRowsIT {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final String PATIENT = "-Dmurmuration.ask-timeout=1m";
    private static final int COMMANDS = 700;

    /** So many of them exceed the 64 MiB that keys and replies may use in the heap. */
    private static final String REPLY = "r".repeat(100_000);

    public record Order(int holds) {}

    public record Hold(String order) implements Command<String> {}

    public record Mail(String order) {}

    private final StateMachine<Entities<Order>> machine = Entities.startingFrom(new Order(0), Hold.class, Hold::order)
            .emitting(Mail.class)
            .on(
                    Hold.class,
                    (order, hold, meta) -> Applied.of(
                                    new Order(order.holds() + 1),
                                    hold.order().startsWith("large") ? REPLY : "holds " + order.holds())
                            .schedule("again", Duration.ofDays(1), hold)
                            .emit("mail", new Mail(hold.order())))
            .build();

    private Replica<Entities<Order>> start(LocalCluster cluster, int n, String storage, String... more) {
        return cluster.start(n, storage, more)
                .start(Group.of("orders", machine).handling(Mail.class, (mail, delivery) -> new CompletableFuture<>()));
    }

    @Test
    void theyAreListedComparedAndKeptWhenTheStorageChanges(@TempDir Path folder) {
        try (LocalCluster cluster = new LocalCluster(folder, 2)) {
            var first = start(cluster, 1, "disk");
            var second = start(cluster, 2, "heap", PATIENT);
            IntStream.range(0, COMMANDS)
                    .mapToObj(n -> first.ask("k" + n, new Hold("o" + n), LONG))
                    .toList()
                    .forEach(PendingRowsIT::join);
            size(second);
            join(second.admin().snapshot(LONG));
            assertThat(join(first.admin().verify(LONG)).consistent()).isTrue();
            cluster.stop(2);
            second = start(cluster, 2, "disk", PATIENT);

            assertThat(join(second.ask("k0", new Hold("o0"), LONG))).isEqualTo("holds 0");
            assertThat(size(second)).isEqualTo(COMMANDS);
            assertThat(join(second.admin().verify(LONG)).consistent()).isTrue();
            PendingWork pending = second.admin().pendingWork();
            assertThat(all(pending::timers))
                    .map(PendingWork.Timer::id)
                    .hasSize(COMMANDS)
                    .doesNotHaveDuplicates();
            assertThat(all(pending::effects))
                    .map(PendingWork.Effect::ahead)
                    .isEqualTo(IntStream.range(0, COMMANDS).boxed().toList());
        }
    }

    @Test
    @Tag("slow")
    void theDiskKeepsMoreThanTheHeapWould(@TempDir Path folder) {
        try (LocalCluster cluster = new LocalCluster(folder, 2)) {
            String[] settings = {"-Dmurmuration.entities.key-bytes-max=1GiB", "-Dmurmuration.entities.memory-max=64MiB"
            };
            var first = start(cluster, 1, "disk", settings);
            start(cluster, 2, "disk", settings);
            for (int n = 0; n < COMMANDS; n++) {
                join(first.ask("k" + n, new Hold("large" + n), LONG));
            }

            assertThat(join(first.ask("k0", new Hold("large0"), LONG))).isEqualTo(REPLY);
        }
    }

    private static long size(Replica<Entities<Order>> replica) {
        return join(replica.<Long>read(Entities::size));
    }

    private static <T> List<T> all(BiFunction<String, Integer, CompletionStage<PendingWork.Page<T>>> pages) {
        List<T> items = new ArrayList<>();
        String next = null;
        do {
            PendingWork.Page<T> page = join(pages.apply(next, 300));
            items.addAll(page.items());
            next = page.next();
        } while (next != null);
        return items;
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}

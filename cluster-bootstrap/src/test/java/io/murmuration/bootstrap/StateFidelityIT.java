package io.murmuration.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Finding;
import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.NotAppliedException;
import io.murmuration.Replica;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** On a real node, a state survives snapshots and restarts, or the operator is told before anything is lost. */
@SuppressWarnings("ArrayRecordComponent") // as users write them
@Tag("parallel")
@Tag("extended")
final class StateFidelityIT {

    private static final Duration LONG = Duration.ofMinutes(1);

    @TempDir
    Path data;

    private MurmurationNode node;

    @AfterEach
    void stop() {
        if (node != null) {
            join(node.stop());
        }
    }

    private void restartNode(String... settings) {
        stop();
        node = NodeOptions.singleNode(data)
                .with("-Dmurmuration.ask-timeout=1m", "-Dmurmuration.election-timeout=100ms")
                .with(LocalNodes.QUICK)
                .with(settings)
                .start();
    }

    private <S> Replica<S> restart(Group<S> group) {
        join(Murmuration.get(node.system()).stop(group.name()));
        return node.start(group);
    }

    private static void snapshot(Replica<?> replica) {
        long applied = join(replica.readIndexed(state -> true, LONG)).index();
        await().atMost(LONG).until(() -> {
            replica.admin().requestSnapshot();
            return join(replica.status()).snapshot() >= applied;
        });
    }

    private static String awaitFailedSnapshot(Replica<?> replica) {
        return await().atMost(LONG)
                .until(
                        () -> join(replica.explain()).findings().stream()
                                .filter(each -> each.kind() == Finding.Kind.SNAPSHOT_FAILED)
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow()
                .message();
    }

    private static <S> S state(Replica<S> replica) {
        return join(replica.read(state -> state));
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    record Stock(Map<Integer, Long> counts, byte[] key) {}

    record Add(int from, int to) implements Command<byte[]> {}

    record Key() implements Query<byte[]> {}

    private static Group<Stock> modifiedInPlace() {
        return Group.of(
                "stock",
                StateMachine.startingFrom(new Stock(new HashMap<>(), new byte[] {1, 2, 3}))
                        .on(Add.class, (stock, add, meta) -> {
                            IntStream.range(add.from(), add.to())
                                    .forEach(key -> stock.counts().merge(key, 1L, Long::sum));
                            return Applied.of(stock, stock.key());
                        })
                        .answering(Key.class, (stock, key) -> stock.key())
                        .covering(Add.class));
    }

    @Test
    void aStateThatIsModifiedInPlaceIsNeitherCountedTwiceNorSharedWithCallers() {
        restartNode();
        Group<Stock> group = modifiedInPlace();
        Arrays.fill(join(node.start(group).ask(new Add(0, 50_000))), (byte) 0);

        Replica<Stock> replica = restart(group);
        Arrays.fill(join(replica.query(new Key())), (byte) 0);
        assertThat(state(replica).counts().get(0))
                .as("replayed from the initial state")
                .isOne();
        int added = 1;
        for (int snapshots = 0; snapshots < 3; snapshots++) {
            long before = join(replica.status()).snapshot();
            while (join(replica.status()).snapshot() == before) {
                List<CompletionStage<byte[]>> open = Stream.generate(() -> replica.ask(new Add(49_999, 50_000)))
                        .limit(20)
                        .toList();
                replica.admin().requestSnapshot();
                open.forEach(StateFidelityIT::join);
                added += open.size();
            }
        }

        Replica<Stock> restored = restart(group);
        assertThat(state(restored).counts().get(49_999)).isEqualTo(added);
        assertThat(join(restored.query(new Key()))).containsExactly(1, 2, 3);
        assertThat(join(restored.explain()).findings())
                .filteredOn(finding -> finding.kind() != Finding.Kind.CPU_STARVED)
                .isEmpty();
    }

    record Book(SortedSet<Long> bids) {}

    record Bid(long price, byte[] padding) implements Command<Long> {}

    private static Group<Book> book(String name, Comparator<Long> order) {
        return Group.of(
                name,
                StateMachine.startingFrom(new Book(new TreeSet<>(order)))
                        .on(Bid.class, (book, bid, meta) -> {
                            SortedSet<Long> next = new TreeSet<>(book.bids());
                            next.add(bid.price());
                            return Applied.of(new Book(next), next.first());
                        })
                        .covering(Bid.class));
    }

    /** Bids 1, 2, 3 and so on until the log is full, and returns the last that was acknowledged. */
    private static long fill(Replica<Book> replica) {
        long price = 0;
        try {
            while (price < 100) {
                price = join(
                        replica.ask(new Bid(price + 1, new byte[100_000]), Duration.ofSeconds(price == 0 ? 60 : 10)));
            }
        } catch (CompletionException refused) {
            assertThat(refused).hasCauseInstanceOf(NotAppliedException.Overloaded.class);
        }
        return price;
    }

    @Test
    void aLogThatFailingSnapshotsHaveFilledIsFreedByAFixedReleaseOrByTheOverride() {
        String[] small = {
            "-Dmurmuration.log-disk-bytes-max=1MiB",
            "-Dmurmuration.snapshot-every-bytes=256KiB",
            "-Dmurmuration.tail-bytes-max=0"
        };
        Comparator<Long> lambda = Comparator.comparingLong(price -> -price);
        restartNode(small);
        Replica<Book> fixed = node.start(book("fixed", lambda));
        Replica<Book> overridden = node.start(book("overridden", lambda));
        long best = fill(fixed);

        assertThat(best).isLessThan(11).isEqualTo(fill(overridden));
        assertThat(awaitFailedSnapshot(fixed))
                .contains("Book.bids came back without its comparator", "accept-unverified-snapshots");
        assertThat(join(fixed.status()).snapshot()).isZero();

        restartNode(small[0], small[1], small[2], "-Dmurmuration.accept-unverified-snapshots.0=overridden");
        Group<Book> repaired = book("fixed", Comparator.reverseOrder());
        for (Replica<Book> replica : List.of(node.start(repaired), node.start(book("overridden", lambda)))) {
            assertThat(join(replica.ask(new Bid(1, new byte[100_000]), LONG))).isEqualTo(best);
            snapshot(replica);
            assertThat(join(replica.explain()).findings())
                    .noneMatch(each -> each.kind() == Finding.Kind.SNAPSHOT_FAILED);
        }
        assertThat(List.copyOf(state(restart(repaired)).bids()))
                .hasSize((int) best)
                .startsWith(best);
    }

    record Line(Set<String> waiting) {}

    record Reorder(Set<String> waiting) implements Command<Set<String>> {}

    @Test
    void theFirstCommandOfAGroupKeepsTheOrderOfItsSet() {
        Group<Line> group = Group.of(
                "line",
                StateMachine.startingFrom(new Line(Set.of()))
                        .on(Reorder.class, (line, reorder, meta) -> {
                            Set<String> next = new LinkedHashSet<>(reorder.waiting());
                            next.add("a");
                            return Applied.of(new Line(next), next);
                        })
                        .covering(Reorder.class));
        Reorder ordered = new Reorder(new LinkedHashSet<>(List.of("d", "c")));
        restartNode();
        Replica<Line> replica = node.start(group);
        assertThat(join(replica.ask(ordered, LONG))).containsExactly("d", "c", "a");
        snapshot(replica);
        assertThat(state(restart(group)).waiting()).containsExactly("d", "c", "a");
    }
}

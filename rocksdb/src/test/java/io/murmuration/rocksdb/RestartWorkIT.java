package io.murmuration.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.actor.replica.NodeTables;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.ProductionCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the values that a node decodes after a restart, by the calls of their constructors. */
@Tag("slow")
@Tag("parallel")
final class RestartWorkIT {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final String GROUP = "tallies";
    private static final int ENTITIES = 300;
    private static final int BATCH = 50;
    private static final List<AtomicInteger> DECODED =
            List.of(new AtomicInteger(), new AtomicInteger(), new AtomicInteger());
    private static final List<Integer> NOTHING = List.of(0, 0, 0);

    @TempDir
    Path folder;

    private final Map<Integer, Replica<Entities<Tally>>> replicas = new HashMap<>();
    private LocalCluster cluster;
    private String storage;
    private int rounds;

    /** The samples of a start have other numbers. */
    private static void count(int kind, long number) {
        DECODED.get(kind).addAndGet(number >= 1_000_000 && number < 2_000_000 ? 1 : 0);
    }

    record Tally(long number) {
        Tally {
            count(0, number);
        }
    }

    record Expire(String key, long number) implements Keyed, Command<Void> {
        Expire {
            count(1, number);
        }
    }

    record Receipt(long number) {
        Receipt {
            count(2, number);
        }
    }

    sealed interface Keyed {
        String key();
    }

    record Put(String key, long number) implements Keyed, Command<Receipt> {}

    private static StateMachine<Entities<Tally>> machine() {
        return Entities.startingFrom(new Tally(0), Keyed.class, Keyed::key)
                .on(
                        Put.class,
                        (tally, put, meta) -> Applied.of(new Tally(put.number()), new Receipt(put.number()))
                                .schedule("expiry", Duration.ofDays(1), new Expire(put.key(), put.number())))
                .on(Expire.class, (tally, expire, meta) -> Applied.of(new Tally(0)))
                .build();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"disk", "heap"})
    void onlyAChangedReleaseOrALostNoteDecodesTheValuesAndOnlyOnce(String kind) throws IOException {
        storage = kind;
        cluster = new LocalCluster(folder, 1);
        start(1);
        write(1);
        Balances.join(replicas.get(1).admin().snapshot(LONG));
        write(1);
        List<Integer> eachOnce = List.of(ENTITIES, ENTITIES, rounds * ENTITIES);

        assertThat(restart(1)).isEqualTo(NOTHING);
        assertThat(restart(1)).isEqualTo(NOTHING);
        String changed = "-Dpekko.actor.serialization-identifiers.Unused=9999";
        assertThat(restart(1, changed)).isEqualTo(eachOnce);
        assertThat(restart(1, changed)).isEqualTo(NOTHING);
        Files.writeString(cluster.dataDirectory(1).resolve("scans").resolve(GROUP), "3 torn");
        assertThat(restart(1, changed)).isEqualTo(eachOnce);
        assertThat(restart(1, changed, "-Dshop.region=north")).isEqualTo(eachOnce);
        assertThat(restart(1, changed, "-Dshop.region=north")).isEqualTo(NOTHING);
    }

    @Test
    void aFollowerDecodesNothingToCatchUpWithItsOwnRelease() {
        storage = "disk";
        cluster = new LocalCluster(folder, 3);
        String tail = "-Dmurmuration.tail-bytes-max=64MiB";
        IntStream.rangeClosed(1, 3).forEach(n -> start(n, tail));
        write(1);
        Balances.join(replicas.get(1).admin().transferLeadership("n1", LONG));
        Balances.join(replicas.get(3).admin().snapshot(LONG));
        write(1);
        cluster.stop(3);
        write(1);

        assertThat(decodedByAStart(3, tail)).isEqualTo(NOTHING);
    }

    @Test
    void aRestartDecodesOnlyTheCommandsAfterItsSnapshot() {
        cluster = new LocalCluster(folder, 1);
        Group<Long> counter = Group.of(
                GROUP,
                StateMachine.startingFrom(0L)
                        .on(Expire.class, (count, expire, meta) -> Applied.of(count + 1))
                        .covering(Expire.class));
        String tail = "-Dmurmuration.tail-bytes-max=64MiB";
        Replica<Long> before = cluster.start(1, "heap", tail).start(counter);
        Balances.join(before.ready());
        for (int command = 1; command <= 100; command++) {
            Balances.join(before.ask(new Expire("", 1_000_000), LONG));
            if (command == 90) {
                Balances.join(before.admin().snapshot(LONG));
            }
        }
        cluster.stop(1);
        DECODED.get(1).set(0);

        Replica<Long> after = cluster.start(1, "heap", tail).start(counter);
        Balances.join(after.ready());
        Balances.join(after.ask(new Expire("", 0), LONG));

        assertThat(DECODED.get(1)).hasValue(10);
    }

    private void start(int node, String... options) {
        replicas.put(node, cluster.start(node, storage, options).start(Group.of(GROUP, machine())));
    }

    /** Replaces each entity and its timer, and keeps a reply for each. */
    private void write(int node) {
        Balances.join(replicas.get(node).ready());
        // Results name their release only once the class path is hashed.
        await().atMost(LONG)
                .until(() -> !ProductionCodec.of(machine()).releaseDigest().isEmpty());
        int round = ++rounds;
        for (int from = 0; from < ENTITIES; from += BATCH) {
            IntStream.range(from, from + BATCH)
                    .mapToObj(n -> replicas.get(node).ask(round + "-" + n, new Put("e" + n, 1_000_000 + round), LONG))
                    .toList()
                    .forEach(Balances::join);
        }
    }

    private List<Integer> restart(int node, String... options) {
        cluster.stop(node);
        return decodedByAStart(node, options);
    }

    /** The entities, timers and replies. */
    private List<Integer> decodedByAStart(int node, String... options) {
        DECODED.forEach(count -> count.set(0));
        start(node, options);
        Balances.join(replicas.get(node).ready());
        long commit = Balances.join(replicas.get(1).status()).commit();
        await().atMost(LONG)
                .until(() -> Balances.join(replicas.get(node).status()).applied() >= commit);
        await().atMost(LONG)
                .until(() -> NodeTables.scanning(cluster.node(node).system()).isEmpty());
        return DECODED.stream().map(AtomicInteger::get).toList();
    }
}

package io.murmuration.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.table.TableDirectory;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCursor;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.Index;
import io.murmuration.machine.Keys;
import io.murmuration.machine.Table;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pins the reads of a leader and two followers for one command, whose rows are all on the disk. */
final class ReadsPerCommandTest {
    record Account(long balance, String note) {}

    record Card(long limit) {}

    sealed interface Change extends Command<Void> {
        String account();
    }

    /** A negative balance deletes the account. */
    record Put(String account, long balance, String note) implements Change {}

    record RaiseLimits(String account) implements Change {}

    private static final Index<Account, Long> NONZERO =
            Index.of("balance", Account.class, account -> account.balance == 0 ? null : account.balance);
    private static final Table<Card> CARDS = Table.of("cards", Card.class);
    private static final String LARGE = "x".repeat(2_000);

    private final RocksDbEngine engine = new RocksDbEngine(32 << 20);
    private final List<CountedReplica> replicas = new ArrayList<>();
    private long sequence;

    @TempDir
    private Path directory;

    private static EntityBuilder<Account> accounts() {
        return Entities.startingFrom(new Account(0, ""), Change.class, Change::account)
                .on(Put.class, (account, put, meta) -> {
                    Applied<Account, Void> result = Applied.of(new Account(put.balance, put.note));
                    return put.balance < 0
                            ? result.delete()
                            : put.note.equals("event") ? result.publish(put.note) : result;
                })
                .onRows(RaiseLimits.class, (account, rows, raise, meta) -> {
                    Card first = rows.find(CARDS, "first").orElse(new Card(0));
                    Card second = rows.find(CARDS, "second").orElse(new Card(0));
                    rows.put(CARDS, "first", new Card(first.limit + 1));
                    rows.put(CARDS, "second", new Card(second.limit + 1));
                    return Applied.of(account);
                })
                .publishing(String.class, Duration.ofDays(1), 1 << 20);
    }

    private void start(EntityBuilder<Account> release, int level) {
        for (int node = 1; node <= 3; node++) {
            replicas.add(new CountedReplica(
                    release.build(), level, new TableDirectory(directory.resolve("n" + node), () -> engine, null)));
        }
        leader().lead();
        commit(new Payload.NoOp());
        Stream.of("a", "b", "c", "d", "e", "f").forEach(account -> ask(new Put(account, 1, "")));
        ask(new Put("zero", 0, "without an entry"));
        ask(new Put("large", 1, LARGE));
    }

    /** The first commands after a start also load the schema, the catalog, the feed's end and the oldest key. */
    private void restart() {
        replicas.forEach(CountedReplica::restart);
        leader().lead();
        commit(new Payload.NoOp());
        ask(new Put("first", 1, "event"), "first");
        ask(new Put("first", 2, "event"), "second");
    }

    private CountedReplica leader() {
        return replicas.get(0);
    }

    private void commit(Payload payload) {
        for (Payload next = payload; next != null; next = leader().appended.poll()) {
            Entry entry = leader().evaluate(next);
            assertThat(entry.payload().unevaluated()).hasSameClassAs(next);
            replicas.forEach(replica -> replica.apply(entry));
        }
    }

    /** Returns the reads of each replica. */
    private List<Integer> ask(Change command, String... spellings) {
        Encoded encoded = leader().codec.encode(command);
        encoded = spellings.length == 0 ? encoded : new KeyedCommand(List.of(spellings), 1, encoded).wrapped();
        replicas.forEach(replica -> replica.reads = 0);
        sequence++;
        commit(new Payload.Proposed(1, sequence, sequence, encoded));
        return replicas.stream().map(replica -> replica.reads).toList();
    }

    private void activate(int version) {
        commit(new Payload.MembersSet(
                leader().machine.members().withFeatureLevel(FeatureLevel.LATEST).withMachineVersion(version)));
    }

    @AfterEach
    void sizesAndIndicesAreRight() {
        try {
            for (CountedReplica replica : replicas) {
                RowTable table = replica.machine.appliedState().table();
                long bytes = 0;
                try (RowCursor rows = table.cursor()) {
                    for (Row row = rows.next(); row != null; row = rows.next()) {
                        bytes += Row.size(row.key(), row.value());
                    }
                }
                assertThat(table.rowBytes()).isEqualTo(bytes);
                assertThat(replica.machine.appliedState().schema().mismatched()).isEmpty();
            }
        } finally {
            replicas.forEach(CountedReplica::close);
            engine.close();
        }
    }

    @Test
    void onlyTheLeaderReadsTheEntityAndTheKey() {
        start(accounts(), FeatureLevel.LATEST);
        restart();
        assertThat(ask(new Put("a", 2, "longer"))).containsExactly(1, 0, 0);
        assertThat(ask(new Put("b", 2, ""), "key")).containsExactly(2, 0, 0);
    }

    @Test
    void anIndexCostsTheLeaderOneReadForEachEntryThatChanges() {
        start(accounts().index(NONZERO), FeatureLevel.LATEST);
        restart();
        String[] header = Keys.spellings("header").toArray(String[]::new);
        assertThat(ask(new Put("a", 2, ""), "key")).containsExactly(4, 0, 0);
        assertThat(ask(new Put("b", 2, "event"), "other")).containsExactly(4, 0, 0);
        assertThat(ask(new Put("c", 2, "event"), header)).containsExactly(5, 0, 0);

        assertThat(ask(new Put("d", 1, "keeps its entry"))).containsExactly(1, 0, 0);
        assertThat(ask(new Put("e", 0, "loses its entry"))).containsExactly(2, 0, 0);
        assertThat(ask(new Put("zero", 1, "gains an entry"))).containsExactly(2, 0, 0);
        assertThat(ask(new Put("f", -1, "is deleted"))).containsExactly(2, 0, 0);
        assertThat(ask(new Put("new", 1, "is created"))).containsExactly(2, 0, 0);
        assertThat(ask(new Put("large", 1, LARGE + "is not logged twice"))).containsExactly(1, 1, 1);
    }

    @Test
    void aFoldReadsItsEntityItsGenerationAndEachRowOnce() {
        start(accounts().table(CARDS), FeatureLevel.LATEST);
        ask(new RaiseLimits("a"));
        ask(new RaiseLimits("b"));
        restart();
        ask(new RaiseLimits("b"));
        assertThat(ask(new RaiseLimits("a"))).containsExactly(4, 0, 0);
    }

    @Test
    void followersNeedNoReadsAfterAnUpgradeOfASmallGroupAndTheBuildOfAnIndex() {
        start(accounts().index(NONZERO.addedIn(1)).version(1), FeatureLevel.CHECKED_REPLAY);
        activate(0);
        activate(1);
        restart();
        assertThat(ask(new Put("a", 2, ""))).containsExactly(3, 0, 0);
    }

    @Test
    void eachFollowerReadsEachCellOnceAfterAnUpgradeOfALargeGroup() {
        start(accounts().index(NONZERO), FeatureLevel.CHECKED_REPLAY);
        IntStream.range(0, 45).forEach(at -> ask(new Put("filler" + at, 1, LARGE.repeat(50))));
        activate(0);
        restart();
        assertThat(ask(new Put("a", 2, "longer"))).containsExactly(3, 3, 3);
        assertThat(ask(new Put("b", 1, "keeps its entry"))).containsExactly(1, 1, 1);
    }
}

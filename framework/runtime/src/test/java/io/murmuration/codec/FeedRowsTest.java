package io.murmuration.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Group;
import io.murmuration.core.apply.ReplayRules;
import io.murmuration.core.apply.entities.EntityStore;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.feed.FeedOffset;
import io.murmuration.core.apply.feed.FeedQuery;
import io.murmuration.core.apply.feed.FeedQuery.Presence;
import io.murmuration.core.apply.feed.FeedRows;
import io.murmuration.core.apply.feed.FeedTable;
import io.murmuration.core.apply.feed.ProjectionRecord;
import io.murmuration.core.apply.feed.Projections;
import io.murmuration.core.apply.feed.StateScan;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Meta;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.Table;
import io.murmuration.machine.internal.CellKeys;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The feed's rows and scans, with the production codec. */
final class FeedRowsTest {
    private static final Table<Note> NOTES = Table.of("notes", Note.class);
    private static final Encoded VALUE = new Encoded(7, "E", new byte[] {1, 2});

    record Note(String text) {}

    /** Deletes the entity for 0. */
    record Write(String key, int rows) implements Command<Void> {}

    private static final StateMachine<Entities<Note>> MACHINE = Entities.startingFrom(
                    new Note(""), Write.class, Write::key)
            .table(NOTES)
            .onRows(Write.class, (note, rows, write, meta) -> {
                IntStream.range(0, write.rows()).forEach(row -> rows.put(NOTES, "r" + row, new Note("x".repeat(200))));
                return write.rows() == 0 ? Applied.of(note).delete() : Applied.of(note);
            })
            .publishing(Note.class, Duration.ofMinutes(1), 8_000)
            .build();

    private static ActorSystem<Void> system;
    private static Codec codec;

    private final EntityStore store = new EntityStore(RowTable.empty(codec));
    private final FeedRows feed =
            new FeedRows(new FeedTable(store), MACHINE.options().publishing());

    @BeforeAll
    static void start() {
        system = CodecUserTest.system("");
        codec = GroupCodec.forGroup(system, Group.of("g", MACHINE));
    }

    @AfterAll
    static void stop() {
        ActorTestKit.shutdown(system);
    }

    private static Meta at(long index) {
        return new Meta(index, 2, Instant.ofEpochMilli(5), Duration.ofMillis(3), new UUID(8, 9), 0, 5);
    }

    private static ReplayRules rulesOf(int level) {
        return new ReplayRules(level);
    }

    private FeedQuery.Events after(FeedOffset offset) {
        return feed.read(new FeedQuery.ReadEvents(offset, 1 << 20));
    }

    @Test
    void theStoredRowsAndOffsetsNeverChange() {
        feed.publish("k", VALUE, at(1), rulesOf(6));
        feed.projections()
                .apply(Projections.Change.REPORT.of(ProjectionRecord.absent("p").ownedBy("i/n")), 2, 5, 3, false);
        List<String> rows = new ArrayList<>();
        store.table()
                .changesAfter(
                        0,
                        row -> rows.add(HexFormat.of().formatHex(row.key()) + " "
                                + HexFormat.of().formatHex(row.value())));

        assertThat(feed.end() + " " + rows)
                .isEqualTo("1-67f81b19647c0b8e [ff0a70 700a320a330a692f6e0a300a300a300a300a4e455645520a, ff0b 000000,"
                        + " ff0c0000000000000000 8e97f0a396e386fc67000305016b070145020102]");
    }

    @Test
    void aTaggedOffsetAndTheHistoryOfARestoreNeverChange() {
        feed.publish("k", VALUE, at(1), rulesOf(7));
        feed.fork(at(1).group(), 9);

        assertThat(feed.end() + " " + HexFormat.of().formatHex(store.table().valueOf(new byte[] {-1, 11})))
                .isEqualTo("1-4014b95067f81b19 000000090001d0f2d280040199b6e0bf86aaae8a40");
    }

    @Test
    void theLoggedChangeOfAProjectionNeverChanges() {
        String change = Projections.Change.REBUILD.of(ProjectionRecord.absent("p"));

        assertThat(new SystemCommand(SystemCommand.Kind.PROJECTION, change)
                        .encoded()
                        .bytes())
                .asString(UTF_8)
                .isEqualTo("\1\5REBUILD p\n0\n0\n\n0\n0\n0\n0\nNEVER\n");
    }

    @Test
    void membersAnnounceTheirFeed() {
        assertThat(codec.types()).contains(SystemCommand.FEED_TYPE);
    }

    @Test
    void theLastOffsetOutlivesItsEventAndASnapshot() {
        feed.publish("k", VALUE, at(1), rulesOf(6));
        FeedOffset last = feed.end();
        feed.trim(2, 60_003);
        assertThat(after(FeedOffset.START).rows()).hasSize(1);

        feed.trim(3, 62_000);
        feed.restored();

        assertThat(after(FeedOffset.START).presence()).isEqualTo(Presence.TRIMMED);
        assertThat(after(last).presence()).isEqualTo(Presence.RETAINED);
        assertThat(after(new FeedOffset(1, last.history() + 1)).presence()).isEqualTo(Presence.LOST);
    }

    @Test
    void theSizeLimitSparesOnlyTheEventsOfTheLatestFold() {
        IntStream.range(0, 500).forEach(any -> feed.publish("k", VALUE, at(1), rulesOf(6)));
        feed.trim(1, 3);
        assertThat(feed.count()).isEqualTo(500);

        feed.publish("k", VALUE, at(2), rulesOf(6));
        feed.trim(2, 3);

        assertThat(feed.count()).isEqualTo(1);
    }

    @Test
    void consumersGetAMinuteForAnEntryThatExceedsTheLimitOfTheHeap() {
        FeedRows heap = new FeedRows(
                new FeedTable(store),
                Entities.startingFrom(new Note(""), Write.class, Write::key)
                        .on(Write.class, (note, write, meta) -> Applied.of(note))
                        .publishing(Note.class, Duration.ofDays(7), 1 << 30)
                        .build()
                        .options()
                        .publishing());
        heap.limitHeap(8_000);
        for (int entry = 1; entry <= 3; entry++) {
            for (int event = 0; event < (entry == 2 ? 500 : 1); event++) {
                heap.publish("k", VALUE, at(entry), rulesOf(8));
            }
            heap.trim(entry, 3);
        }
        heap.trim(4, 59_000);
        assertThat(heap.count()).isEqualTo(502);

        heap.trim(5, 61_000);
        assertThat(heap.count()).isOne();
    }

    @Test
    void theSizeLimitDropsWholeEntriesAndNoMoreThanItMust() {
        for (int entry = 1; entry <= 100; entry++) {
            for (int event = 0; event < 7; event++) {
                feed.publish("k", VALUE, at(entry), rulesOf(8));
            }
            feed.trim(entry, 3);
            assertThat(feed.count() % 7).isZero();
        }

        assertThat(feed.view("", true, 3).bytes()).isBetween(6_800L, 8_000L);
    }

    @Test
    void aLargeLatestEntryOutlivesASnapshotAndExpiresAtOnce() {
        IntStream.range(0, 5_000).forEach(any -> feed.publish("k", VALUE, at(1), rulesOf(7)));
        feed.restored();
        feed.trim(2, 3);
        assertThat(feed.count()).isEqualTo(5_000);

        feed.trim(3, 62_000);

        assertThat(feed.count()).isZero();
    }

    @Test
    void theMarkOfAnEntryNeverChanges() {
        feed.publish("k", VALUE, at(1), rulesOf(8));
        feed.publish("k", VALUE, at(1), rulesOf(8));

        List<String> rows = after(FeedOffset.START).rows().stream()
                .map(HexFormat.of()::formatHex)
                .toList();
        assertThat(rows.get(0)).endsWith("016b07014502010201");
        assertThat(rows.get(1)).endsWith("016b070145020102");
    }

    @Test
    void aProjectionFailsWhenItsEventsWaitAndNoNodeReports() {
        feed.projections()
                .apply(Projections.Change.REPORT.of(ProjectionRecord.absent("p").ownedBy("i/n")), 1, 5, 3, false);
        assertThat(feed.view("p", true, 70_000).projections().get(0).failure()).isEmpty();

        feed.publish("k", VALUE, at(2), rulesOf(6));

        assertThat(feed.view("p", true, 50_000).projections().get(0).failure()).isEmpty();
        assertThat(feed.view("p", true, 70_000).projections().get(0).failure()).startsWith("No node runs it.");
    }

    @Test
    void ofTwoClaimsOnlyTheFirstSucceeds() {
        for (String node : List.of("n1", "n2")) {
            feed.projections()
                    .apply(
                            Projections.Change.REPORT.of(
                                    ProjectionRecord.absent("p").ownedBy("i/" + node)),
                            1,
                            5,
                            3,
                            false);
        }

        assertThat(feed.view("", true, 0).projections())
                .singleElement()
                .extracting(lag -> lag.projection().node())
                .isEqualTo("n1");
    }

    @Test
    void aScanOmitsRowsThatAwaitTheirSweepAndRepeatsItsLastPiece() {
        Entities<Note> state = RowTable.encoding(MACHINE.initial(), codec);
        long index = 0;
        for (Write write : List.of(
                new Write("a", 900),
                new Write("ab", 1),
                new Write("b", 900),
                new Write("a", 0),
                new Write("b", 0),
                new Write("b", 1))) {
            state = MACHINE.apply(state, write, at(++index)).state();
        }
        List<String> found = new ArrayList<>();

        try (StateScan scan = StateScan.of(RowTable.of(state), FeedOffset.START, "n1")) {
            for (FeedQuery.Piece piece = scan.after(""); piece.stage() == FeedQuery.Stage.MORE; ) {
                String token = piece.token();
                piece = scan.after(token);
                assertThat(scan.after(token)).isSameAs(piece);
                piece.keys().stream().filter(key -> key.length > 0).forEach(key -> found.add(CellKeys.describe(key)));
            }
        }

        assertThat(found).containsExactly("ab", "b", "ab (row r0 of notes)", "b (row r0 of notes)");
    }
}

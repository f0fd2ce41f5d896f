package io.murmuration.testkit.sim.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.apply.Machine;
import io.murmuration.core.apply.rows.RowFormat;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCursor;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Index;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Rows;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.Table;
import io.murmuration.machine.internal.CellKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** What a leader logs for a command with calls, and what it and a follower then store. */
final class LoggedCallsTest {
    private static final Table<Integer> LINES = Table.of("lines", Integer.class);
    private static final Index<Integer, Integer> SUM = Index.of("sum", Integer.class, sum -> sum);

    sealed interface ToSum {
        String key();
    }

    /** Each letter names an entity to call. The entity {@code x} rejects. */
    record Add(String key, String others) implements ToSum, Command<Void> {}

    record Later(String key, String others) implements ToSum, Command<Void> {}

    record Added(String key, UUID id, int version) {}

    private final StateMachine<?> folds = Entities.startingFrom(0, ToSum.class, ToSum::key)
            .table(LINES)
            .index(SUM)
            .calling(ToSum.class)
            .emitting(Added.class)
            .onRows(Add.class, LoggedCallsTest::add)
            .on(
                    Later.class,
                    (sum, later, meta) ->
                            Applied.of(sum).schedule("t", Duration.ofMillis(5), new Add(later.key(), later.others())))
            .version(1, (from, to) -> new Add("a", "b"))
            .build();

    private static Applied<Integer, Void> add(int sum, Rows rows, Add add, Meta meta) {
        rows.put(LINES, "line" + sum, sum);
        add.others().chars().forEach(key -> rows.call(new Add(Character.toString(key), "")));
        return add.key().equals("x")
                ? Applied.rejected(sum, "no")
                : Applied.of(sum + 1)
                        .emit("out", new Added(add.key(), meta.id(-1), meta.version()))
                        .cancel("none")
                        .emit("out", new Added(add.key(), meta.id(-2), meta.version()));
    }

    private LoneLeader leader(boolean onDisk) {
        return new LoneLeader(folds, onDisk);
    }

    private void assertSums(LoneLeader leader, String... expected) {
        for (Machine<?> replica : List.of(leader.machine, leader.follower(folds))) {
            assertThat(((Entities<?>) replica.state()).rows(SUM.all()).entries())
                    .map(each -> each.entity() + each.value())
                    .containsExactly(expected);
            assertThat(replica.appliedState().schema().mismatched()).isEmpty();
        }
    }

    @Test
    void effectsBelongToTheirFoldsAndKeysToTheAddressedEntity() {
        for (boolean onDisk : List.of(false, true)) {
            LoneLeader leader = leader(onDisk);
            int entries = leader.log.size();
            leader.ask("a", new Add("a", "bbc"));
            leader.ask("d", new Add("d", "bx"));
            leader.ask("a", new Add("a", "bbc"));

            assertThat(leader.log).hasSize(entries + 3);
            assertSums(leader, "a1", "c1", "b2");
            for (Machine<?> replica : List.of(leader.machine, leader.follower(folds))) {
                assertThat(checkedOwners(leader, replica)).isEqualTo("aaabbbbccd");
            }
        }
    }

    private static String checkedOwners(LoneLeader leader, Machine<?> replica) {
        List<String> owners = new ArrayList<>();
        try (RowCursor rows = replica.appliedState().table().cursor(CellKeys.end())) {
            for (Row row = rows.next(); row != null; row = rows.next()) {
                Object content = RowFormat.contentOf(row);
                String expected = content instanceof ManagedState.Key key ? key.key() : null;
                if (content instanceof ManagedState.Effect effect) {
                    Added added = (Added) leader.codec.decode(effect.value());
                    assertThat(effect.id()).isEqualTo(added.id());
                    expected = added.key();
                }
                if (expected != null) {
                    assertThat(RowFormat.owner(row.value())).isEqualTo(CellKeys.entity("", expected));
                    owners.add(expected);
                }
            }
        }
        return owners.stream().sorted().collect(Collectors.joining());
    }

    @Test
    void callsSurviveSnapshotsAndARestart() {
        LoneLeader leader = leader(true);
        for (int round = 0; round < 100; round++) {
            leader.ask(null, new Add("a", round % 2 == 0 ? "bcb" : "bcx"));
        }
        leader.restart(folds);
        leader.ask(null, new Add("c", "b"));
        assertSums(leader, "a50", "c51", "b101");
    }

    @Test
    void aTimerMakesCallsAndIsSetAsideIfOneIsRefused() {
        LoneLeader leader = leader(true);
        leader.ask(null, new Later("a", "b"));
        leader.ask(null, new Later("c", "bx"));
        leader.ask(null, new Later("d", "bd"));
        leader.pass(200);

        assertSums(leader, "a1", "b1");
        assertThat(leader.machine.managed().timers()).singleElement().asString().contains("d/t", "still running");
    }

    @Test
    void theCommandOfAMachineVersionCallsUnderThatVersion() {
        LoneLeader leader = leader(true);
        Payload activation = new Payload.MembersSet(leader.machine.members().withMachineVersion(1));
        leader.apply(new Entry(new EntryId(leader.log.size() + 1, 1), 1, activation));
        leader.pass(200);

        assertSums(leader, "a1", "b1");
        assertThat(leader.delivered).hasSize(4).allMatch(effect -> ((Added) effect).version() == 1);
    }

    @Test
    void aCalledRejectionIsLoggedOnlyIfNobodyGetsIt() {
        LoneLeader leader = leader(true);
        leader.ask(null, new Later("a", "b"));
        leader.ask(null, new Later("c", "bx"));
        leader.ask(null, new Add("d", "bx"));
        leader.pass(200);

        assertThat(leader.warnings).singleElement().asString().contains("discards all", "Add", "entity=c");
    }
}

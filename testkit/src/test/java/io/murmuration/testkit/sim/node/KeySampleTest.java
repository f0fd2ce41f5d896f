package io.murmuration.testkit.sim.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.KeySample;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.Table;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** What {@code murmuration top} counts. */
@NullMarked
final class KeySampleTest {
    record Bill(String invoice) implements Command<Void> {}

    record Add(String total, boolean asRow) implements Command<Void> {}

    private static final Table<Long> LINES = Table.of("lines", Long.class);

    private static StateMachine<Entities<Integer>> machine() {
        var totals = Entities.startingFrom(0, Add.class, Add::total)
                .table(LINES)
                .onRows(Add.class, (sum, rows, add, meta) -> {
                    rows.put(LINES, "line " + meta.index(), meta.index());
                    return Applied.of(add.asRow() ? sum : sum + 1);
                });
        return Entities.startingFrom(0, Bill.class, Bill::invoice)
                .partitionedAt('/')
                .calling(Add.class)
                .onRows(Bill.class, (sum, rows, bill, meta) -> {
                    rows.call(new Add("acme/sum", false));
                    rows.call(new Add("acme/list", true));
                    return Applied.of(sum + 1);
                })
                .kind("totals", totals)
                .build();
    }

    private static KeySample sample(AppliedState<?> state) {
        KeySample sample = new KeySample("test", state, 60_000);
        state.samples().add(sample);
        return sample;
    }

    @Test
    void aCommandCountsOnceForEachEntityThatItsCallsChange() {
        LoneLeader leader = new LoneLeader(machine());
        AppliedState<?> follower = leader.follower(machine()).appliedState();
        List<KeySample> samples = List.of(sample(leader.machine.appliedState()), sample(follower));
        int known = leader.log.size();

        List.of("acme/1", "acme/2", "acme/2").forEach(invoice -> leader.ask(null, new Bill(invoice)));
        leader.log.subList(known, leader.log.size()).forEach(entry -> follower.fold(entry, null));

        for (KeySample sample : samples) {
            assertThat(sample.entities.top(10))
                    .map(each -> each.item().kind() + " " + each.item().key() + " " + each.count())
                    .containsExactlyInAnyOrder(" acme/1 1", " acme/2 2", "totals acme/sum 3", "totals acme/list 3");
            assertThat(sample.commands()).isEqualTo(3);
            assertThat(sample.partitions.top(10).getFirst().count()).isEqualTo(3);
        }
    }
}

package io.murmuration.testkit.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.ManagedState.Retention;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.scenario.MixedReleases.Release;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A plain state, like entities, shortens a retention only once all running voters have that release. */
final class PlainRetentionTest {
    private static final Release LONG = retaining(Duration.ofDays(1), 1 << 20);
    private static final Release SHORT = retaining(Duration.ofSeconds(1), 4_096);

    private final MixedReleases group = new MixedReleases(LONG, SHORT);
    private final SimNode first = group.node("n1");
    private final SimNode second = group.node("n2");
    private final SimNode third = group.node("n3");

    record Total(int value) {}

    record Add() implements Command<Integer> {}

    record Added(int total) {}

    private static Release retaining(Duration time, long bytes) {
        StateMachine<?> machine = StateMachine.startingFrom(new Total(0))
                .on(
                        Add.class,
                        (total, add, meta) -> Applied.of(new Total(total.value() + 1), total.value() + 1)
                                .publish(new Added(total.value() + 1)))
                .retainingKeys(time, bytes)
                .publishing(Added.class, time, bytes)
                .covering(Add.class);
        return new Release(machine, Set.of("Base"), "Total~1", "");
    }

    @BeforeEach
    void leadWithACanary() {
        assertThat(group.ask(second, "once", new Add()).failure).isNull();
        addFor(3);
        group.start(first, SHORT);
        group.pass(4_000);
        assertThat(group.transferTo(first).failure).isNull();
        addFor(7);
    }

    private void addFor(int seconds) {
        for (int each = 0; each < seconds; each++) {
            assertThat(group.ask(second, new Add()).failure).isNull();
            group.pass(1_000);
        }
    }

    private static long eventsOn(SimNode node) {
        return node.machine().appliedState().feed().count();
    }

    @Test
    void aCanaryDropsNoEvents() {
        assertThat(group.nodes()).map(PlainRetentionTest::eventsOn).containsOnly(11L);
    }

    @Test
    void aCanaryDropsNoKeys() {
        assertThat(first.managed().keys()).hasSize(1);
    }

    @Test
    void theLastOldVoterIsProtectedUntilItStops() {
        group.start(second, SHORT);
        group.pass(4_000);
        assertThat(group.transferTo(first).failure).isNull();
        addFor(7);
        assertThat(eventsOn(second)).isEqualTo(18);
        assertThat(first.managed().keys()).hasSize(1);

        third.host().crash(0);
        addFor(10);
        assertThat(eventsOn(first)).isLessThan(4);
        assertThat(eventsOn(second)).isLessThan(4);
        assertThat(first.managed().retention()).isEqualTo(new Retention(1_000, 4_096));
    }

    @Test
    void theShorterRetentionAppliesOnceAllVotersHaveIt() {
        group.start(second, SHORT);
        group.start(third, SHORT);
        group.pass(4_000);
        addFor(2);

        assertThat(group.nodes()).map(PlainRetentionTest::eventsOn).allMatch(count -> count < 4);
        assertThat(first.managed().retention()).isEqualTo(new Retention(1_000, 4_096));
    }
}

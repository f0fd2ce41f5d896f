package io.murmuration.testkit.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.testkit.sim.node.TableProfile;
import io.murmuration.testkit.sim.scenario.MixedReleases.Release;
import java.time.Instant;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Entities with wall-clock timers after an outage of more than seven days. */
final class LateTimersTest {
    private static final long DAY = 24 * 3_600_000;

    record Diary(String fired) implements TableProfile.FewEntities {}

    sealed interface ToDiary {
        String diary();
    }

    record Plan(String diary, String name, long millis) implements ToDiary, Command<Void> {}

    record Fire(String diary, String name) implements ToDiary, Command<Void> {}

    private final MixedReleases group = new MixedReleases(new Release(
            Entities.startingFrom(new Diary(""), ToDiary.class, ToDiary::diary)
                    .on(
                            Plan.class,
                            (diary, plan, meta) -> Applied.of(diary)
                                    .scheduleAt(
                                            plan.name(),
                                            Instant.ofEpochMilli(plan.millis()),
                                            new Fire(plan.diary(), plan.name())))
                    .on(Fire.class, (diary, fire, meta) -> Applied.of(new Diary(diary.fired() + fire.name() + " ")))
                    .build(),
            Set.of("Diary"),
            "Diary~1",
            ""));

    @Test
    void aLateTimerFiresBeforeALaterOneOfItsEntityAndHoldsUpNoOther() {
        plan("a/b", "start", 1);
        plan("a/b", "renew", 2);
        plan("a/b", "end", 8);
        plan("a/b", "erase", 20);
        plan("a", "start", 1);
        plan("c", "start", 9);

        group.nodes().forEach(node -> node.clock().jump(10 * DAY));
        group.pass(8_000);

        assertThat(fired("a/b")).isEqualTo("start renew end ");
        assertThat(fired("a")).isEmpty();
        assertThat(fired("c")).isEqualTo("start ");
    }

    @Test
    void anEntityWithManyTimersKeepsItsOrderAndHoldsUpNoOther() {
        plan("a", "start", 1);
        plan("many", "start", 2);
        plan("many", "end", 8);
        for (int count = 0; count < 300; count++) {
            plan("many", "later" + count, 20);
        }
        plan("c", "start", 9);

        group.nodes().forEach(node -> node.clock().jump(10 * DAY));
        group.pass(8_000);

        assertThat(fired("c")).isEqualTo("start ");
        assertThat(fired("many")).isEqualTo("start end ");
        assertThat(fired("a")).isEmpty();
    }

    private void plan(String diary, String name, int days) {
        Plan plan = new Plan(diary, name, group.leader().wallMillis() + days * DAY);
        assertThat(group.ask(group.leader(), plan).failure).isNull();
    }

    private String fired(String diary) {
        return ((Entities<?>) group.leader().machine().state())
                .find(diary)
                .map(found -> ((Diary) found).fired())
                .orElse("");
    }
}

package io.murmuration.actor.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ProbeScheduleTest {
    private static final Set<String> ONE = Set.of("a:1");

    private final ProbeSchedule schedule = new ProbeSchedule();

    @Test
    void resetsOnlyTheNodeThatDoesNotAnswer() {
        Set<String> reset = new HashSet<>();
        for (int tick = 0; tick < 100; tick++) {
            reset.addAll(schedule.tick(Set.of("a:1", "b:1")));
            if (tick % ProbeSchedule.TIMEOUT_TICKS == 0) {
                schedule.answered("a:1");
            }
        }

        assertThat(reset).containsExactly("b:1");
    }

    @Test
    void waitsLongerAfterEachResetUntilTheNodeAnswers() {
        schedule.tick(ONE);
        schedule.answered("a:1");
        assertThat(Stream.generate(this::ticksUntilReset).limit(6)).containsExactly(6, 10, 20, 40, 60, 60);

        schedule.answered("a:1");

        assertThat(ticksUntilReset()).isEqualTo(6);
    }

    @Test
    void treatsANodeThatWasNotInUseAsNew() {
        assertThat(ticksUntilReset()).isEqualTo(11);
        schedule.tick(Set.of());
        schedule.answered("a:1");

        assertThat(ticksUntilReset()).isEqualTo(11);
    }

    private int ticksUntilReset() {
        int ticks = 1;
        while (schedule.tick(ONE).isEmpty()) {
            ticks++;
        }
        return ticks;
    }
}

package io.murmuration.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.chaos.Schedule.Step;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ScheduleTest {
    private static final int KINDS = ChaosFault.values().length;

    private static List<Step> steps(Chaos chaos, int count) {
        return Stream.generate(new Schedule(chaos.settings())::next)
                .limit(count)
                .toList();
    }

    private static Chaos seeded(long seed) {
        return Chaos.of(Counters.class).rate(1).seed(seed);
    }

    @Test
    void theSeedFixesTheSchedule() {
        assertThat(steps(seeded(1), 200)).isEqualTo(steps(seeded(1), 200)).isNotEqualTo(steps(seeded(2), 200));
    }

    @Test
    void theFirstRoundHasEachKindOnce() {
        for (long seed = 0; seed < 50; seed++) {
            assertThat(steps(seeded(seed), KINDS))
                    .allMatch(step -> step.inner() == null)
                    .extracting(Step::kind)
                    .containsExactlyInAnyOrder(ChaosFault.values());
        }
    }

    @Test
    void onlySelectedKindsHappenAlsoInsideOthers() {
        List<Step> steps = steps(seeded(3).faults(ChaosFault.PARTITION, ChaosFault.PAUSE), 200);

        assertThat(steps).extracting(Step::kind).containsOnly(ChaosFault.PARTITION, ChaosFault.PAUSE);
        assertThat(steps.stream().map(Step::inner).filter(Objects::nonNull))
                .extracting(Step::kind)
                .containsOnly(ChaosFault.PAUSE);
    }

    @Test
    void aFaultHitsAMinority() {
        assertThat(steps(seeded(4).nodes(4), 200)).extracting(Step::size).containsOnly(1);
        assertThat(steps(seeded(4).nodes(5), 200)).extracting(Step::size).containsOnly(1, 2);
    }

    @Test
    void aLongRunSparesOneNodeAfterItsFullRestarts() {
        List<Step> steps = steps(seeded(5).lasting(Duration.ofMinutes(30)), 400);
        List<Step> later = steps.subList(3 * KINDS, steps.size());

        assertThat(steps.subList(0, 3 * KINDS))
                .allMatch(step -> step.spared() == null)
                .filteredOn(step -> step.kind() == ChaosFault.RESTART)
                .hasSize(3);
        assertThat(later).extracting(Step::kind).doesNotContain(ChaosFault.RESTART);
        assertThat(later.stream()
                        .flatMap(step -> Stream.of(step, step.inner()))
                        .filter(Objects::nonNull)
                        .map(Step::spared)
                        .distinct())
                .singleElement()
                .isNotNull();
    }

    @Test
    void aLongRunOfFullRestartsAloneKeepsThem() {
        assertThat(steps(seeded(6).lasting(Duration.ofMinutes(30)).faults(ChaosFault.RESTART), 50))
                .allMatch(step -> step.kind() == ChaosFault.RESTART);
    }
}

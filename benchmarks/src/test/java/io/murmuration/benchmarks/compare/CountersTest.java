package io.murmuration.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.machine.Applied;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class CountersTest {
    @Test
    void countsLikeAMapAndLeavesEarlierStatesUnchanged() throws Exception {
        Random random = new Random(1);
        Map<Long, Long> expected = new HashMap<>();
        Counters counters = Counters.none();
        Counters before = counters;
        for (int i = 0; i < 5_000; i++) {
            long key = random.nextLong(-100, 400);
            long delta = random.nextLong(-2, 7);
            Applied<Counters, Long> added = counters.add(key, delta);
            assertThat(added.reply()).isEqualTo(expected.merge(key, delta, Long::sum));
            before = i == 0 ? added.state() : before;
            counters = added.state();
        }

        assertThat(counters.values()).isEqualTo(expected);
        assertThat(before.values()).hasSize(1);
        ObjectMapper json = new ObjectMapper();
        Counters read = json.readValue(json.writeValueAsBytes(counters), Counters.class);
        assertThat(read.values()).isEqualTo(expected);
        assertThat(read.sum()).isEqualTo(counters.sum());
        assertThat(read.value(7)).isEqualTo(expected.get(7L));
        assertThat(read.value(1_000)).isZero();
    }
}

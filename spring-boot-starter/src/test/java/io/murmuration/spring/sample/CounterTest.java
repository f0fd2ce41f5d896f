package io.murmuration.spring.sample;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Replica;
import io.murmuration.spring.test.MurmurationTest;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;

@Tag("slow")
// sample test begins
@MurmurationTest
class CounterTest {
    @Test
    void adds(@Autowired Replica<Counter> counter) {
        assertThat(counter.ask(new Counter.Add(5)))
                .succeedsWithin(Duration.ofSeconds(10))
                .isEqualTo(5L);
    }
}
// sample test ends

package io.murmuration.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.spi.HttpMemory;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class EventCacheTest {
    private record Memory(long limit, AtomicLong used) implements HttpMemory {
        @Override
        public void add(long bytes) {
            used.addAndGet(bytes);
        }

        @Override
        public void refused() {}
    }

    private final AtomicLong used = new AtomicLong();
    private final EventCache cache = new EventCache(new Memory(80_000, used));

    private void add(String shard, int after, int size) {
        cache.add(
                shard, "" + after, List.of(new EventCache.Event("" + (after + 1), null, new byte[size], true, false)));
    }

    @Test
    void allShardsShareAnEighthOfTheMemoryAndReturnIt() {
        for (int after = 0; after < 100; after++) {
            add("a", after, 1_000);
            add("b", after, 1_000);
            add("b", after, 1_000);
        }
        assertThat(used).hasValueBetween(7_000, 10_000);
        assertThat(cache.after("a", "0")).isNull();
        cache.forget("a");
        assertThat(cache.after("a", "99")).isNull();
        assertThat(cache.after("b", "99").offset()).isEqualTo("100");
        cache.forget("b");
        assertThat(used).hasValue(0);
    }

    @Test
    void anEventAboveTheLimitIsKeptAlone() {
        add("a", 0, 1);
        add("a", 1, 50_000);
        assertThat(cache.after("a", "0")).isNull();
        assertThat(cache.after("a", "1")).isNotNull();
    }
}

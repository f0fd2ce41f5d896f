package io.murmuration.tool.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class ByteProgressTest {

    @Test
    void printsEveryFiveSecondsAcrossFiles() throws IOException {
        List<String> lines = new ArrayList<>();
        AtomicLong seconds = new AtomicLong();
        ByteProgress progress = new ByteProgress(lines::add, () -> TimeUnit.SECONDS.toNanos(seconds.get()));
        ByteArrayOutputStream copy = new ByteArrayOutputStream();

        for (String file : List.of("a", "b", "c")) {
            OutputStream out = progress.counting("Checking " + file, 4_000, copy);
            for (int i = 0; i < 4; i++) {
                seconds.incrementAndGet();
                out.write(new byte[1_000]);
            }
        }

        assertThat(lines).containsExactly("Checking b: 1,000 of 4,000 bytes.", "Checking c: 2,000 of 4,000 bytes.");
        assertThat(copy.size()).isEqualTo(12_000);
    }
}

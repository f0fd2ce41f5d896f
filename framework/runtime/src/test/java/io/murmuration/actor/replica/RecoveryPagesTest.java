package io.murmuration.actor.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecoveryPagesTest {
    @Test
    void pagesWaitInOrderForAnEighthOfTheHeap() {
        RecoveryPages pages = new RecoveryPages(64 << 20);
        List<String> started = new ArrayList<>();
        assertThat(pages.pageRecordsMax()).isEqualTo(32);
        for (String reader : List.of("a", "b", "stopped", "c", "d")) {
            pages.request(reader, 32, () -> started.add(reader));
        }
        pages.release("stopped");
        assertThat(started).containsExactly("a", "b");

        pages.release("b");
        assertThat(started).containsExactly("a", "b", "c");
    }
}

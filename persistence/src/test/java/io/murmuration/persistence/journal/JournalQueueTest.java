package io.murmuration.persistence.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

final class JournalQueueTest {
    @Test
    void requestsThatDoNotWakeTheWriterFormOneGroup() throws InterruptedException {
        JournalQueue queue = new JournalQueue(1 << 20);
        List<JournalRequest> group = new ArrayList<>();
        Thread writer = new Thread(() -> queue.take(group, 1 << 20));
        writer.start();
        while (!(LockSupport.getBlocker(writer) instanceof Condition)) {
            Thread.onSpinWait();
        }

        for (int i = 0; i < 100_000; i++) {
            queue.offer(new JournalRequest.Highest("a", new CompletableFuture<>()), false);
        }
        queue.wake();

        writer.join();
        assertThat(group.size()).isEqualTo(100_000);
    }
}

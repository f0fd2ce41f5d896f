package io.murmuration.examples.bank.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.examples.bank.fleet.JavaCommand;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class PaymentMemoryTest {
    @Test
    void forgetsTheOldestFirstBeyondItsBound() {
        PaymentMemory memory = PaymentMemory.empty(3);

        for (int i = 1; i <= 5; i++) {
            memory = memory.with(payment("p" + i, i, i));
        }

        assertThat(memory.size()).isEqualTo(3);
        assertThat(memory.recall("p2", 5)).isNull();
        assertThat(memory.recall("p3", 5)).isNotNull();
        assertThat(memory.oldest()).isEqualTo(payment("p3", 3, 3));
    }

    @Test
    void evictsManyExpiredPaymentsIncrementally() {
        PaymentMemory memory = PaymentMemory.empty(1000);
        for (int i = 1; i <= 100; i++) {
            memory = memory.with(payment("p" + i, i, 0));
        }
        long late = PaymentMemory.AGE_MAX_MILLIS + 1;

        memory = memory.with(payment("q1", 101, late));

        assertThat(memory.size()).isBetween(2, 100);
        assertThat(memory.recall("p100", late))
                .as("forgotten, though not cleared away yet")
                .isNull();
        for (int i = 2; i <= 10; i++) {
            memory = memory.with(payment("q" + i, 100 + i, late));
        }
        assertThat(memory.size()).isEqualTo(10);
    }

    @Test
    void nodeHeapFitsTwiceTheMaximumPaymentMemory() throws Exception {
        int sample = 50_000;
        long before = alive();
        PaymentMemory memory = PaymentMemory.empty(sample);
        for (int i = 0; i < sample; i++) {
            String id = new UUID(1, i).toString();
            // Each decoded command has its own strings.
            memory = memory.with(new Remembered(id, "from" + i % 500, "to" + i % 500, 1, i, 0, null, 1, 1));
        }
        long all = (alive() - before) * (PaymentMemory.PAYMENTS_MAX / sample);
        assertThat(memory.size()).isEqualTo(sample);

        String heap = JavaCommand.likeThisOne().options().stream()
                .filter(option -> option.matches("-Xmx[0-9]+g"))
                .findFirst()
                .orElseThrow();

        // A node that installs another node's state also holds its own.
        assertThat(Long.parseLong(heap.substring(4, heap.length() - 1)) << 30).isGreaterThan(2 * all);
        assertThat(Files.readString(Path.of("bank"))).contains(" " + heap + " ");
    }

    private static long alive() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    private static Remembered payment(String id, long index, long elapsedMillis) {
        return new Remembered(id, null, "a", 1, index, elapsedMillis, null, 0, 1);
    }
}

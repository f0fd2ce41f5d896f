package io.murmuration.actor.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class StarvationReportTest {
    private static final long SECOND = 1_000_000_000;

    private final StarvationReport report = new StarvationReport();
    private long now;

    private String after(int seconds, int lostSeconds, double cores, double collecting) {
        String message = null;
        for (int i = 0; i < seconds; i++) {
            now += SECOND;
            message = report.sample(new StarvationReport.Sample(
                    now, lostSeconds * SECOND, (long) (cores * now), (long) (collecting * now)));
        }
        return message;
    }

    @Test
    void reportsStarvationOnlyWhileItLasts() {
        assertThat(after(3, 5, 0.1, 0)).isNull();
        assertThat(after(2, 5, 0.1, 0)).contains("it got 0.10 cores over 4 s", "CPU limit");
        assertThat(after(9, 2, 0.1, 0)).isNotNull();
        assertThat(after(1, 1, 0.1, 0)).isNull();
    }

    @Test
    void namesGarbageCollection() {
        assertThat(after(5, 5, 1, 0.8)).contains("garbage collection", "80%", "-Xmx");
    }

    @Test
    void doesNotBlameCollectionsThatAreThrottled() {
        assertThat(after(5, 5, 0.1, 0.5)).contains("CPU limit").doesNotContain("garbage");
    }
}

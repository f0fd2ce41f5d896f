package io.murmuration.actor.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.metrics.ArchiveReports.Report;
import io.murmuration.actor.metrics.ArchiveReports.Sample;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests that no clock and no other archiver hides one that has stopped. */
class ArchiveReportsTest {
    private static final long HOUR = 3_600_000;

    private final ArchiveReports reports = new ArchiveReports();
    private long millis = 1_000 * HOUR;
    private long nanos;

    private void pass(long time) {
        millis += time;
        nanos += time * 1_000_000;
    }

    private void report(String archiver, long restorable, long age) {
        reports.add(new Report(archiver, restorable, Duration.ofMillis(age)), nanos);
    }

    private Sample sample() {
        return reports.sample(nanos, millis);
    }

    @Test
    void aHealthyArchiverHidesNoDeadOneUntilThatIsForgotten() {
        assertThat(sample()).isNull();
        report("dead", millis, 0);
        pass(HOUR);
        report("healthy", millis, 0);
        assertThat(sample()).isEqualTo(new Sample(millis - HOUR, Map.of("dead", 3_600.0, "healthy", 0.0)));

        pass(ArchiveReports.MEMORY.toMillis());
        assertThat(sample().ageSeconds()).hasSize(2);
        report("healthy", millis, 0);
        assertThat(sample()).isEqualTo(new Sample(millis, Map.of("healthy", 0.0)));
    }

    @Test
    void aTimeInTheFutureAgesLikeAnyOther() {
        long future = millis + 100 * HOUR;
        report("a", future, 0);
        pass(HOUR);
        report("a", future, HOUR);

        assertThat(sample()).isEqualTo(new Sample(millis - HOUR, Map.of("a", 3_600.0)));
    }

    @Test
    void theNodesClockDoesNotChangeAnAge() {
        report("a", millis, 0);
        pass(HOUR);
        millis -= HOUR;

        assertThat(sample()).isEqualTo(new Sample(millis - HOUR, Map.of("a", 3_600.0)));
    }

    @Test
    void anArchiverCanWithdrawItsTime() {
        report("a", millis, 0);
        report("a", 0, 0);

        assertThat(sample()).isEqualTo(new Sample(0, Map.of("a", Double.POSITIVE_INFINITY)));
    }
}

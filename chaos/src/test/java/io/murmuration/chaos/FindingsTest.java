package io.murmuration.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.chaos.ChaosResult.Outcome;
import io.murmuration.testkit.history.Operation.Status;
import io.murmuration.testkit.history.Verdict;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FindingsTest {
    private static final long MIB = 1 << 20;
    private static final int SAMPLES = 60;

    private final Findings findings = new Findings();
    private final Injection fault = new Injection(ChaosFault.KILL, 0);

    FindingsTest() {
        findings.calls = List.of(
                new Call("n1", "c", "Add", 0, 1, Status.OK, 0, "r", "1"),
                new Call("n1", "", "", 2, 3, Status.OK, 5, "s", "1"));
        fault.confirm(true, "n1 exited");
        findings.injections.add(fault);
    }

    private Outcome judge(Verdict.Kind kind) {
        findings.judge(new Verdict(kind, "The checker's sentence.", List.of()));
        return findings.outcome();
    }

    private Outcome judge(IntFunction<Resources> samples) {
        for (int i = 0; i < SAMPLES; i++) {
            findings.samples.add(samples.apply(i));
        }
        return judge(Verdict.Kind.LINEARIZABLE);
    }

    private static Resources sample(int number, long threads, long descriptors, long heap) {
        long millis = number * Growth.INTERVAL.toMillis();
        return new Resources("n2.4", millis, millis, threads, descriptors, heap);
    }

    @Test
    void aSlowLeakOfEachResourceIsAViolation() {
        assertThat(judge(i -> sample(i, 30 + i / 4, 90 + i / 6, 30 * MIB + i * MIB / 10)))
                .isEqualTo(Outcome.VIOLATED);
        assertThat(findings.explanation()).contains("n2.4: threads 33, 37, 42", "descriptors", "live heap");
    }

    @Test
    void aPoolThatFillsAndSpikesAreNoLeak() {
        assertThat(judge(i -> sample(i, 20 + Math.min(i, 25), i % 7 == 3 ? 200 : 90, (30 + i % 3) * MIB)))
                .isEqualTo(Outcome.PASSED);
        assertThat(findings.explanation()).contains("No resource grew");
    }

    @Test
    void samplesOfDifferentProcessesAreNotCompared() {
        assertThat(judge(i -> new Resources("n1." + i / 5, i, 100_000, i, i, i * MIB)))
                .isEqualTo(Outcome.PASSED);
        assertThat(findings.explanation()).contains("Growth was not judged");
    }

    @Test
    void measuresWhatAProcessLeaks(@TempDir Path directory) throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        List<InputStream> open = new ArrayList<>();
        List<byte[]> held = new ArrayList<>();
        try {
            for (int i = 0; i < Growth.SAMPLES_MIN; i++) {
                for (int each = 0; each < 5; each++) {
                    open.add(Files.newInputStream(file));
                }
                held.add(new byte[4 << 20]);
                findings.samples.add(Resources.parse("n1.1", i, Growth.WARM_UP.toMillis(), Resources.measure()));
            }
            assertThat(held).hasSize(Growth.SAMPLES_MIN);
        } finally {
            for (InputStream stream : open) {
                stream.close();
            }
        }

        assertThat(judge(Verdict.Kind.LINEARIZABLE)).isEqualTo(Outcome.VIOLATED);
        assertThat(findings.explanation()).contains("descriptors", "live heap");
    }

    @Test
    void anEmptyHistoryIsNoPass() {
        findings.calls = List.of();

        assertThat(judge(Verdict.Kind.LINEARIZABLE)).isEqualTo(Outcome.INCONCLUSIVE);
    }

    @Test
    void anUndecidedCheckIsNoPass() {
        assertThat(judge(Verdict.Kind.UNDECIDED)).isEqualTo(Outcome.INCONCLUSIVE);
    }

    @Test
    void aRunWithoutAnAppliedFaultIsNoPass() {
        fault.confirm(false, "pings stopped");

        assertThat(judge(Verdict.Kind.LINEARIZABLE)).isEqualTo(Outcome.INCONCLUSIVE);
    }

    @Test
    void aViolationOutweighsALinearizableHistory() {
        findings.violated("Process n1.1 exited.");

        assertThat(judge(Verdict.Kind.LINEARIZABLE)).isEqualTo(Outcome.VIOLATED);
        assertThat(findings.explanation()).isEqualTo("Process n1.1 exited.");
    }
}

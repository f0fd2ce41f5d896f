package io.murmuration.benchmarks.ladder;

import io.murmuration.benchmarks.ClusterOptions;
import io.murmuration.benchmarks.ladder.Costs.Kind;
import java.nio.file.Path;
import java.util.List;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * Pins what a command costs three real nodes together, so that a change that makes it slower is noticed. Heartbeats and
 * other timed work only add to a count, so each figure is that of the cheapest window.
 */
@Tag("slow")
@Tag("alone")
@EnabledOnOs(OS.LINUX)
final class CommandCostIT {
    private static final int WINDOWS = 6;
    private static final int WINDOW_MILLIS = 300;
    private static final double HIGHEST = 1.05;

    /** The least of several windows can be a tenth below its pin. A larger gain calls for a new pin. */
    private static final double LOWEST = 0.85;

    /**
     * @param aloneKb the allocation of a command that has its messages and fsyncs to itself
     * @param batchedKb the allocation of one among 256 in flight
     */
    private record Pin(String rung, double aloneKb, double batchedKb, double actorMessages, double wakeUpsMax) {}

    private static final List<Pin> PINS = List.of(new Pin("plain", 55, 8.4, 30, 13.5), new Pin("key", 88, 38, 32, 22));

    @Test
    void aCommandCostsNoMoreThanBefore(@TempDir Path temporary) throws Exception {
        // With slow fsyncs, a window would have too few commands for its heartbeats.
        Path memory = Path.of("/dev/shm");
        Path folder = memory.toFile().getUsableSpace() > (4L << 30) ? memory : temporary;
        // The optimizing compiler removes allocations, and how many depends on how far it has come.
        ClusterOptions options = CommandLine.populateCommand(
                new ClusterOptions(),
                "--dir=" + folder,
                "-J-Xmx768m",
                "-J-XX:ActiveProcessorCount=2",
                "-J-XX:TieredStopAtLevel=1");
        SoftAssertions softly = new SoftAssertions();
        Ladder.run(options, List.of(Builds.OWN), WINDOWS, WINDOW_MILLIS, ladder -> {
            for (Pin pin : PINS) {
                ladder.start(new Service(Rung.of(pin.rung()), 2_000, 100, 1, 1, 1));
                ladder.warmUp("deposit 256", 2);
                Series batched = ladder.measure("deposit 256").get(0);
                Series alone = ladder.measure("deposit 1").get(0);
                ladder.stop();
                check(softly, pin, alone, batched);
            }
        });
        softly.assertAll();
    }

    private static void check(SoftAssertions softly, Pin pin, Series alone, Series batched) {
        softly.assertThat(alone.least(Kind.ALLOCATED))
                .as("%s: KB allocated by a single command", pin.rung())
                .isBetween(LOWEST * pin.aloneKb(), HIGHEST * pin.aloneKb());
        softly.assertThat(batched.least(Kind.ALLOCATED))
                .as("%s: KB allocated by a command in a batch", pin.rung())
                .isBetween(LOWEST * pin.batchedKb(), HIGHEST * pin.batchedKb());
        softly.assertThat(alone.least(Kind.ACTOR_MESSAGES))
                .as("%s: messages to actors", pin.rung())
                .isBetween(pin.actorMessages() - 3, pin.actorMessages() + 0.9);
        // A thread that waits for a processor may find its next task there, and then needs no wake-up.
        softly.assertThat(alone.least(Kind.WAKE_UPS))
                .as("%s: wake-ups", pin.rung())
                .isBetween(3.0, pin.wakeUpsMax());
    }
}

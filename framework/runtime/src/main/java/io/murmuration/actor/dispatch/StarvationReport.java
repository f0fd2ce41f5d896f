package io.murmuration.actor.dispatch;

import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Decides from periodic samples whether to report a node as starved, and names the cause. Not thread-safe. */
final class StarvationReport {
    /** The lost time of a node that is late about half of the time. */
    private static final long BEGINS_NANOS = Duration.ofMillis(2_500).toNanos();

    private static final long ENDS_NANOS = Duration.ofMillis(1_500).toNanos();

    /** A JVM that starts is late for a few seconds too. */
    private static final int SAMPLES_MIN = 4;

    /**
     * The node at one time. All values are nanoseconds.
     *
     * @param cpu the CPU time that the process has used; negative if unknown
     * @param gc the time for which garbage collections have paused it
     */
    record Sample(long at, long lost, long cpu, long gc) {}

    private @Nullable Sample first;
    private int samples;
    private @Nullable String message;

    /** Whether {@link #sample} needs to be called at this amount of lost time. */
    boolean needsSample(long lost) {
        return first != null || lost >= BEGINS_NANOS;
    }

    /** Returns the problem and its remedy, or null if the node is not starved. */
    @Nullable
    String sample(Sample now) {
        if (now.lost() < (message == null ? BEGINS_NANOS : ENDS_NANOS)) {
            first = null;
            message = null;
        } else if (first == null || ++samples >= SAMPLES_MIN) {
            message = first == null ? null : describe(first, now);
            first = now;
            samples = 0;
        }
        return message;
    }

    private static String describe(Sample from, Sample to) {
        double span = to.at() - from.at();
        double collecting = (to.gc() - from.gc()) / span;
        double cores = (to.cpu() - from.cpu()) / span;
        String effect = "Its timers run late, so it responds slowly and waits longer before it replaces a leader.";
        // Throttling prolongs collections too, but they then use less CPU time than they take.
        if (collecting >= 1.0 / 3 && (to.cpu() < 0 || cores >= 0.75 * collecting)) {
            return String.format(
                    Locale.ROOT,
                    "This node is starved of CPU by garbage collection, which paused it for %.0f%% of %.0f s. %s Raise"
                            + " its heap (-Xmx), or reduce its state.",
                    100 * collecting,
                    span / 1e9,
                    effect);
        }
        String use =
                to.cpu() < 0 ? "" : String.format(Locale.ROOT, ": it got %.2f cores over %.0f s", cores, span / 1e9);
        return "This node is starved of CPU" + use + ". " + effect
                + " Raise its container's CPU limit, or reduce the load on its machine.";
    }
}

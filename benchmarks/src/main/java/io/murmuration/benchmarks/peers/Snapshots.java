package io.murmuration.benchmarks.peers;

import java.util.OptionalLong;

/**
 * Makes the systems take snapshots about equally often under a load with a fixed rate, so that each window has some.
 */
public final class Snapshots {
    public static final int SECONDS = 2;

    private Snapshots() {}

    /**
     * The commands between two snapshots, or empty for the adapter's default. The nodes inherit the driver's variable.
     */
    public static OptionalLong commands() {
        String rate = System.getenv("BENCHMARK_RATE");
        return rate == null ? OptionalLong.empty() : OptionalLong.of(SECONDS * Long.parseLong(rate));
    }
}

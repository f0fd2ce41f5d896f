package io.murmuration.testkit.sim.engine;

/** The statistics of a run of an {@link ApplicationCluster}, with the calls that its verdict rests on. */
public record RunTotals(
        int groups, long steps, long nanos, long answered, long refused, long unknown, long leaders, long digest) {}

package io.murmuration.testkit.sim.model;

import io.murmuration.testkit.sim.Call;
import io.murmuration.testkit.sim.Workload;

/** Tells which optional methods a workload implements. */
public final class Workloads {
    private Workloads() {}

    public static boolean seesReplies(Workload workload) {
        return overrides(workload, "ended", Call.class);
    }

    private static boolean overrides(Workload workload, String method, Class<?>... parameters) {
        try {
            return workload.getClass().getMethod(method, parameters).getDeclaringClass() != Workload.class;
        } catch (NoSuchMethodException impossible) {
            throw new AssertionError(impossible);
        }
    }
}

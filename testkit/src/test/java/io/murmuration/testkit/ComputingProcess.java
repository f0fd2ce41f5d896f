package io.murmuration.testkit;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Awaits a child process that only computes, however little processor time a busy machine gives it. */
public final class ComputingProcess {
    private ComputingProcess() {}

    /** Returns whether the process has ended before it used this much processor time. */
    public static boolean endsWithin(Process process, Duration cpuTime) throws InterruptedException {
        while (!process.waitFor(1, TimeUnit.SECONDS)) {
            if (process.info().totalCpuDuration().orElse(Duration.ZERO).compareTo(cpuTime) > 0) {
                return false;
            }
        }
        return true;
    }
}

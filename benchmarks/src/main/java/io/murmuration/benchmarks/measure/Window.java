package io.murmuration.benchmarks.measure;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;

/**
 * The result of one measurement window, as reported.
 *
 * @param work the workload
 * @param askedOn the processes that generated the load
 * @param leader the leader's name before the window, or in a comparison after it
 * @param term its term, or -1 if that is unknown
 * @param perSecond successful requests per second
 * @param failures the number of failed requests
 * @param failure the message of the last failure
 * @param p50 microseconds
 * @param p99 microseconds
 * @param p999 microseconds
 * @param max microseconds
 * @param cpuMicros CPU time per request in microseconds, by process
 * @param othersPercent background load in percent of one core, or -1 if unknown
 * @param stolenPercent steal time in percent of one core
 * @param disturbed whether these two together exceeded {@code --others-max}, which makes the figures unreliable
 */
public record Window(
        @JsonUnwrapped Work work,
        String askedOn,
        String leader,
        long term,
        long perSecond,
        long failures,
        String failure,
        long p50,
        long p99,
        long p999,
        long max,
        Map<String, Double> cpuMicros,
        long othersPercent,
        long stolenPercent,
        boolean disturbed) {
    private static final String COLUMNS = "%5s %6s %-7s %7s %6s %-11s %10s %9s %9s %9s %9s %7s  %-42s %-12s %s";

    public static final String HEAD = String.format(
            Locale.ROOT,
            COLUMNS,
            "nodes",
            "groups",
            "what",
            "bytes",
            "open",
            "by",
            "per second",
            "p50 us",
            "p99 us",
            "p99.9 us",
            "max us",
            "failed",
            "CPU us per request, by process",
            "leader, term",
            "other load");

    /**
     * The workload of a window.
     *
     * @param nodes the cluster size
     * @param groups the number of groups that share the load
     * @param by the process that generates the load; in a comparison, the measured system
     * @param operation the operation's name
     * @param payloadBytes the padding of a command, or 0 if there are no commands
     * @param outstanding the number of requests in flight, or per second for the operation "paced"
     * @param half whether requests follow a fixed schedule, at half the closed-loop rate
     */
    public record Work(
            int nodes, int groups, String by, String operation, int payloadBytes, int outstanding, boolean half) {
        /** Returns the table cell for the requests in flight. */
        String open() {
            return outstanding + (half ? "/2" : "");
        }
    }

    public String row() {
        StringBuilder cpu = new StringBuilder();
        cpuMicros.values().forEach(each -> cpu.append(cpu.isEmpty() ? "" : "+").append(each));
        return String.format(
                Locale.ROOT,
                COLUMNS,
                work.nodes(),
                work.groups(),
                work.operation(),
                work.payloadBytes(),
                work.open(),
                askedOn,
                perSecond,
                p50,
                p99,
                p999,
                max,
                failures,
                String.format(Locale.ROOT, "%.1f = %s", cpuMicrosOfAll(), cpu),
                leader + (term < 0 ? "" : ", " + term),
                otherLoad() + (disturbed ? " *" : ""));
    }

    private String otherLoad() {
        return othersPercent < 0
                ? "unknown"
                : othersPercent + stolenPercent + " % of a core" + (stolen() ? ", " + stolenPercent + " stolen" : "");
    }

    /** Whether the host paused this virtual machine during the window. */
    public boolean stolen() {
        return stolenPercent > 0;
    }

    /** Returns the CPU time per request in microseconds, summed over all processes. */
    public double cpuMicrosOfAll() {
        return cpuMicros.values().stream().mapToDouble(Double::doubleValue).sum();
    }

    public static double micros(Duration cpu, long answers) {
        return Math.round(cpu.toNanos() / 100.0 / Math.max(1, answers)) / 10.0;
    }
}

package io.murmuration.benchmarks.idle;

import java.util.List;
import java.util.Locale;

/**
 * One node's resource use in one idle window, as reported.
 *
 * @param node the node's name
 * @param groups the number of groups on it
 * @param leads how many of them it leads
 * @param cpuPercent CPU time in percent of one core
 * @param together messages per second that many groups share
 * @param ofGroups other group messages per second
 * @param others all other messages between nodes per second
 * @param bytes bytes per second in all these messages
 * @param switches context switches per second, or -1 if unknown
 */
record Idle(
        String node,
        int groups,
        int leads,
        double cpuPercent,
        long together,
        long ofGroups,
        long others,
        long bytes,
        long switches) {
    static final String HEAD = row(List.of(
            "node",
            "groups",
            "leads",
            "CPU % of a core",
            "together/s",
            "of groups/s",
            "others/s",
            "bytes/s",
            "switches/s"));

    String row() {
        return row(List.of(
                node,
                String.valueOf(groups),
                String.valueOf(leads),
                String.format(Locale.ROOT, "%.2f", cpuPercent),
                String.valueOf(together),
                String.valueOf(ofGroups),
                String.valueOf(others),
                String.valueOf(bytes),
                switches < 0 ? "unknown" : String.valueOf(switches)));
    }

    private static String row(List<String> cells) {
        return String.format(Locale.ROOT, "%-5s %7s %6s %16s %11s %12s %9s %9s %11s", cells.toArray());
    }
}

package io.murmuration.benchmarks.ladder;

import java.util.EnumMap;
import java.util.Map;

/** What three nodes have used for some commands, and how long their load lasted. */
record Costs(long commands, long nanos, Map<Kind, Long> totals) {
    /** The columns of the report. Times are counted in nanoseconds. */
    enum Kind {
        CPU("CPU us", 1e3),
        COMPACTION("compact us", 1e3),
        JIT("JIT us", 1e3),
        ALLOCATED("alloc KB", 1e3),
        READS("reads", 1),
        SCANNED("scanned", 1),
        MESSAGES("messages", 1),
        ACTOR_MESSAGES("to actors", 1),
        WAKE_UPS("wake-ups", 1),
        FSYNCS("fsyncs", 1);

        final String title;
        private final double unit;

        Kind(String title, double unit) {
            this.title = title;
            this.unit = unit;
        }
    }

    Costs since(Costs earlier) {
        Map<Kind, Long> used = new EnumMap<>(totals);
        earlier.totals.forEach((kind, total) -> used.merge(kind, -total, Long::sum));
        return new Costs(commands - earlier.commands, nanos - earlier.nanos, used);
    }

    double perCommand(Kind kind) {
        return totals.getOrDefault(kind, 0L) / kind.unit / commands;
    }

    double perSecond() {
        return commands * 1e9 / nanos;
    }
}

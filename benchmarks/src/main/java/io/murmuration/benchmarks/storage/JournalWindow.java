package io.murmuration.benchmarks.storage;

import java.util.Locale;

/**
 * The result of one window of journal writes: through Pekko, with the engine alone, and in a bare loop.
 *
 * @param groups the number of persistence ids
 * @param writers writes in flight per persistence id
 * @param batch log entries per write
 * @param payloadBytes the size of an entry's command
 * @param pekko through a persistent actor and the plugin, from the send until the actor's handler runs
 * @param engine the same writes, sent directly to the storage engine
 * @param bare a loop that writes one batch per group to a preallocated file and fsyncs it
 * @param failures the number of failed writes
 */
record JournalWindow(
        int groups, int writers, int batch, int payloadBytes, Rate pekko, Rate engine, Rate bare, long failures) {
    static final String HEAD = String.format(
            Locale.ROOT,
            "%6s %7s %5s %5s   %10s %7s %7s  %5s   %10s %7s %7s  %5s   %10s %7s %7s",
            "groups",
            "writers",
            "batch",
            "bytes",
            "pekko/s",
            "p50 us",
            "p99 us",
            "ratio",
            "engine/s",
            "p50 us",
            "p99 us",
            "ratio",
            "bare/s",
            "p50 us",
            "p99 us");

    /**
     * Throughput and latency.
     *
     * @param perSecond durable entries per second
     * @param p50 microseconds per write
     * @param p99 microseconds per write
     */
    record Rate(long perSecond, long p50, long p99) {
        static Rate of(double perSecond, long p50, long p99) {
            return new Rate(Math.round(perSecond), p50, p99);
        }

        private String row(Rate bare) {
            return String.format(Locale.ROOT, "%s  %5.2f", row(), (double) perSecond / bare.perSecond());
        }

        private String row() {
            return String.format(Locale.ROOT, "%10d %7d %7d", perSecond, p50, p99);
        }
    }

    String row() {
        return String.format(
                Locale.ROOT,
                "%6d %7d %5d %5d   %s   %s   %s",
                groups,
                writers,
                batch,
                payloadBytes,
                pekko.row(bare),
                engine.row(bare),
                bare.row());
    }
}

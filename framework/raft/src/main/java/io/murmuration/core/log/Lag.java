package io.murmuration.core.log;

import io.murmuration.core.model.EvictedEntries;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Why a member is steadily behind, and what would let it catch up at the current load. Rates are in bytes per second.
 *
 * @param growth how fast the leader's log grows
 * @param intake how fast the member receives, or null if that is not known
 * @param transfer how long a snapshot takes to reach it, or null if that is not known
 * @param repeats how often it has needed another snapshot after a download in vain
 * @param retention how much of its log the leader can retain
 */
public record Lag(
        long growth, @Nullable Intake intake, @Nullable Transfer transfer, int repeats, Retention retention) {
    /**
     * The advice is this multiple of what is written during a transfer. Up to half of a log's room can be taken when a
     * transfer begins, because a log with more room takes fewer snapshots. The rest is a margin.
     */
    private static final int ADVICE_FACTOR = 3;

    private static final long MIB = 1 << 20;

    /** What limits the intake. */
    enum Cause {
        LINK("its link is too slow", "Give it a faster link"),
        DISK("its disk is too slow", "Give it a faster disk"),
        FOLDS("its folds or snapshots are too slow to make room in its log", "Give it more CPU time or a faster disk"),
        DOWNLOAD("its link, or the disk that stores its download, is too slow", "Give it a faster link or disk");

        private final String clause;
        private final String remedy;

        Cause(String clause, String remedy) {
            this.clause = clause;
            this.remedy = remedy;
        }
    }

    record Intake(long rate, Cause cause) {}

    /**
     * @param installTimed whether an installation has ended
     * @param backlogBytes the entries after the snapshot when its download began
     * @param batchRate how many batches the leader appends in a second
     */
    record Transfer(long downloadNanos, long installNanos, boolean installTimed, long backlogBytes, double batchRate) {
        double seconds() {
            return (downloadNanos + installNanos) / 1e9;
        }
    }

    /**
     * @param bytes the limit of the entries
     * @param heapBytes the log's share of the heap, of which three quarters may hold the index of the entries
     * @param logs how many logs share the node's limit
     * @param volumeBytes what the free disk space allows for all of them
     */
    record Retention(long bytes, long heapBytes, int logs, long volumeBytes) {}

    /** Whether the member will stay behind unless something changes. */
    public boolean persists() {
        return losesGround() || outgrowsRetention();
    }

    private boolean losesGround() {
        return intake != null && growth > 0 && intake.rate() <= growth;
    }

    private boolean outgrowsRetention() {
        return transfer != null
                && (writtenDuring(transfer) + transfer.backlogBytes() > retention.bytes()
                        || heapFor(transfer, 1) > retention.heapBytes());
    }

    /** The cause and the remedy of a lag that {@link #persists}, as sentences. */
    public String advice(String node) {
        if (intake == null || !losesGround()) {
            return transfer == null ? "" : cause(node, transfer) + remedy(transfer) + " Otherwise, reduce the load.";
        }
        String rates = String.format(
                Locale.ROOT,
                "%s cannot keep up, because %s: it receives %,d bytes/s while the log grows by %,d bytes/s. At these"
                        + " rates, no murmuration.log-disk-bytes-max would let it catch up. %s, or reduce the load.",
                node,
                intake.cause().clause,
                intake.rate(),
                growth,
                intake.cause().remedy);
        return transfer != null && intake.cause() == Cause.DOWNLOAD && outgrowsRetention()
                ? rates + " The rest applies only if it receives entries faster than snapshots." + remedy(transfer)
                : rates;
    }

    private String cause(String node, Transfer timed) {
        boolean download = timed.downloadNanos() > timed.installNanos();
        return String.format(
                Locale.ROOT,
                "The refill of %s cannot finish, because its %s too slow: it takes %.1f s to download a snapshot and"
                        + " %s%.1f s to install it. The log grows by %,d bytes/s meanwhile, which is more than the"
                        + " leader can retain.",
                node,
                download ? "link is" : "disk or CPU is",
                timed.downloadNanos() / 1e9,
                timed.installTimed() ? "" : "at least ",
                timed.installNanos() / 1e9,
                growth);
    }

    private String remedy(Transfer timed) {
        long room = mebibytes(roomFor(timed, ADVICE_FACTOR));
        long limit = room * retention.logs();
        long heap = mebibytes(heapFor(timed, ADVICE_FACTOR));
        StringBuilder remedy = new StringBuilder();
        if (roomFor(timed, ADVICE_FACTOR) > retention.bytes()) {
            remedy.append(String.format(
                    Locale.ROOT, " Set murmuration.log-disk-bytes-max to at least %dMiB on every node", limit));
            remedy.append(
                    retention.logs() == 1
                            ? "."
                            : String.format(
                                    Locale.ROOT,
                                    ", which gives each of the leader's %,d logs %,d MiB.",
                                    retention.logs(),
                                    room));
            // The logs get half of the free space, which shrinks as they grow.
            if (3.0 * limit * MIB > 2.0 * retention.volumeBytes()) {
                remedy.append(String.format(
                        Locale.ROOT, " The data volumes also need %,d MiB free beyond their reserve.", 3 * limit));
            }
        }
        if (heapFor(timed, ADVICE_FACTOR) > retention.heapBytes()) {
            remedy.append(String.format(
                    Locale.ROOT,
                    " The log needs %,d MiB of the heap for this, but has %,d bytes. Set murmuration.log-bytes-max to"
                            + " at least %dMiB, and make room for that in murmuration.heap-bytes-max and"
                            + " all-groups-bytes-max.",
                    heap,
                    retention.heapBytes(),
                    heap));
        }
        return remedy.toString();
    }

    private double writtenDuring(Transfer timed) {
        return growth * timed.seconds();
    }

    private double roomFor(Transfer timed, int factor) {
        return factor * writtenDuring(timed) + timed.backlogBytes();
    }

    private double heapFor(Transfer timed, int factor) {
        double room = roomFor(timed, factor);
        double batches = growth == 0 ? 0 : room / growth * timed.batchRate();
        return batches * EvictedEntries.RECORD_INDEX_BYTES * 4 / 3;
    }

    private static long mebibytes(double bytes) {
        return (long) Math.ceil(bytes / MIB);
    }
}

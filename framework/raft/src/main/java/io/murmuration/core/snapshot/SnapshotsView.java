package io.murmuration.core.snapshot;

import io.murmuration.core.model.Peer;
import io.murmuration.core.model.SnapshotRpc.Held;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a replica's snapshot transfers at one moment.
 *
 * @param incoming the snapshot that this node is downloading, or null
 * @param served current and past downloads from this node
 * @param failure why the last local snapshot failed; null once a snapshot reaches its index
 */
public record SnapshotsView(
        @Nullable IncomingSnapshot incoming,
        List<Served> served,
        @Nullable Failure failure) {
    /** No transfers. */
    public static final SnapshotsView NONE = new SnapshotsView(null, List.of());

    public SnapshotsView {
        served = List.copyOf(served);
    }

    /**
     * A view without a failed snapshot.
     *
     * @param incoming the snapshot that this node is downloading, or null
     * @param served current and past downloads from this node
     */
    public SnapshotsView(@Nullable IncomingSnapshot incoming, List<Served> served) {
        this(incoming, served, null);
    }

    /**
     * A local snapshot that failed.
     *
     * @param why the problem and the remedy, as a clause
     */
    public record Failure(long index, String why) {}

    /**
     * A snapshot that this node is downloading. Times are in nanoseconds.
     *
     * @param lasts the time since the download started
     * @param stillness the time since the last chunk arrived
     */
    public record IncomingSnapshot(Held held, long received, long lasts, long stillness) {
        /** {@return whether the download is complete and is being installed} */
        public boolean whole() {
            return received == held.size();
        }
    }

    /**
     * A snapshot that another node downloads from this one.
     *
     * @param received the bytes before the chunk that it last requested; all of them once it has reported their arrival
     */
    public record Served(Peer to, long index, long received, long size) {}

    /** {@return the progress of a node's download from this one, if known} */
    public Optional<Served> servedTo(Peer to) {
        return served.stream().filter(one -> one.to().equals(to)).findFirst();
    }
}

package io.murmuration.core.model;

/**
 * Messages that transfer a snapshot (§7). The leader's Log offers it ({@link LogRpc.SnapshotOffer}), and the follower
 * pulls it from the node that holds it.
 */
public sealed interface SnapshotRpc extends Rpc {
    /**
     * Identifies a snapshot, so that chunks of different snapshots are never mixed.
     *
     * @param holder the name and incarnation of the node that holds it
     * @param index the last index that it includes
     * @param checksum the checksum over all its bytes
     */
    record SnapshotId(Peer holder, long index, long checksum) {}

    /**
     * A snapshot that a node has stored durably.
     *
     * @param id its id
     * @param last the last entry that it includes
     * @param size its size in bytes
     */
    record Held(SnapshotId id, EntryId last, long size) {}

    /**
     * Requests a snapshot for a replica that has lost its state. A receiver that has none with this index takes one.
     * Repeated until it is answered.
     *
     * @param index the snapshot must include this index
     */
    record SnapshotWanted(long index) implements SnapshotRpc {}

    /**
     * The response to {@link SnapshotWanted}.
     *
     * @param snapshot the snapshot that can be pulled from the sender
     */
    record SnapshotHeld(Held snapshot) implements SnapshotRpc {}

    /**
     * The follower asks for the bytes from an offset on.
     *
     * @param id the snapshot
     * @param offset how many bytes the follower already has
     * @param length the most bytes to send; 0 for a whole chunk
     */
    record SnapshotPull(SnapshotId id, long offset, int length) implements SnapshotRpc {
        /** Asks for a whole chunk. */
        public SnapshotPull(SnapshotId id, long offset) {
            this(id, offset, 0);
        }
    }

    /**
     * A chunk of a snapshot.
     *
     * @param id the snapshot
     * @param offset the chunk's offset in the snapshot
     * @param bytes the bytes
     * @param last whether this is the last chunk
     */
    record SnapshotChunk(SnapshotId id, long offset, Blocks bytes, boolean last) implements SnapshotRpc {
        @Override
        public String toString() {
            return "SnapshotChunk[id=" + id + ", offset=" + offset + ", " + bytes.size() + " bytes"
                    + (last ? ", last]" : "]");
        }
    }

    /**
     * The follower has received the whole snapshot and is installing it. If the holder is the leader, it must keep the
     * log after the snapshot until then. Repeated every election timeout.
     *
     * @param id the snapshot
     */
    record SnapshotArrived(SnapshotId id) implements SnapshotRpc {}

    /**
     * The holder no longer has the snapshot. The follower must start again at offset 0 with a new offer.
     *
     * @param id the snapshot that was asked for
     */
    record SnapshotGone(SnapshotId id) implements SnapshotRpc {}
}

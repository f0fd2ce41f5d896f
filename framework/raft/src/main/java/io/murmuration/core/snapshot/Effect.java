package io.murmuration.core.snapshot;

import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.SnapshotRpc;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;

/** An action that {@link Snapshots} has decided. Its shell performs the effects in the order given. */
public sealed interface Effect {
    /**
     * Dispatches this effect to the matching method of the port.
     *
     * @param port the shell
     */
    void to(Port port);

    /**
     * Encode off the protocol threads, then call {@link Snapshots#encoded} or {@link Snapshots#encodingFailed}.
     *
     * @param image the Machine's state at {@code last}
     * @param last the last entry that it includes
     */
    record Encode(Object image, EntryId last) implements Effect {
        @Override
        public void to(Port port) {
            port.encode(this);
        }
    }

    /**
     * Decode off the protocol threads, then call {@link Snapshots#decoded} or {@link Snapshots#undecodable}. One at a
     * time.
     *
     * @param bytes the encoded snapshot
     */
    record Decode(Blocks bytes) implements Effect {
        @Override
        public void to(Port port) {
            port.decode(this);
        }
    }

    /**
     * Save a snapshot durably, then call {@link Snapshots#saved} or {@link Snapshots#saveFailed}. One at a time.
     *
     * @param last the last entry that the snapshot includes
     * @param bytes the encoded snapshot
     */
    record Save(EntryId last, Blocks bytes) implements Effect {
        @Override
        public void to(Port port) {
            port.save(this);
        }
    }

    /**
     * Read a durable snapshot in order to serve it, then call {@link Snapshots#loaded}. One at a time.
     *
     * @param id a snapshot that this node holds
     */
    record Load(SnapshotId id) implements Effect {
        @Override
        public void to(Port port) {
            port.load(this);
        }
    }

    /**
     * Write the next chunk of a download into a table, then call {@link Snapshots#imported} or
     * {@link Snapshots#importFailed}. In order, until {@link Snapshots#downloads} is false.
     *
     * @param download the number of the download
     * @param bytes the chunk
     * @param end the offset after it
     */
    record Import(long download, Blocks bytes, long end) implements Effect {
        @Override
        public void to(Port port) {
            port.importChunk(this);
        }
    }

    /**
     * After the last {@link Import}, make the table durable and decode the rest. Then call
     * {@link Snapshots#importEnded} or {@link Snapshots#importFailed}.
     */
    record FinishImport() implements Effect {
        @Override
        public void to(Port port) {
            port.finishImport(this);
        }
    }

    /**
     * Read a chunk of the snapshot of {@link Snapshots#opened} from the disk, and send it. It may be dropped.
     *
     * @param node the receiver
     * @param id the snapshot
     * @param offset where the chunk begins
     * @param length its size; 0 for the answer to a probe, which must follow the chunks before it
     * @param last whether it is the last one
     */
    record Export(String node, SnapshotId id, long offset, int length, boolean last) implements Effect {
        @Override
        public void to(Port port) {
            port.exportChunk(this);
        }
    }

    /**
     * Delete older snapshots. There is no callback.
     *
     * @param index snapshots that end below this index are deleted
     */
    record DeleteBelow(long index) implements Effect {
        @Override
        public void to(Port port) {
            port.deleteBelow(this);
        }
    }

    /**
     * Send a message to another node's Snapshots.
     *
     * @param node the node's name
     * @param message the message
     */
    record Send(String node, SnapshotRpc message) implements Effect {
        @Override
        public void to(Port port) {
            port.send(this);
        }
    }

    /** Ask Machine to take a snapshot now, or after the one in progress. */
    record TakeNow() implements Effect {
        @Override
        public void to(Port port) {
            port.takeNow(this);
        }
    }

    /**
     * Tell Machine that its snapshot is finished, so that it may take the next one.
     *
     * @param index the index of the finished snapshot
     * @param ok whether this node holds a durable snapshot that reaches that index
     */
    record TakeEnded(long index, boolean ok) implements Effect {
        @Override
        public void to(Port port) {
            port.takeEnded(this);
        }
    }

    /**
     * Tell Log that a snapshot is durable, so that it may drop the entries that the snapshot includes.
     *
     * @param snapshot the snapshot
     */
    record Compact(Held snapshot) implements Effect {
        @Override
        public void to(Port port) {
            port.compact(this);
        }
    }

    /**
     * Report that a durable snapshot can no longer be read. Log stops offering it, and Machine may take another one at
     * the same index.
     *
     * @param id the snapshot
     */
    record Lost(SnapshotId id) implements Effect {
        @Override
        public void to(Port port) {
            port.lost(this);
        }
    }

    /**
     * Pass a downloaded snapshot, which is verified, decoded and durable, to Log. Log answers with
     * {@link Snapshots#installed} or {@link Snapshots#unneeded}.
     *
     * @param last the last entry that it includes
     * @param members the configuration at that entry
     * @param image the decoded state, for Machine
     */
    record Install(EntryId last, Members members, Object image) implements Effect {
        @Override
        public void to(Port port) {
            port.install(this);
        }
    }

    /**
     * Tell Log that a follower is downloading a snapshot: it is alive, and needs the log from this index on.
     *
     * @param follower the follower
     * @param index the last index of the snapshot
     */
    record Pulled(Peer follower, long index) implements Effect {
        @Override
        public void to(Port port) {
            port.pulled(this);
        }
    }

    /**
     * Log a warning that an operator can act on.
     *
     * @param what the warning, in full sentences
     */
    record Warn(String what) implements Effect {
        @Override
        public void to(Port port) {
            port.warn(this);
        }
    }
}

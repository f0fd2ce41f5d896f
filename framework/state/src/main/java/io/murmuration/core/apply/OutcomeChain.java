package io.murmuration.core.apply;

import static io.murmuration.core.model.hash.QuickHash.mix;

import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.EntryId;
import java.util.zip.CRC32C;

/**
 * Computes a chained hash of the outcomes of applied entries. At a given index, it is equal on all nodes of the same
 * reply shape that have not diverged. It detects bugs, not attacks: it uses a fast 64-bit mix and CRC32C, and is not
 * cryptographic. Not thread-safe; on the hot path.
 *
 * <p>The chain restarts with each epoch, at the same indices on all nodes. Within an epoch, two chains that differ once
 * stay different, so the next report covers a lost one. The effect of an upgrade on the chain ends with the epoch.
 */
final class OutcomeChain {
    /** The kind of an entry's outcome. The numbers are hashed into the chain, so they must never change. */
    enum Kind {
        NO_OP(1),
        MEMBERS(2),
        OPENED(3),
        REPLIED(4),
        DECLINED(5),
        UNENCODABLE(6),
        REMEMBERED(7),
        FORGOTTEN(8),
        SESSION_UNKNOWN(9),
        ABORTED(10),
        EFFECT_COMPLETED(11);

        private final long number;

        Kind(long number) {
            this.number = number;
        }

        /** The kind for a command that this entry applied. */
        static Kind carriedOut(Reply reply) {
            if (reply instanceof Reply.Replied) {
                return REPLIED;
            }
            return reply instanceof Reply.Declined ? DECLINED : UNENCODABLE;
        }

        /** The kind for a command that this entry did not apply, such as a duplicate. */
        static Kind answered(Reply reply) {
            if (reply instanceof Reply.SessionUnknown) {
                return SESSION_UNKNOWN;
            }
            return reply instanceof Reply.Forgotten ? FORGOTTEN : REMEMBERED;
        }
    }

    /** The shape of a hash that was computed under no shape or several. Such a hash is never compared. */
    static final long MIXED = 0;

    /** Stand for a cancellation and an effect in {@link #addAction}, where a timer has its due time. */
    static final long CANCELLED = -1;

    static final long EMITTED = -2;
    static final long PUBLISHED = -3;

    private static final long START = 0;

    private final CRC32C crc = new CRC32C();
    private final long own;
    private final long ownWithActions;
    private final long epochEntries;

    private long made;
    private long value = START;

    /**
     * A chain at index 0.
     *
     * @param shapeWithActions the shape of a chain that includes an action in its epoch
     * @param epochEntries the length of an epoch, the same on all nodes
     */
    OutcomeChain(long shape, long shapeWithActions, long epochEntries) {
        this.ownWithActions = shapeWithActions;
        this.own = shape;
        this.epochEntries = epochEntries;
        this.made = shape;
    }

    /** Continues from a snapshot's hash. If its shape differs, the chain is mixed for the rest of the epoch. */
    void restore(long shape, long chain) {
        made = shape == own || shape == ownWithActions ? shape : MIXED;
        value = chain;
    }

    /** Excludes the rest of the epoch from comparisons. */
    void markMixed() {
        made = MIXED;
    }

    /** The shape under which the whole hash was computed, or {@link #MIXED}. */
    long shape() {
        return made;
    }

    long value() {
        return value;
    }

    /**
     * Adds an entry. The first entry of an epoch restarts the chain.
     *
     * @param digest the digest of a reply; otherwise 0, so that rewording a rejection does not change the hash
     */
    void add(EntryId id, LogTime time, Kind kind, long digest) {
        if ((id.index() - 1) % epochEntries == 0) {
            value = START;
            made = own;
        }
        long hash = mix(value, id.index());
        hash = mix(hash, id.term());
        hash = mix(hash, time.millis());
        hash = mix(hash, time.elapsedMillis());
        hash = mix(hash, kind.number);
        value = mix(hash, digest);
    }

    void add(PreparedEntry next, Kind kind, long digest) {
        add(next.entry().id(), next.time(), kind, digest);
    }

    /**
     * Adds an action of the last entry. From here on, the chain also depends on how commands and effects are encoded.
     */
    void addAction(String key, long kindOrDue, long digest) {
        made = made == own ? ownWithActions : made;
        value = mix(mix(mix(value, key.hashCode()), kindOrDue), digest);
    }

    /** A digest of a reply: its type, and its bytes in canonical form. */
    long digest(String manifest, byte[] canonical) {
        return mix(digest(canonical), manifest.hashCode());
    }

    private long digest(byte[] bytes) {
        crc.reset();
        crc.update(bytes, 0, bytes.length);
        return (long) bytes.length << 32 | crc.getValue();
    }
}

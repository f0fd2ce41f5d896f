package io.murmuration.actor.driver;

import io.murmuration.core.model.InvariantViolation;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.Replay;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.text.Remedy;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Decides from its journal whether and how a replica is erased. A tombstone voids all earlier records, and then the
 * snapshots and those records are deleted. After a crash in between, another run finishes the job. Not thread-safe.
 */
public final class Erasure {
    /** How many records {@link #showsReplica} must see, from the start of the journal. */
    public static final int PROBED_RECORDS = 3;

    /**
     * Why a replica is erased.
     *
     * @param deletedAt the index at which its group was deleted, or 0 if only the replica is removed
     * @param force whether to erase it although its journal lists it as a member
     */
    public record Reason(long deletedAt, boolean force) {}

    /** What to do with the journal. */
    public sealed interface Plan {}

    /** Change nothing, because of this refusal or because nothing is stored. */
    public record Keep(@Nullable RuntimeException refusal) implements Plan {}

    /** Delete the snapshots, and then the records up to this sequence number. */
    public record Delete(long upTo) implements Plan {}

    /** Write the tombstone, and then delete the snapshots and all earlier records. */
    public record WriteTombstone(StoreRecord.Erased tombstone) implements Plan {}

    private final String group;
    private final String node;
    private final Replay replay = new Replay(0);
    private @Nullable InvariantViolation corrupt;
    private @Nullable UUID id;
    private @Nullable UUID incarnation;
    private StoreRecord.@Nullable Erased tombstone;
    private long tombstoneAt;
    private boolean holdsBackup;

    public Erasure(String group, String node) {
        this.group = group;
        this.node = node;
    }

    /** Whether a journal with this record stores a replica. Others hold at most a tombstone and an incarnation. */
    public static boolean showsReplica(Object record) {
        return !(record instanceof StoreRecord.Erased || record instanceof StoreRecord.Prepared);
    }

    /** Tracks the identity separately, so that a journal whose records contradict each other can be erased too. */
    public void read(StoreRecord record, long sequenceNr) {
        StoreRecord.Base base = record instanceof StoreRecord.PrefixDropped dropped
                ? dropped.base()
                : record instanceof StoreRecord.SnapshotInstalled installed ? installed.base() : null;
        if (base != null) {
            id = base.group();
            incarnation = base.incarnation();
        } else if (record instanceof StoreRecord.Prepared prepared) {
            incarnation = prepared.incarnation();
        } else if (record instanceof StoreRecord.Founded founded) {
            id = founded.group();
        } else if (record instanceof StoreRecord.Restored) {
            holdsBackup = true;
        } else if (record instanceof StoreRecord.Erased erased) {
            id = null;
            holdsBackup = false;
            tombstone = erased;
            tombstoneAt = sequenceNr;
        }
        try {
            replay.add(record);
        } catch (InvariantViolation e) {
            corrupt = e;
        }
    }

    /** The incarnation under which the snapshots are stored. */
    public @Nullable UUID snapshotsOwner() {
        return id == null && tombstone != null ? tombstone.incarnation() : incarnation;
    }

    /** Decides once all records have been read. */
    public Plan plan(Reason reason, long lastSequenceNr) {
        if (id == null || incarnation == null) {
            if (!holdsBackup) {
                return tombstone == null ? new Keep(null) : new Delete(tombstoneAt - 1);
            }
            return reason.force()
                    ? new Delete(lastSequenceNr)
                    : new Keep(new IllegalStateException(node + " holds a restored backup of group " + group
                            + ", which has not started yet. Force the removal to discard it."));
        }
        Recovered journal = recovered();
        if (!reason.force() && (journal == null || isMember(journal, new Peer(node, incarnation)))) {
            return new Keep(journal == null ? Objects.requireNonNull(corrupt) : stillMember(group, node));
        }
        return new WriteTombstone(new StoreRecord.Erased(id, incarnation, reason.deletedAt()));
    }

    /** Null if the records contradict each other. */
    private @Nullable Recovered recovered() {
        try {
            return corrupt == null ? replay.result() : null;
        } catch (InvariantViolation e) {
            corrupt = e;
            return null;
        }
    }

    /** Until its removal is committed, the other members may need this one for a quorum. */
    static boolean isMember(Recovered journal, Peer self) {
        Members committed = journal.membersAt(journal.commit());
        return journal.metadata().halt() == null
                && (committed.contains(self) || journal.members().contains(self));
    }

    /** The refusal to remove the replica of a member. */
    public static IllegalStateException stillMember(String group, String node) {
        return new IllegalStateException("According to its data, " + node + " is a member of group " + group
                + ", which relies on it. Call admin().members().remove(\"" + node
                + "\") first, or run " + Remedy.command("members remove " + node, group)
                + ", or delete the group. In a sharded service, drain the node instead.");
    }
}

package io.murmuration.actor;

import io.murmuration.BackupInfo;
import io.murmuration.actor.table.TableExport;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** The messages of a replica's Snapshots, and those that it sends to the replica's other actors. */
public sealed interface SnapshotsMessage permits SnapshotsMessage.Local, PurgeStep, ReplicaRefs, Wire {
    /** Messages that never leave the node. */
    sealed interface Local extends SnapshotsMessage {}

    /**
     * Load and decode the newest stored snapshot, falling back to older ones if it is corrupt. Sent once, before
     * {@link ReplicaRefs}.
     */
    record LoadNewest(ActorRef<? super Stored> replyTo) implements Local {}

    /**
     * Ignore the stored snapshots, for a reseed. They are deleted only after another node's snapshot is installed. Sent
     * instead of {@link LoadNewest}.
     *
     * @param replyTo receives {@link None}, and {@link Replaced} after the installation
     */
    record Distrust(ActorRef<GroupMessage> replyTo) implements Local {}

    /**
     * The Machine has no state: request snapshots from the other members until Log has installed one that reaches this
     * index.
     *
     * @param index the lowest index that the snapshot must include
     */
    record Seed(long index, List<Peer> others) implements Local {
        public Seed {
            others = List.copyOf(others);
        }

        /** The same for a replica that cannot fold the entry at an index, which the snapshot must therefore include. */
        public static Seed of(Recovered journal, Peer self, long unfoldable) {
            return new Seed(
                    Math.max(journal.base().index(), unfoldable),
                    journal.members().othersThan(self));
        }
    }

    /** From Log, with the first fence and after each configuration change. */
    record MembersAre(Members members) implements Local {}

    /**
     * The Machine has taken a snapshot. Answered with {@link TakeEnded}; until then it takes no other.
     *
     * @param image the Machine's image at {@code last}, wrapped in {@link Paused} if folding is paused
     */
    record Take(Object image, EntryId last) implements Local {}

    /** An image of a mutable state. The Machine does not fold until {@link Resume}. */
    record Paused(Object image) {}

    /** The timer has fired. */
    record Wake() implements Local {}

    /** The application or Log has requested a snapshot. */
    record Requested() implements Local {}

    /** A caller that waits for a durable snapshot which includes an index. The Machine must have applied it. */
    sealed interface Waiter extends Local, GatewayMessage {
        long index();

        /** The requester fails it when it stops waiting, and the Gateway when the replica stops. */
        CompletableFuture<?> result();
    }

    /** Requests a snapshot, and completes the result with its index. */
    record AwaitDurable(long index, CompletableFuture<Long> result) implements Waiter {}

    /**
     * Requests a backup.
     *
     * @param index the lowest index that the backup must include
     */
    record Export(long index, CompletableFuture<Exported> result) implements Waiter {}

    /**
     * A backup.
     *
     * @param file its bytes, or only its header if there is a {@code rest}
     * @param rest a snapshot whose entities are read from the disk
     */
    record Exported(BackupInfo info, Blocks file, @Nullable TableExport rest) {}

    /**
     * The leader has offered Log a snapshot, which this node should pull.
     *
     * @param offer the snapshot and its holder
     */
    record Fetch(Held offer) implements Local {}

    /** Log's base record for the snapshot at this index is durable. */
    record Covered(long index) implements Local {}

    /** The log no longer continues from the snapshot at this index, which a follower is downloading. */
    record Outdated(long index) implements Local {}

    /** Log has installed the snapshot of {@link Install}. */
    record Installed(long index) implements Local {}

    /** Log does not need the snapshot of {@link Install}, because it has already committed that index. */
    record Unneeded(long index) implements Local {}

    /** Requests the snapshot part of the status, which includes the progress of transfers. */
    record AskStatus(ActorRef<StatusPart> replyTo) implements Local {}

    /** Messages from Snapshots to the Log of the same replica. */
    sealed interface ToLog extends LogMessage {}

    /** A snapshot is durable on this node. Log may drop the entries that it includes, and offer it to followers. */
    record Compact(Held snapshot) implements ToLog {}

    /** A snapshot of this node can no longer be read. */
    record Lost(SnapshotId id) implements ToLog, ToMachine {}

    /**
     * A pulled snapshot is complete, checked, decoded and durable. Answered with {@link Installed} or {@link Unneeded}.
     */
    record Install(EntryId last, Members members, Object image) implements ToLog {}

    /** A follower has pulled a fraction of a snapshot of this node, so Log must retain the entries after it. */
    record Pulled(Peer follower, long index, double fraction) implements ToLog {}

    /** Messages from Snapshots to the Machine of the same replica. */
    sealed interface ToMachine extends MachineMessage {}

    /** Take a snapshot now, or after the one in progress. */
    record TakeNow() implements ToMachine {}

    /** The state is mutable: take the snapshot again, with folding paused. */
    record NeedsPause(long index) implements ToMachine {}

    /** The state has been encoded and verified, so folding may resume. */
    record Resume(long index) implements ToMachine {}

    /**
     * The snapshot has succeeded or failed, so the next one may be taken.
     *
     * @param ok whether this node holds a durable snapshot that reaches this index
     * @param checksum that of the newest snapshot, if it has entities and is the one that was taken
     */
    record TakeEnded(long index, boolean ok, OptionalLong checksum) implements ToMachine {
        public TakeEnded(long index, boolean ok) {
            this(index, ok, OptionalLong.empty());
        }
    }

    /** The reply to {@link LoadNewest}. */
    sealed interface Stored extends GroupMessage {}

    /**
     * The newest readable snapshot.
     *
     * @param members the configuration at its index
     * @param image the decoded snapshot, for the Machine
     */
    record Newest(Held held, Members members, Object image) implements Stored {}

    /** There is no snapshot, not even an unreadable one. */
    record None() implements Stored {}

    /**
     * No snapshot can be read, because all are corrupt, the newest intact one cannot be decoded, or the store has
     * failed.
     *
     * @param why the reason, as a sentence
     */
    record Unreadable(String why) implements Stored {}

    /** Another node's snapshot has replaced those that {@link Distrust} set aside. */
    record Replaced() implements GroupMessage {}

    /**
     * Snapshots has failed and is stopping. This is its last message to the group actor.
     *
     * @param why the reason, as a sentence
     */
    record Failed(String why, Throwable cause) implements GroupMessage {}
}

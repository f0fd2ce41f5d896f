package io.murmuration.actor;

import io.murmuration.core.apply.ResultTracker;
import io.murmuration.core.client.HashCollector;
import io.murmuration.core.log.ArchiveReads;
import io.murmuration.core.model.ClientRpc.Outcome;
import io.murmuration.core.model.DryRun;
import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.Halt;
import io.murmuration.core.model.HandOverStep;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.PeerNotices;
import io.murmuration.core.model.ReleaseFit;
import io.murmuration.core.model.StoreRecord;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** The messages of a replica's Log. */
public sealed interface LogMessage
        permits LogMessage.Local,
                PurgeStep,
                ReplicaRefs,
                SnapshotsMessage.ToLog,
                StoreMessage.Written,
                StoreMessage.EntriesRead,
                Wire {
    /** Messages that never leave the node. */
    sealed interface Local extends LogMessage {}

    /**
     * Stop acknowledging anything below this term, and reply with {@link ElectionMessage.Fenced} (F1, F3). The term and
     * vote are already durable. A term that equals the fence only requests the log's position again.
     *
     * @param attempt Election's count of fence requests, repeated in the reply
     */
    record Fence(long term, long attempt) implements Local {}

    /** Election has won this term. Ignored unless the term equals the fence. */
    record Lead(long term) implements Local {}

    /** Election has learned a term's leader, so Log can refuse proposals with a hint. */
    record Follow(long term, String leader) implements Local {}

    /** Stop leading this term, for example because a majority no longer answers. The fence stays. */
    record Resign(long term) implements Local {}

    /** The group has become quiescent or active. While it is quiescent, followers need no reminders. */
    record Quiesce(boolean quiescent) implements Local {}

    /**
     * Machine has started. Log sends it the entries after this index.
     *
     * @param index the index of the state that it started from
     */
    record MachineReady(long index) implements Local {}

    /**
     * Machine has applied the entries up to this index, so Log may send more.
     *
     * @param index the last applied index
     * @param results what the entries since the last such message returned, if that is to be stored
     * @param busyNanos the time spent on folds and dry runs since then
     */
    record Applied(long index, ResultTracker.@Nullable Range results, long busyNanos) implements Local {}

    /**
     * Reads have had their turn on the Machine, and must be resumed after that of the commands.
     *
     * @param nanos how long that may last
     * @param idleNanos for how long the Machine may be idle in it
     */
    record ReadsYield(long nanos, long idleNanos, MachineMessage resume) implements Local {}

    /** From Machine: store the hash of its state. */
    record NoteState(StoreRecord.StateNoted hash) implements Local {}

    /** A refusal that the Machine cannot send, because it has forgotten the session's Gateway. */
    record Unaddressed(long session, Outcome outcome) implements Local {}

    /** A step of a leadership transfer, from Election. */
    record TransferStep(long term, HandOverStep step) implements Local {}

    /** A health probe. Answered with {@link ElectionMessage.LogHealth}. */
    record HealthProbe() implements Local {}

    /** From Log to itself, after the messages that were waiting when a batch began: send the batch. */
    record Flush() implements Local {}

    /** A node has reported its incarnation, which is durable there. */
    record Met(Peer peer) implements Local {}

    /** A node has reported that it belongs to another group of the same name. */
    record ForeignNode(String node, UUID group) implements Local {}

    /** The core's timer has fired. */
    record Wake() implements Local {}

    /** Requests Log's part of the status. */
    record AskStatus(ActorRef<StatusPart> replyTo) implements Local {}

    /** A node that is not a known member has sent a message. If this Log leads, it replies with the configuration. */
    record Describe(Peer peer) implements Local {}

    /** A leader of this group does not list this node as a member. */
    record Described(Peer from, FoundingRpc.Leads message) implements Local {}

    /**
     * What the status is to say about other nodes.
     *
     * @param notices all current notices
     */
    record Notices(PeerNotices notices) implements Local {}

    /** The replica must halt unless its log reaches an index. */
    record HaltBelow(long index, Halt halt) implements Local {}

    /**
     * The replica is about to stop: write the commit index, and then the Machine's last results. Answered with
     * {@link GroupMessage.CommitNoted}.
     *
     * @param deadline when the Machine gives up hashing its state, on the monotonic clock
     */
    record NoteCommit(long deadline) implements Local {}

    /** Answers {@link MachineMessage.SendResults}. */
    record ResultsSent() implements Local {}

    /** From the Machine, whenever that changes. */
    record ReleaseIs(ReleaseFit fit) implements Local {}

    /** Current releases cannot apply the entries up to an index, so followers need a snapshot in their place. */
    record Obsolete(long index) implements Local {}

    /** From an archiver, through the Gateway: see {@link ArchiveReads.Request}. */
    record ReadForArchive(long after, int bytesMax, boolean large, CompletableFuture<ArchiveSlice> answer)
            implements Local, GatewayMessage {
        @Override
        public String toString() {
            return "ReadForArchive[" + after + "]";
        }
    }

    /** Answers {@link ReadForArchive}. */
    record ArchiveSlice(UUID groupId, ArchiveReads.Slice slice) {}

    /** From an archiver, through the Gateway: keep the entries after an index. */
    record PinForArchive(String archiver, long index, long intervalNanos) implements Local, GatewayMessage {}

    /** Answers {@link GatewayMessage.CompareStates}. */
    record Compared(long number, HashCollector.Result result) implements Local {}

    /** A member reports the deletion of the group. */
    record DeletedAt(long index) implements Local {}

    /** From Machine: send {@link MachineMessage.Leads} now and at every change. */
    record FollowLeadership() implements Local {}

    /** From Machine: whether it is short of memory, and must therefore be able to refuse commands. */
    record RequireDryRuns(boolean required) implements Local {}

    /** From Machine: the estimated sizes of its state now and at its newest snapshot, each 0 if it is unknown. */
    record StateMeasured(long bytes, long savedBytes) implements Local {
        public static final StateMeasured NONE = new StateMeasured(0, 0);

        /**
         * The difference of two estimates leaves out their error about what a snapshot already holds. It is scaled down
         * if that snapshot is smaller than its estimate, as with a compact serializer.
         */
        public long growthSince(long snapshotBytes) {
            if (snapshotBytes == 0) {
                return bytes;
            }
            long growth = Math.max(0, bytes - savedBytes);
            return snapshotBytes < savedBytes ? (long) ((double) growth * snapshotBytes / savedBytes) : growth;
        }
    }

    /**
     * From Machine: append these entries. Ignored unless this node still leads the term.
     *
     * @param payloads ticks, completions of effects, or a retention
     */
    record Append(long term, List<Payload> payloads) implements Local {}

    /**
     * Answers {@link MachineMessage.RunDry}.
     *
     * @param result the entries that may be appended
     */
    record DryRunEnded(DryRun.Result result) implements Local {}
}

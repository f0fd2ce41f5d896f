package io.murmuration.actor;

import io.murmuration.core.apply.HashJob;
import io.murmuration.core.apply.Image;
import io.murmuration.core.apply.ManagedTables;
import io.murmuration.core.apply.Question;
import io.murmuration.core.apply.ReadContext;
import io.murmuration.core.apply.Watcher;
import io.murmuration.core.apply.entities.EntityScan;
import io.murmuration.core.apply.leader.DryRunCopy;
import io.murmuration.core.apply.leader.ManagedView;
import io.murmuration.core.apply.leader.UnreadableValues;
import io.murmuration.core.apply.rows.RowPage;
import io.murmuration.core.model.DryRun;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.request.Source;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** The messages of a replica's Machine. */
public sealed interface MachineMessage
        permits MachineMessage.Local, PurgeStep.Ended, ReplicaRefs, ReplyPath, SnapshotsMessage.ToMachine, Wire {
    /** Messages that never leave the node. */
    sealed interface Local extends MachineMessage {}

    /**
     * Committed entries. Each index arrives once, without gaps.
     *
     * @param entries at least one entry
     * @param answering whether this node led when they were committed, so that this Machine replies to the clients
     */
    record Committed(List<Entry> entries, boolean answering) implements Local {
        public Committed {
            entries = List.copyOf(entries);
        }
    }

    /** A health probe. Answered with {@link ElectionMessage.MachineHealth}. */
    record HealthProbe() implements Local {}

    /**
     * Replaces the state, because Log has installed a snapshot or the Machine had no state. Answered with
     * {@link LogMessage.MachineReady}.
     */
    record Restore(Image<?> image) implements Local {}

    /** Answers {@link ElectionMessage.AskLeader}; null if this run of the replica has known no leader. */
    record LastLeader(@Nullable String node) implements Local {}

    /** From Machine to itself: fold the next slice of committed entries. Health probes are answered between slices. */
    record Slice() implements Local {}

    /** From Log, before a graceful stop: hash the state unless that takes beyond the deadline. */
    record SendResults(long deadline) implements Local {}

    /** A background job has hashed the state for the journal, unless {@code hash} is null. */
    record StateHashed(StoreRecord.@Nullable StateNoted hash) implements Local {}

    /**
     * Runs a read once {@code index} is applied.
     *
     * @param index the lowest index that must be applied, or 0 to read the current state
     * @param reader receives the state, and completes the caller's result itself
     */
    record Read(long index, Consumer<ReadContext> reader) implements Local {}

    /** From a background thread: a state has been hashed. */
    record Hashed(HashJob.Result result) implements Local {}

    /** From a background thread: some entities have been decoded. */
    record Scanned(EntityScan scan, EntityScan.Slice slice) implements Local {}

    /**
     * A watcher's request.
     *
     * @param question the request, which names the watcher that gets the reply
     */
    record Watch(Question question) implements Local {}

    /** Removes a watcher. */
    record Unwatch(Watcher watcher) implements Local {}

    /** Requests Machine's part of the status. */
    record AskStatus(ActorRef<StatusPart> replyTo) implements Local {}

    /** The messages of the tasks that only a leader's Machine has. */
    sealed interface ForLeader extends Local {}

    /**
     * From Log, after {@link LogMessage.FollowLeadership}.
     *
     * @param term the term that this node leads, or 0
     */
    record Leads(long term) implements ForLeader {}

    /** From Log: fold entries on a copy of the state. Answered with {@link LogMessage.DryRunEnded}. */
    record RunDry(DryRun request) implements ForLeader {}

    /** From Log: the following entries have had no dry run, and no result is awaited. */
    record EndDryRuns() implements ForLeader {}

    /** From a background thread: the state has been copied for dry runs. */
    record Copied(DryRunCopy copy) implements ForLeader {}

    /**
     * From Log: entries of a {@link LogMessage.Append} were not queued.
     *
     * @param why the reason, as a clause
     */
    record NotAppended(long term, List<Payload> payloads, String why) implements ForLeader {}

    /**
     * An effect's handler has succeeded.
     *
     * @param result the command that it returned, or null
     * @param receiver the entry that has received a sent command, or null
     * @param givenUp whether it has failed instead, and the result is that of its attempt limit
     */
    record Delivered(long attempt, @Nullable Encoded result, Source.@Nullable Dependency receiver, boolean givenUp)
            implements ForLeader {
        public Delivered(long attempt, @Nullable Encoded result) {
            this(attempt, result, null, false);
        }
    }

    /**
     * An effect's handler has failed.
     *
     * @param error the failure, as a clause
     * @param cause the exception, or null
     */
    record NotDelivered(
            long attempt, String error, @Nullable Throwable cause) implements ForLeader {}

    /** The timer of the leader's tasks has fired. */
    record Wake() implements ForLeader {}

    /** From the gateway: a call of {@link io.murmuration.machine.internal.DropControl#permitDrops}. */
    record PermitDrops(boolean permitted, CompletableFuture<Boolean> answer) implements ForLeader, GatewayMessage {}

    /** This release cannot decode the snapshot that another member has sent. */
    record Undecodable(long index) implements Local {}

    /** From a background job: the stored values that this release cannot read. */
    record Checked(long number, UnreadableValues result) implements ForLeader {}

    /**
     * From the gateway: asks for the timers and effects.
     *
     * @param ofRows reads a page of them, if they are rows
     */
    record AskPending(Function<ManagedTables, RowPage<?>> ofRows, CompletableFuture<Pending> answer)
            implements ForLeader, GatewayMessage {}

    /**
     * The timers and effects of a Machine.
     *
     * @param elapsedMillis the elapsed log time that an entry would have now
     * @param rows the page that was asked for, or null if {@code state} lists everything
     * @param failing the effects whose last attempt on this node has failed
     */
    record Pending(
            long index,
            long elapsedMillis,
            long wallClockMillis,
            ManagedState state,
            @Nullable RowPage<?> rows,
            List<ManagedView.Failing> failing) {}
}

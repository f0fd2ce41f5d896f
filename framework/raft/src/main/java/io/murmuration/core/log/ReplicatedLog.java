package io.murmuration.core.log;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Control;
import io.murmuration.core.model.ClientRpc.Open;
import io.murmuration.core.model.ClientRpc.Outcome;
import io.murmuration.core.model.ClientRpc.Propose;
import io.murmuration.core.model.ClientRpc.ReadIndex;
import io.murmuration.core.model.DiskLevel;
import io.murmuration.core.model.DryRun;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.ForkDetected;
import io.murmuration.core.model.Halt;
import io.murmuration.core.model.HandOverStep;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.LogRpc.AppendEntries;
import io.murmuration.core.model.LogRpc.Outdated;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.ReleaseFit;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.core.model.time.LinkWindows;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Makes the decisions of one replica's Log. It owns the entries, the configuration, the commit index and, while it
 * leads, nextIndex and matchIndex (§5.3, §5.4.2). It acknowledges nothing below its fence, which Election moves (F1,
 * F2), and nothing at all before the first fence (F4).
 *
 * <p>There is one method per message, and each returns the effects to perform, in order. Not thread-safe: one actor
 * owns it. It is deterministic and uses no clock, randomness or I/O. {@code now} is the monotonic clock in nanoseconds.
 */
public final class ReplicatedLog {
    private static final long CLOSED = -1;

    private final LogState state;
    private final Proposals proposals;
    private final RecentGateways gateways = new RecentGateways();
    private long fence = CLOSED;
    private Follower follower;
    private @Nullable Leader leader;
    private final DeferredRequest deferred = new DeferredRequest();
    private final MembersDesk members;
    private boolean reportsLeadership;

    /**
     * Creates the Log of a starting replica. All recovered entries are durable.
     *
     * @param self this node and its incarnation
     * @param settings limits and timeouts
     * @param recovered what the Store read
     */
    public ReplicatedLog(Peer self, LogSettings settings, Recovered recovered) {
        this.state = new LogState(self, settings, recovered);
        this.proposals = new Proposals(settings.timeoutNanos());
        this.follower = new Follower(state, CLOSED);
        this.members = new MembersDesk(state, () -> leader);
        state.memoryPolicy().share(Long.MAX_VALUE, false);
    }

    /**
     * Raises the fence, never lowers it. Raising it ends leadership. Always answered by {@link Effect.Fenced}.
     *
     * @param term the new term, which must already be durable
     * @param attempt repeated in the answer
     */
    public List<Effect> fence(long term, long attempt, long now) {
        if (term > fence) {
            endLeading();
            fence = term;
            follower = new Follower(state, fence);
        }
        state.emit(new Effect.Fenced(fence, attempt, state.tail().last(), state.members(), state.mayStand()));
        DeferredRequest.Request waiting = deferred.take(fence);
        if (waiting != null) {
            request(waiting.from(), waiting.message(), now);
        }
        state.prefix().fenced(fence, leader != null, now);
        state.metadata().start(now);
        state.archivePins().start(now);
        state.reportIfDeleted();
        return state.takeEffects();
    }

    /**
     * Begins to lead, if the term is the fence.
     *
     * @param term the term that Election has won
     * @param at the clocks
     */
    public List<Effect> lead(long term, Moment at) {
        if (term == fence && leader == null) {
            follower.follow(state.self().node());
            state.leading(true);
            leader = new Leader(state, proposals, term, at);
            reportLeadership();
        }
        return state.takeEffects();
    }

    /**
     * Records the leader that Election reports.
     *
     * @param term the term
     * @param node its leader
     */
    public List<Effect> follow(long term, String node) {
        if (term == fence) {
            follower.follow(node);
            follower.announceEarly(node);
        }
        return state.takeEffects();
    }

    /** Ends the leadership of this term without moving the fence. */
    public List<Effect> resign(long term) {
        if (leader != null && leader.term() == term) {
            endLeading();
        }
        return state.takeEffects();
    }

    /**
     * Handles a message from another node's Log.
     *
     * @param from the sender
     */
    public List<Effect> receive(Peer from, LogRpc message, long now) {
        if (message.term() > fence) {
            state.emit(new Effect.TermSeen(message.term()));
            deferred.hold(from, message);
        } else if (message instanceof AppendEntries request) {
            request(from, request, now);
        } else if (message instanceof LogRpc.FromLeader) {
            if (current(from, message)) {
                follower.receiveFromLeader(from, message, now);
            }
        } else if (leader != null && message.term() == fence) {
            leader.reply(from, message, now);
        }
        return state.takeEffects();
    }

    /**
     * Records that the Store has made this write and all earlier ones durable.
     *
     * @param sequence the write's sequence number
     */
    public List<Effect> written(long sequence, long now) {
        state.durability().written(sequence);
        state.durability().progressed(now);
        state.prefix().written(sequence);
        if (leader != null) {
            leader.durable(now);
        } else {
            follower.durable();
        }
        return state.takeEffects();
    }

    /** Handles a Gateway's request to open a session. */
    public List<Effect> open(Peer from, Open message, Moment at) {
        if (leader != null) {
            leader.open(from.node(), message, at);
        } else {
            ClientRedirect.refuse(state, follower.hint(), from, message);
        }
        return state.takeEffects();
    }

    /** Handles a Gateway's commands. */
    public List<Effect> propose(Peer from, Propose message, Moment at) {
        if (leader != null) {
            gateways.heard(from.node(), message);
            leader.propose(from.node(), message, at);
        } else {
            ClientRedirect.refuse(state, follower.hint(), from, message);
        }
        return state.takeEffects();
    }

    /** Records the deadlines of queued commands. */
    public void deadlines(ClientRpc.Deadlines message, long now) {
        if (leader != null) {
            proposals.setDeadlines(message);
        }
    }

    /** Sends a refusal for the Machine, which has forgotten the session's Gateway. */
    public List<Effect> unaddressed(long session, Outcome outcome) {
        return gateways.answer(session, outcome);
    }

    /** Handles a Gateway's request for the index of a linearizable read. */
    public List<Effect> readIndex(Peer from, ReadIndex message, long now) {
        if (leader != null) {
            leader.readIndex(from.node(), message, now);
        } else {
            ClientRedirect.refuse(state, follower.hint(), from, message);
        }
        return state.takeEffects();
    }

    /** Handles an admin request from a Gateway. */
    public List<Effect> control(Peer from, Control message, Moment at) {
        if (leader != null) {
            leader.control(from.node(), message, at);
        } else {
            ClientRedirect.refuse(state, follower.hint(), from, message);
        }
        return state.takeEffects();
    }

    /** Tells the Machine whether this node leads, now and at every change. */
    public List<Effect> followLeadership() {
        reportsLeadership = true;
        reportLeadership();
        return state.takeEffects();
    }

    /** Queues entries that the Machine requests. Ignored unless this Log still leads the term. */
    public List<Effect> proposeOwn(long term, List<Payload> payloads, Moment at) {
        if (leader != null && leader.term() == term) {
            leader.proposeOwn(payloads, at);
        }
        return state.takeEffects();
    }

    /** Handles the result of {@link Effect.RunDry}. */
    public List<Effect> dryRunEnded(DryRun.Result result, long now) {
        if (leader != null && leader.term() == result.term()) {
            leader.dryRunEnded(result, now);
        }
        return state.takeEffects();
    }

    /** Handles a leadership transfer step from Election. */
    public List<Effect> handOver(long term, HandOverStep step, long now) {
        if (leader != null && leader.term() == term) {
            leader.transferStep(step, now);
        }
        return state.takeEffects();
    }

    /** Appends queued proposals. Called when the mailbox has been drained after {@link Effect.FlushSoon}. */
    public List<Effect> flush(long now) {
        proposals.flushed();
        if (leader != null) {
            leader.flush(now);
        }
        return state.takeEffects();
    }

    /**
     * Records that the Machine has started.
     *
     * @param index the index of its state
     */
    public List<Effect> machineReady(long index) {
        state.machineReady(index);
        return state.takeEffects();
    }

    /** Records that the Machine has no state and waits for a snapshot. Called before anything else. */
    public void machineWithoutState() {
        state.prefix().stateless();
    }

    /** Declares that the group holds entities. From then on, {@link #retireFolded} must follow each message. */
    public void holdEntities(boolean acceptsMissingHashes) {
        state.folded().ofEntities(acceptsMissingHashes);
    }

    /** Replaces the {@link FoldedEntries} with a snapshot, once that is due. */
    public List<Effect> retireFolded(long now) {
        state.folded().retire(now);
        return state.takeEffects();
    }

    /** {@return the number of the comparison of states that an activation waits for, or 0} */
    public long comparison() {
        return leader == null ? 0 : leader.floor().equalStates().comparison();
    }

    /** Handles the end of a {@link #comparison}, with each node's hash or the reason why it has none. */
    public List<Effect> compared(long number, Map<String, String> hashes, Map<String, String> reasons, long now) {
        if (leader != null && number == comparison()) {
            leader.floor().compared(hashes, reasons, now);
        }
        return state.takeEffects();
    }

    /** Shares the windows for catch-up with the node's other groups. Called before the first message. */
    public void shareLinks(LinkWindows links) {
        state.links(links);
    }

    /** Lets a dry run take longer while the Machine is making progress. Called before the first message. */
    public void watchMachine(BooleanSupplier busy) {
        state.watchMachine(busy);
    }

    /** Lets this node postpone activations. Each attempt asks again. Called before the first message. */
    public void holdActivationWhile(BooleanSupplier held) {
        state.holdActivationWhile(held);
    }

    /** Compacts the log up to a durable local snapshot (§7). */
    public List<Effect> compact(Held snapshot, long now) {
        state.prefix().hold(snapshot);
        state.memoryPolicy().trim(pin(now), state.settings().tailBytesMax(), advancing(now), now);
        if (leader != null) {
            leader.offerAgain(now);
        }
        return state.takeEffects();
    }

    /** Drops the entries up to an index that a snapshot includes, without the usual tail for slow followers. */
    public List<Effect> dropTo(long index, long now) {
        state.archivePins().hurry(index, now);
        state.prefix().trim(Math.min(index, pin(now)), 0, now);
        return state.takeEffects();
    }

    /** Keeps no tail for followers up to an index, as soon as a snapshot includes it. */
    public List<Effect> obsolete(long index, long now) {
        state.archivePins().hurry(index, now);
        state.prefix().obsolete(index);
        state.prefix().trim(pin(now), now);
        return state.takeEffects();
    }

    /** Answers an archiver with {@link Effect.Archive}, at once or after a read of the journal. */
    public List<Effect> readForArchive(ArchiveReads.Request request) {
        state.archiveReads().add(request);
        return state.takeEffects();
    }

    /** Keeps the entries after an index for an archiver, within the limits of {@link ArchivePins}. */
    public List<Effect> pinForArchive(String archiver, long index, long intervalNanos, long now) {
        state.archivePins().renew(archiver, index, intervalNanos, now);
        if (index == Long.MAX_VALUE || state.prefix().holdsObsolete()) {
            state.memoryPolicy().trim(pin(now), state.settings().tailBytesMax(), advancing(now), now);
        }
        state.metadata().notePin(now);
        return state.takeEffects();
    }

    /** Sets this log's equal share of the node's disk, which bounds what archivers can pin. */
    public void limitArchivePins(long equalShare) {
        state.archivePins().shareDisk(equalShare);
    }

    /**
     * Limits the entries that are retained for followers. The next {@link #shareDisk} applies it.
     *
     * @param logs how many logs share the node's disk limit
     * @param volumeBytes what the free disk space allows for all of them
     */
    public void limitRetention(long bytesMax, int logs, long volumeBytes) {
        state.limits().shareRetention(bytesMax, logs, volumeBytes);
    }

    public boolean hasDroppedTo(long index) {
        return state.tail().base().index() >= index;
    }

    /** Sets this log's share of the node's memory; see {@link LogMemoryPolicy#share}. */
    public List<Effect> share(long bytes, boolean strict, long now) {
        state.memoryPolicy().share(bytes, strict);
        state.memoryPolicy().compact(pin(now), lagging(), advancing(now), now);
        return state.takeEffects();
    }

    /**
     * Sets this log's share of the node's disk.
     *
     * @param routineShare what snapshots and compaction keep the log well within
     * @param bytesMax that, or more while other logs leave room
     */
    public List<Effect> shareDisk(long routineShare, long bytesMax, long now) {
        state.limits().shareDisk(routineShare, bytesMax);
        state.memoryPolicy().compact(pin(now), lagging(), advancing(now), now);
        return state.takeEffects();
    }

    /**
     * Reports the node's disk space. Once called, it must follow each message.
     *
     * @param exempt whether the group is so small that it may always grow
     * @param snapshotNanos roughly how long the snapshots of all groups on the node take
     */
    public List<Effect> diskIs(DiskLevel level, boolean exempt, long snapshotNanos, long now) {
        if (state.disk().update(level, exempt, snapshotNanos, now)) {
            announcementChanged(now);
        }
        return state.takeEffects();
    }

    /** The Machine reports how this node's release fits the data. */
    public List<Effect> releaseIs(ReleaseFit fit, long now) {
        if (state.releaseIs(fit)) {
            announcementChanged(now);
        }
        return state.takeEffects();
    }

    private void announcementChanged(long now) {
        if (leader == null) {
            follower.announcementChanged(now);
        } else {
            leader.reportYielding();
        }
    }

    /** Sets how much the log may still append beyond its disk limit, so that deletions can make a snapshot fit. */
    public void allowOverdraft(long bytes) {
        state.limits().allowOverdraft(bytes);
    }

    /** {@return the size of the newest durable snapshot as it is sent, or 0} */
    public long snapshotBytes() {
        Held held = state.prefix().held();
        return held == null ? 0 : held.size();
    }

    /** {@return the size of the entries that no snapshot includes} */
    public long bytesAfterSnapshot() {
        return state.disk().bytesAfter(Math.min(snapshot(), state.applied()), last());
    }

    /** Handles the result of {@link Effect.Read}, which has no entries if the read has failed. */
    public List<Effect> entriesRead(long number, List<Entry> entries, @Nullable String failure, long now) {
        state.reads().ended(number, entries, failure, now);
        resumeReaders(now);
        return state.takeEffects();
    }

    /** Stops offering a local snapshot that can no longer be read. */
    public List<Effect> lost(SnapshotId snapshot) {
        state.prefix().lost(snapshot);
        return state.takeEffects();
    }

    /**
     * Installs a snapshot from another node, which must already be durable on this one. Answered by
     * {@link Effect.Restore} with {@link Effect.Covered}, or by {@link Effect.Unneeded}.
     *
     * @param last the last entry that it includes
     * @param members the configuration at that entry
     * @param image an opaque value for the Machine
     */
    public List<Effect> install(EntryId last, Members members, Object image, long now) {
        state.prefix().install(last, members, image, fence, leader != null, now);
        return state.takeEffects();
    }

    /** Records that a follower is pulling this node's snapshot at the given index, and has this fraction of it. */
    public List<Effect> pulled(Peer peer, long index, double fraction, long now) {
        if (leader != null) {
            leader.pulled(peer, index, fraction, now);
        }
        return state.takeEffects();
    }

    /** Passes a large entry to the Machine if it is this group's turn. Called after each message. */
    public List<Effect> takeTurn(long now) {
        if (!state.applyTurn().take(now)) {
            return List.of();
        }
        state.feedMachine();
        return state.takeEffects();
    }

    /** Makes a leader limit its unapplied entries. From then on, {@link #folded} must follow {@link #applied}. */
    public void measureFolds() {
        state.measureFolds();
    }

    /** {@return for how long the oldest proposal has been in the leader's queue, or 0} */
    public long queuedNanos(long now) {
        return proposals.waitedNanos(now);
    }

    /** Records the time that the Machine has spent on folds and dry runs since its last report. */
    public List<Effect> folded(long busyNanos, long now) {
        state.recentFolds().applied(state.applied(), busyNanos);
        if (leader != null) {
            leader.folded(busyNanos, now);
        }
        return state.takeEffects();
    }

    /** Records that the Machine has applied up to this index. */
    public List<Effect> applied(long index) {
        state.applied(index);
        return state.takeEffects();
    }

    /**
     * The replica is about to stop: stores the commit index, so that all that was applied is readable after a restart.
     *
     * @param now the monotonic clock
     * @return the effects to perform
     */
    public List<Effect> noteCommit(long now) {
        state.metadata().flush(now);
        return state.takeEffects();
    }

    /** Stores the results of applied entries with the next commit index. A range never extends across a snapshot. */
    public void noteResults(StoreRecord.ResultsNoted range, boolean followsSnapshot) {
        state.metadata().results().add(range, followsSnapshot);
    }

    /** Stores the hash of the state with the next commit index. */
    public void noteState(StoreRecord.StateNoted hash) {
        state.metadata().results().add(hash);
    }

    /** Whether this log has yet to learn from a leader that it has all committed entries. */
    public boolean isStarting() {
        return state.startup().isAwaited();
    }

    /** Answers Election's health probe. */
    public List<Effect> pulse() {
        state.reportHealth();
        return state.takeEffects();
    }

    /** Records whether the group is quiescent, in which case idle followers are sent nothing. */
    public List<Effect> doze(boolean quiescent, long now) {
        if (leader != null) {
            leader.quiesce(quiescent, now);
        }
        return state.takeEffects();
    }

    /**
     * Runs the timers that are due. Called at {@link #wakeAt}; additional calls are harmless.
     *
     * @throws IllegalStateException if the Store has not answered a write for 60 s
     */
    public List<Effect> wake(long now) {
        state.durability().check(now);
        if (state.reads().resumes(now)) {
            resumeReaders(now);
        }
        if (state.archivePins().expire(now)) {
            state.memoryPolicy().trim(pin(now), state.settings().tailBytesMax(), advancing(now), now);
            state.metadata().notePin(now);
        }
        if (Deadline.due(state.metadata().wakeAt(), now)) {
            state.metadata().flush(now);
        }
        if (leader != null) {
            leader.wake(now);
        }
        return state.takeEffects();
    }

    /** {@return when {@link #wake} is to be called, on the monotonic clock; {@link Long#MAX_VALUE} for never} */
    public long wakeAt() {
        long at = Deadline.earlier(
                state.durability().writeDeadline(), state.metadata().wakeAt());
        at = Deadline.earlier(at, state.reads().wakeAt());
        at = Deadline.earlier(at, state.archivePins().wakeAt());
        at = Deadline.earlier(at, state.folded().wakeAt());
        at = Deadline.earlier(at, state.disk().wakeAt());
        at = Deadline.earlier(at, state.applyTurn().wakeAt());
        return leader == null ? at : Deadline.earlier(at, leader.wakeAt());
    }

    /** {@return the fence: the lowest term that is acknowledged, or -1 before the first one} */
    public long fence() {
        return fence;
    }

    /** {@return whether this Log leads its fence's term} */
    public boolean leading() {
        return leader != null;
    }

    /** {@return the last index of the newest durable snapshot, or 0} */
    public long snapshot() {
        return state.prefix().index();
    }

    /** {@return the last entry before the log, or {@link EntryId#NONE}} */
    public EntryId base() {
        return state.tail().base();
    }

    /** {@return the end of the log} */
    public EntryId last() {
        return state.tail().last();
    }

    /** {@return the index up to which the log in memory is on disk} */
    public long durable() {
        return state.durability().durable();
    }

    /** {@return the index up to which the log is known to be committed} */
    public long commit() {
        return state.commit();
    }

    /** {@return the size of the log in memory, as {@link Entry#size} counts, with spare arrays, reads and the index} */
    public long bytes() {
        return state.tail().memoryBytes() + state.evictedHeapBytes();
    }

    /** {@return what counts against the node's memory, which includes queued proposals and pieces of entries} */
    public long chargedBytes() {
        long pieces = leader == null ? follower.pieceBytes() : leader.pieceBytes();
        return bytes() + proposals.queueBytes() + pieces;
    }

    /** {@return the limit of {@link #bytes}, as far as entries are committed and durable} */
    public long bytesMax() {
        return state.limits().heapBytes();
    }

    /** {@return the size of all entries after the base, in the heap or not} */
    public long retainedBytes() {
        return state.tail().bytes();
    }

    /** {@return the last index whose entry is not in the heap; at least that of {@link #base}} */
    public long evictedTo() {
        return state.tail().evictedTo();
    }

    /** {@return the size of an entry after {@link #base}, which for a small evicted one is an estimate} */
    public long size(long index) {
        return state.tail().estimatedSize(index);
    }

    /** {@return the id of the entry at an index from {@link #base} to {@link #last}} */
    public EntryId id(long index) {
        return state.tail().id(index);
    }

    /** Sets whether a leader folds commands in a dry run, even if its machine needs none. */
    public void requireDryRuns(boolean required) {
        state.requireDryRuns(required);
    }

    /** {@return access to the configuration and membership changes} */
    public MembersDesk members() {
        return members;
    }

    /** {@return a view of this Log at the given monotonic time} */
    public LogView view(long now) {
        return LogView.of(state, members, follower, proposals, leader, now);
    }

    /** {@return the first retained entry of each term, oldest first, for at most the newest {@code max} terms} */
    public List<EntryId> termStarts(int max) {
        return state.tail().termStarts(max);
    }

    /** {@return the match index of each other member, by node; empty unless this Log leads} */
    public SortedMap<String, Long> matched() {
        return leader == null ? new TreeMap<>() : leader.matched();
    }

    /** {@return the entry at an index after {@link #evictedTo}, up to {@link #last}} */
    public Entry entry(long index) {
        return state.tail().entry(index);
    }

    private void resumeReaders(long now) {
        state.forks().compareEvicted();
        state.archiveReads().resume();
        state.feedMachine();
        if (leader != null) {
            leader.entriesRead(now);
        }
    }

    private void request(Peer from, AppendEntries request, long now) {
        if (current(from, request)) {
            members.leaderHeard();
            follower.append(from, request, now);
            proposals.settle(state, follower.hint());
        }
    }

    private boolean current(Peer from, LogRpc request) {
        if (request.term() < fence) {
            state.emit(new Effect.Send(from.node(), new Outdated(fence, request.sequence())));
            return false;
        }
        if (leader != null) {
            throw new ForkDetected(
                    Halt.Fork.UNKNOWN,
                    "Election safety: " + from + " acts as the leader of term " + fence + ", which " + state.self()
                            + " leads.");
        }
        return true;
    }

    private void reportLeadership() {
        if (reportsLeadership) {
            state.emit(new Effect.Leads(leader == null ? 0 : leader.term()));
        }
    }

    private long pin(long now) {
        return leader == null ? CompactedPrefix.NO_PIN : leader.pin(now);
    }

    private LongStream advancing(long now) {
        return leader == null ? LongStream.of(state.memoryPolicy().retainedAfter()) : leader.advancing(now);
    }

    private LongStream lagging() {
        return leader == null ? LongStream.empty() : leader.lagging();
    }

    private void endLeading() {
        if (leader != null) {
            leader.end(null);
            leader = null;
            state.leading(false);
            state.reads().forgetFollowers();
            reportLeadership();
        }
    }
}

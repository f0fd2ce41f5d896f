package io.murmuration.core.apply;

import io.murmuration.core.apply.entities.Backing;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.entities.TableMemory;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.InvariantViolation;
import io.murmuration.core.model.MachineRpc;
import io.murmuration.core.model.MachineRpc.OutcomeHash;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.table.TableFailed;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Applies committed entries to the state (§5.3, §8). It is the only owner of lastApplied, the state and the sessions.
 * "If a server has applied a log entry at a given index to its state machine, no other server will ever apply a
 * different log entry for the same index" (figure 3): it applies entries strictly in index order, so its state at an
 * index is the same on every node. It compares hashes with the other members, and stops if it has diverged.
 *
 * <p>Entries are applied in slices, so that health probes and reads are answered in between. Log bounds the backlog by
 * staying within a window of bytes after the last applied entry. Deterministic, provided that the application's fold
 * and codec are. Not thread-safe.
 *
 * @param <S> the type of the state
 */
public final class Machine<S> {
    /** The maximum number of entries that are applied before other messages are processed. */
    public static final int SLICE_ENTRIES = 256;

    /** A slice or a dry run also ends when it has read and written this much of a table on disk. */
    public static final long SLICE_ROW_BYTES = 4 << 20;

    /** Both also end when they have added this much to the heap, so that the node can count it. */
    public static final long SLICE_HEAP_BYTES = 2 << 20;

    private static final long NOT_PAUSED = -1;

    private final String group;
    private final Blueprint<S> blueprint;
    private final long hashEvery;
    private final AppliedState<S> appliedState;
    private final SnapshotTrigger trigger;
    private final SpillPolicy spills;
    private final DivergenceChecks divergence;
    private final ComparisonPoints points;
    private final Watches watches;
    private final StateCaptures captures;

    private final ArrayDeque<Pending> backlog = new ArrayDeque<>();
    private EntryId received = EntryId.NONE;
    private boolean hasState = true;
    private boolean continues;
    /** The index of the snapshot for which folding is paused, or {@link #NOT_PAUSED}. */
    private long pausedAt = NOT_PAUSED;

    private boolean copying;
    private boolean scanning;
    private boolean waitsForNode;
    private boolean suspended;
    private @Nullable Runnable onChecked;
    private @Nullable Runnable onLogsResults;

    private long readsFrom;
    private long shrunkAt;

    private final PendingReads reads;

    private record Pending(Entry entry, boolean answering) {}

    /**
     * A machine in its initial state, at index 0.
     *
     * @param blueprint the state machine, codec and settings
     * @param base the initial members of the group
     */
    public Machine(Blueprint<S> blueprint, Members base) {
        this(blueprint, base, blueprint.machine().initial());
    }

    /**
     * A machine at index 0 that has its own copy of the initial state.
     *
     * @param blueprint the state machine, codec and settings
     * @param base the initial members of the group
     * @param initial the state before the first command
     */
    public Machine(Blueprint<S> blueprint, Members base, S initial) {
        this.blueprint = blueprint;
        group = blueprint.group();
        hashEvery = blueprint.settings().hashEvery();
        appliedState = new AppliedState<>(blueprint, base, initial);
        trigger = new SnapshotTrigger(
                blueprint.settings().snapshotBytes(), group, blueprint.self().node());
        spills = new SpillPolicy(trigger);
        divergence = new DivergenceChecks(appliedState);
        points = new ComparisonPoints(appliedState);
        reads = new PendingReads(appliedState);
        watches = new Watches(appliedState);
        captures = new StateCaptures(appliedState, blueprint.codec(), divergence);
    }

    /**
     * Creates a machine from a local snapshot.
     *
     * @param blueprint the state machine, codec and settings
     * @param image the decoded snapshot
     * @param <S> the type of the state
     * @return a machine at the image's index
     */
    public static <S> Machine<S> restored(Blueprint<S> blueprint, Image<?> image) {
        Machine<S> restored = new Machine<>(blueprint, image.members());
        restored.become(image);
        return restored;
    }

    /**
     * Creates a machine whose state cannot be recovered from this node's disk. Until {@link #restore}, it answers
     * health probes, but sends nothing to Log and serves no reads.
     *
     * @param blueprint the state machine, codec and settings
     * @param <S> the type of the state
     * @return a machine that waits for a state
     */
    public static <S> Machine<S> withoutState(Blueprint<S> blueprint) {
        Machine<S> waiting = new Machine<>(blueprint, Members.NONE);
        waiting.hasState = false;
        waiting.watches.awaitState();
        return waiting;
    }

    /**
     * Starts the machine. Call this first, because Log sends no entries until it knows the starting index.
     *
     * @return the effects to perform
     */
    public List<Effect> start() {
        return hasState ? List.of(new Effect.Ready(applied().index())) : List.of();
    }

    /**
     * Accepts committed entries. Applies the first slice at once unless a slice is already scheduled.
     *
     * @param entries the next entries, without gap or repetition
     * @param answering whether this node was the leader when they were committed, and so sends the replies
     * @return the effects to perform
     */
    public List<Effect> committed(List<Entry> entries, boolean answering) {
        if (!hasState) {
            throw new InvariantViolation(
                    "The Machine of group " + group + " received entries, but has no state to apply them to.");
        }
        for (Entry entry : entries) {
            if (entry.index() != received.index() + 1 || entry.term() < received.term()) {
                throw new InvariantViolation("Entries are applied index by index and their terms never decrease: "
                        + entry.id() + " cannot follow " + received + " in group " + group + ".");
            }
            received = entry.id();
            backlog.add(new Pending(entry, answering));
        }
        return continues ? List.of() : slice();
    }

    /**
     * Applies up to {@link #SLICE_ENTRIES} pending entries. Called in response to {@link Port#continueLater}.
     *
     * @return the effects to perform
     */
    public List<Effect> slice() {
        waitsForNode = false;
        if (mustWait()) {
            continues = false;
            return List.of();
        }
        ReplyBatcher answers = new ReplyBatcher();
        List<Effect> notices = new ArrayList<>(0);
        EntryId before = applied();
        RuntimeException failure = foldSlice(answers, notices);
        if (failure instanceof Diverged || (failure instanceof FoldFailed fold && fold.schemaMismatch())) {
            // Send no replies from a diverged state, not even for earlier entries of this slice.
            backlog.clear();
            continues = false;
            notices.add(new Effect.Stop(failure));
            return Collections.unmodifiableList(notices);
        }

        List<Effect> effects = new ArrayList<>(answers.effects());
        // A table that fails may leave an entry applied in part, which no read and no stored digest may see.
        if (!applied().equals(before) && !(failure instanceof TableFailed)) {
            effects.add(new Effect.Progressed(applied().index()));
            serve(effects);
        }
        effects.addAll(notices);
        continues = failure == null && !backlog.isEmpty() && !waitsForNode;
        if (failure == null) {
            takeIfDue(effects);
        }
        if (continues) {
            effects.add(new Effect.Continue());
        }
        if (failure != null) {
            effects.add(new Effect.Stop(failure));
        }
        return Collections.unmodifiableList(effects);
    }

    /**
     * Serves a read once an index is applied (thesis 6.4: "it waits for its state machine to advance at least as far as
     * the readIndex").
     *
     * @param index the lowest index that must be applied; 0 for the current state
     * @param reader the read to run
     * @return the effects to perform
     */
    public List<Effect> read(long index, Reader reader) {
        return reads.read(Math.max(index, readsFrom), reader, hasState);
    }

    /**
     * Holds all reads back until the log has been replayed, so that none sees less than was committed before a restart.
     *
     * @param commit the commit index that was recovered
     */
    public void serveReadsFrom(long commit) {
        readsFrom = commit;
        appliedState.replayUntil(commit);
    }

    /** {@return whether entries that were committed before a restart are still to be applied} */
    public boolean isReplaying() {
        return applied().index() < readsFrom;
    }

    /**
     * Responds to Election's health probe.
     *
     * @return the effects to perform
     */
    public List<Effect> pulse() {
        List<Effect> alive = List.of(new Effect.Alive(applied().index()));
        Backing disk = entitiesOnDisk();
        if (disk == null) {
            return alive;
        }
        spills.review(disk);
        return takeIfDue(new ArrayList<>(alive));
    }

    /**
     * Requests a snapshot at the last applied index, for an operator or for a member that has lost its state. If a
     * snapshot is in progress, the new one follows it. Does nothing if there is no state, or no entry was applied since
     * the last snapshot.
     *
     * @return the effects to perform
     */
    public List<Effect> snapshotNow() {
        if (!hasState) {
            return List.of();
        }
        trigger.want();
        return takeIfDue(new ArrayList<>(1));
    }

    /**
     * Records that the newest snapshot is unreadable, so that {@link #snapshotNow} takes one even at the same index.
     */
    public void snapshotLost() {
        trigger.lost();
    }

    /**
     * The snapshot of {@link Effect.Take} is durable, or has failed.
     *
     * @param index its index
     * @param stored whether it is durable
     * @return the effects to perform
     */
    public List<Effect> snapshotEnded(long index, boolean stored) {
        trigger.ended(index, stored);
        appliedState.trimTable();
        if (stored) {
            try {
                spillHeldChanges();
            } catch (TableFailed failure) {
                return List.of(new Effect.Stop(failure));
            }
            checkTable();
        }
        return takeIfDue(resume(new ArrayList<>(snapshotEncoded(index))));
    }

    /**
     * The state of {@link Effect.Take} is mutable, so later folds may have modified it. Takes the snapshot again at the
     * current index, and folds nothing until {@link #snapshotEncoded} or {@link #snapshotEnded}.
     *
     * @param index the index of the abandoned snapshot
     * @return the effects to perform
     */
    public List<Effect> snapshotNeedsPause(long index) {
        if (!trigger.restarts(index, applied().index())) {
            return List.of();
        }
        pausedAt = applied().index();
        return List.of(new Effect.TakePaused(snapshotImage()));
    }

    /**
     * The state of {@link Effect.TakePaused} is no longer being read, and folding resumes.
     *
     * @param index the snapshot's index
     * @return the effects to perform
     */
    public List<Effect> snapshotEncoded(long index) {
        if (index != pausedAt) {
            return List.of();
        }
        pausedAt = NOT_PAUSED;
        return resume(new ArrayList<>(1));
    }

    /**
     * Handles a request for the hash of the state at an index.
     *
     * @param node the node that asks
     * @param wanted the request
     * @param now the monotonic time
     * @return the effects to perform
     */
    public List<Effect> hashWanted(String node, MachineRpc.HashWanted wanted, long now) {
        List<Effect> effects = new ArrayList<>();
        captures.wanted(node, wanted, hasState, now, effects);
        return resume(effects);
    }

    /**
     * The job of {@link Effect.Hash} has ended.
     *
     * @param result its result
     * @return the effects to perform
     */
    public List<Effect> hashed(HashJob.Result result) {
        List<Effect> effects = new ArrayList<>();
        captures.hashed(result, effects);
        return resume(effects);
    }

    /** {@return whether any request for a hash is held, so that {@link #expireHashRequests} must be called} */
    public boolean hasHashRequests() {
        return !captures.isEmpty();
    }

    /**
     * Drops the requests for a hash that were not repeated in time.
     *
     * @param now the monotonic time
     * @return the effects to perform
     */
    public List<Effect> expireHashRequests(long now) {
        List<Effect> effects = new ArrayList<>(0);
        captures.expire(now, effects);
        return resume(effects);
    }

    private List<Effect> resume(List<Effect> effects) {
        if (!continues && !backlog.isEmpty() && !waitsForNode && !mustWait()) {
            continues = true;
            effects.add(new Effect.Continue());
        }
        return effects;
    }

    private boolean mustWait() {
        return pausedAt != NOT_PAUSED
                || captures.pause()
                || scanning
                || isSuspended()
                || waitsForCopy()
                || waitsForTable();
    }

    /** Applies no entry for the first time from now on. It still checks its replay, and installs snapshots. */
    public void suspend() {
        suspended = true;
    }

    /**
     * Sets two listeners, each of which is called at most once.
     *
     * @param checked called when the replay has passed its check
     * @param logsResults called after that, when followers fold none of the following entries
     */
    public void listen(Runnable checked, Runnable logsResults) {
        onChecked = checked;
        onLogsResults = logsResults;
        notifyListeners();
    }

    private void notifyListeners() {
        if (onChecked != null && hasState && !appliedState.isUnchecked()) {
            onChecked.run();
            onChecked = null;
        }
        // A suspended replica may not have reached the description, but that precedes all commands of this level.
        if (onChecked == null
                && onLogsResults != null
                && appliedState.schema() != null
                && appliedState.rules().storesSchema()) {
            onLogsResults.run();
            onLogsResults = null;
        }
    }

    /** {@return whether {@link #suspend} holds the next entry back} */
    public boolean isSuspended() {
        return suspended && !appliedState.isUnchecked();
    }

    /** Bounds the changes in the heap. Only the end of a snapshot resumes folding, so one must be running. */
    private boolean waitsForTable() {
        RowTable table = trigger.isRunning() ? appliedState.table() : null;
        return table != null && table.isFull();
    }

    /** {@return whether {@link TableMemory} has not admitted the next entry, so that {@link #slice} must be retried} */
    public boolean waitsForNode() {
        return waitsForNode;
    }

    /** {@return by how much the changes that wait for a snapshot exceed this replica's share of the heap} */
    public long excessBytes() {
        RowTable table = trigger.isRunning() ? appliedState.table() : null;
        return table == null ? 0 : table.excessBytes();
    }

    /** Releases what a table on disk holds beyond a share that has shrunk, which may take a snapshot. */
    public List<Effect> shrinkTable() {
        appliedState.trimTable();
        RowTable table = appliedState.table();
        if (table == null || !table.isFull() || shrunkAt == applied().index()) {
            return List.of();
        }
        // Once at each index, because a snapshot that has failed would fail again.
        shrunkAt = applied().index();
        checkTable();
        return takeIfDue(new ArrayList<>(1));
    }

    private @Nullable Backing entitiesOnDisk() {
        RowTable table = appliedState.table();
        return table == null || appliedState.feedTable() != null ? null : table.backing();
    }

    /** A spill makes earlier tables unreadable, including one that another thread is copying for dry runs. */
    private void spillChanges() {
        if (!copying && entitiesOnDisk() != null && spills.spill(Objects.requireNonNull(appliedState.table()))) {
            appliedState.trimTable();
        }
    }

    /**
     * The changes that arrived during a slow snapshot would start the next one at once. Small snapshots give the engine
     * more files to compact, which keeps them slow.
     */
    private void spillHeldChanges() {
        RowTable table = appliedState.table();
        if (table != null && table.isSnapshotDue()) {
            spills.forgetRefusal();
            spillChanges();
        }
    }

    /** No snapshot may be taken before a replay is checked, but a start discards rows that have no checkpoint. */
    private void writeUncheckedChanges() {
        RowTable table = appliedState.isUnchecked() ? appliedState.table() : null;
        if (table != null && table.isFull()) {
            Objects.requireNonNull(table.backing()).write(table);
            appliedState.trimTable();
            trigger.want();
        }
    }

    /** A snapshot would encode the whole plain state each time that its events have filled their share of the heap. */
    private void writeEvents() {
        RowTable table = appliedState.feedTable();
        Backing disk = table == null ? null : table.backing();
        if (table == null || disk == null) {
            return;
        }
        // Until the node has seen a row, it assumes huge ones and runs one fold at a time.
        // Report a tiny row to end that.
        table.awaitDecodeMemory(1);
        if (!trigger.isRunning() && table.changesBytes() >= disk.changesBytesMax()) {
            disk.write(table);
            appliedState.trimTable();
        }
    }

    /** Requests a snapshot if the table needs one, and returns whether the slice must end. */
    private boolean checkTable() {
        RowTable table = appliedState.table();
        if (table == null || !table.isSnapshotDue()) {
            return false;
        }
        if (!trigger.isRunning()) {
            trigger.want();
        }
        return table.isFull();
    }

    /**
     * A no-op passes. Otherwise a slow copy would count as a stall, and every new leader would resign during its own.
     */
    private boolean waitsForCopy() {
        return copying && (backlog.isEmpty() || !(backlog.element().entry().payload() instanceof Payload.NoOp));
    }

    /** Pauses folding while a mutable state is encoded for a consumer of the feed, or resumes it. */
    public List<Effect> pauseForScan(boolean pause) {
        scanning = pause;
        return resume(new ArrayList<>(0));
    }

    /** Pauses folding while the state is copied for dry runs, or resumes it. */
    public List<Effect> pauseForCopy(boolean pause) {
        copying = pause;
        return resume(new ArrayList<>(0));
    }

    /** {@return whether folding waits for a snapshot, for a hash of a mutable state, or for a copy of the state} */
    public boolean isPaused() {
        return pausedAt != NOT_PAUSED || captures.pause() || scanning || copying || waitsForTable() || waitsForNode;
    }

    /**
     * Replaces the state with a snapshot, because Log installed another node's snapshot or this Machine had no state
     * (§7: "reset state machine using snapshot contents"). Pending entries are dropped, because the image includes
     * them. The next entry must be the one after the image.
     *
     * @param image the new state
     * @return the effects to perform
     * @throws InvariantViolation if the image is not ahead of the current state
     */
    public List<Effect> restore(Image<?> image) {
        if (hasState && image.last().index() <= applied().index()) {
            throw new InvariantViolation("The state of group " + group + " at " + applied()
                    + " cannot be replaced by a snapshot at " + image.last() + ": the applied index must increase.");
        }
        become(image);
        List<Effect> effects = new ArrayList<>();
        effects.add(new Effect.Ready(applied().index()));
        serve(effects);
        captures.applied(effects);
        return effects;
    }

    /**
     * Processes another member's hash of its outcomes or its state.
     *
     * @param from the member
     * @param hash its hash and the index
     * @return the effects to perform
     */
    public List<Effect> reported(Peer from, OutcomeHash hash) {
        List<Effect> effects = new ArrayList<>(0);
        divergence.reported(from, hash, readsFrom, effects);
        return effects;
    }

    /** Compares the outcomes up to the last fold with the other members, unless that has been done. */
    public List<Effect> compareLastFold() {
        List<Effect> effects = new ArrayList<>(1);
        if (points.foldIndex() > divergence.outcomesReached()) {
            DivergenceChecks.stopIf(
                    divergence.compareOutcomes(points.foldIndex(), points.foldHash(), effects), effects);
        }
        return effects;
    }

    public ComparisonPoints points() {
        return points;
    }

    public DivergenceChecks divergence() {
        return divergence;
    }

    /**
     * The watchers of this Machine.
     *
     * @return always the same instance, which must be used on this Machine's thread
     */
    public Watches watches() {
        return watches;
    }

    /**
     * lastApplied of figure 2.
     *
     * @return the id of the last entry that was folded
     */
    public EntryId applied() {
        return appliedState.applied();
    }

    /**
     * The state.
     *
     * @return the state at {@link #applied}
     */
    public S state() {
        return appliedState.state();
    }

    /**
     * Whether there is a state.
     *
     * @return false for a machine {@link #withoutState} that is not restored yet; {@link #state} is then meaningless
     */
    public boolean hasState() {
        return hasState;
    }

    /**
     * The log time.
     *
     * @return the time at {@link #applied}
     */
    public LogTime time() {
        return appliedState.time();
    }

    /**
     * The applied configuration.
     *
     * @return the members at {@link #applied}
     */
    public Members members() {
        return appliedState.members();
    }

    /**
     * The hash of the outcomes in the current epoch.
     *
     * @return the chained hash at {@link #applied}; not comparable if the reply shape changed during the epoch
     */
    public long chain() {
        return appliedState.chain();
    }

    /**
     * The sessions.
     *
     * @return the table at {@link #applied}
     */
    public Sessions sessions() {
        return appliedState.sessions();
    }

    /** {@return a copy of the timers, effects and idempotency keys at {@link #applied}; reads all their rows} */
    public ManagedState managed() {
        return appliedState.managed().listed();
    }

    public AppliedState<S> appliedState() {
        return appliedState;
    }

    public Blueprint<S> blueprint() {
        return blueprint;
    }

    /** If an entry fails, the entries before it remain applied and their clients are answered. */
    private @Nullable RuntimeException foldSlice(ReplyBatcher answers, List<Effect> notices) {
        TableMemory memory = TableMemory.ofTable(appliedState.table());
        long usedMax = memory.usedBytes() + SLICE_ROW_BYTES;
        long addedMax = addedBytes() + SLICE_HEAP_BYTES;
        for (int count = 0; count < SLICE_ENTRIES && memory.usedBytes() < usedMax; count++) {
            Pending next = backlog.peek();
            if (next == null || isSuspended() || waitsForCopy() || addedBytes() > addedMax) {
                return null;
            }
            if (count > 0 && appliedState.evaluator().monitor().isTurnOver()) {
                return null;
            }
            if (!(next.entry().payload() instanceof Payload.NoOp) && !memory.admits(TableMemory.Use.CHANGES)) {
                waitsForNode = true;
                return null;
            }
            // A caller that still waits for a replayed entry retries, and gets the reply that its session holds.
            boolean answering = next.answering() && !appliedState.isUnchecked();
            try {
                appliedState.fold(next.entry(), answering ? answers : null);
                spillChanges();
                writeUncheckedChanges();
                writeEvents();
            } catch (FoldFailed | TableFailed | Diverged failure) {
                return failure;
            }
            backlog.remove();
            trigger.folded(next.entry().size());
            if (appliedState.takeSnapshotRequest()) {
                trigger.want();
            }
            ResultTracker results = appliedState.results();
            Diverged rewritten = results == null ? null : results.applied(trigger, notices);
            if (rewritten != null) {
                return SchemaEntries.explained(rewritten, appliedState, rewritten.index());
            }
            notifyListeners();
            boolean due = points.applied(
                    next.entry(),
                    isReplaying()
                            ? null
                            : Objects.requireNonNullElse(backlog.peekLast(), next)
                                    .entry());
            if (due || next.entry().index() % hashEvery == 0) {
                Diverged diverged = divergence.compareOutcomes(applied().index(), appliedState.hash(), notices);
                if (diverged != null) {
                    return diverged;
                }
            }
            captures.applied(notices);
            // The driver hashes the state at the end of the slice.
            if (checkTable() || watches.mustNotify() || captures.pause() || due) {
                return null;
            }
        }
        return null;
    }

    private long addedBytes() {
        return HeapData.of(appliedState) + sessions().rememberedBytes();
    }

    /** Resets everything except pending reads. A slice that is already scheduled applies the entries that follow. */
    private void become(Image<?> image) {
        appliedState.restore(image);
        pausedAt = NOT_PAUSED;
        hasState = true;
        backlog.clear();
        received = image.last();
        trigger.restored(image.last().index());
        divergence.restored(image.last().index());
        points.restored();
        notifyListeners();
        watches.stateArrived();
    }

    private void serve(List<Effect> effects) {
        reads.serve(effects);
        watches.tell(effects);
    }

    private List<Effect> takeIfDue(List<Effect> effects) {
        // A snapshot would make a rewritten state permanent.
        if (appliedState.isUnchecked()) {
            return effects;
        }
        if (hasState && trigger.begins(applied().index(), entitiesOnDisk() != null)) {
            effects.add(new Effect.Take(snapshotImage()));
        }
        return effects;
    }

    private Image<S> snapshotImage() {
        ResultTracker results = appliedState.results();
        if (results != null) {
            results.snapshotTaken();
        }
        return appliedState.image();
    }
}

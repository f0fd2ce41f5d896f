package io.murmuration.core.apply;

import io.murmuration.core.apply.OutcomeChain.Kind;
import io.murmuration.core.apply.ReplyEncoder.CommandResult;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.feed.FeedRows;
import io.murmuration.core.apply.feed.FeedTable;
import io.murmuration.core.apply.rows.ManagedRows;
import io.murmuration.core.apply.rows.RowKeys;
import io.murmuration.core.apply.tables.IdempotencyKeys;
import io.murmuration.core.apply.tables.ReplyLimits;
import io.murmuration.core.model.ClientRpc.Outcome;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.ClientRpc.Reply.Aborted.Cause;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Intervention;
import io.murmuration.core.model.InvariantViolation;
import io.murmuration.core.model.KeyedCommand;
import io.murmuration.core.model.MachineRpc.OutcomeHash;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.table.TableFailed;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Keys;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.Meta;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.CellKeys;
import io.murmuration.machine.internal.FoldRules;
import io.murmuration.machine.internal.Maintenance;
import io.murmuration.machine.internal.Refusals;
import io.murmuration.machine.spi.EntityRefused;
import io.murmuration.machine.spi.EntityState;
import io.murmuration.machine.spi.Relayed;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds the replicated state of a {@link Machine} and applies entries to it (§5.3, §8). At a given index, it is the
 * same on every node. The Machine decides which clients are answered, and when. Not thread-safe; on the hot path.
 */
@SuppressWarnings("deprecation") // the entity types of machine.spi are deprecated for users only
public final class AppliedState<S> {
    /** How long a timer waits for the backlog below feature level 5. Replay depends on it: never change it. */
    static final long POSTPONE_MILLIS = 5_000;

    private final String group;
    private final UUID groupId;
    private final StateMachine<S> machine;
    private final Codec codec;
    private final Sessions.Bounds bounds;
    private final OutcomeChain chain;
    private final WatchHistory history;
    private final ReplyEncoder replies;
    private final boolean standalone;
    private final boolean observed;
    private final KeptFolds kept = new KeptFolds(this);
    private final Expiry expiry = new Expiry(this);
    private final ManagedRows rows = new ManagedRows(() -> Objects.requireNonNull(table()), this::replaceTable);

    private S state;
    private EntryId applied = EntryId.NONE;
    private LogTime time = LogTime.START;
    private Members members;
    private Sessions sessions;
    private ManagedTables managed = new ManagedTables(ManagedState.EMPTY, rows);
    private @Nullable ResultTracker results;

    /** Null without a feed, and in a dry run, which needs no events. */
    private @Nullable FeedRows feed;

    /** Holds the feed of a plain state. That of entities is in their table. */
    private @Nullable RowTable feedTable;

    /** In a dry run of entities, the state that keeps the results. */
    private @Nullable AppliedState<?> original;

    private boolean shareable;
    private boolean enforcesBacklog;
    private boolean movesToRows = true;
    private long refusesKeysBeyond;
    private SentCommands sent = SentCommands.UNCHECKED;
    private @Nullable GrowthCheck growth;
    private long ticks;
    private long resumes;
    private long unusedResumes;
    private long fired;
    private long exceptions;

    /** A fold's result that has not taken effect yet. */
    private record Folded<S>(
            Encoded encoded,
            Command<?> command,
            Meta meta,
            Applied<S, ?> result,
            List<ManagedTables.Prepared> actions) {}

    /** The initial state, at index 0. */
    public AppliedState(Blueprint<S> blueprint, Members base, S initial) {
        this.group = blueprint.group();
        this.groupId = blueprint.id();
        this.machine = blueprint.machine();
        this.codec = blueprint.codec();
        this.bounds = blueprint.settings().sessions();
        this.chain = new OutcomeChain(
                blueprint.shape(),
                blueprint.shapeWithActions(),
                blueprint.settings().epochEntries());
        this.history = new WatchHistory(codec, groupId, blueprint.settings().watchBytes());
        this.replies = new ReplyEncoder(machine, codec, chain);
        this.standalone = blueprint.isAlone();
        this.observed = !machine.equals(machine.spi().unobserved());
        this.state = RowTable.encoding(initial, codec);
        this.members = base;
        this.sessions = new Sessions(bounds);
        MachineOptions.Publishing publishing = machine.options().publishing();
        if (publishing != null) {
            this.feed =
                    new FeedRows(new FeedTable(() -> Objects.requireNonNull(table()), this::replaceTable), publishing);
            this.feedTable = machine.options().entities() ? null : RowTable.empty(codec);
        }
    }

    /** Replaces the state with a snapshot's. */
    public void restore(Image<?> image) {
        MachineVersions.requireImplemented(
                group, image.last().index(), machine.options(), image.managed().version());
        state = RowTable.encoding(stateOf(image), codec);
        applied = image.last();
        kept.take(applied);
        time = image.time();
        members = image.members();
        chain.restore(image.shape(), image.chain());
        history.restart(applied.index());
        rows.restored();
        if (feed != null) {
            feed.restored();
            feedTable = feedTable == null || image.feed() != null ? image.feed() : RowTable.empty(codec);
        }
        managed = new ManagedTables(image.managed(), rows);
        history.version(managed.version);
        sessions = new Sessions(bounds, image.sessions(), image.time().elapsedMillis());
        if (results != null) {
            results.restored();
        }
    }

    @SuppressWarnings("unchecked") // a snapshot is installed only in the group that took it
    private S stateOf(Image<?> image) {
        return (S) image.state();
    }

    /** Replaces only the application's state, with an equal one. */
    @SuppressWarnings("unchecked") // it was decoded from a state of this group
    public void replaceState(Object equal) {
        state = (S) equal;
    }

    /** The table of the entities or of the feed, or null if the machine has neither. */
    public @Nullable RowTable table() {
        return feedTable != null ? feedTable : RowTable.of(state);
    }

    public void replaceTable(RowTable next) {
        if (feedTable != null) {
            feedTable = next;
        } else {
            state = next.placedIn(state);
        }
    }

    public @Nullable FeedRows feed() {
        return feed;
    }

    public @Nullable RowTable feedTable() {
        return feedTable;
    }

    /** Frees the changes to entities that a snapshot has written to the disk. */
    public void trimTable() {
        RowTable table = table();
        if (table != null) {
            replaceTable(table.trimmed());
        }
    }

    public Image<S> image() {
        return new Image<>(
                applied,
                members,
                time,
                chain.shape(),
                chain.value(),
                sessions.table(),
                state,
                managed.copy(),
                feedTable);
    }

    public S state() {
        return state;
    }

    public EntryId applied() {
        return applied;
    }

    public LogTime time() {
        return time;
    }

    public Members members() {
        return members;
    }

    long chain() {
        return chain.value();
    }

    /** The hash that members compare, or null if part of the chain was computed under another reply shape. */
    @Nullable
    OutcomeHash hash() {
        return chain.shape() == OutcomeChain.MIXED
                ? null
                : new OutcomeHash(applied.index(), chain.shape(), chain.value());
    }

    void track(ResultTracker tracker) {
        results = tracker;
    }

    /** Null unless this is the state of a replica with a journal. */
    public @Nullable ResultTracker results() {
        return results;
    }

    /** See {@link ResultTracker#isChecking}. */
    boolean isUnchecked() {
        return results != null && results.isChecking();
    }

    public Sessions sessions() {
        return sessions;
    }

    /** Evicts cached replies on this node alone, unless their size still decides which commands are applied. */
    public void evictReplies(long bytesMax) {
        if (holdsTimers()) {
            sessions.evictReplies(bytesMax);
        }
    }

    WatchHistory history() {
        return history;
    }

    public ManagedTables managed() {
        return managed;
    }

    /** How many ticks this instance has applied. */
    public long ticks() {
        return ticks;
    }

    /** How many {@link Payload.Resume} entries this instance has applied. */
    public long resumes() {
        return resumes;
    }

    /** How many of them have changed nothing. */
    public long unusedResumes() {
        return unusedResumes;
    }

    /** Whether the group has {@link FeatureLevel#PENDING_WORK}. */
    public boolean holdsTimers() {
        return members.featureLevel() >= FeatureLevel.PENDING_WORK;
    }

    /** How many timers this instance has fired. */
    public long fired() {
        return fired;
    }

    /** How many commands this instance has rejected because their fold threw on the leader. */
    public long exceptions() {
        return exceptions;
    }

    /** Makes {@link #fold} throw {@link BacklogFull} or {@link TimerMustWait} at the limit. Only a dry run may. */
    public void enforceBacklog() {
        enforcesBacklog = true;
    }

    /** Makes {@link #fold} throw {@link KeysFull} at this size of keys and replies. Only a dry run may do that. */
    public void refuseKeysBeyond(long bytes) {
        refusesKeysBeyond = bytes;
    }

    /**
     * Leaves timers, effects and keys where they are, and keeps no events. Only a state that is never stored or
     * compared may do that.
     */
    public void neverMoveToRows() {
        movesToRows = false;
        feed = null;
        feedTable = null;
    }

    /** Makes {@link #fold} throw {@link SentTooLarge}. Only a dry run may do that. */
    public void limitSent(SentCommands limit) {
        sent = limit;
    }

    /** Makes a dry run of entities pass its results to the state that it is a copy of. */
    public void keepResultsIn(AppliedState<?> committed, boolean immutable) {
        original = committed;
        shareable = immutable;
    }

    /** Makes {@link #fold} throw {@link GrowthCheck.NoRoom}. Only a dry run may do that. */
    public void limitGrowth(GrowthCheck check) {
        growth = check;
    }

    public Expiry expiry() {
        return expiry;
    }

    public KeptFolds kept() {
        return kept;
    }

    /**
     * Applies the next entry. If it throws, the entry can still be applied as aborted or held.
     *
     * @param answers collects the replies, or null if another node sends them
     * @throws FoldFailed if the entry cannot be applied
     * @throws TableFailed if a row cannot be read from the disk. The entry may then be applied in part
     */
    public void fold(Entry entry, @Nullable ReplyBatcher answers) {
        LogTime now = time.at(entry.timeMillis());
        // A standalone Machine has no feature level, and no log of an earlier release.
        sessions.forgetBySize(!holdsTimers() && !standalone);
        sessions.at(now);
        rows.begin(entry.index());
        managed.keys.at(now.elapsedMillis());
        Payload payload = entry.payload();
        Reply.Aborted aborted = null;
        if (payload instanceof Payload.Aborted decision) {
            payload = decision.original();
            aborted = decision.reply();
            exceptions += aborted.cause() == Cause.FOLD_THREW ? 1 : 0;
        }
        if (payload instanceof Payload.Proposed proposed) {
            propose(entry.id(), now, proposed, aborted, answers);
        } else if (payload instanceof Payload.Tick || payload instanceof Payload.Resume) {
            fire(entry.id(), now, payload, aborted);
        } else if (payload instanceof Payload.Held held) {
            hold(entry.id(), now, held);
        } else if (payload instanceof Payload.EffectCompleted completed) {
            complete(entry.id(), now, completed, aborted);
        } else if (payload instanceof Payload.OpenSession asked) {
            open(entry.id(), now, asked, answers);
        } else if (payload instanceof Payload.MembersSet set) {
            configure(entry.id(), now, set.members());
        } else if (payload instanceof Payload.RetentionSet set) {
            managed.keys.retain(set.retention());
            chain.add(entry.id(), now, Kind.NO_OP, 0);
        } else if (payload instanceof Payload.NoOp) {
            chain.add(entry.id(), now, Kind.NO_OP, 0);
        } else {
            throw new InvariantViolation("Group " + group + " cannot apply the entry " + entry.id() + " of the kind "
                    + payload.getClass().getSimpleName() + ". A committed entry is never skipped.");
        }
        maintainRows(entry.index());
        if (feed != null) {
            feed.trim(entry.index(), now.elapsedMillis());
        }
        time = now;
        applied = entry.id();
        kept.take(applied);
    }

    private void maintainRows(long index) {
        if (managed.keys instanceof RowKeys keys) {
            keys.deleteDropped();
            if (original != null) {
                rows.advanceIndex();
                original.kept.addRows(index, rows.writtenBytes());
            }
        } else if (movesToRows && members.featureLevel() >= FeatureLevel.CHECKED_REPLAY && RowTable.of(state) != null) {
            rows.begin(index);
            managed.moveTo(rows);
        }
    }

    private void open(EntryId id, LogTime now, Payload.OpenSession asked, @Nullable ReplyBatcher answers) {
        Sessions.Gateway gateway = new Sessions.Gateway(asked.gatewayId(), asked.node());
        boolean salted = members.featureLevel() >= FeatureLevel.SHARD_HISTORIES;
        long session = sessions.open(salted ? gateway.sessionAt(id.index()) : id.index(), gateway);
        chain.add(id, now, Kind.OPENED, session);
        if (answers != null) {
            answers.opened(gateway, session);
        }
    }

    private void propose(
            EntryId id,
            LogTime now,
            Payload.Proposed proposed,
            Reply.@Nullable Aborted aborted,
            @Nullable ReplyBatcher answers) {
        Outcome outcome = sessions.answered(proposed);
        Intervention intervention = outcome == null ? Intervention.of(proposed.command()) : null;
        if (intervention != null) {
            outcome = new Outcome(
                    proposed.sequence(),
                    id.index(),
                    Interventions.apply(
                            intervention,
                            managed,
                            now,
                            change -> changeProjection(id, now, change),
                            () -> expiry.purge(now)));
            chain.add(id, now, Kind.carriedOut(outcome.reply()), 0);
            sessions.remember(proposed.session(), outcome);
        } else if (outcome == null) {
            KeyedCommand keyed = KeyedCommand.of(proposed.command());
            outcome = keyed == null
                    ? new Outcome(proposed.sequence(), id.index(), run(id, now, proposed.command(), aborted, answers))
                    : runOnce(id, now, proposed.sequence(), keyed, aborted, answers);
            sessions.remember(proposed.session(), outcome);
        } else {
            chain.add(id, now, Kind.answered(outcome.reply()), 0);
        }
        Sessions.Gateway gateway = sessions.gateway(proposed.session());
        if (answers != null && gateway != null) {
            answers.outcome(gateway, proposed.session(), outcome);
        } else if (answers != null) {
            answers.unaddressed(proposed.session(), outcome);
        }
    }

    private Reply changeProjection(EntryId id, LogTime now, String change) {
        if (machine.options().publishing() == null) {
            throw new FoldFailed(
                    group,
                    id.index(),
                    "projection",
                    "could not be folded",
                    new IllegalStateException("The group has a feed, but this release lacks .publishing(...)."));
        }
        return feed == null
                ? Reply.Replied.VOID
                : feed.projections().apply(change, id.index(), now.millis(), now.elapsedMillis());
    }

    private Outcome runOnce(
            EntryId id,
            LogTime now,
            long sequence,
            KeyedCommand keyed,
            Reply.@Nullable Aborted aborted,
            @Nullable ReplyBatcher answers) {
        ManagedState.Key used = managed.keys.firstOf(keyed.spellings());
        if (used == null) {
            if (refusesKeysBeyond > 0 && aborted == null) {
                KeysFull.requireRoom(managed.keys, keyed.retained(), refusesKeysBeyond);
            }
            Reply reply = run(id, now, keyed.command(), aborted, answers);
            // A full backlog is temporary, so the key stays free for the retry.
            if (aborted == null || aborted.cause() != Cause.BACKLOG_FULL) {
                for (String key : keyed.retained()) {
                    managed.keys.add(new ManagedState.Key(
                            key, keyed.fingerprint(), id.index(), now.elapsedMillis(), reply, contents(keyed)));
                }
            }
            return new Outcome(sequence, id.index(), reply);
        }
        ManagedState.Key retried = retriedUse(keyed, used);
        // Replicas can disagree about the contents, and neither answer changes the state.
        chain.add(id, now, retried != null || holdsTimers() ? Kind.REMEMBERED : Kind.ABORTED, 0);
        return retried != null
                ? new Outcome(sequence, retried.index(), retried.reply())
                : new Outcome(sequence, id.index(), ReplyLimits.keyReused(used.index(), members.featureLevel()));
    }

    /** The latest use expires last, so the earlier ones decide only what a retry is told. */
    private ManagedState.@Nullable Key retriedUse(KeyedCommand keyed, ManagedState.Key latest) {
        ManagedState.Key use = latest;
        for (int number = 1; use != null && !isRetry(keyed, use); number++) {
            use = managed.keys.get(IdempotencyKeys.earlierUse(latest.key(), number));
        }
        return use;
    }

    boolean isRetry(KeyedCommand keyed, ManagedState.Key used) {
        return used.fingerprint() == keyed.fingerprint()
                || (used.contents() != 0 && used.contents() == contents(keyed));
    }

    /** A dry run answers no caller, so it saves the time. */
    private long contents(KeyedCommand keyed) {
        return holdsTimers() && !enforcesBacklog ? codec.contents(keyed.command()) : 0;
    }

    private Reply run(
            EntryId id, LogTime now, Encoded command, Reply.@Nullable Aborted aborted, @Nullable ReplyBatcher answers) {
        if (aborted != null) {
            chain.add(id, now, Kind.ABORTED, 0);
            return aborted;
        }
        KeptFold known = kept.take(id);
        if (known != null) {
            return reuse(id, now, known, answers, () -> {});
        }
        Folded<S> folded = folded(id, now, command);
        if (growth != null) {
            growth.admit(this, folded.command(), folded.result().state(), folded.actions());
        }
        sent.requireDeliverable(folded.actions(), codec);
        return commit(id, now, admitted(folded), answers, () -> {});
    }

    /** The timer that an entry fires at this time, or null. */
    public ManagedState.@Nullable Timer timerOf(Payload payload, LogTime now) {
        if (payload instanceof Payload.Resume resume) {
            return managed.timers.firstIn(resume.queue());
        }
        ManagedState.Timer timer = payload instanceof Payload.Tick ? managed.timers.first() : null;
        return timer == null || timer.dueMillis() > now.elapsedMillis() ? null : timer;
    }

    private void fire(EntryId id, LogTime now, Payload payload, Reply.@Nullable Aborted aborted) {
        ManagedState.Timer timer = timerOf(payload, now);
        KeptFold known = kept.take(id);
        if (timer == null) {
            chain.add(id, now, Kind.NO_OP, 0);
        } else if (known != null) {
            reuse(id, now, known, null, () -> managed.timers.cancel(timer.key()));
            fired++;
        } else if (aborted == null) {
            Folded<S> folded = admitted(timer, folded(id, now, commandOf(id, timer)));
            requireRoomForRows(folded);
            commit(id, now, folded, null, () -> managed.timers.cancel(timer.key()));
            fired++;
        } else {
            managed.timers.cancel(timer.key());
            if (aborted.cause() == Cause.BACKLOG_FULL) {
                managed.timers.schedule(timer.key(), now.elapsedMillis() + POSTPONE_MILLIS, timer.command());
            }
            chain.add(id, now, Kind.ABORTED, 0);
        }
        count(payload, timer != null);
    }

    private void requireRoomForRows(Folded<S> folded) {
        if (growth != null) {
            growth.admitRows(this, folded.command(), folded.result().state());
        }
    }

    private Encoded commandOf(EntryId id, ManagedState.Timer timer) {
        try {
            return DiscardedRequests.commandOf(timer, codec);
        } catch (Codec.CodecException unreadable) {
            throw new FoldFailed(
                    group,
                    id.index(),
                    timer.command().manifest(),
                    "could not be decoded",
                    Refusals.of(String.valueOf(unreadable.getMessage()), unreadable));
        }
    }

    private void hold(EntryId id, LogTime now, Payload.Held held) {
        ManagedState.Timer timer = timerOf(held.original(), now);
        if (timer != null) {
            managed.hold(timer, held.hold());
        }
        chain.add(id, now, Kind.ABORTED, 0);
        count(held.original(), timer != null && !held.hold().equals(timer.hold()));
    }

    private void count(Payload payload, boolean used) {
        if (payload instanceof Payload.Tick) {
            ticks++;
        } else {
            resumes++;
            unusedResumes += used ? 0 : 1;
        }
    }

    /** A result may emit into a full backlog, because refusing it would keep its own effect there. */
    private void complete(EntryId id, LogTime now, Payload.EffectCompleted completed, Reply.@Nullable Aborted aborted) {
        ManagedState.Effect first = managed.effects.first(completed.key());
        KeptFold known = kept.take(id);
        if (first == null || !first.id().equals(completed.id())) {
            chain.add(id, now, Kind.NO_OP, 0);
        } else if (completed.result() == null || aborted != null) {
            managed.remove(completed.key(), first);
            chain.add(id, now, Kind.EFFECT_COMPLETED, 0);
        } else if (known != null) {
            reuse(id, now, known, null, () -> managed.remove(completed.key(), first));
        } else {
            Folded<S> folded = admitted(first, folded(id, now, completed.result()));
            requireRoomForRows(folded);
            commit(id, now, folded, null, () -> managed.remove(completed.key(), first));
        }
    }

    /** The version never falls, although the configuration of a restored group starts again at 0. */
    private void configure(EntryId id, LogTime now, Members next) {
        int from = managed.version;
        Encoded upgrade = next.machineVersion() > from
                ? MachineVersions.upgrade(group, id.index(), machine, codec, from, next.machineVersion())
                : null;
        if (next.machineVersion() > from) {
            managed.version = next.machineVersion();
            history.version(managed.version);
        }
        Folded<S> folded = upgrade == null ? null : migration(id, now, upgrade, next);
        // The reply is not hashed, so a later release may add an upgrade command that does nothing for this version.
        chain.add(id, now, Kind.MEMBERS, 0);
        if (folded != null) {
            if (results != null) {
                results.upgraded(id.index(), folded.result());
            }
            adopt(id, now, folded);
            managed.perform(folded.actions(), folded.meta(), chain, members.featureLevel(), feed);
        }
        boolean activates = managed.version > from || members.featureLevel() < FeatureLevel.CHECKED_REPLAY;
        if (activates
                && next.featureLevel() >= FeatureLevel.CHECKED_REPLAY
                && Maintenance.changesIndices(state, managed.version)) {
            managed.timers.schedule(
                    Maintenance.INDEX.timer().key(), now.elapsedMillis(), codec.encode(Maintenance.INDEX));
        }
        members = next;
    }

    /** Every shard of a service gets the migration, but only one has its entity. */
    private @Nullable Folded<S> migration(EntryId id, LogTime now, Encoded upgrade, Members next) {
        try {
            Folded<S> folded = folded(id, now, upgrade, false);
            if (allowsRows(next) || !EventLimits.publishes(folded.actions())) {
                return folded;
            }
        } catch (FoldFailed failure) {
            if (failure.getCause() instanceof EntityRefused refused && refused.isElsewhere()) {
                return null;
            }
            if (!Refusals.isOfInput(failure.getCause())) {
                throw failure;
            }
        }
        // An activation cannot be refused, but a timer has a dry run, and can be set aside.
        managed.timers.schedule("//version/" + managed.version, now.elapsedMillis(), upgrade);
        return null;
    }

    private boolean allowsRows(Members configuration) {
        return configuration.featureLevel() >= FeatureLevel.CHECKED_REPLAY || (standalone && !holdsTimers());
    }

    /** Runs a command's fold, and changes nothing. */
    private Folded<S> folded(EntryId id, LogTime now, Encoded encoded) {
        return folded(id, now, encoded, true);
    }

    private Folded<S> folded(EntryId id, LogTime now, Encoded encoded, boolean usesRows) {
        FoldRules rules = new FoldRules(
                allowsRows(members),
                usesRows,
                members.featureLevel() >= FeatureLevel.KEPT_WORK || (standalone && !holdsTimers()));
        RowTable table = RowTable.of(state);
        if (table != null && !table.rules().equals(rules)) {
            replaceTable(table.under(rules));
        }
        Meta meta = now.meta(id.index(), id.term(), groupId, managed.version, members.featureLevel());
        Command<?> command = decode(encoded, meta);
        try {
            Applied<S, ?> result = applyAtLevel(command, meta);
            return new Folded<>(encoded, command, meta, result, ManagedTables.prepare(result.actions(), codec, chain));
        } catch (OutOfMemoryError | InternalError | UnknownError fatal) {
            throw fatal; // ends the process
        } catch (TableFailed disk) {
            throw disk; // says nothing about the command, so a dry run must not reject it
        } catch (Throwable thrown) { // includes the checked exceptions of Kotlin, Scala and Lombok, and other Errors
            throw FoldFailed.threw(group, meta.index(), command, thrown);
        }
    }

    private Applied<S, ?> applyAtLevel(Command<?> command, Meta meta) {
        Supplier<Applied<S, ?>> fold = () -> machine.apply(state, command, meta);
        Supplier<Applied<S, ?>> applied = holdsTimers() ? fold : () -> Keys.restricted(fold);
        return applied.get();
    }

    private Folded<S> admitted(ManagedState.Timer timer, Folded<S> folded) {
        if (!enforcesBacklog || !holdsTimers()) {
            return admitted(folded);
        }
        sent.requireDeliverable(folded.actions(), codec);
        String queue =
                managed.queueFor(timer, folded.actions(), machine.options().backlog());
        if (queue != null) {
            throw new TimerMustWait(queue);
        }
        return folded;
    }

    private Folded<S> admitted(ManagedState.Effect effect, Folded<S> result) {
        sent.requireDeliverable(result.actions(), codec);
        String why = enforcesBacklog
                ? managed.whyFullForOwn(
                        result.actions(), machine.options().backlog(), value -> sent.includes(value, codec))
                : null;
        if (why != null && sent.includes(effect.value(), codec)) {
            throw new BacklogFull(why);
        }
        return result;
    }

    private Folded<S> admitted(Folded<S> folded) {
        String why = enforcesBacklog ? whyRefused(folded) : null;
        if (why != null) {
            throw new BacklogFull(why);
        }
        return folded;
    }

    private @Nullable String whyRefused(Folded<S> folded) {
        MachineOptions.Backlog limit = machine.options().backlog();
        if (!(folded.command() instanceof Relayed<?> relayed)) {
            return folded.actions().isEmpty()
                    ? null
                    : managed.whyFull(folded.actions(), key -> managed.whyFullForCaller(key, limit));
        }
        // A node that is rolled back to 0.2.0 could not decode it, and does not decode an aborted command.
        if (relayed.senderFill() > 0 && members.featureLevel() < FeatureLevel.SHARD_HISTORIES) {
            return "the backlog of its sender is full.";
        }
        return managed.whyFull(
                folded.actions(), key -> managed.effects.whyFullForRelayed(key, limit, relayed.senderFill()));
    }

    /** {@code removal} removes the fold's timer or effect. It may change rows, so it runs on the fold's table. */
    private Reply commit(EntryId id, LogTime now, Folded<S> folded, @Nullable ReplyBatcher answers, Runnable removal) {
        String why = enforcesBacklog ? EventLimits.whyRefused(folded.actions(), allowsRows(members)) : null;
        if (why != null) {
            throw FoldFailed.threw(group, id.index(), folded.command(), Refusals.of(why));
        }
        if (original != null && members.featureLevel() < FeatureLevel.CHECKED_REPLAY) {
            requireReleasedFormat(folded);
        }
        if (results != null) {
            results.folded(id.index(), folded.command(), folded.result());
        }
        CommandResult executed = adopt(id, now, folded);
        removal.run();
        if (original != null) {
            original.keep(folded, executed, shareable);
        }
        return finish(id, now, executed, folded.actions(), folded.meta(), answers);
    }

    /** A member that is rolled back would take any other cell for an entity. */
    private void requireReleasedFormat(Folded<S> folded) {
        RowTable table = Objects.requireNonNull(RowTable.of(folded.result().state()));
        long index = folded.meta().index();
        if (KeptFold.editsOf(table, index).stream().anyMatch(edit -> !CellKeys.isOfFirstKind(edit.key()))) {
            throw FoldFailed.threw(
                    group,
                    index,
                    folded.command(),
                    Refusals.of("Kinds, tables, indices and requests need feature level 6. Upgrade all members,"
                            + " and let them activate it."));
        }
    }

    private void keep(Folded<?> folded, CommandResult executed, boolean immutable) {
        Object after = Objects.requireNonNull(folded.result().state());
        RowTable table = RowTable.of(after);
        long index = folded.meta().index();
        kept.add(
                new KeptFold(
                        folded.meta(),
                        folded.encoded(),
                        EntityState.withoutTable(after),
                        table == null ? List.of() : KeptFold.editsOf(table, index),
                        executed,
                        folded.actions(),
                        results == null ? null : results.sumsOf(index, folded.command(), folded.result())),
                immutable && table != null);
    }

    /** Like {@link #commit}, with the result of the entry's dry run. */
    private Reply reuse(EntryId id, LogTime now, KeptFold known, @Nullable ReplyBatcher answers, Runnable removal) {
        if (observed) {
            // Observers receive decoded values, which only a fold has.
            var unused = folded(id, now, known.command());
        }
        removal.run();
        if (results != null) {
            results.reused(id.index(), known.sums());
        }
        replaceState(known.appliedTo(Objects.requireNonNull(state)));
        known.edits().forEach(edit -> rows.ownedBy(edit.key()));
        history.add(id, now, known.command(), known.result().reply());
        return finish(id, now, known.result(), known.actions(), known.meta(), answers);
    }

    private Reply finish(
            EntryId id,
            LogTime now,
            CommandResult executed,
            List<ManagedTables.Prepared> actions,
            Meta meta,
            @Nullable ReplyBatcher answers) {
        if (answers != null && executed.loss() != null) {
            answers.lost(id.index(), executed.loss().command(), executed.loss().cause());
        }
        chain.add(id, now, executed.kind(), executed.digest());
        managed.perform(actions, meta, chain, members.featureLevel(), feed);
        return executed.reply();
    }

    private CommandResult adopt(EntryId id, LogTime now, Folded<S> folded) {
        state = folded.result().state();
        RowTable table = table();
        RowTable.Write write = table == null ? null : table.writeAt(id.index());
        if (write != null) {
            rows.ownedBy(write.edit().key());
        }
        if (table != null && table.holdsLargeWrite()) {
            state = table.withoutWrite().placedIn(state);
        }
        CommandResult executed = replies.outcome(folded.command(), folded.result());
        history.add(id, now, folded.encoded(), executed.reply());
        return executed;
    }

    private Command<?> decode(Encoded encoded, Meta meta) {
        String manifest = encoded.manifest();
        try {
            if (codec.decode(encoded) instanceof Command<?> command) {
                return command;
            }
        } catch (OutOfMemoryError | InternalError | UnknownError fatal) {
            throw fatal;
        } catch (Throwable thrown) {
            throw new FoldFailed(group, meta.index(), manifest, "could not be decoded", thrown);
        }
        throw new FoldFailed(
                group,
                meta.index(),
                manifest,
                "could not be folded",
                new IllegalArgumentException("the decoded value is not a Command"));
    }
}

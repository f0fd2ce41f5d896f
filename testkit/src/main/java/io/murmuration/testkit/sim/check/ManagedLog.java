package io.murmuration.testkit.sim.check;

import io.murmuration.core.apply.DiscardedRequests;
import io.murmuration.core.apply.LogTime;
import io.murmuration.core.apply.StoredHold;
import io.murmuration.core.apply.leader.DiskCheck;
import io.murmuration.core.apply.leader.GrowthCheck;
import io.murmuration.core.apply.leader.SentCommands;
import io.murmuration.core.apply.leader.TimerHold;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.ClientRpc.Reply.Aborted.Cause;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.core.model.request.SourcedCommand;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.machine.Action;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Meta;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.CalledFold;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.FoldRules;
import io.murmuration.machine.internal.HeldWork;
import io.murmuration.machine.internal.InvalidKeys;
import io.murmuration.machine.internal.Maintenance;
import io.murmuration.machine.internal.Partitions;
import io.murmuration.machine.internal.Refusals;
import io.murmuration.machine.internal.RequestOrAnswer;
import io.murmuration.machine.internal.SchemaChange;
import io.murmuration.machine.internal.StoredRelations;
import io.murmuration.machine.internal.TimerKey;
import io.murmuration.testkit.sim.check.ManagedModel.Effect;
import io.murmuration.testkit.sim.check.ManagedModel.Timer;
import io.murmuration.testkit.sim.check.ManagedTally.Counted;
import io.murmuration.testkit.sim.model.EffectIds;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.model.Redeployment;
import io.murmuration.testkit.sim.model.RuledCells;
import io.murmuration.testkit.sim.model.SimCodec;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.model.States;
import io.murmuration.testkit.sim.node.EventFormatter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Follows the committed log of one group id, and checks that the folds at each entry are those that a
 * {@link ManagedModel} expects. The actions of the observed folds then update the model. Not thread-safe.
 */
final class ManagedLog {

    private static final long PROBE_MILLIS = 1_000;
    private static final long LATE_MILLIS_MAX = 7 * 24 * 3_600_000L;
    private static final int ERASED_TIMERS_MAX = 256;

    final ManagedModel model;
    final SchemaLog schema;
    private final SimGroup group;
    private final UUID id;
    private final ManagedTally tally;
    private final InterventionModel interventions = new InterventionModel();
    private final UpgradeModel upgrade;
    private final long first;
    private final boolean scarceMemory;
    private final boolean scarceDisk;
    private final List<Entry> entries = new ArrayList<>();

    /** One for the start, and one for each entry that the model has passed. */
    private final List<Passed> passed = new ArrayList<>();

    private final Map<UUID, Effect> emitted = new HashMap<>();
    private final BacklogShares shares = new BacklogShares();
    private final Map<UUID, EntryId> completed = new HashMap<>();
    private final Set<EntryId> discards = new HashSet<>();
    private final Set<Object> failed = new HashSet<>();

    /** By queue, from when the leader may again try a timer whose cause has not ended. */
    private final Map<String, Long> nextProbes = new HashMap<>();

    /** The time of the wall-clock timer that the entry fires, or else its own. */
    private long reachedMillis;

    private boolean doubtsClock;
    private Object state;
    private LogTime time;
    private int featureLevel;
    private boolean mayTick;

    /** Whether timers were held in this term, so that its leader may park them. */
    private boolean mayPark;

    private long term;
    private long leaderEntries;

    /** How many more entries may fail to resume a timer. Each that is neither a tick nor such a failure allows two. */
    private long failedResumesAllowed;

    /** A fold that a replica has run, or whose result a leader has logged. */
    record Fold(Command<?> command, Meta meta, Applied<?, ?> result, List<CalledFold> emitters) {}

    /** Where a group's log begins. */
    record Start(long index, int featureLevel, LogTime time, Object state, ManagedState managed) {}

    /** @param keyReused whether the entry's idempotency key belonged to another command */
    private record Passed(ManagedModel.Summary summary, boolean folded, boolean keyReused) {}

    ManagedLog(SimGroup group, UUID id, Start start, ManagedTally tally, boolean scarceMemory, boolean scarceDisk) {
        this.scarceDisk = scarceDisk;
        this.scarceMemory = scarceMemory;
        this.group = group;
        this.id = id;
        this.upgrade = new UpgradeModel(group);
        this.tally = tally;
        this.first = start.index();
        this.state = start.state();
        this.time = start.time();
        this.featureLevel = start.featureLevel();
        this.model = new ManagedModel(start.managed(), group.codec());
        this.schema = new SchemaLog(group, model.version);
        model.queues().forEach(queue -> queue.forEach(effect -> emitted.put(effect.id(), effect)));
        passed.add(new Passed(model.summary(), false, false));
    }

    void committed(Entry entry) {
        if (entry.index() == first + entries.size() + 1) {
            entries.add(entry);
            schema.committed(entry);
        }
    }

    /** The last index that the model has passed. */
    long index() {
        return first + passed.size() - 1;
    }

    long term() {
        return term;
    }

    /** How many ticks, completions, and changes of the retention or the schema the model has passed. */
    long leaderEntries() {
        return leaderEntries;
    }

    @Nullable
    Effect emitted(UUID effect) {
        return emitted.get(effect);
    }

    boolean isDiscard(EntryId completion) {
        return discards.contains(completion);
    }

    @Nullable
    EntryId completion(UUID effect) {
        return completed.get(effect);
    }

    ManagedModel.@Nullable Summary summaryAt(long index) {
        return index < first || index > index() ? null : passedAt(index).summary();
    }

    boolean isKeyReusedAt(long index) {
        return index > first && index <= index() && passedAt(index).keyReused();
    }

    private Passed passedAt(long index) {
        return passed.get((int) (index - first));
    }

    private Entry entryAt(long index) {
        return entries.get((int) (index - first - 1));
    }

    /** A replica has applied this index, and every fold up to it has been reported. */
    void applied(long index) {
        while (index() < Math.min(index, first + entries.size())) {
            pass(entryAt(index() + 1), null);
        }
    }

    void folded(Fold fold) {
        long index = fold.meta().index();
        if (index <= first || index > first + entries.size()) {
            return;
        }
        applied(index - 1);
        Entry entry = entryAt(index);
        Supplier<String> what = () -> fold.command() + " was folded at " + EventFormatter.of(entry);
        require(
                !(entry.payload() instanceof Payload.Aborted || entry.payload() instanceof Payload.Held),
                Invariant.REJECTION_STANDS,
                () -> what.get() + ".");
        require(
                fold.meta().group().equals(id),
                Invariant.EFFECT_ID,
                () -> what.get() + " with the group id " + fold.meta().group() + " instead of " + id + ".");
        if (index > index()) {
            pass(entry, fold);
        } else if (!(entry.payload() instanceof Payload.Proposed plain)
                || KeyedCommand.isKeyed(SourcedCommand.unwrap(plain.command()))) {
            require(passedAt(index).folded(), Invariant.MANAGED_STATE, () -> what.get() + " by only some replicas.");
        }
        int version = passedAt(index).summary().version();
        require(
                fold.meta().version() == version,
                Invariant.MACHINE_VERSION,
                () -> what.get() + " in version " + fold.meta().version() + " instead of " + version + ".");
    }

    private void advanceTo(long millis) {
        time = time.at(millis);
        reachedMillis = time.clockMillis();
        doubtsClock = hasImplausibleTimer();
        model.expireKeys(time.elapsedMillis());
    }

    private boolean hasImplausibleTimer() {
        Timer earliest = model.nextTimer(ManagedModel.CLOCK);
        return earliest != null && time.clockMillis() - earliest.dueMillis() > LATE_MILLIS_MAX;
    }

    private void pass(Entry entry, @Nullable Fold fold) {
        advanceTo(entry.timeMillis());
        state = schema.advanced(state, entry.index() - 1, entry.index());
        Payload payload = entry.payload().unevaluated();
        Reply.Aborted aborted = null;
        if (payload instanceof Payload.Aborted decision) {
            payload = decision.original();
            aborted = decision.reply();
            tally.count(aborted.cause() == Cause.FOLD_THREW ? Counted.EXCEPTION : Counted.BACKLOG_FULL);
            require(
                    payload instanceof Payload.Proposed || aborted.cause() != Cause.FOLD_THREW,
                    Invariant.TIMER_ONCE,
                    () -> entry.id() + " drops work that has no caller.");
        }
        boolean keyReused = false;
        int levelBefore = featureLevel;
        failedResumesAllowed += payload instanceof Payload.Tick ? 0 : 2;
        if (payload instanceof Payload.Proposed proposed) {
            SystemCommand intervention = SystemCommand.of(proposed.command());
            boolean admitted = interventions.admits(proposed);
            if (intervention == null) {
                keyReused = propose(entry, SourcedCommand.unwrap(proposed.command()), aborted, fold);
            } else if (admitted) {
                intervene(entry, intervention);
            }
        } else if (payload instanceof Payload.Tick || payload instanceof Payload.Resume) {
            fire(entry, payload, aborted, fold);
        } else if (payload instanceof Payload.Held held && held.original() instanceof Payload.EffectCompleted result) {
            setAside(entry, result);
        } else if (payload instanceof Payload.Held held) {
            hold(entry, held);
        } else if (payload instanceof Payload.EffectCompleted completion) {
            complete(entry, completion, aborted, fold);
        } else if (payload instanceof Payload.SchemaChanged changed) {
            change(entry, SchemaChange.parse(changed.change()), fold);
        } else if (payload instanceof Payload.RetentionSet set) {
            leaderEntries++;
            model.retention = set.retention();
        } else if (payload instanceof Payload.MembersSet set) {
            configure(entry, set.members(), fold);
        } else if (entry.term() > term) {
            term = entry.term();
            mayPark = false;
            mayTick = !model.timers().isEmpty() || model.backlog() > 0;
        }
        require(
                model.keysFit()
                        || !group.releases().stream()
                                .allMatch(each -> each.options().refusesKeys()),
                Invariant.KEY_ONCE,
                () -> entry.id() + " drops a key early, although the machine refuses new keys instead.");
        // A shorter retention time applies from the next entry on.
        model.expireKeys(0);
        model.evictKeys();
        if (fold != null) {
            upgrade.requireDone(entry, fold.command());
            perform(fold);
        }
        if (levelBefore < featureLevel && featureLevel == FeatureLevel.CHECKED_REPLAY) {
            beginIndexChanges();
        }
        model.held &= hasImplausibleTimer() ? ~0 : ~StoredHold.RELEASES_LATE_TIMERS;
        mayPark |= HeldWork.ofBits(model.held).contains(HeldWork.TIMERS);
        RequestModel.requireNoneLost(state, model, entry.index());
        passed.add(new Passed(model.summary(), fold != null, keyReused));
    }

    private void change(Entry entry, SchemaChange change, @Nullable Fold fold) {
        // A blocked build is tried again even in an idle group.
        leaderEntries += change.step() == SchemaChange.Step.BLOCK ? 0 : 1;
        if (change.isOfUpgrade()) {
            Command<?> deferred = upgrade.attempted(
                    entry,
                    change,
                    model.version,
                    fold == null ? null : fold.command(),
                    command -> throwsInAny(entry, command));
            if (deferred != null) {
                defer(deferred, model.version);
            }
        } else if (change.step() == SchemaChange.Step.DESCRIBE) {
            model.cancel(Maintenance.INDEX.timer().key());
        } else if (change.step() == SchemaChange.Step.ERASE && StoredRelations.isKind(change.target())) {
            model.timers().stream()
                    .map(Timer::key)
                    .filter(key -> key.startsWith(change.target() + "/"))
                    .sorted(KeyRange::compare)
                    .limit(ERASED_TIMERS_MAX)
                    .forEach(model::cancel);
        }
    }

    private void intervene(Entry entry, SystemCommand intervention) {
        if (intervention.kind() == SystemCommand.Kind.RELEASE
                && HeldWork.parse(intervention.target()).contains(HeldWork.TIMERS)
                && !HeldWork.ofBits(model.held).contains(HeldWork.TIMERS)) {
            model.held |= StoredHold.RELEASES_LATE_TIMERS;
        }
        ManagedModel.Effect discarded = InterventionModel.apply(intervention, model);
        if (discarded != null) {
            completed.put(discarded.id(), entry.id());
            discards.add(entry.id());
            if (discarded.value() instanceof RequestOrAnswer<?>) {
                model.schedule(new Timer(
                        DiscardedRequests.TIMER_PREFIX + discarded.id(), time.elapsedMillis(), discarded.value()));
            }
        }
    }

    /** A command without a fold may be a duplicate within its session, which the model does not follow. */
    private boolean propose(Entry entry, Encoded command, Reply.@Nullable Aborted aborted, @Nullable Fold fold) {
        requireRoom(fold);
        KeyedCommand keyed = KeyedCommand.of(command);
        boolean mayRefuseKey = keyed != null
                && group.releases().stream()
                        .anyMatch(each -> each.options().refusesKeys()
                                && !model.keysFit(
                                        keyed.retained(),
                                        each.options().retention().bytes()));
        if (!(mayRefuseKey && aborted != null && aborted.cause() == Cause.BACKLOG_FULL)) {
            requireCause(entry, KeyedCommand.commandOf(command), aborted);
        }
        if (keyed == null) {
            return false;
        }
        ManagedModel.Key used = keyed.spellings().stream()
                .map(model::key)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
        if (used == null) {
            model.charge(keyed.account());
            if (fold != null || (aborted != null && aborted.cause() == Cause.FOLD_THREW)) {
                for (String key : keyed.spellings().subList(0, keyed.spellings().size() == 3 ? 2 : 1)) {
                    model.use(
                            new ManagedModel.Key(key, keyed.fingerprint(), entry.index(), time.elapsedMillis()),
                            partitionOf(keyed, fold));
                }
            }
            return false;
        }
        require(
                fold == null && aborted == null,
                Invariant.KEY_ONCE,
                () -> "The command at " + entry.id() + " was run, although " + used + " is retained.");
        return !SimCodec.isSameCommand(used.fingerprint(), keyed.fingerprint());
    }

    /** The partition of a fold is taken from its command, so that a leader which logs another one is caught. */
    private String partitionOf(KeyedCommand keyed, @Nullable Fold fold) {
        String partition =
                fold == null ? null : Partitions.ofRequest(group.releases().get(0), fold.command());
        if (partition != null) {
            return partition + Partitions.of(group.releases().get(0)).separator();
        }
        return keyed.account() == null ? "" : keyed.account().entity();
    }

    /** The timer that a tick or a resumption must fire, or null. */
    private @Nullable Timer due(Entry entry, Payload payload) {
        leaderEntries++;
        require(
                mayTick || group.hasFeed() || interventions.hasPurged(),
                Invariant.IDLE_LOG,
                () -> entry.id() + " is a tick in a term without timers or effects.");
        if (payload instanceof Payload.Resume resume && resume.isOnClock()) {
            return dueOnClock();
        }
        Timer timer = model.nextTimer(payload instanceof Payload.Resume resume ? resume.queue() : null);
        if (timer == null && payload instanceof Payload.Resume) {
            failsToResume(entry);
        }
        return timer != null && timer.dueMillis() <= time.elapsedMillis() ? timer : null;
    }

    private @Nullable Timer dueOnClock() {
        boolean released = (model.held & StoredHold.RELEASES_LATE_TIMERS) != 0;
        Timer timer = model.nextOnClock(released ? 0 : time.clockMillis() - LATE_MILLIS_MAX);
        if (timer == null || timer.dueMillis() > time.clockMillis()) {
            return null;
        }
        if (released || !doubtsClock) {
            return timer;
        }
        TimerKey key = group.hasEntities() ? TimerKey.of(timer.key()) : null;
        return key == null ? null : model.nextOnClock(TimerKey.prefix(key.kind(), key.entity()));
    }

    private void park(Timer timer, @Nullable String waitsFor) {
        if (ManagedModel.CLOCK.equals(timer.waitsFor())) {
            model.schedule(new Timer(timer.key(), time.elapsedMillis(), timer.command(), waitsFor));
        } else {
            model.hold(timer, waitsFor);
        }
    }

    private void failsToResume(Entry entry) {
        failedResumesAllowed -= 3;
        require(
                failedResumesAllowed >= 0,
                Invariant.IDLE_LOG,
                () -> entry.id() + " is one of many entries that resume no timer.");
    }

    private void hold(Entry entry, Payload.Held held) {
        Timer timer = due(entry, held.original());
        String waitsFor = ManagedModel.waitsFor(held.hold());
        if (mayPark && TimerHold.QUEUE.equals(waitsFor)) {
            if (timer != null) {
                park(timer, waitsFor);
            }
            return;
        }
        if (timer == null || waitsFor == null) {
            throw Invariant.TIMER_ONCE.violatedBy(EventFormatter.of(entry) + " holds a timer, but none is due.");
        }
        boolean awaits = ManagedState.Parked.causeOf(waitsFor) != null;
        if (held.hold() instanceof ManagedState.SetAside) {
            require(
                    (timer.command() instanceof Redeployment.Changing changing
                                    && !IntStream.range(0, group.releases().size())
                                            .allMatch(changing::isReadableBy))
                            || throwsInAny(entry, (Command<?>) timer.command()),
                    Invariant.TIMER_ONCE,
                    () -> entry.id() + " sets " + timer + " aside, although every release applies it.");
            noteFailure(entry, timer);
        } else if (awaits) {
            require(
                    upgrade.hasFailed()
                            || (scarceDisk && waitsFor.endsWith("disk space"))
                            || scarceMemory
                            || (group.hasRows()
                                    && (relationsDiffer() || throwsInAny(entry, (Command<?>) timer.command()))),
                    Invariant.TIMER_ONCE,
                    () -> entry.id() + " parks " + timer + " as " + waitsFor + " without a cause.");
        } else {
            require(
                    model.backlog() > 0 || model.isBehind(timer, waitsFor),
                    Invariant.TIMER_ORDER,
                    () -> entry.id() + " parks " + timer + ", although nothing is ahead of it.");
            tally.count(Counted.BACKLOG_FULL);
        }
        if (waitsFor.equals(timer.waitsFor())) {
            if (awaits && time.elapsedMillis() >= nextProbes.getOrDefault(waitsFor, 0L)) {
                nextProbes.put(waitsFor, time.elapsedMillis() + PROBE_MILLIS);
                failedResumesAllowed -= 2;
            } else {
                failsToResume(entry);
            }
        }
        park(timer, waitsFor);
    }

    private void setAside(Entry entry, Payload.EffectCompleted completion) {
        complete(entry, completion, new Reply.Aborted(Cause.FOLD_THREW, ""), null);
        require(
                entry.id().equals(completed.get(completion.id())),
                Invariant.RESULT_ONCE,
                () -> entry.id() + " sets a result aside twice.");
        Timer timer = new Timer(
                "//result/" + completion.key() + "/" + completion.id(),
                time.elapsedMillis(),
                group.codec().decode(Objects.requireNonNull(completion.result())),
                ManagedModel.OPERATOR);
        model.schedule(timer);
        noteFailure(entry, timer);
    }

    private void noteFailure(Entry entry, Timer timer) {
        tally.count(Counted.EXCEPTION);
        if (throwsInAny(entry, (Command<?>) timer.command())) {
            failed.add(timer.command());
        }
    }

    /** Whether a timer was set aside where a release throws for it, which may also follow a retry. */
    boolean hasFailed(Timer timer) {
        return failed.contains(timer.command());
    }

    private void fire(Entry entry, Payload payload, Reply.@Nullable Aborted aborted, @Nullable Fold fold) {
        Timer due = due(entry, payload);
        boolean expected = due == null
                ? fold == null && aborted == null
                : aborted != null || (fold != null && fold.command().equals(RequestModel.foldedFor(due)));
        require(
                expected,
                Invariant.TIMER_ONCE,
                () -> EventFormatter.of(entry) + " fired " + (fold == null ? "nothing" : fold.command())
                        + " at the elapsed time " + time.elapsedMillis() + " ms, but the due timer is " + due + ".");
        if (due == null) {
            return;
        }
        require(
                (payload instanceof Payload.Resume resume && !resume.isOnClock())
                        || due.key().startsWith("//")
                        || model.nextTimer(TimerHold.QUEUE) == null,
                Invariant.TIMER_ORDER,
                () -> due + " fired at " + entry.id() + ", before the timers that a hold has parked.");
        requireRoom(fold);
        for (Action action : fold == null ? List.<Action>of() : fold.result().actions()) {
            require(
                    !(action instanceof Action.Emit && model.isBehind(due, ManagedState.nameOf(action.key()))),
                    Invariant.TIMER_ORDER,
                    () -> due + " fired at " + entry.id() + ", before an earlier timer that waits for its effect key.");
        }
        model.cancel(due.key());
        reachedMillis = ManagedModel.CLOCK.equals(due.waitsFor()) ? due.dueMillis() : reachedMillis;
        if (aborted == null) {
            tally.count(Counted.TIMER);
        } else {
            throw Invariant.IDLE_LOG.violatedBy(entry.id() + " postpones " + due + " instead of parking it.");
        }
    }

    private void complete(
            Entry entry, Payload.EffectCompleted completion, Reply.@Nullable Aborted aborted, @Nullable Fold fold) {
        leaderEntries++;
        Effect effect = model.nextEffect(completion.key());
        Object result = null;
        if (effect != null && effect.id().equals(completion.id())) {
            require(
                    tally.isHandled(effect.id()) || (completion.result() != null && tally.mayGiveUp(effect.value())),
                    Invariant.EFFECT_DELIVERED,
                    () -> entry.id() + " completes " + effect + ", for which no handler has succeeded.");
            model.complete(effect);
            completed.put(effect.id(), entry.id());
            tally.count(Counted.EFFECT);
            if (completion.result() != null) {
                requireCause(entry, completion.result(), aborted);
                result = aborted == null ? group.codec().decode(completion.result()) : null;
            }
        }
        Object expected = result;
        Object actual = fold == null ? null : fold.command();
        require(
                Objects.equals(expected, actual),
                Invariant.RESULT_ONCE,
                () -> "The completion of " + completion.id() + " at " + entry.id() + " applied " + actual
                        + " instead of " + expected + ". The key's first effect was " + effect + ".");
    }

    private void configure(Entry entry, Members members, @Nullable Fold fold) {
        featureLevel = members.featureLevel();
        mayTick |= model.backlog() > 0;
        boolean rises = members.machineVersion() > model.version;
        boolean migrates = rises
                && group.releases().stream().anyMatch(each -> each.options().upgrade() != null);
        if (rises && group.hasEntities()) {
            upgrade.activated(model.version);
            migrates = false;
        }
        require(
                migrates == (fold != null),
                Invariant.MACHINE_VERSION,
                () -> entry.id() + " goes from version " + model.version + " to " + members.machineVersion()
                        + ", and applied " + (fold == null ? "no migration" : fold.command()) + ".");
        if (rises) {
            model.version = members.machineVersion();
            tally.count(Counted.VERSION);
        }
    }

    /** In a stored log of that one level, a timer builds the indices. */
    private void beginIndexChanges() {
        EntityState<?> declared = EntityState.in(group.lastRelease().initial());
        if (declared != null
                && Maintenance.changesIndices(
                        declared.with(
                                Objects.requireNonNull(EntityState.in(state)).table()),
                        model.version)) {
            model.schedule(new Timer(Maintenance.INDEX.timer().key(), time.elapsedMillis(), Maintenance.INDEX));
            mayTick = true;
        }
    }

    private void defer(Command<?> migration, int version) {
        model.schedule(new Timer("//version/" + version, time.elapsedMillis(), migration));
        mayTick = true;
    }

    private void schedule(Action.Schedule timer) {
        Instant at = timer.at();
        long millis = at != null
                ? Math.max(0, at.toEpochMilli() - time.clockMillis())
                : timer.delay().toMillis() + (timer.delay().toNanosPart() % 1_000_000 == 0 ? 0 : 1);
        boolean waits = at != null && doubtsClock && time.clockMillis() - at.toEpochMilli() > LATE_MILLIS_MAX;
        Timer pending = at == null
                        || (at.toEpochMilli() <= reachedMillis && !waits)
                        || featureLevel < FeatureLevel.BOUNDED_REPLIES
                ? new Timer(timer.key(), time.elapsedMillis() + millis, timer.command())
                : new Timer(timer.key(), at.toEpochMilli(), timer.command(), ManagedModel.CLOCK);
        model.schedule(pending);
    }

    private void perform(Fold fold) {
        state = fold.result().state();
        int effects = 0;
        for (Action action : fold.result().actions()) {
            if (action instanceof Action.Schedule timer) {
                schedule(timer);
                mayTick = true;
            } else if (action instanceof Action.Emit emit) {
                effects++;
                Effect effect = new Effect(
                        emit.key(),
                        EffectIds.of(fold.meta(), fold.emitters(), effects - 1),
                        fold.meta().index(),
                        emit.effect());
                require(tally.isNew(effect.id()), Invariant.EFFECT_ID, () -> effect + " has another effect's id.");
                emitted.put(effect.id(), effect);
                model.emit(effect);
                shares.emitted(effect, fold.command());
                mayTick = true;
            } else if (!(action instanceof Action.Publish)) {
                model.cancel(action.key());
            }
        }
    }

    /** One fold may exceed the limit, but only a small partition may emit once it is reached. */
    private void requireRoom(@Nullable Fold fold) {
        if (fold == null) {
            return;
        }
        for (Action action : fold.result().actions()) {
            if (action instanceof Action.Emit) {
                int limit = group.releases().stream()
                        .mapToInt(each -> each.options().backlog().effects())
                        .max()
                        .orElseThrow();
                int ofKey = model.backlog(action.key());
                require(
                        (model.backlog() < limit
                                        || group.releases().stream()
                                                .anyMatch(each -> shares.admit(each, fold.command(), model)))
                                && ofKey < Math.max(1, limit / 10),
                        Invariant.BACKLOG_BOUND,
                        () -> fold.command() + " emitted at index "
                                + fold.meta().index() + " into a backlog of "
                                + model.backlog() + ", " + ofKey + " of them with its key. The limit is " + limit
                                + ".");
            }
        }
    }

    private void requireCause(Entry entry, Encoded command, Reply.@Nullable Aborted aborted) {
        if (aborted != null && aborted.cause() == Cause.FOLD_THREW) {
            requireThrows(entry, (Command<?>) group.codec().decode(command));
        } else if (aborted != null && aborted.why().endsWith(Refusals.INDEX_NOT_READY)) {
            requireThrows(entry, (Command<?>) group.codec().decode(command));
        } else if (aborted != null && aborted.why().endsWith(Refusals.NOT_ON_ALL_MEMBERS)) {
            require(
                    relationsDiffer(),
                    Invariant.BACKLOG_BOUND,
                    () -> entry.id() + " was refused, although all releases have the same tables and kinds.");
        } else if (aborted != null
                && !upgrade.hasFailed()
                && !(scarceDisk && aborted.why().startsWith(DiskCheck.REFUSAL))
                && !(scarceMemory && aborted.why().startsWith(GrowthCheck.REFUSAL))) {
            require(
                    model.backlog() > 0
                            || model.timers().stream()
                                    .anyMatch(timer -> timer.waitsFor() != null
                                            && !timer.waitsFor().equals(ManagedModel.CLOCK)),
                    Invariant.BACKLOG_BOUND,
                    () -> entry.id() + " was refused, although no effect awaited delivery.");
        }
    }

    private boolean relationsDiffer() {
        return group.hasEntities()
                && group.releases().stream()
                                .map(release -> States.kinds(release.initial()).relations())
                                .distinct()
                                .count()
                        > 1;
    }

    private boolean throwsInAny(Entry entry, Command<?> command) {
        Meta meta = RecordedCallers.of(entry, time.meta(entry.index(), entry.term(), id, model.version));
        FoldRules rules = FoldRules.LATEST;
        boolean unattended = entry.payload() instanceof Payload.Held;
        Object before = group.hasRows() ? RuledCells.of(state, unattended ? rules.withoutReceiver() : rules) : state;
        return group.releases().stream().anyMatch(release -> throwsIn(release, before, command, meta));
    }

    private void requireThrows(Entry entry, Command<?> command) {
        require(
                throwsInAny(entry, command),
                Invariant.REJECTION_STANDS,
                () -> command + " was rejected at " + entry.id() + ", but its fold does not throw there.");
    }

    @SuppressWarnings("unchecked") // all releases have the same type of state
    private <S> boolean throwsIn(StateMachine<S> release, Object before, Command<?> command, Meta meta) {
        Applied<S, ?> result;
        try {
            result = release.spi().unobserved().apply((S) before, command, meta);
        } catch (Throwable thrown) {
            return true;
        }
        // A dry run also rejects a command whose actions cannot be encoded. Report that cause instead.
        for (Action action : result.actions()) {
            if (action instanceof Action.Schedule timer) {
                group.codec().encode(timer.command());
            } else if (action instanceof Action.Emit emit
                    && group.codec().encode(emit.effect()).size() > SentCommands.BYTES_MAX) {
                return true;
            }
        }
        return InvalidKeys.isRefusal(result) || group.codec().isOversized(result.reply());
    }

    private static void require(boolean holds, Invariant invariant, Supplier<String> otherwise) {
        if (!holds) {
            throw invariant.violatedBy(otherwise.get());
        }
    }
}

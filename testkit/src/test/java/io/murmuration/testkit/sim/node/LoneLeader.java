package io.murmuration.testkit.sim.node;

import io.murmuration.actor.format.SnapshotFormat;
import io.murmuration.actor.memory.Heap;
import io.murmuration.actor.table.ChangesBudget;
import io.murmuration.actor.table.TableFiles;
import io.murmuration.actor.table.TableSnapshots;
import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.Blueprint;
import io.murmuration.core.apply.Effect;
import io.murmuration.core.apply.Image;
import io.murmuration.core.apply.LogTime;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.apply.MachineSettings;
import io.murmuration.core.apply.Sessions;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.leader.DeliveryLimits;
import io.murmuration.core.apply.leader.DryRunCopy;
import io.murmuration.core.apply.leader.LeaderPort;
import io.murmuration.core.apply.leader.LeaderTasks;
import io.murmuration.core.apply.leader.ManagedView;
import io.murmuration.core.apply.leader.SentCommands;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.DryRun;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.MachineRpc;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Snapshot;
import io.murmuration.core.model.VoterTypes;
import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.HeldWork;
import io.murmuration.testkit.sim.disk.SimDisk;
import io.murmuration.testkit.sim.model.SimCodec;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** A leader with a table on a simulated disk. Each entry gets a dry run, and commits at once. */
final class LoneLeader implements LeaderPort, TableSnapshots.Heads {
    static final UUID ID = new UUID(1, 1);
    static final Peer SELF = new Peer("n1", ID);
    static final Peer SECOND = new Peer("n2", ID);
    static final Peer THIRD = new Peer("n3", ID);
    static final long CHANGES_BYTES = 32 << 10;
    static final long KEY_BYTES = 1L << 32;

    private static final long MILLI = 1_000_000;

    final SimCodec codec = new SimCodec(null, List.of(), true);
    final List<Object> delivered = new ArrayList<>();
    final List<Entry> log = new ArrayList<>();
    final List<String> warnings = new ArrayList<>();
    final List<MachineRpc> told = new ArrayList<>();

    /** Returns why an effect's attempt fails, or null. */
    Function<Object, Throwable> handler = effect -> null;

    /** Returns the command with which an attempt succeeds, or null. */
    Function<Object, Command<?>> results = effect -> null;

    /** The effects whose attempts never end. */
    Predicate<Object> hangs = effect -> false;

    /** How many attempts that hang a lane of handler slots can take. */
    int slots = Integer.MAX_VALUE;

    /** What the next start holds. */
    Set<HeldWork> held = Set.of();

    /** Which effects the next start takes for sent commands. */
    SentCommands sent = SentCommands.relayed(SentCommands.BYTES_MAX);

    Machine<?> machine;
    LeaderTasks tasks;

    private final TableSnapshots snapshots;
    private final Image<?> origin;
    private final ArrayDeque<Payload> appended = new ArrayDeque<>();
    private final ArrayDeque<Attempt> attempts = new ArrayDeque<>();
    private final Map<String, Integer> blocked = new HashMap<>();
    private final Map<Long, Consumer<AppliedState<?>>> amendments = new HashMap<>();
    private String reserved = "";
    private Supplier<DryRunCopy> copy;
    private DryRun.Result result;
    private MachineRpc.Retains question;
    private long millis;
    private long term = 1;
    private long sequence;

    LoneLeader(StateMachine<?> folds) {
        this(folds, true);
    }

    LoneLeader(StateMachine<?> folds, boolean onDisk) {
        this(
                folds,
                onDisk ? new ChangesBudget(CHANGES_BYTES) : null,
                new SimDisk().tables().open());
    }

    LoneLeader(StateMachine<?> folds, ChangesBudget budget, TableFiles files) {
        this(folds, FeatureLevel.LATEST, budget, files);
    }

    /** Until {@link #activate}, it applies the test's entries as they are, like a stored log of that level. */
    static LoneLeader startingAt(int featureLevel, StateMachine<?> folds) {
        return new LoneLeader(
                folds,
                featureLevel,
                new ChangesBudget(CHANGES_BYTES),
                new SimDisk().tables().open());
    }

    private LoneLeader(StateMachine<?> folds, int featureLevel, ChangesBudget budget, TableFiles files) {
        snapshots = new TableSnapshots(
                new TableSnapshots.Settings(folds.initial(), codec, budget, 1 << 20, KEY_BYTES, rows -> {}),
                this,
                files,
                Heap.UNLIMITED);
        Sessions.Table sessions =
                new Sessions.Table(List.of(new Snapshot.Session(1, ID, "n1", 1, 0, List.of())), List.of());
        Members members = Members.voting(List.of(SELF, SECOND, THIRD)).withFeatureLevel(featureLevel);
        origin = new Image<>(EntryId.NONE, members, LogTime.START, 0, 0, sessions, snapshots.initial(folds.initial()));
        start(folds, origin);
    }

    /** Starts a release from a snapshot. */
    void restart(StateMachine<?> folds) {
        Image<?> image =
                snapshots.decode(snapshots.encode(machine.appliedState().image()));
        RowTable table = RowTable.of(image.state());
        start(folds, table == null ? image : image.withState(table.placedIn(folds.initial())));
    }

    /** Changes the state outside the log, as a restore does, and starts from it. */
    void amend(StateMachine<?> folds, Consumer<AppliedState<?>> change) {
        commit(new Payload.NoOp());
        amendments.put(machine.applied().index(), change);
        change.accept(machine.appliedState());
        restart(folds);
    }

    private void start(StateMachine<?> folds, Image<?> image) {
        appended.clear();
        attempts.clear();
        machine = Machine.restored(new Blueprint<>("test", SELF, folds, codec, MachineSettings.DEFAULT), image);
        tasks = new LeaderTasks(
                machine, new DeliveryLimits(1_000 * MILLI, 10 * MILLI, 1_000 * MILLI, 8, sent).holding(held), this);
        tasks.leads(term);
        commit(new Payload.NoOp());
        pass(1);
    }

    /** Applies the whole log on a new replica in the heap. */
    Machine<?> follower(StateMachine<?> folds) {
        return follower(folds, false);
    }

    Machine<?> follower(StateMachine<?> folds, boolean replays) {
        Machine<?> other = Machine.restored(
                new Blueprint<>("test", SECOND, folds, codec, MachineSettings.DEFAULT),
                origin.withState(folds.initial()));
        other.serveReadsFrom(replays ? log.size() : 0);
        for (Entry entry : log) {
            other.appliedState().fold(entry, null);
            amendments.getOrDefault(entry.index(), state -> {}).accept(other.appliedState());
        }
        return other;
    }

    void activate() {
        commit(new Payload.MembersSet(machine.members().withFeatureLevel(FeatureLevel.LATEST)));
    }

    void winNextTerm() {
        tasks.leads(++term);
        commit(new Payload.NoOp());
        pass(1);
    }

    /** Returns what was logged, without any result. The key may be null. */
    Payload ask(String key, Command<?> command) {
        Encoded encoded = codec.encode(command);
        sequence++;
        return commit(new Payload.Proposed(
                1, sequence, sequence, key == null ? encoded : new KeyedCommand(key, 1, encoded).wrapped()));
    }

    /** Logs an operator's command. */
    void intervene(SystemCommand.Kind kind, String target) {
        propose(new SystemCommand(kind, target).encoded());
    }

    void propose(Encoded command) {
        sequence++;
        commit(new Payload.Proposed(1, sequence, sequence, command));
    }

    /** Lets much time pass, in the longest steps that count in full. */
    void skip(Duration time) {
        for (long left = time.toMillis(); left > 0; left -= LogTime.STEP_MILLIS_MAX) {
            pass(5);
            millis += LogTime.STEP_MILLIS_MAX - 10;
            intervene(SystemCommand.Kind.RETRY_TIMERS, ""); // keeps the session alive
            pass(5);
        }
    }

    DryRun.Result dryRun(Payload payload, VoterTypes voters) {
        EntryId id = new EntryId(machine.applied().index() + 1, term);
        result = null;
        tasks.dryRun(new DryRun(id.index(), List.of(new Entry(id, millis, payload)), true, false, voters));
        step();
        if (result == null) {
            tasks.copied(copy.get());
            step();
        }
        return result;
    }

    Payload commit(Payload payload) {
        EntryId id = new EntryId(machine.applied().index() + 1, term);
        Payload logged = machine.members().featureLevel() < FeatureLevel.FLOOR
                ? payload
                : dryRun(payload, VoterTypes.EQUAL).replaced().getOrDefault(id.index(), payload);
        apply(new Entry(id, millis, logged));
        return logged.unevaluated();
    }

    void apply(Entry entry) {
        for (Effect effect : machine.committed(List.of(entry), true)) {
            if (effect instanceof Effect.Take take) {
                snapshots.encode(take.image());
                machine.snapshotEnded(entry.index(), true);
            } else if (effect instanceof Effect.Stop) {
                throw new AssertionError(effect);
            }
        }
        step();
        log.add(entry);
    }

    /** Steps only when the tasks have asked for it, or have got a message. */
    void pass(long duration) {
        for (long end = millis + duration; millis < end; millis++) {
            if (Deadline.due(tasks.wakeAt(), millis * MILLI)) {
                step();
            }
            for (int left = attempts.size(); left > 0; left--) {
                end(attempts.remove());
            }
            while (!appended.isEmpty()) {
                commit(appended.remove());
            }
        }
    }

    private void end(Attempt attempt) {
        Object effect = codec.decode(attempt.effect().value());
        Throwable failure = handler.apply(effect);
        if (failure == null) {
            delivered.add(effect);
            Command<?> command = results.apply(effect);
            tasks.delivered(attempt.id(), command == null ? null : codec.encode(command));
        } else {
            tasks.notDelivered(attempt.id(), "it is down", failure, millis * MILLI);
        }
        step();
    }

    void receive(Peer from, MachineRpc.SchemaReport report) {
        tasks.schemaReport(from, report, millis * MILLI);
        step();
    }

    void receive(Peer from, MachineRpc.Declares message) {
        tasks.declares(from, message, millis * MILLI);
    }

    void step() {
        tasks.step(millis * MILLI, millis);
        if (question != null) {
            MachineRpc.Retains same = new MachineRpc.Retains(question.keys(), question.events(), false);
            question = null;
            List.of(SECOND, THIRD).forEach(voter -> tasks.retains(voter, same));
            step();
        }
    }

    ManagedView view() {
        return tasks.view(millis * MILLI, millis);
    }

    @Override
    public Blocks encode(Image<?> withoutTable) {
        return SnapshotFormat.toBlocks(withoutTable.encoded(ID, codec, Integer.MAX_VALUE), Integer.MAX_VALUE);
    }

    @Override
    public Image<?> decode(Blocks head, UnaryOperator<Image<?>> complete) {
        return complete.apply(Image.of(SnapshotFormat.fromBlocks(head), codec));
    }

    @Override
    public void followLeadership() {}

    @Override
    public void append(long term, List<Payload> payloads) {
        appended.addAll(payloads);
    }

    @Override
    public void deliver(Attempt attempt) {
        if (hangs.test(codec.decode(attempt.effect().value()))) {
            blocked.merge(reserved, 1, Integer::sum);
        } else {
            attempts.add(attempt);
        }
    }

    @Override
    public boolean reserveHandler(String type) {
        reserved = type;
        return blocked.getOrDefault(type, 0) < slots;
    }

    @Override
    public void abandon(Attempt attempt) {}

    @Override
    public void copy(Supplier<DryRunCopy> job) {
        copy = job;
    }

    @Override
    public void dryRunEnded(DryRun.Result ended) {
        result = ended;
    }

    @Override
    public void tellMembers(MachineRpc message) {
        told.add(message);
        question = message instanceof MachineRpc.Retains own && own.asks() ? own : question;
    }

    @Override
    public void report(String sentence, Throwable cause) {}

    @Override
    public void warn(String sentence) {
        warnings.add(sentence);
    }
}

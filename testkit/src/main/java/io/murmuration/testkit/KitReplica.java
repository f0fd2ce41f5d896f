package io.murmuration.testkit;

import io.murmuration.core.apply.Blueprint;
import io.murmuration.core.apply.Effect;
import io.murmuration.core.apply.FoldFailed;
import io.murmuration.core.apply.Image;
import io.murmuration.core.apply.LogTime;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.apply.MachineSettings;
import io.murmuration.core.apply.Sessions;
import io.murmuration.core.apply.leader.DeliveryLimits;
import io.murmuration.core.apply.leader.DryRunCopy;
import io.murmuration.core.apply.leader.LeaderPort;
import io.murmuration.core.apply.leader.LeaderTasks;
import io.murmuration.core.apply.leader.ResultPartitions;
import io.murmuration.core.apply.leader.SentCommands;
import io.murmuration.core.apply.leader.SentTooLarge;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.DryRun;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Snapshot;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.Meta;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.FoldRules;
import io.murmuration.machine.spi.EntityRefused;
import io.murmuration.testkit.sim.model.KitWarnings;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The production {@link Machine} and its leader's dry runs, without a log or a clock. Each entry is committed at once,
 * at the index and time that the test has chosen. Not thread-safe.
 */
final class KitReplica<S> {
    static final long SESSION = 1;
    static final Members MEMBERS = Members.NONE.withFeatureLevel(FeatureLevel.LATEST);

    private static final long TERM = 1;
    private static final Peer SELF = new Peer("test", new UUID(0, 0));
    private static final MachineSettings SETTINGS = MachineSettings.DEFAULT.withSessions(
            new Sessions.Bounds(1, Sessions.BYTES_MAX, Duration.ofMillis(Long.MAX_VALUE)));
    private static final DeliveryLimits NO_DELIVERIES = new DeliveryLimits(1, 1, 1, 1);

    private Blueprint<S> blueprint;
    private final DryRunPort port = new DryRunPort();
    /** The exceptions of aborted commands, by index. */
    private final Map<Long, Throwable> thrown = new HashMap<>();

    /** The commands that have returned actions, by index. Effects in the heap do not know their entities. */
    private final Map<Long, Command<?>> emitters = new HashMap<>();

    private Machine<S> machine;
    private LeaderTasks tasks;
    private SentCommands sent;
    private long receivedIndex;
    private @Nullable Folded folded;

    /** A call of a fold. If the dry run has {@code refused} a request, the application's fold took no part. */
    record Folded(Command<?> command, Meta meta, Applied<?, ?> result, boolean refused) {}

    /**
     * The result of an entry.
     *
     * @param folded the fold that the entry ran, or null
     * @param reply the reply to a caller, or why the entry was aborted, or null
     * @param thrown the exception behind an aborted entry or its retained reply, or null
     */
    record Result(
            @Nullable Folded folded,
            @Nullable Reply reply,
            @Nullable Throwable thrown) {}

    KitReplica(StateMachine<S> folds, ValueTable values, LogTime start) {
        StateMachine<S> observed = folds.observed(
                (command, meta, before, result) -> folded = new Folded(command, meta, result, refuses(before)));
        // The kit lists all pending work after each command. Rows would give the same results more slowly.
        blueprint = new Blueprint<>("test", SELF, observed, values, SETTINGS).neverStored();
        sent = SentCommands.of(
                folds,
                effect -> folds.commands().stream().noneMatch(type -> type.isInstance(effect)),
                SentCommands.BYTES_MAX);
        MachineOptions.Retention keys = folds.options().retention();
        ManagedState.Retention retention =
                new ManagedState.Retention(keys.time().toMillis(), keys.bytes());
        machine = restored(0, start, folds.initial(), new ManagedState(0, List.of(), List.of(), retention, List.of()));
        tasks = new LeaderTasks(machine, NO_DELIVERIES.withSent(sent), port);
    }

    /** The command at this index comes from another shard, so the backlog's limit for callers does not apply. */
    void receivesAt(long index) {
        receivedIndex = index;
    }

    /** Checks what an upgrade has sent, because it has no dry run. */
    void requireDeliverable() {
        for (ManagedState.Effect effect : managed().effects()) {
            String why =
                    sent.whyUndeliverable(blueprint.codec().decode(effect.value()), effect.value(), blueprint.codec());
            if (why != null) {
                throw new AssertionError("The upgrade would block the effect key \"" + effect.key()
                        + "\", and a group would report: " + why);
            }
        }
    }

    /** Checks that the result of an effect stays in its partition. */
    void requireInPartition(ManagedState.Effect effect, Encoded result) {
        ResultPartitions partitions = new ResultPartitions(blueprint.machine(), sent, blueprint.codec());
        Command<?> command = emitters.get(effect.index());
        String emitter = command == null ? null : partitions.entityOf(command);
        String why = emitter == null ? null : partitions.whyRefused(emitter, effect, result);
        if (why != null) {
            throw new AssertionError("A group would retry this effect for ever: " + why);
        }
    }

    /** Makes the group a shard. */
    void identify(UUID group, SentCommands betweenShards) {
        sent = betweenShards;
        blueprint = blueprint.withId(group);
        machine = restored(machine.applied().index(), machine.time(), machine.state(), machine.managed());
        tasks = new LeaderTasks(machine, NO_DELIVERIES.withSent(sent), port);
    }

    /** Any entities are in a table that reads the {@link ValueTable}, so the state must not reach the test. */
    S state() {
        return machine.state();
    }

    private static boolean refuses(@Nullable Object state) {
        EntityState<?> entities = EntityState.in(Objects.requireNonNull(state));
        return entities != null && FoldRules.of(entities.table()).refusal() != null;
    }

    ManagedState managed() {
        return machine.managed();
    }

    /** The entry that fires a parked timer, if the backlog has room for one. */
    Payload.@Nullable Resume resumable() {
        return tasks.resumable();
    }

    /**
     * Commits and applies an entry.
     *
     * @throws FoldFailed if a replica would stop
     */
    Result apply(long index, LogTime time, Payload payload) {
        if (index != machine.applied().index() + 1
                || !machine.time().at(time.clockMillis()).equals(time)) {
            // A snapshot stands for the entries that the test has left out.
            machine = restored(index - 1, time, machine.state(), machine.managed());
            tasks = new LeaderTasks(machine, NO_DELIVERIES.withSent(sent), port);
        }
        Entry entry = new Entry(new EntryId(index, TERM), time.clockMillis(), payload);
        boolean abortable = blueprint.machine().options().needsDryRun() && !(payload instanceof Payload.MembersSet);
        Payload decision = abortable ? dryRun(entry) : null;
        if (decision instanceof Payload.NoOp && payload instanceof Payload.EffectCompleted completed) {
            throw refusal(
                    Objects.requireNonNull(completed.result()),
                    time.meta(index, TERM, blueprint.id(), machine.managed().version()));
        }
        if (index == receivedIndex
                && decision instanceof Payload.Aborted full
                && full.reply().cause() == Reply.Aborted.Cause.BACKLOG_FULL) {
            decision = null;
            tasks = new LeaderTasks(machine, NO_DELIVERIES.withSent(sent), port);
        }
        if (decision instanceof Payload.Held held
                && held.hold() instanceof ManagedState.SetAside aside
                && !(port.cause instanceof SentTooLarge || port.cause instanceof EntityRefused)) {
            // No operator retries it, so the kit does not list it as pending.
            decision = new Payload.Aborted(payload, new Reply.Aborted(Reply.Aborted.Cause.FOLD_THREW, aside.why()));
        }
        if (decision != null) {
            entry = new Entry(entry.id(), entry.timeMillis(), decision);
        }
        Reply.Aborted aborted = decision instanceof Payload.Aborted refused ? refused.reply() : null;
        if (decision instanceof Payload.Held held) {
            aborted = held.hold() instanceof ManagedState.SetAside aside
                    ? new Reply.Aborted(Reply.Aborted.Cause.FOLD_THREW, aside.why())
                    : new Reply.Aborted(Reply.Aborted.Cause.BACKLOG_FULL, "");
        }
        folded = null;
        ClientRpc.Outcome outcome = null;
        for (Effect effect : machine.committed(List.of(entry), true)) {
            if (effect instanceof Effect.Stop stop) {
                throw stop.cause();
            }
            if (effect instanceof Effect.Answer answer && answer.message() instanceof ClientRpc.Outcomes answered) {
                outcome = answered.outcomes().get(0);
            }
        }
        if (folded != null && !folded.result().actions().isEmpty()) {
            emitters.put(index, folded.command());
        }
        // The kit's codec encodes everything, so a reply that is lost is too large.
        if (outcome != null
                && outcome.reply() instanceof Reply.Unencodable lost
                && folded != null
                && folded.result().reply() != null
                && index != receivedIndex) {
            KitWarnings.ofLargeReply(
                    folded.command(), lost, blueprint.machine().options().entities());
        }
        return outcome == null
                ? new Result(folded, aborted, thrown.get(index))
                : new Result(folded, outcome.reply(), thrown.get(outcome.index()));
    }

    /** A dry run does not tell why it has left an effect pending, so the fold runs again. */
    private AssertionError refusal(Encoded result, Meta meta) {
        Command<?> command = (Command<?>) blueprint.codec().decode(result);
        Throwable cause = thrown.get(meta.index());
        try {
            blueprint.machine().spi().unobserved().apply(machine.state(), command, meta);
        } catch (RuntimeException failure) {
            cause = failure;
        }
        return new AssertionError(
                command + " cannot be applied, so a group would retry its effect for ever: "
                        + (cause == null ? "the backlog is at its hard ceiling." : cause),
                cause);
    }

    private Machine<S> restored(long index, LogTime time, S state, ManagedState managed) {
        Snapshot.Session session =
                new Snapshot.Session(SESSION, new UUID(0, 0), SELF.node(), 1, time.elapsedMillis(), List.of());
        EntryId last = index == 0 ? EntryId.NONE : new EntryId(index, TERM);
        Sessions.Table sessions = new Sessions.Table(List.of(session), List.of());
        return Machine.restored(
                blueprint, new Image<>(last, MEMBERS, time, blueprint.shape(), 0, sessions, state, managed));
    }

    /** Returns what the leader would log in place of the entry, or null. */
    private @Nullable Payload dryRun(Entry entry) {
        port.copy = null;
        port.result = null;
        port.cause = null;
        tasks.dryRun(new DryRun(entry.index(), List.of(entry), true));
        tasks.step(0, 0);
        if (port.copy != null) {
            tasks.copied(port.copy);
            tasks.step(0, 0);
        }
        if (port.cause != null) {
            thrown.put(entry.index(), port.cause);
        }
        return Objects.requireNonNull(port.result).replaced().get(entry.index());
    }

    /** The tasks never learn that they lead, so they neither tick nor deliver: the test decides when that happens. */
    private static final class DryRunPort implements LeaderPort {
        @Nullable
        DryRunCopy copy;

        DryRun.@Nullable Result result;

        @Nullable
        Throwable cause;

        @Override
        public void followLeadership() {}

        @Override
        public void append(long term, List<Payload> payloads) {
            throw new IllegalStateException("Only a leader appends " + payloads + ".");
        }

        @Override
        public void deliver(Attempt attempt) {
            throw new IllegalStateException("Only a leader delivers " + attempt + ".");
        }

        @Override
        public void abandon(Attempt attempt) {
            throw new IllegalStateException("Only a leader abandons " + attempt + ".");
        }

        @Override
        public void copy(Supplier<DryRunCopy> job) {
            copy = job.get();
        }

        @Override
        public void dryRunEnded(DryRun.Result ended) {
            result = ended;
        }

        @Override
        public void warn(String sentence) {
            KitWarnings.print(sentence);
        }

        @Override
        public void report(String sentence, @Nullable Throwable reported) {
            cause = reported;
        }
    }
}

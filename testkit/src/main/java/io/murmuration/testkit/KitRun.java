package io.murmuration.testkit;

import io.murmuration.core.apply.FoldFailed;
import io.murmuration.core.apply.LogTime;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.core.model.request.Source;
import io.murmuration.core.model.request.SourcedCommand;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.CombinedKeys;
import io.murmuration.machine.internal.Maintenance;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Turns a test's inputs into log entries, and applies them to a {@link KitReplica}. Not thread-safe. */
final class KitRun<S> {
    /** The most timers that may be scheduled and fired without time passing. */
    static final int ZERO_DELAY_FIRINGS_MAX = 1_000;

    /** The most timers that one input may fire. The kit keeps their folds, to repeat them. */
    static final int FIRINGS_MAX = 100_000;

    static final LogTime START = LogTime.START.at(StateMachineTestKit.START.toEpochMilli());

    private static final Source OTHER_SHARD = new Source.Dependency(new UUID(0, 1), 1);

    private final StateMachine<S> machine;
    private final ValueTable values;
    private final KitReplica<S> replica;
    private final EntryCheck check;
    private KitChain<KitOutcome> outcomes = KitChain.of(List.of());
    private LogTime time = START;
    private long next = 1;
    private @Nullable Source caller;

    /** Applies an entry, and checks what it does to the state. */
    interface EntryCheck {
        KitReplica.Result around(Object state, Supplier<KitReplica.Result> entry);
    }

    /**
     * Where a run stands after a step. Later steps do not change it.
     *
     * @param next the index of the next entry
     * @param version the active machine version
     * @param timers in firing order
     * @param effects in the order of emission
     * @param outcomes of all commands, in log order
     */
    record End<S>(
            S state,
            long next,
            int version,
            List<PendingTimer> timers,
            List<PendingEffect> effects,
            KitChain<KitOutcome> outcomes) {
        static <S> End<S> initial(S state) {
            return new End<>(state, 1, 0, List.of(), List.of(), KitChain.of(List.of()));
        }

        End<S> withNext(long index) {
            return new End<>(state, index, version, timers, effects, outcomes);
        }
    }

    KitRun(StateMachine<S> machine, ValueTable values, EntryCheck check) {
        this.machine = machine;
        this.values = values;
        this.replica = new KitReplica<>(machine, values, START);
        this.check = check;
    }

    /** See {@link KitReplica#state}. */
    S state() {
        return replica.state();
    }

    KitChain<KitOutcome> outcomes() {
        return outcomes;
    }

    /** The end of the inputs so far, with a state that equals the replica's. */
    End<S> end(S state) {
        ManagedState managed = replica.managed();
        List<PendingEffect> effects = managed.effects().stream()
                .sorted(Comparator.comparingInt(effect -> ValueTable.number(effect.value())))
                .map(each -> new PendingEffect(each.key(), each.id(), each.index(), values.decode(each.value())))
                .toList();
        List<PendingTimer> timers = managed.timers().stream()
                .sorted(Comparator.comparingLong(this::dueIn))
                .map(this::pending)
                .toList();
        return new End<>(state, next, managed.version(), timers, effects, outcomes);
    }

    void take(KitInput input) {
        switch (input) {
            case KitInput.Submit submit -> submit(caller, submit.key(), submit.command());
            case KitInput.Caller named -> caller = named.name() == null ? null : new Source.Caller(named.name());
            case KitInput.Receive receive -> {
                replica.receivesAt(next);
                submit(OTHER_SHARD, null, receive.command());
            }
            case KitInput.Pass pass -> {
                fireUntil(pass.until().elapsedMillis());
                time = pass.until();
            }
            case KitInput.Jump jump -> {
                time = jump.to();
                fireUntil(time.elapsedMillis());
            }
            case KitInput.InGroup group -> replica.identify(group.id(), group.sent());
            case KitInput.Skip skip -> next = skip.index();
            case KitInput.Deliver deliver -> deliver(deliver.key(), deliver.result());
            case KitInput.Activate activate -> {
                Payload activation = new Payload.MembersSet(KitReplica.MEMBERS.withMachineVersion(activate.version()));
                applyInternal("The upgrade to version " + activate.version(), activation, null);
                replica.requireDeliverable();
            }
        }
    }

    private void submit(@Nullable Source source, @Nullable String key, Command<?> command) {
        Encoded encoded = encoded(command);
        if (key != null) {
            List<String> spellings = CombinedKeys.spellingsOf(key).stream()
                    .map(each -> source instanceof Source.Caller named ? keyOf(named, each) : each)
                    .toList();
            encoded = new KeyedCommand(spellings, values.fingerprint(command, encoded), encoded).wrapped();
        }
        try {
            apply(new Payload.Proposed(KitReplica.SESSION, next, next, SourcedCommand.wrap(source, encoded)), command);
        } catch (FoldFailed failure) {
            KitRun.<RuntimeException>rethrow(Objects.requireNonNull(failure.getCause()));
        }
    }

    /** As over HTTP, each caller has its own keys. */
    private static String keyOf(Source.Caller caller, String key) {
        return ManagedState.nameOf(caller.name().length() + " " + caller.name() + " " + key);
    }

    @SuppressWarnings("unchecked") // the test gets the fold's own exception, which may be a checked one
    private static <T extends Throwable> void rethrow(Throwable thrown) throws T {
        throw (T) thrown;
    }

    private void deliver(String key, @Nullable Command<?> result) {
        ManagedState.Effect first = replica.managed().effects().stream()
                .filter(effect -> effect.key().equals(key))
                .findFirst()
                .orElseThrow(() -> new AssertionError("No effect with the key \"" + key + "\" is pending."));
        Encoded command = result == null ? null : encoded(result);
        if (command != null) {
            replica.requireInPartition(first, command);
        }
        Payload completed = new Payload.EffectCompleted(ManagedState.nameOf(key), first.id(), command);
        applyInternal("The effect's result " + result, completed, result);
        for (Payload.Resume resume = replica.resumable(); resume != null; resume = replica.resumable()) {
            ManagedState.Hold parked = new ManagedState.Parked(resume.queue());
            fire(pending(timers(parked).get(0)), resume);
        }
    }

    /** A command without a fold never reaches the log, so no policy turns it into a rejection. */
    private Encoded encoded(Command<?> command) {
        if (machine.commands().stream().noneMatch(type -> type.isInstance(command))) {
            machine.apply(replica.state(), command, time.meta(next, 1)); // throws, and names the missing fold
        }
        return values.encode(command);
    }

    private void fireUntil(long elapsedMillis) {
        List<ManagedState.Timer> timers = scheduled();
        int firingsLeftNow = timers.size() + ZERO_DELAY_FIRINGS_MAX;
        for (int firings = 0;
                !timers.isEmpty() && dueIn(timers.get(0)) <= elapsedMillis - time.elapsedMillis();
                firings++) {
            PendingTimer timer = pending(timers.get(0));
            long wait = timer.remaining().toMillis();
            if (wait > 0) {
                time = after(time, wait);
                firingsLeftNow = timers.size() + ZERO_DELAY_FIRINGS_MAX;
            }
            if (firingsLeftNow-- == 0) {
                throw tooMany(
                        "More than %,d timers were scheduled and fired without time passing, and the next is \"%s\""
                                + " with %s. A group would write to its log without pause. Give the timer a positive"
                                + " delay, or end the chain.",
                        ZERO_DELAY_FIRINGS_MAX, timer);
            }
            if (firings == FIRINGS_MAX) {
                throw tooMany(
                        "More than %,d timers are due in one step, and the next is \"%s\" with %s. The kit keeps"
                                + " all of them to repeat their folds, so let less time pass.",
                        FIRINGS_MAX, timer);
            }
            fire(timer, timers.get(0).isOnClock() ? Payload.Resume.onClock() : new Payload.Tick());
            if (timer.command() == Maintenance.INDEX
                    && timers(null).stream().noneMatch(each -> each.key().equals(timer.key()))) {
                resumeAfterIndexBuild();
            }
            timers = scheduled();
        }
    }

    /** The time of a group that has been in continuous use. */
    static LogTime after(LogTime time, long millis) {
        return new LogTime(time.millis() + millis, time.elapsedMillis() + millis, time.clockMillis() + millis);
    }

    /** The timers that only wait for their time, in firing order. */
    private List<ManagedState.Timer> scheduled() {
        return replica.managed().timers().stream()
                .filter(timer -> timer.hold() == null || timer.isOnClock())
                .sorted(Comparator.comparingLong(this::dueIn))
                .toList();
    }

    private long dueIn(ManagedState.Timer timer) {
        return timer.dueInMillis(time.elapsedMillis(), time.clockMillis());
    }

    private void resumeAfterIndexBuild() {
        for (ManagedState.Timer timer : replica.managed().timers()) {
            if (timer.hold() instanceof ManagedState.Parked parked
                    && ManagedState.Parked.causeOf(parked.queue()) != null
                    && timers(parked).indexOf(timer) == 0) {
                fire(pending(timer), new Payload.Resume(parked.queue()));
            }
        }
    }

    private List<ManagedState.Timer> timers(ManagedState.@Nullable Hold hold) {
        return replica.managed().timers().stream()
                .filter(timer -> Objects.equals(timer.hold(), hold))
                .toList();
    }

    private void fire(PendingTimer timer, Payload payload) {
        applyInternal("The timer \"" + timer.key() + "\" with " + timer.command(), payload, timer.command());
    }

    @SuppressWarnings("AnnotateFormatMethod") // both formats take the same three arguments
    private static AssertionError tooMany(String format, int limit, PendingTimer next) {
        return new AssertionError(String.format(Locale.ROOT, format, limit, next.key(), next.command()));
    }

    private PendingTimer pending(ManagedState.Timer timer) {
        Duration remaining = Duration.ofMillis(Math.max(0, dueIn(timer)));
        return new PendingTimer(timer.key(), remaining, (Command<?>) values.decode(timer.command()));
    }

    /** Applies an entry that has no caller, whose exception alone would not say where it comes from. */
    private void applyInternal(String what, Payload payload, @Nullable Command<?> command) {
        try {
            apply(payload, command);
        } catch (FoldFailed failure) {
            throw new AssertionError(
                    what + " would stop every replica, because it threw " + failure.getCause(), failure.getCause());
        }
    }

    private void apply(Payload payload, @Nullable Command<?> command) {
        KitReplica.Result result = check.around(replica.state(), () -> replica.apply(next, time, payload));
        next++;
        if (result.folded() != null) {
            add(KitOutcome.folded(result.folded().command(), result.folded().result()));
        } else if (command != null) {
            add(KitOutcome.unfolded(command, Objects.requireNonNull(result.reply()), values, result.thrown()));
        }
    }

    private void add(KitOutcome outcome) {
        outcomes = outcomes.plus(List.of(outcome));
    }
}

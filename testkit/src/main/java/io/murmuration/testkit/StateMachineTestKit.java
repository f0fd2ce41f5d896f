package io.murmuration.testkit;

import io.murmuration.core.apply.LogTime;
import io.murmuration.core.apply.leader.SentCommands;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.ManagedState;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.CombinedKeys;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.InvalidKeys;
import io.murmuration.machine.internal.Request;
import io.murmuration.machine.internal.Response;
import io.murmuration.sharding.ShardedGroup;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tests a state machine as plain Java, and detects folds that would make replicas diverge.
 *
 * <pre>{@code
 * StateMachineTestKit.of(Bank.machine())
 *     .given(new Open("alice"), new Open("bob"), new Deposit("alice", 10))
 *     .when(new Transfer("alice", "bob", 7))
 *     .thenReply(new Receipt(3, 7))
 *     .thenState(ledger -> ledger.balanceOf("bob") == 7);
 * }</pre>
 *
 * <p>Timers, effects, idempotency keys and machine versions follow the rules of a real group, because the kit applies
 * its entries with the production code. Timers fire only when the test lets time pass, and effects stay pending until
 * the test delivers them.
 *
 * <pre>{@code
 * kit.when(new Reserve("o1", "bolt", 3))
 *     .thenTimer("o1", Duration.ofMinutes(15), new Expire("o1"))
 *     .and()
 *     .whenTimePasses(Duration.ofMinutes(15))
 *     .thenFired(new Expire("o1"))
 *     .thenEmitted(new Expired("o1"));
 * }</pre>
 *
 * <p>The kit repeats each fold twice, the second time with every hash collection in the state and the command iterating
 * in a different order. The replies, rejections, states, timers and effects must be equal each time, and no state may
 * change after a fold has returned it. Each of these values and each command must survive encoding and decoding with
 * the {@link ProductionCodec}. A failed check throws an {@link AssertionError}.
 *
 * <p>At each of the first 16 steps, and then whenever the number of folds has doubled, the kit also repeats all earlier
 * folds and checks all earlier states. The time of a chain of steps is therefore linear in its length. A second step
 * from the same kit, or a step after a failed one, first replays all commands from the initial state.
 *
 * <p>In a machine of {@link io.murmuration.machine.Entities}, these checks apply to each entity, and the key of a timer
 * is the entity's key, a slash, and the fold's key for it.
 *
 * <p>The kit cannot detect:
 *
 * <ul>
 *   <li>a fold that reads a date or a file that does not change during the test;
 *   <li>after step 16, a change to an earlier state or to a static variable that only earlier folds have read, if the
 *       test ends before the number of folds has doubled;
 *   <li>dependence on the order of a hash collection that the state's constructor copies into an immutable one, that
 *       {@code Collections.unmodifiableMap} or a similar method wraps, or that is held by a class that is not a record;
 *   <li>after {@link #withoutEncoding}, a mutation inside an object that overrides neither {@code equals} nor
 *       {@code toString}.
 * </ul>
 *
 * <p>Immutable, and thread-safe if the state machine is.
 *
 * @param <S> the type of the state
 */
public final class StateMachineTestKit<S> {
    /** The initial time of the leader's clock. The value is arbitrary. */
    public static final Instant START = Instant.parse("2020-01-01T00:00:00Z");

    private final StateMachine<S> machine;
    private final Supplier<@Nullable Codec> codec;
    private final KitChain<KitInput> inputs;
    private final LogTime time;
    /** Null until the initial machine version is activated, which must wait for the choice of a codec. */
    private final KitRun.@Nullable End<S> end;

    /**
     * A cache: null, or a history that has checked a prefix of the inputs with this codec. A step removes it and passes
     * it to the next kit, so that no two threads share one, and none outlives a failure.
     */
    private final AtomicReference<@Nullable StateMachineTestKitHistory<S>> history = new AtomicReference<>();

    private StateMachineTestKit(
            StateMachine<S> machine,
            Supplier<@Nullable Codec> codec,
            KitChain<KitInput> inputs,
            LogTime time,
            KitRun.@Nullable End<S> end) {
        this.machine = machine;
        this.codec = codec;
        this.inputs = inputs;
        this.time = time;
        this.end = end;
    }

    /**
     * Creates a kit in the initial state. If the state machine declares a version, the kit first activates it, as a new
     * group does: the entry at index 1 applies the upgrade command from version 0.
     *
     * @param machine the state machine to test
     * @param <S> the type of the state
     * @return a kit whose clock is at {@link #START} and whose first entry has index 1
     */
    public static <S> StateMachineTestKit<S> of(StateMachine<S> machine) {
        return ofVersion(machine, machine.options().version());
    }

    /**
     * Creates a kit like {@link #of} at an earlier machine version, to test that version's behavior or to continue with
     * {@link #whenActivated}.
     *
     * @param machine the state machine to test
     * @param version the version to activate first; 0 for none
     * @param <S> the type of the state
     * @return a kit at that version
     * @throws IllegalArgumentException if the version is negative or above that of the state machine
     */
    public static <S> StateMachineTestKit<S> ofVersion(StateMachine<S> machine, int version) {
        requireImplemented(machine, version);
        return new StateMachineTestKit<>(
                machine,
                new DefaultCodec(machine),
                KitChain.of(version == 0 ? List.of() : List.of(new KitInput.Activate(version))),
                KitRun.START,
                version == 0 ? KitRun.End.initial(machine.initial()) : null);
    }

    /**
     * Starts a test of a sharded service, with an empty state on each shard.
     *
     * @param service the service
     * @param <S> the type of one shard's state
     * @return a kit at the start of every shard's log
     */
    public static <S> ShardedTestKit<S> of(ShardedGroup<S> service) {
        return ShardedTestKit.of(service);
    }

    /** Gives a kit that has taken no step another {@code Meta#group}. */
    StateMachineTestKit<S> inGroup(UUID id, SentCommands sent) {
        KitChain<KitInput> all =
                KitChain.<KitInput>of(List.of(new KitInput.InGroup(id, sent))).plus(inputs.after(0));
        return new StateMachineTestKit<>(machine, codec, all, time, end);
    }

    /** Encodes like a machine that wraps this kit's. */
    StateMachineTestKit<S> encodingLike(StateMachine<?> wrapper) {
        return new StateMachineTestKit<>(machine, new DefaultCodec(wrapper), inputs, time, end);
    }

    /** Runs a query on another state. */
    @SuppressWarnings("unchecked") // as for whenAsked
    <R> R answerIn(S state, Query<R> query) {
        return (R) new StateMachineTestKitHistory<>(machine, codec.get()).answered(state, query);
    }

    /** Applies a command from another shard. */
    <R> Then<S, R> received(Command<R> command) {
        return then(command.toString(), new KitInput.Receive(command));
    }

    /**
     * Returns the state after all steps so far.
     *
     * @return the state; {@link io.murmuration.machine.Entities} can be read with {@code find} and {@code page}
     */
    public S state() {
        return end().state();
    }

    private static void requireImplemented(StateMachine<?> machine, int version) {
        if (version < 0 || version > machine.options().version()) {
            throw new IllegalArgumentException("The state machine implements the versions 0 to "
                    + machine.options().version() + ", not " + version + ". Declare the highest with .version(n).");
        }
    }

    /**
     * Replaces the {@link ProductionCodec}, for example with the codec of an ActorSystem that has other settings.
     *
     * @param through the codec; {@link io.murmuration.Murmuration#codec} creates the one that a group uses in
     *     production
     * @return a kit with that codec
     */
    public StateMachineTestKit<S> encoding(Codec through) {
        return new StateMachineTestKit<>(machine, () -> through, inputs, time, end);
    }

    /**
     * Turns off the encoding checks, for a state machine whose types are not ready to be replicated.
     *
     * @return a kit that checks only the folds
     */
    public StateMachineTestKit<S> withoutEncoding() {
        return new StateMachineTestKit<>(machine, () -> null, inputs, time, end);
    }

    /**
     * Sets the leader's clock, which the following commands see as {@link Meta#clock}. A forward jump adds at most 10 s
     * to {@link Meta#elapsed}. If the clock is set back, {@link Meta#time} does not go backwards, and
     * {@link Meta#elapsed} advances with the clock from there. Timers that become due fire at the new time. A jump is
     * therefore what an outage looks like. To let more than 10 s pass for timers with a delay, use {@link #passing}.
     *
     * @param sinceStart the time since {@link #START}
     * @return a kit at that time
     */
    public StateMachineTestKit<S> at(Duration sinceStart) {
        LogTime then = time.at(START.plus(sinceStart).toEpochMilli());
        return advanced(new KitInput.Jump(then), then).withoutExceptionSince(this);
    }

    /**
     * Advances both {@link Meta#time} and {@link Meta#elapsed} by the given duration, as in a group that is in
     * continuous use. The timers that become due fire in order, each as an entry of its own at its due time. That
     * includes timers which those commands schedule.
     *
     * @param passed the duration
     * @return a kit at that time
     * @throws IllegalArgumentException if the duration is negative
     * @throws AssertionError if a timer's fold throws, timers keep firing without delay, or a check fails
     */
    public StateMachineTestKit<S> passing(Duration passed) {
        return passed(passed).withoutExceptionSince(this);
    }

    /**
     * Gives the commands of all later {@code given} and {@code when} steps a
     * {@link io.murmuration.machine.Meta#caller}. As in a group, timers and sent commands have none. As over HTTP, each
     * caller has its own idempotency keys.
     *
     * @param name 1 to 256 characters of valid Unicode
     * @return a kit with that caller
     * @throws IllegalArgumentException if the name is invalid
     */
    public StateMachineTestKit<S> asCaller(String name) {
        if (!ManagedState.nameOf(name).equals(name)) {
            throw new IllegalArgumentException("The name of a caller must have 1 to 256 characters of valid Unicode.");
        }
        return deferring(new KitInput.Caller(name), time, end);
    }

    /** {@return a kit whose later commands have no caller} */
    public StateMachineTestKit<S> withoutCaller() {
        return deferring(new KitInput.Caller(null), time, end);
    }

    private StateMachineTestKit<S> passed(Duration passed) {
        if (passed.isNegative()) {
            throw new IllegalArgumentException("Log time cannot go backwards, so it cannot advance by " + passed + ".");
        }
        LogTime then = KitRun.after(time, passed.toMillis());
        return advanced(new KitInput.Pass(then), then);
    }

    private StateMachineTestKit<S> advanced(KitInput input, LogTime then) {
        return timers().isEmpty() ? deferring(input, then, end()) : followedBy(List.of(input), then);
    }

    /** A timer has no caller, so nothing else would tell the test that it has failed. */
    private StateMachineTestKit<S> withoutExceptionSince(StateMachineTestKit<S> before) {
        for (KitOutcome outcome : outcomesSince(before)) {
            if (outcome.kind() == KitOutcome.Kind.FOLD_THREW) {
                throw new AssertionError(
                        "The timer with " + outcome.command()
                                + " was set aside: "
                                + outcome.reason()
                                + " If that is expected, use whenTimePasses(...).thenFoldThrew(...).",
                        outcome.thrown());
            }
        }
        return this;
    }

    /**
     * Sets the log index of the next command.
     *
     * @param index the index
     * @return a kit at that index
     * @throws IllegalArgumentException if it is lower than the index that the next command would have had
     */
    public StateMachineTestKit<S> atIndex(long index) {
        long next = end().next();
        if (index < next) {
            throw new IllegalArgumentException(
                    "The log is already at index " + next + " and cannot go back to " + index + ".");
        }
        return deferring(new KitInput.Skip(index), time, end().withNext(index));
    }

    /**
     * Applies commands to prepare the state. Their replies are ignored, but a rejection fails the test.
     *
     * @param commands the commands, in order
     * @return a kit that has applied them
     * @throws AssertionError if a command is rejected, or a determinism or encoding check fails
     */
    public StateMachineTestKit<S> given(Command<?>... commands) {
        List<KitInput> submitted = Stream.of(commands)
                .<KitInput>map(command -> new KitInput.Submit(null, command))
                .toList();
        StateMachineTestKit<S> kit = followedBy(submitted, time);
        for (KitOutcome outcome : kit.outcomesSince(this)) {
            if (outcome.reason() != null) {
                throw new AssertionError(
                        "The commands of given(...) must succeed, but " + outcome.command() + " was rejected: "
                                + outcome.reason(),
                        outcome.thrown());
            }
        }
        return kit;
    }

    /**
     * Applies the command under test. An exception from its fold is rethrown, unless the state machine is
     * {@linkplain StateMachine.Builder#rejectingOnException rejecting on exceptions}.
     *
     * @param command the command
     * @param <R> the type of the reply
     * @return the assertions on the result
     * @throws AssertionError if a determinism or encoding check fails
     */
    public <R> Then<S, R> when(Command<R> command) {
        return then(command.toString(), new KitInput.Submit(null, command));
    }

    /**
     * Applies the command under test with an idempotency key. While the key is retained, the same command gets its
     * first reply and is not folded again, and another command is {@linkplain Then#thenKeyReused refused}.
     *
     * @param key the caller's key
     * @param command the command
     * @param <R> the type of the reply
     * @return the assertions on the result
     * @throws IllegalArgumentException if the key is invalid
     * @throws AssertionError if a determinism or encoding check fails
     */
    public <R> Then<S, R> when(String key, Command<R> command) {
        CombinedKeys.requireValid(key);
        return then(command.toString(), new KitInput.Submit(key, command));
    }

    /**
     * Lets time pass like {@link #passing}, as the step under test.
     *
     * @param passed the duration; zero fires the timers that are already due
     * @return the assertions on the timers that fired, and on what they did
     * @throws IllegalArgumentException if the duration is negative
     * @throws AssertionError if a timer would stop the replicas, timers keep firing without delay, or a check fails
     */
    public Then<S, Object> whenTimePasses(Duration passed) {
        return new Then<>(this, passed(passed), "the passing of " + passed, true);
    }

    /**
     * Completes the oldest pending effect of a key, as a handler does that returns no command. If an entity has emitted
     * a command, that command is applied, as in a group without a handler for it.
     *
     * @param key the effect's key
     * @return the assertions on the result
     * @throws AssertionError if no effect with this key is pending, or a check fails
     */
    public Then<S, Void> whenDelivered(String key) {
        Object effect = effects().stream()
                .filter(each -> each.key().equals(key))
                .map(PendingEffect::value)
                .findFirst()
                .orElse(null);
        return machine.options().entities()
                        && effect instanceof Command<?> sent
                        && machine.commands().stream().anyMatch(type -> type.isInstance(sent))
                ? then(sent.toString(), new KitInput.Deliver(key, sent))
                : completed(key);
    }

    /** Completes an effect without a result. */
    Then<S, Void> completed(String key) {
        return then("the delivery of \"" + key + "\"", new KitInput.Deliver(key, null));
    }

    /**
     * Completes the oldest pending effect of a key, and applies the command that its handler returned.
     *
     * @param key the effect's key
     * @param result the handler's command
     * @param <R> the type of the reply, which a real group discards
     * @return the assertions on the result
     * @throws AssertionError if no effect with this key is pending, the command would stop the replicas, or a check
     *     fails
     */
    public <R> Then<S, R> whenDelivered(String key, Command<R> result) {
        return then(result.toString(), new KitInput.Deliver(key, result));
    }

    /**
     * Activates a machine version, and applies the upgrade command if there is one. Start with {@link #ofVersion}.
     *
     * @param version the new version
     * @return the assertions on the result
     * @throws IllegalArgumentException if the version is not above the active one, or above that of the state machine
     * @throws AssertionError if the upgrade command would stop the replicas, or a check fails
     */
    public Then<S, Object> whenActivated(int version) {
        requireImplemented(machine, version);
        int active = end().version();
        if (version <= active) {
            throw new IllegalArgumentException("Version " + active + " is already active, so version " + version
                    + " cannot be activated. Start at a lower one with StateMachineTestKit.ofVersion(machine, n).");
        }
        return then("the activation of version " + version, new KitInput.Activate(version));
    }

    /**
     * Lists the pending timers.
     *
     * @return the timers, in the order in which they would fire
     */
    public List<PendingTimer> timers() {
        return end().timers();
    }

    /**
     * Lists the effects that are not delivered yet.
     *
     * @return the effects, in the order in which they were emitted
     */
    public List<PendingEffect> effects() {
        return end().effects();
    }

    /**
     * Runs the query under test against the current state. It runs twice, the second time with every hash collection in
     * the state and the query iterating in a different order. The answers must be equal, and the state must not change.
     *
     * @param query the query
     * @param <R> the type of the reply
     * @return the assertions on the answer
     * @throws AssertionError if a determinism or encoding check fails for the query or an earlier command
     */
    @SuppressWarnings("unchecked") // the builder ensures that the answer has the type that the query declares
    public <R> Asked<S, R> whenAsked(Query<R> query) {
        Object answer = withHistory(taken -> taken.answered(inputs, query));
        return new Asked<>(this, query, (R) answer);
    }

    private <R> Then<S, R> then(String step, KitInput input) {
        return new Then<>(this, followedBy(List.of(input), time), step, false);
    }

    private StateMachineTestKit<S> followedBy(List<KitInput> more, LogTime then) {
        KitChain<KitInput> all = inputs.plus(more);
        StateMachineTestKitHistory<S> taken = takeHistory();
        StateMachineTestKit<S> next = new StateMachineTestKit<>(machine, codec, all, then, taken.checked(all));
        next.history.set(taken);
        return next;
    }

    /** Adds an input that folds nothing, so that it can wait for the next step. */
    private StateMachineTestKit<S> deferring(KitInput input, LogTime then, KitRun.@Nullable End<S> after) {
        StateMachineTestKit<S> next =
                new StateMachineTestKit<>(machine, codec, inputs.plus(List.of(input)), then, after);
        next.history.set(history.getAndSet(null));
        return next;
    }

    /** Lends the history to a function that adds no input of its own. */
    private <T> T withHistory(Function<StateMachineTestKitHistory<S>, T> use) {
        StateMachineTestKitHistory<S> taken = takeHistory();
        T result = use.apply(taken);
        history.set(taken);
        return result;
    }

    private StateMachineTestKitHistory<S> takeHistory() {
        StateMachineTestKitHistory<S> cached = history.getAndSet(null);
        return cached == null ? new StateMachineTestKitHistory<>(machine, codec.get()) : cached;
    }

    private KitRun.End<S> end() {
        return end == null ? withHistory(taken -> taken.checked(inputs)) : end;
    }

    private List<KitOutcome> outcomesSince(StateMachineTestKit<S> before) {
        return end().outcomes().after(before.end().outcomes().size());
    }

    /** Created lazily, so that {@link #encoding} can replace a codec that would refuse the state machine. */
    private static final class DefaultCodec implements Supplier<@Nullable Codec> {
        private final StateMachine<?> machine;
        private @Nullable Codec codec;

        DefaultCodec(StateMachine<?> machine) {
            this.machine = machine;
        }

        @Override
        public synchronized Codec get() {
            if (codec == null) {
                try {
                    codec = ProductionCodec.of(machine);
                } catch (IllegalArgumentException refused) {
                    throw new AssertionError(refused.getMessage(), refused);
                }
            }
            return codec;
        }
    }

    /**
     * Assertions on the result of a step. If the step applied several commands, because several timers fired, the
     * assertions on a reply or a rejection are about the last.
     *
     * @param <S> the type of the state
     * @param <R> the type of the reply
     */
    public static final class Then<S, R> {
        private final StateMachineTestKit<S> kit;
        private final String step;
        private final List<KitOutcome> outcomes;
        private final boolean firesTimers;
        private final long firstIndex;

        private Then(StateMachineTestKit<S> before, StateMachineTestKit<S> kit, String step, boolean firesTimers) {
            this.kit = kit;
            this.step = step;
            this.outcomes = kit.outcomesSince(before);
            this.firesTimers = firesTimers;
            this.firstIndex = before.end().next();
        }

        /**
         * Asserts that the fold returned the given reply.
         *
         * @param expected the reply, compared with {@code equals}
         * @return this
         * @throws AssertionError if the reply differs, or the command was rejected
         */
        public Then<S, R> thenReply(R expected) {
            return requireLast(
                    "reply " + expected,
                    last -> last.kind() == KitOutcome.Kind.REPLIED && Objects.equals(expected, last.value()));
        }

        /**
         * Asserts that no command of this step was rejected or refused. Use it for a {@code Command<Void>}.
         *
         * @return this
         * @throws AssertionError if one was
         */
        public Then<S, R> thenSucceeded() {
            for (KitOutcome outcome : outcomes) {
                if (outcome.reason() != null) {
                    throw unexpected(outcome, "succeed", outcome.actual());
                }
            }
            return this;
        }

        /**
         * Asserts that the fold rejected the command.
         *
         * @param reason the expected reason
         * @return this
         * @throws AssertionError if the reason differs, or the fold replied
         */
        public Then<S, R> thenRejected(String reason) {
            String expected = "be rejected with \"" + reason + "\"";
            KitOutcome last = last(expected);
            if (!reason.equals(last.reason())) {
                throw unexpected(
                        last,
                        expected,
                        last.reason() == null ? last.actual() : "the reason was \"" + last.reason() + "\".");
            }
            return this;
        }

        /**
         * Asserts that the fold rejected the command with {@link Applied#rejectedWith}.
         *
         * @param rejection the expected value, compared with {@code equals}
         * @return this
         * @throws AssertionError if the value differs, or the command had another outcome
         */
        public Then<S, R> thenRejectedWith(Object rejection) {
            return requireLast(
                    "be rejected with the value " + rejection,
                    last -> last.kind() == KitOutcome.Kind.REJECTED && rejection.equals(last.value()));
        }

        /**
         * Asserts that a command of this step was rejected because its fold threw, under
         * {@link StateMachine.Builder#rejectingOnException}.
         *
         * @param type the exception's class or a superclass
         * @return this
         * @throws AssertionError if no fold threw such an exception
         */
        public Then<S, R> thenFoldThrew(Class<? extends Throwable> type) {
            return requireAny("throw " + type.getName(), outcome -> type.isInstance(outcome.thrown()));
        }

        /**
         * Asserts that a command of this step was not applied, because it would emit into a full backlog of effects. A
         * caller's command is refused, and a timer is parked.
         *
         * @return this
         * @throws AssertionError if none was
         */
        public Then<S, R> thenOverloaded() {
            return requireAny(
                    "find the effect backlog full", outcome -> outcome.kind() == KitOutcome.Kind.BACKLOG_FULL);
        }

        /**
         * Asserts that the command was refused, because its idempotency key belongs to another command.
         *
         * @return this
         * @throws AssertionError if the command had another outcome
         */
        public Then<S, R> thenKeyReused() {
            return requireLast("be refused for reusing a key", last -> last.kind() == KitOutcome.Kind.KEY_REUSED);
        }

        /**
         * Asserts that a timer is pending.
         *
         * @param key the timer's key
         * @param remaining the time until it is due
         * @param command its command, compared with {@code equals}
         * @return this
         * @throws AssertionError if there is no such timer
         */
        public Then<S, R> thenTimer(String key, Duration remaining, Command<?> command) {
            return requireEqual(
                    "the timers with the key \"" + key + "\"",
                    List.of(new PendingTimer(key, remaining, command)),
                    timersOf(key));
        }

        /**
         * Asserts that no timer with a key is pending.
         *
         * @param key the key
         * @return this
         * @throws AssertionError if there is one
         */
        public Then<S, R> thenNoTimer(String key) {
            return requireEqual("the timers with the key \"" + key + "\"", List.of(), timersOf(key));
        }

        /** A sent command that is not folded is retried for ever. */
        Then<S, R> thenFolded() {
            return requireLast(
                    "be folded without an exception",
                    last -> last.kind() == KitOutcome.Kind.REPLIED || last.kind() == KitOutcome.Kind.REJECTED);
        }

        Then<S, R> thenNotRefused() {
            return requireLast(
                    "be applied, because its sender retries it", last -> !InvalidKeys.isReason(last.reason()));
        }

        private List<PendingTimer> timersOf(String key) {
            if (EntityState.in(kit.machine.initial()) != null && !key.contains("/")) {
                throw new IllegalArgumentException(
                        "Each entity has its own timers. Name this one as \"ENTITY/" + key + "\".");
            }
            List<PendingTimer> exact = kit.timers().stream()
                    .filter(timer -> timer.key().equals(key))
                    .toList();
            // Without its kind, a key also names the timers of other kinds, so that thenNoTimer cannot miss one.
            return exact.isEmpty() && kit.machine.options().entities()
                    ? kit.timers().stream()
                            .filter(timer ->
                                    timer.key().replaceFirst("^/[^/]+/", "").equals(key))
                            .toList()
                    : exact;
        }

        /**
         * Asserts which timers fired in this step. That includes those whose command was rejected or threw, but none
         * that was parked.
         *
         * @param commands their commands, in order; none to assert that no timer fired
         * @return this
         * @throws AssertionError if the commands or their order differ
         */
        public Then<S, R> thenFired(Command<?>... commands) {
            return requireEqual(
                    "the timers that fired",
                    List.of(commands),
                    outcomes.stream()
                            .filter(outcome -> firesTimers && outcome.kind() != KitOutcome.Kind.BACKLOG_FULL)
                            .map(KitOutcome::command)
                            .toList());
        }

        /**
         * Asserts which effects this step emitted, with any key.
         *
         * @param effects their values, in order; none to assert that nothing was emitted
         * @return this
         * @throws AssertionError if the values or their order differ
         */
        public Then<S, R> thenEmitted(Object... effects) {
            return requireEqual(
                    "the emitted effects",
                    List.of(effects),
                    values(effect -> effect.index() >= firstIndex && !(effect.value() instanceof Response<?, ?>)));
        }

        /**
         * Asserts which events the folds of this step have published.
         *
         * @param events the expected events, in order
         * @return this, for further assertions
         * @throws AssertionError if the values or their order differ
         */
        public Then<S, R> thenPublished(Object... events) {
            return requireEqual(
                    "the published events",
                    List.of(events),
                    outcomes.stream()
                            .flatMap(outcome -> outcome.events().stream())
                            .toList());
        }

        /**
         * Asserts which effects of a key await delivery, including those of earlier steps.
         *
         * @param key the key
         * @param effects their values, in order; none to assert that all are delivered
         * @return this
         * @throws AssertionError if the values or their order differ
         */
        public Then<S, R> thenUndelivered(String key, Object... effects) {
            return requireEqual(
                    "the undelivered effects with the key \"" + key + "\"",
                    List.of(effects),
                    values(effect -> effect.key().equals(key)));
        }

        private List<Object> values(Predicate<PendingEffect> wanted) {
            return kit.effects().stream()
                    .filter(wanted)
                    .map(effect -> Request.unwrap(effect.value()))
                    .toList();
        }

        private Then<S, R> requireEqual(String what, List<?> expected, List<?> actual) {
            if (!expected.equals(actual)) {
                throw failure(what + " were expected to be " + expected + ", but were " + actual + ".");
            }
            return this;
        }

        /** An exception of the fold is the likely cause, so the error names it. */
        private AssertionError failure(String problem) {
            String message = "After " + step + " " + problem;
            return outcomes.stream()
                    .filter(outcome -> outcome.thrown() != null)
                    .findFirst()
                    .map(threw -> new AssertionError(message + " " + threw.reason(), threw.thrown()))
                    .orElseGet(() -> new AssertionError(message));
        }

        private Then<S, R> requireAny(String expected, Predicate<KitOutcome> holds) {
            return outcomes.stream().anyMatch(holds) ? this : requireLast(expected, holds);
        }

        private Then<S, R> requireLast(String expected, Predicate<KitOutcome> holds) {
            KitOutcome last = last(expected);
            if (!holds.test(last)) {
                throw unexpected(last, expected, last.actual());
            }
            return this;
        }

        private KitOutcome last(String expected) {
            if (outcomes.isEmpty()) {
                throw new AssertionError("A command was expected to " + expected + ", but " + step + " applied none.");
            }
            return outcomes.get(outcomes.size() - 1);
        }

        private static AssertionError unexpected(KitOutcome outcome, String expected, String actual) {
            return new AssertionError(
                    outcome.command() + " was expected to " + expected + ", but " + actual, outcome.thrown());
        }

        /**
         * Asserts that the state after the step satisfies a predicate.
         *
         * @param holds the predicate
         * @return this
         * @throws AssertionError if the predicate returns false
         */
        public Then<S, R> thenState(Predicate<? super S> holds) {
            if (!holds.test(state())) {
                throw failure("the state is not as expected: " + state());
            }
            return this;
        }

        /**
         * Returns the fold's reply, for example an id that later steps need.
         *
         * @return the reply to the step's last command
         * @throws AssertionError if there is none, or the command was rejected
         */
        @SuppressWarnings("unchecked") // R is the reply type of the step's command
        public R reply() {
            requireLast("reply", last -> last.kind() == KitOutcome.Kind.REPLIED && last.value() != null);
            return (R) Objects.requireNonNull(outcomes.get(outcomes.size() - 1).value());
        }

        /**
         * Returns the state after the step, for use with another assertion library.
         *
         * @return the state
         */
        public S state() {
            return kit.end().state();
        }

        /**
         * Continues the test from this state.
         *
         * @return a kit that has applied all commands so far
         */
        public StateMachineTestKit<S> and() {
            return kit;
        }
    }

    /**
     * Assertions on the answer to a query.
     *
     * @param <S> the type of the state
     * @param <R> the type of the reply
     */
    public static final class Asked<S, R> {
        private final StateMachineTestKit<S> kit;
        private final Query<R> query;
        private final R answer;

        private Asked(StateMachineTestKit<S> kit, Query<R> query, R answer) {
            this.kit = kit;
            this.query = query;
            this.answer = answer;
        }

        /**
         * Asserts that the query returned the given answer.
         *
         * @param expected the answer, compared with {@code equals}
         * @return this
         * @throws AssertionError if the answer differs
         */
        public Asked<S, R> thenAnswer(R expected) {
            if (!expected.equals(answer)) {
                throw new AssertionError(
                        query + " was expected to answer " + expected + ", but the answer was " + answer + ".");
            }
            return this;
        }

        /**
         * Returns the answer, for use with another assertion library.
         *
         * @return the answer
         */
        public R answer() {
            return answer;
        }

        /**
         * Continues the test from this state.
         *
         * @return a kit that has applied all commands so far
         */
        public StateMachineTestKit<S> and() {
            return kit;
        }
    }
}

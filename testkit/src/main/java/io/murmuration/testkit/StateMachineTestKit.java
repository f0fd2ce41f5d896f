package io.murmuration.testkit;

import io.murmuration.core.apply.LogTime;
import io.murmuration.core.model.Codec;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;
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
 * <p>At each step the kit replays all commands from the initial state twice, and once more with every hash collection
 * in the state and the command iterating in a different order. The replies, rejections and states must be equal each
 * time, and no state may change after a fold has returned it. Each command, reply and state must survive encoding and
 * decoding with the {@link ProductionCodec}. A failed check throws an {@link AssertionError}.
 *
 * <p>The kit cannot detect:
 *
 * <ul>
 *   <li>a fold that reads a date or a file that does not change during the test;
 *   <li>dependence on the order of a hash collection that the state's constructor copies into an immutable one, that
 *       {@code Collections.unmodifiableMap} or a similar method wraps, or that is held by a class that is not a record;
 *   <li>after {@link #withoutEncoding}, a mutation inside an object that overrides neither {@code equals} nor
 *       {@code toString}.
 * </ul>
 *
 * <p>Immutable, and thread-safe if the state machine is.
 *
 * @param <S> the type of the state
 * @since 0.1.0
 */
public final class StateMachineTestKit<S> {
    /** The initial time of the leader's clock. The value is arbitrary. */
    public static final Instant START = Instant.parse("2020-01-01T00:00:00Z");

    private final StateMachine<S> machine;
    private final Supplier<@Nullable Codec> codec;
    private final List<StateMachineTestKitHistory.Step> steps;
    private final LogTime time;
    private final long next;

    private StateMachineTestKit(
            StateMachine<S> machine,
            Supplier<@Nullable Codec> codec,
            List<StateMachineTestKitHistory.Step> steps,
            LogTime time,
            long next) {
        this.machine = machine;
        this.codec = codec;
        this.steps = steps;
        this.time = time;
        this.next = next;
    }

    /**
     * Creates a kit in the initial state.
     *
     * @param machine the state machine to test
     * @param <S> the type of the state
     * @return a kit whose clock is at {@link #START} and whose first command has index 1
     */
    public static <S> StateMachineTestKit<S> of(StateMachine<S> machine) {
        LogTime start = LogTime.START.at(START.toEpochMilli());
        return new StateMachineTestKit<>(machine, new DefaultCodec(machine), List.of(), start, 1);
    }

    /**
     * Replaces the {@link ProductionCodec}, for example with the codec of an ActorSystem that has other settings.
     *
     * @param through the codec; {@link io.murmuration.Murmuration#codec} creates the one that a group uses in
     *     production
     * @return a kit with that codec
     */
    public StateMachineTestKit<S> encoding(Codec through) {
        return new StateMachineTestKit<>(machine, () -> through, steps, time, next);
    }

    /**
     * Turns off the encoding checks, for a state machine whose types are not ready to be replicated.
     *
     * @return a kit that checks only the folds
     */
    public StateMachineTestKit<S> withoutEncoding() {
        return new StateMachineTestKit<>(machine, () -> null, steps, time, next);
    }

    /**
     * Sets the leader's clock, which the following commands see as {@link Meta#time}. A forward jump adds at most 10 s
     * to {@link Meta#elapsed}. If the clock is set back, {@link Meta#time} does not go backwards, and
     * {@link Meta#elapsed} advances with the clock from there.
     *
     * @param sinceStart the time since {@link #START}
     * @return a kit at that time
     */
    public StateMachineTestKit<S> at(Duration sinceStart) {
        LogTime then = time.at(START.plus(sinceStart).toEpochMilli());
        return new StateMachineTestKit<>(machine, codec, steps, then, next);
    }

    /**
     * Advances both {@link Meta#time} and {@link Meta#elapsed} by the given duration, as in a group that is in
     * continuous use.
     *
     * @param passed the duration
     * @return a kit at that time
     * @throws IllegalArgumentException if the duration is negative
     */
    public StateMachineTestKit<S> passing(Duration passed) {
        if (passed.isNegative()) {
            throw new IllegalArgumentException("Log time cannot go backwards, so it cannot advance by " + passed + ".");
        }
        LogTime then = new LogTime(time.millis() + passed.toMillis(), time.elapsedMillis() + passed.toMillis());
        return new StateMachineTestKit<>(machine, codec, steps, then, next);
    }

    /**
     * Sets the log index of the next command.
     *
     * @param index the index
     * @return a kit at that index
     * @throws IllegalArgumentException if it is lower than the index that the next command would have had
     */
    public StateMachineTestKit<S> atIndex(long index) {
        if (index < next) {
            throw new IllegalArgumentException(
                    "The log is already at index " + next + " and cannot go back to " + index + ".");
        }
        return new StateMachineTestKit<>(machine, codec, steps, time, index);
    }

    /**
     * Applies commands to prepare the state. Their replies are ignored, but a rejection fails the test.
     *
     * @param commands the commands, in order
     * @return a kit that has applied them
     * @throws AssertionError if a command is rejected, or a determinism or encoding check fails
     */
    public StateMachineTestKit<S> given(Command<?>... commands) {
        StateMachineTestKit<S> kit = this;
        for (Command<?> command : commands) {
            kit = kit.followedBy(command);
        }
        List<Applied<S, ?>> results = kit.checked();
        for (int at = steps.size(); at < results.size(); at++) {
            String reason = results.get(at).reason();
            if (reason != null) {
                throw new AssertionError("The commands of given(...) must succeed, but "
                        + kit.steps.get(at).command() + " was rejected: " + reason);
            }
        }
        return kit;
    }

    /**
     * Applies the command under test.
     *
     * @param command the command
     * @param <R> the type of the reply
     * @return the assertions on the result
     * @throws AssertionError if a determinism or encoding check fails
     */
    public <R> Then<S, R> when(Command<R> command) {
        StateMachineTestKit<S> kit = followedBy(command);
        List<Applied<S, ?>> results = kit.checked();
        return new Then<>(kit, command, results.get(results.size() - 1));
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
        Object answer = new StateMachineTestKitHistory<>(machine, codec.get(), steps).answered(query);
        return new Asked<>(this, query, (R) answer);
    }

    private StateMachineTestKit<S> followedBy(Command<?> command) {
        List<StateMachineTestKitHistory.Step> more = new ArrayList<>(steps);
        more.add(new StateMachineTestKitHistory.Step(command, time.meta(next, 1)));
        return new StateMachineTestKit<>(machine, codec, List.copyOf(more), time, next + 1);
    }

    private List<Applied<S, ?>> checked() {
        return new StateMachineTestKitHistory<>(machine, codec.get(), steps).checked();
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
     * Assertions on the result of a command.
     *
     * @param <S> the type of the state
     * @param <R> the type of the reply
     * @since 0.1.0
     */
    public static final class Then<S, R> {
        private final StateMachineTestKit<S> kit;
        private final Command<R> command;
        private final Applied<S, ?> result;

        private Then(StateMachineTestKit<S> kit, Command<R> command, Applied<S, ?> result) {
            this.kit = kit;
            this.command = command;
            this.result = result;
        }

        /**
         * Asserts that the fold returned the given reply.
         *
         * @param expected the reply, compared with {@code equals}
         * @return this
         * @throws AssertionError if the reply differs, or the command was rejected
         */
        public Then<S, R> thenReply(R expected) {
            if (result.reason() != null) {
                throw new AssertionError(
                        command + " was expected to reply " + expected + ", but was rejected: " + result.reason());
            }
            if (!expected.equals(result.reply())) {
                throw new AssertionError(
                        command + " was expected to reply " + expected + ", but the reply was " + result.reply() + ".");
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
            if (!reason.equals(result.reason())) {
                throw new AssertionError(command + " was expected to be rejected with \"" + reason + "\", but "
                        + (result.reason() == null
                                ? "the reply was " + result.reply() + "."
                                : "the reason was \"" + result.reason() + "\"."));
            }
            return this;
        }

        /**
         * Asserts that the state after the command satisfies a predicate.
         *
         * @param holds the predicate
         * @return this
         * @throws AssertionError if the predicate returns false
         */
        public Then<S, R> thenState(Predicate<? super S> holds) {
            if (!holds.test(result.state())) {
                throw new AssertionError("After " + command + " the state is not as expected: " + result.state());
            }
            return this;
        }

        /**
         * Returns the state after the command, for use with another assertion library.
         *
         * @return the state
         */
        public S state() {
            return Objects.requireNonNull(result.state());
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
     * @since 0.1.0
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

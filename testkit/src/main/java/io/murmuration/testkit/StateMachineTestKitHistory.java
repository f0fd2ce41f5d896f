package io.murmuration.testkit;

import io.murmuration.codec.GroupCodec;
import io.murmuration.codec.SampleComparison;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EncodedState;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Verification;
import io.murmuration.machine.Action;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.spi.EntityState;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Replays a test from the initial state several times, to detect anything that would make replicas diverge. The first
 * replay goes through the production core, which decides what is folded. The others repeat those folds. Used once.
 */
@SuppressWarnings("deprecation") // the entity types of machine.spi are deprecated for users only
final class StateMachineTestKitHistory<S> {
    private final StateMachine<S> machine;
    private final @Nullable Codec codec;
    private final List<KitInput> inputs;
    private final List<KitReplica.Folded> steps = new ArrayList<>();
    /** Of each step's state, as the fold returned it. */
    private final List<Fingerprint> fingerprints = new ArrayList<>();

    /** The observable form of a value. A state's fingerprint must never change after a fold has returned it. */
    private record Fingerprint(
            int hash, String text, @Nullable EncodedState encoded, List<Encoded> entities) {}

    StateMachineTestKitHistory(StateMachine<S> machine, @Nullable Codec codec, List<KitInput> inputs) {
        this.machine = machine;
        this.codec = codec;
        this.inputs = inputs;
    }

    /** Runs all checks and returns the end of the first replay. */
    KitRun.End<S> checked() {
        requireEquals(EntityState.withoutTable(Objects.requireNonNull(machine.initial())));
        KitRun.End<S> end = new KitRun<>(machine, codec, this::recorded).run(inputs);
        for (int at = 0; at < steps.size(); at++) {
            Command<?> command = steps.get(at).command();
            Applied<?, ?> result = steps.get(at).result();
            requireSame(fingerprints.get(at), result.state(), "The state after " + command);
            roundTrip("The command", command);
            roundTrip("The reply", result.reply());
            roundTrip("The rejection", result.rejection());
            result.actions().forEach(this::roundTrip);
            requireSnapshot(EntityState.withoutTable(Objects.requireNonNull(result.state())));
            KitEntities.of(result.state()).values().forEach(entity -> roundTrip("The entity", entity));
        }
        end.outcomes().stream()
                .filter(outcome -> outcome.reason() != null)
                .forEach(outcome -> roundTrip("The command", outcome.command()));
        awaitClock();
        compare(
                folded(UnaryOperator.identity()),
                "Take time from Meta.time(), expiry from Meta.elapsed() and randomness from Meta.newRandom(); do not"
                        + " read a clock, file or static variable.");
        compare(
                folded(this::reordered),
                "The second time every HashMap, HashSet, Map.of and Set.of iterated in another order, as it may on"
                        + " another node: use a sorted or a linked collection.");
        return end;
    }

    /** Only the leader folds a command of entities, so its JVM's order is that of the whole group. */
    private Object reordered(Object value) {
        return machine.options().entities() ? Reordered.of(value) : Reordered.of(value, PinnedOrders::warnOnce);
    }

    /** Runs all checks and returns the answer to a query on the final state. */
    Object answered(Query<?> query) {
        return answered(checked().state(), query);
    }

    /** Answers from another state, with the same checks. */
    Object answered(S state, Query<?> query) {
        roundTrip("The query", query);
        Fingerprint fingerprint = fingerprint(state);
        // A page of encoded entities also ends at a size.
        Object answer = machine.answer(RowTable.encoding(state, new ValueTable(codec)), query);
        requireSame(fingerprint, state, "The state that the query " + query + " received");
        S reordered = cast(Reordered.of(state));
        Object again =
                machine.answer(RowTable.encoding(reordered, new ValueTable(codec)), (Query<?>) Reordered.of(query));
        if (!answer.equals(again)) {
            throw new AssertionError(query + " was answered with " + answer + ", and then with " + again
                    + ": replicas would give different answers. "
                    + orElse(
                            Incomparable.say(answer),
                            "Answer from the state alone, and do not depend on the iteration order of a hash"
                                    + " collection."));
        }
        roundTrip("The answer", answer);
        return answer;
    }

    /** Applies an entry of the first replay, and records its fold. */
    private KitReplica.Result recorded(Object state, Supplier<KitReplica.Result> entry) {
        Fingerprint before = fingerprint(state);
        KitReplica.Result applied = entry.get();
        KitReplica.Folded step = applied.folded();
        if (step == null) {
            requireSame(before, state, "The state that the fold of a refused command was given");
        } else {
            requireValid(before, state, step.command(), step.result());
            steps.add(step);
            fingerprints.add(fingerprint(step.result().state()));
        }
        return applied;
    }

    /** Repeats the folds of the first replay. */
    private List<Applied<S, ?>> folded(UnaryOperator<Object> before) {
        List<Applied<S, ?>> results = new ArrayList<>();
        S state = machine.initial();
        for (KitReplica.Folded step : steps) {
            if (step.refused()) {
                results.add(new Applied<>(
                        state, null, step.result().reason(), null, step.result().actions()));
                continue;
            }
            S given = cast(before.apply(state));
            Fingerprint fingerprint = fingerprint(given);
            Applied<S, ?> result = machine.apply(given, (Command<?>) before.apply(step.command()), step.meta());
            requireValid(fingerprint, given, step.command(), result);
            results.add(result);
            state = result.state();
        }
        return results;
    }

    private void requireValid(Fingerprint before, Object given, Command<?> command, Applied<?, ?> result) {
        requireSame(before, given, "The state that the fold of " + command + " was given");
        if (result.reply() == null && result.reason() == null && !machine.spi().repliesVoid(command)) {
            throw new AssertionError("The fold replied null to " + command
                    + ": the caller would only learn that the reply is lost. Reply with a value, such as an"
                    + " Optional, or reject the command.");
        }
    }

    @SuppressWarnings("unchecked") // the value is the state itself or an equal one of the same class
    private S cast(Object state) {
        return (S) state;
    }

    private void compare(List<Applied<S, ?>> second, String advice) {
        for (int at = 0; at < steps.size(); at++) {
            Applied<?, ?> one = steps.get(at).result();
            Applied<S, ?> other = second.get(at);
            Command<?> command = steps.get(at).command();
            differ(command, "reply", one.reply(), other.reply(), advice);
            differ(command, "reason", one.reason(), other.reason(), advice);
            differ(command, "state", one.state(), other.state(), advice);
            differ(command, "rejection", one.rejection(), other.rejection(), advice);
            differ(command, "timers and effects", one.actions(), other.actions(), advice);
        }
    }

    private static void differ(
            Command<?> command, String what, @Nullable Object one, @Nullable Object other, String advice) {
        if (!Objects.equals(one, other)) {
            throw new AssertionError("Folding the same commands twice gave " + command + " the " + what + " " + one
                    + ", and then " + other + ": replicas would diverge. "
                    + orElse(Incomparable.say(one), advice));
        }
    }

    private Fingerprint fingerprint(Object value) {
        return new Fingerprint(
                value.hashCode(),
                value.toString(),
                codec == null
                        ? null
                        : snapshot(codec, EntityState.withoutTable(value)).encoded(),
                encodedEntities(value));
    }

    private List<Encoded> encodedEntities(Object state) {
        List<Encoded> all = new ArrayList<>();
        KitEntities.of(state).forEach((key, entity) -> {
            try {
                if (codec != null) {
                    all.add(codec.encodeEntity(entity));
                }
            } catch (Codec.CodecException e) {
                throw new AssertionError(
                        "The entity " + key + ", " + entity
                                + ", cannot be stored, so a group would reject its command: " + e.getMessage(),
                        e);
            }
        });
        return all;
    }

    private void requireSame(Fingerprint before, Object value, String what) {
        Fingerprint after = fingerprint(value);
        if (!after.equals(before)) {
            throw new AssertionError(what + " was modified in place, from " + before.text() + " to " + after.text()
                    + ": a state must be immutable, because snapshots and reads keep references to it.");
        }
    }

    private void roundTrip(Action action) {
        if (action instanceof Action.Schedule timer) {
            roundTrip("The timer's command", timer.command());
        } else if (action instanceof Action.Emit emit) {
            roundTrip("The effect", emit.effect());
        } else if (action instanceof Action.Publish published) {
            roundTrip("The event", published.event());
        }
    }

    private void roundTrip(String what, @Nullable Object value) {
        if (codec == null || value == null) {
            return;
        }
        Object back;
        try {
            back = codec.decode(encoded(codec, what, value));
        } catch (Codec.CodecException e) {
            throw new AssertionError(what + " " + value + " cannot be decoded again: " + e.getMessage(), e);
        }
        // The production codec has already made a stricter comparison than equals, with arrays by content.
        if (!(codec instanceof GroupCodec) && !value.equals(back)) {
            throw new AssertionError(what + " " + value + " came back from its encoding as " + back + ". "
                    + orElse(Incomparable.say(value), "Check its class for fields that the serializer omits."));
        }
    }

    private void requireSnapshot(Object state) {
        if (!(codec instanceof GroupCodec)) {
            roundTrip("The state", state);
            return;
        }
        String failure = snapshot(codec, state).failure();
        if (failure != null) {
            throw new AssertionError("No snapshot of the state " + state + " would be kept: " + failure + ".");
        }
    }

    private static Verification<EncodedState> snapshot(Codec codec, Object state) {
        try {
            return codec.encodeAndVerifyState(state, Integer.MAX_VALUE, FeatureLevel.LATEST);
        } catch (Codec.CodecException e) {
            throw new AssertionError("The state " + state + " cannot be encoded: " + e.getMessage(), e);
        }
    }

    private static Encoded encoded(Codec codec, String what, Object value) {
        try {
            return codec.encode(value);
        } catch (Codec.CodecException e) {
            throw new AssertionError(what + " " + value + " cannot be encoded: " + e.getMessage(), e);
        }
    }

    private static String orElse(String say, String otherwise) {
        return say.isEmpty() ? otherwise : say;
    }

    private static void requireEquals(Object state) {
        if (!SampleComparison.hasEquals(state.getClass())) {
            throw new AssertionError("States cannot be compared. " + Incomparable.say(state));
        }
    }

    /** Waits for the clock to tick, because a fold that reads it is detected only if the time has changed. */
    private static void awaitClock() {
        long before = System.currentTimeMillis();
        while (System.currentTimeMillis() <= before) {
            Thread.onSpinWait();
        }
    }
}

package io.murmuration.testkit;

import io.murmuration.codec.GroupCodec;
import io.murmuration.codec.SampleComparison;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EncodedState;
import io.murmuration.core.model.Verification;
import io.murmuration.machine.Action;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.CellKeys;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.FoldRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Runs a test's inputs and checks them, to detect anything that would make replicas diverge. The production core
 * decides what is folded, and two {@link Repetition}s repeat those folds. Of a table of entities, the checks of a fold
 * cover what it reads and writes. Not thread-safe, and unusable once a method has thrown.
 */
final class StateMachineTestKitHistory<S> {
    /** This many steps check all earlier folds again. Later ones do so only when the number of folds has doubled. */
    private static final int FULL_CHECKS = 16;

    private static final String ADVICE_ON_INPUTS =
            "Take time from Meta.time(), expiry from Meta.elapsed() and randomness from Meta.newRandom(); do not"
                    + " read a clock, file or static variable.";
    private static final String ADVICE_ON_ORDER =
            "The second time every HashMap, HashSet, Map.of and Set.of iterated in another order, as it may on"
                    + " another node: use a sorted or a linked collection.";

    private final StateMachine<S> machine;
    private final @Nullable Codec codec;
    private final ValueTable values;
    private final KitRun<S> run;
    private final List<Fold> folds = new ArrayList<>();
    private Repetition inSameOrder;
    private Repetition inOtherOrder;
    private int inputsTaken;
    private int steps;
    private int foldsAtFullCheck;
    private KitRun.@Nullable End<S> end;

    /**
     * The state that the test sees. It comes from a repetition, so a fold that modifies its state fails in the core
     * before it can change what an earlier kit returns.
     */
    private S shown;

    /**
     * A fold of the core.
     *
     * @param state the replica's state after it. For entities, that is the result of the dry run
     * @param keys the cells that it has written
     */
    private record Fold(KitReplica.Folded call, Object state, List<byte[]> keys, Watch returned) {}

    /** The observable form of a value. A state's fingerprint must never change after a fold has returned it. */
    private record Fingerprint(
            int hash, String text, @Nullable Object encoded) {}

    private record Watched(Fingerprint before, Supplier<Fingerprint> now) {}

    StateMachineTestKitHistory(StateMachine<S> machine, @Nullable Codec codec) {
        requireEquals(EntityState.withoutTable(Objects.requireNonNull(machine.initial())));
        this.machine = machine;
        this.codec = codec;
        this.shown = cast(EntityState.detached(machine.initial()));
        this.values = new ValueTable(codec);
        this.inSameOrder = new Repetition(UnaryOperator.identity(), ADVICE_ON_INPUTS);
        this.inOtherOrder = new Repetition(this::reordered, ADVICE_ON_ORDER);
        this.run = new KitRun<>(machine, values, this::recorded);
    }

    /** Runs and checks the inputs that follow those of earlier calls, and returns the end of all. */
    KitRun.End<S> checked(KitChain<KitInput> inputs) {
        if (end != null && inputs.size() == inputsTaken) {
            return end;
        }
        int firstNew = folds.size();
        int outcomesBefore = run.outcomes().size();
        inputs.after(inputsTaken).forEach(run::take);
        inputsTaken = inputs.size();

        // A later step may have changed an earlier state, or a static variable that an earlier fold reads.
        boolean full = ++steps <= FULL_CHECKS || folds.size() >= 2 * foldsAtFullCheck;
        int first = full ? 0 : firstNew;
        folds.subList(first, folds.size()).forEach(fold -> requireUnchanged(fold, fold.returned()));
        folds.subList(firstNew, folds.size()).forEach(this::requireEncodable);
        run.outcomes().after(outcomesBefore).stream()
                .filter(outcome -> outcome.reason() != null)
                .forEach(outcome -> roundTrip("The command", outcome.command()));
        if (full) {
            foldsAtFullCheck = folds.size();
            inSameOrder = inSameOrder.restarted();
            inOtherOrder = inOtherOrder.restarted();
        }
        repeat(first, firstNew);
        end = run.end(shown);
        return end;
    }

    private void requireEncodable(Fold fold) {
        Applied<?, ?> result = fold.call().result();
        roundTrip("The command", fold.call().command());
        roundTrip("The reply", result.reply());
        roundTrip("The rejection", result.rejection());
        result.actions().forEach(this::roundTrip);
        requireSnapshot(EntityState.withoutTable(fold.state()));
        fold.keys().stream()
                .filter(CellKeys::holdsValue)
                .forEach(key -> roundTrip("The entity", KitEntities.valueAt(fold.state(), key)));
    }

    /** Repeats the folds from {@code first} on. The test has not seen the results from {@code firstNew} on. */
    private void repeat(int first, int firstNew) {
        awaitClock();
        List<Watch> returned = new ArrayList<>();
        for (int at = first; at < folds.size(); at++) {
            long index = folds.get(at).call().meta().index();
            Object state = inSameOrder.repeat(folds.get(at), first == 0 && at == folds.size() - 1);
            returned.add(watchResult(state, KitEntities.writtenKeys(state, index)));
            if (at >= firstNew) {
                shown = cast(KitEntities.detached(state, index, shown));
            }
        }
        for (int at = first; at < folds.size(); at++) {
            requireUnchanged(folds.get(at), returned.get(at - first));
        }
        folds.subList(first, folds.size()).forEach(fold -> inOtherOrder.repeat(fold, false));
    }

    /** Only the leader folds a command of entities, so its JVM's order is that of the whole group. */
    private Object reordered(Object value) {
        return machine.options().entities() ? Reordered.of(value) : Reordered.of(value, PinnedOrders::warnOnce);
    }

    /** Checks the inputs, and returns the answer to a query on the state after them. */
    Object answered(KitChain<KitInput> inputs, Query<?> query) {
        checked(inputs);
        S state = run.state();
        RowTable table = RowTable.of(state);
        return answered(table == null ? state : table.under(FoldRules.LATEST).placedIn(state), query);
    }

    /** Answers from any state, with the same checks. */
    Object answered(S state, Query<?> query) {
        roundTrip("The query", query);
        // A page of encoded entities also ends at a size.
        S encoded = RowTable.encoding(state, values);
        Watch given = new Watch(codec, encoded);
        Object answer = values.reading(given::addRead, () -> machine.answer(encoded, query));
        given.requireSame("The state that the query " + query + " received");
        S reordered = cast(KitEntities.mapOutsideTable(encoded, Reordered::of));
        Object again = values.reading(Reordered::of, () -> machine.answer(reordered, (Query<?>) Reordered.of(query)));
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

    /** Applies an entry in the core, and records its fold. */
    private KitReplica.Result recorded(Object state, Supplier<KitReplica.Result> entry) {
        Watch given = new Watch(codec, state);
        KitReplica.Result applied = values.reading(given::addRead, entry);
        KitReplica.Folded call = applied.folded();
        if (call == null) {
            given.requireSame("The state that the fold of a refused command was given");
        } else {
            requireValid(given, call.command(), call.result());
            Object after = run.state();
            List<byte[]> keys =
                    KitEntities.writtenKeys(call.result().state(), call.meta().index());
            folds.add(new Fold(call, after, keys, watchResult(after, keys)));
        }
        return applied;
    }

    /** Folds the core's commands again from the initial state, and requires the same results. */
    private final class Repetition {
        private final ValueTable cells = new ValueTable(null);
        private final UnaryOperator<Object> change;
        private final String advice;
        private Object state;

        /** {@code change} replaces each value that a fold receives with an equal one. */
        Repetition(UnaryOperator<Object> change, String advice) {
            this.change = change;
            this.advice = advice;
            // Unlike a table of objects, this one tells what a fold reads and writes.
            this.state = RowTable.encoding(EntityState.detached(machine.initial()), cells);
        }

        Repetition restarted() {
            return new Repetition(change, advice);
        }

        /** Returns the next state. It compares only the entities that were written, unless {@code allEntities}. */
        Object repeat(Fold fold, boolean allEntities) {
            Command<?> command = fold.call().command();
            Applied<?, ?> one = fold.call().result();
            Applied<?, ?> other = fold.call().refused()
                    ? new Applied<>(state, null, one.reason(), null, one.actions())
                    : folded(fold.call());
            state = other.state();
            List<byte[]> keys = new ArrayList<>(fold.keys());
            keys.addAll(KitEntities.writtenKeys(state, fold.call().meta().index()));
            differ(command, "reply", one.reply(), other.reply(), advice);
            differ(command, "reason", one.reason(), other.reason(), advice);
            if (allEntities || !KitEntities.areEqualAt(fold.state(), state, keys)) {
                differ(command, "state", EntityState.detached(fold.state()), EntityState.detached(state), advice);
            }
            differ(command, "rejection", one.rejection(), other.rejection(), advice);
            differ(command, "timers and effects", one.actions(), other.actions(), advice);
            return state;
        }

        private Applied<S, ?> folded(KitReplica.Folded call) {
            S before = cast(KitEntities.mapOutsideTable(state, change));
            Watch given = new Watch(codec, before);
            Applied<S, ?> result = cells.reading(
                    entity -> given.addRead(change.apply(entity)),
                    () -> machine.apply(before, (Command<?>) change.apply(call.command()), call.meta()));
            requireValid(given, call.command(), result);
            return result;
        }
    }

    /** Notices a change to a state. Of its entities and rows, it covers those that are added. */
    private static final class Watch {
        private final @Nullable Codec codec;
        private final List<Watched> parts = new ArrayList<>();

        Watch(@Nullable Codec codec, Object state) {
            this.codec = codec;
            Object rest = EntityState.withoutTable(state);
            add(rest, with -> snapshot(with, rest).encoded());
        }

        Object addRead(Object entity) {
            add(entity, with -> encodedEntity(with, "that was read", entity));
            return entity;
        }

        void add(Object value, Function<Codec, @Nullable Object> encoding) {
            Supplier<Fingerprint> now = () ->
                    new Fingerprint(value.hashCode(), value.toString(), codec == null ? null : encoding.apply(codec));
            parts.add(new Watched(now.get(), now));
        }

        void requireSame(String what) {
            for (Watched part : parts) {
                Fingerprint after = part.now().get();
                if (!after.equals(part.before())) {
                    throw new AssertionError(what + " was modified in place, from "
                            + part.before().text() + " to "
                            + after.text()
                            + ": a state must be immutable, because snapshots and reads keep references to it.");
                }
            }
        }
    }

    /** Watches the state that a fold has returned, with the entities and rows that it has written. */
    private Watch watchResult(Object state, List<byte[]> keys) {
        Watch watch = new Watch(codec, state);
        for (byte[] key : keys) {
            Object entity = CellKeys.holdsValue(key) ? KitEntities.valueAt(state, key) : null;
            if (entity != null) {
                watch.add(entity, with -> encodedEntity(with, CellKeys.describe(key), entity));
            }
        }
        return watch;
    }

    private static void requireUnchanged(Fold fold, Watch returned) {
        returned.requireSame("The state after " + fold.call().command());
    }

    private void requireValid(Watch given, Command<?> command, Applied<?, ?> result) {
        given.requireSame("The state that the fold of " + command + " was given");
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

    private static void differ(
            Command<?> command, String what, @Nullable Object one, @Nullable Object other, String advice) {
        if (!Objects.equals(one, other)) {
            throw new AssertionError("Folding the same commands twice gave " + command + " the " + what + " " + one
                    + ", and then " + other + ": replicas would diverge. "
                    + orElse(Incomparable.say(one), advice));
        }
    }

    private static Encoded encodedEntity(Codec codec, String name, Object entity) {
        try {
            return codec.encodeEntity(entity);
        } catch (Codec.CodecException e) {
            throw new AssertionError(
                    "The entity " + name + ", " + entity + ", cannot be stored, so a group would reject its command: "
                            + e.getMessage(),
                    e);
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
            return codec.encodeAndVerifyState(state, Integer.MAX_VALUE);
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

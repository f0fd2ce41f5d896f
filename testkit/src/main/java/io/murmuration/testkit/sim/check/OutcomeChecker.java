package io.murmuration.testkit.sim.check;

import io.murmuration.core.apply.Image;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.testkit.Incomparable;
import io.murmuration.testkit.sim.Violation;
import io.murmuration.testkit.sim.node.Invariant;
import io.murmuration.testkit.sim.node.SimCall;
import io.murmuration.testkit.sim.node.SimGroup;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.StateInvariant;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Checks the results that clients receive against what the folds did. The first node to fold an index defines the
 * expected result, and all others must match it. Commands are compared by identity, since each call has its own object.
 * Not thread-safe.
 */
final class OutcomeChecker {
    private static final int FULL_CHECK_INDICES = 1_000;
    private static final int SAMPLE_INTERVAL = 16;
    /** Must equal the Machine's limit. */
    private static final int REASON_CHARS_MAX = 4_096;

    private final CallLog callers;
    private final List<StateInvariant> laws;
    private final List<@Nullable Folded> folded = new ArrayList<>();
    private final IdentityHashMap<Command<?>, SimCall> calls = new IdentityHashMap<>();
    private final Map<Long, Image<?>> taken = new HashMap<>();
    private int known;
    private final Returned start;
    private final Map<String, Returned> returned = new HashMap<>();
    private Instant time = Instant.MIN;
    private Duration elapsed = Duration.ZERO;
    private @Nullable Violation violation;

    private record Folded(Command<?> command, Meta meta, Applied<?, ?> result) {}

    /** The last state that a node's fold returned, and its hash code at that time. */
    private record Returned(Object state, int hash) {
        boolean hasChanged(Object now) {
            return state == now && hash != now.hashCode();
        }
    }

    OutcomeChecker(SimGroup group, CallLog callers) {
        this.laws = group.laws();
        this.callers = callers;
        Object initial = group.machine().initial();
        this.start = new Returned(initial, initial.hashCode());
    }

    void folded(SimNode node, Command<?> command, Meta meta, Object before, Applied<?, ?> result) {
        try {
            check(node, command, meta, before, result);
        } catch (Violation found) {
            // The process may crash before it reports the fold's failure.
            violation = found;
            throw found;
        }
    }

    /** Rethrows a violation that was found inside a fold. */
    void stepped() {
        if (violation != null) {
            throw violation;
        }
    }

    private void check(SimNode node, Command<?> command, Meta meta, Object before, Applied<?, ?> result) {
        requireUnchanged(node, meta.index(), before, result.state());
        if (result.reply() == null && result.reason() == null) {
            throw Invariant.TRUE_ANSWER.violatedBy("The fold replied null to " + command
                    + ", but a reply must not be null. Reply with a value, such as an Optional, or reject the"
                    + " command.");
        }
        int index = (int) meta.index();
        while (folded.size() <= index) {
            folded.add(null);
        }
        Folded first = folded.get(index);
        if (first == null) {
            folded.set(index, new Folded(command, meta, result));
            requireMonotonicTime(meta);
            tookEffect(command, index);
            requireInvariants(command, index, result.state());
        } else if (first.command() != command) {
            throw Invariant.STATE_MACHINE_SAFETY.violatedBy(node.name() + " applied " + command + " at index " + index
                    + ", but another node applied " + first.command() + ".");
        } else if (!first.meta().equals(meta)) {
            throw Invariant.LOG_TIME.violatedBy(node.name() + " applied index " + index + " with " + meta
                    + ", but another node used " + first.meta() + ".");
        } else if (!isSame(first.result(), result, index)) {
            throw Invariant.SAME_STATE.violatedBy(node.name() + " applied " + command + " at index " + index
                    + " with the result " + result + ", but another node got " + first.result() + "." + hint());
        }
    }

    /** A snapshot must hold the state at its index, and the same metadata on every node. */
    void taken(SimNode node, Image<?> image) {
        long index = image.last().index();
        if (checksState(index) && !stateAt(index).equals(image.state())) {
            throw Invariant.SAME_STATE.violatedBy(
                    node.name() + " took a snapshot at index " + index + " with the state " + image.state()
                            + ", but the state at that index is " + stateAt(index) + "." + hint());
        }
        Image<?> known = taken.putIfAbsent(index, image);
        if (known != null
                && !(known.last().equals(image.last())
                        && known.members().equals(image.members())
                        && known.time().equals(image.time())
                        && known.chain() == image.chain()
                        && known.sessions().equals(image.sessions()))) {
            throw Invariant.SAME_STATE.violatedBy(node.name() + " took a snapshot at index " + index
                    + " that differs from another node's: " + image + " instead of " + known + "." + hint());
        }
    }

    /** Explains a possible false alarm: this checker compares objects, whereas production compares bytes. */
    private String hint() {
        String why = Incomparable.say(stateAt(folded.size()));
        for (int at = 0; at < folded.size() && why.isEmpty(); at++) {
            Folded each = folded.get(at);
            why = each == null ? "" : Incomparable.say(each.result().reply());
        }
        return why.isEmpty() ? "" : " The state machine may be correct: " + why;
    }

    /** States may be large, so beyond the first indices only a sample of them is compared. */
    private static boolean checksState(long index) {
        return index < FULL_CHECK_INDICES || index % SAMPLE_INTERVAL == 0;
    }

    private static boolean isSame(Applied<?, ?> one, Applied<?, ?> other, long index) {
        return checksState(index)
                ? one.equals(other)
                : Objects.equals(one.reply(), other.reply()) && Objects.equals(one.reason(), other.reason());
    }

    /** A fold that modifies its input state, instead of returning a new one, corrupts it for every other holder. */
    private void requireUnchanged(SimNode node, long index, Object before, Object after) {
        if (returned.getOrDefault(node.name(), start).hasChanged(before) || start.hasChanged(before)) {
            throw Invariant.STATE_IS_A_VALUE.violatedBy(node.name() + " ran a fold that modified an existing state: "
                    + before + ". Return a new state instead of modifying the one that the fold receives.");
        }
        if (checksState(index)) {
            returned.put(node.name(), new Returned(after, after.hashCode()));
        } else {
            returned.remove(node.name());
        }
    }

    private void requireMonotonicTime(Meta meta) {
        boolean back = meta.time().isBefore(time) || meta.elapsed().compareTo(elapsed) < 0;
        if (back) {
            throw Invariant.LOG_TIME.violatedBy(
                    "At index " + meta.index() + " the log time is " + meta.time() + " (elapsed " + meta.elapsed()
                            + "), but previously it was " + time + " (elapsed " + elapsed + ").");
        }
        time = meta.time();
        elapsed = meta.elapsed();
    }

    private void tookEffect(Command<?> command, long index) {
        SimCall call = callOf(command);
        if (call.foldedAt != 0 && call.foldedAt != index) {
            throw Invariant.EXACTLY_ONCE.violatedBy(
                    call + " took effect at index " + call.foldedAt + " and again at " + index + ".");
        }
        call.foldedAt = index;
        requireHonest(call);
    }

    private void requireInvariants(Command<?> command, long index, Object state) {
        for (StateInvariant invariant : laws) {
            if (!holds(invariant, state)) {
                throw Invariant.LAW.violatedBy("\"" + invariant.what() + "\" is not true after " + command
                        + " at index " + index + ": " + state + ".");
            }
        }
    }

    private static boolean holds(StateInvariant invariant, Object state) {
        try {
            return invariant.holds().test(state);
        } catch (RuntimeException | AssertionError thrown) {
            // A predicate that uses an assertion library throws instead of returning false.
            throw Invariant.LAW.violatedBy(
                    "\"" + invariant.what() + "\" does not hold: it threw " + thrown + " for " + state + ".");
        }
    }

    private SimCall callOf(Command<?> command) {
        List<SimCall> history = callers.history();
        for (; known < history.size(); known++) {
            SimCall call = history.get(known);
            if (call.command != null) {
                SimCall other = calls.put(call.command, call);
                if (other != null) {
                    throw new AssertionError(
                            "Each call needs its own command object, but " + call.command + " was submitted twice.");
                }
            }
        }
        SimCall call = calls.get(command);
        if (call == null) {
            throw Invariant.OWN_GROUP.violatedBy(command + " was applied, but no caller submitted it to this group.");
        }
        return call;
    }

    private static void requireHonest(SimCall call) {
        if (call.status == SimCall.Status.FAILED && call.foldedAt != 0) {
            throw Invariant.HONEST_OUTCOME.violatedBy("Caller " + call.caller + " was told that " + call
                    + " was not applied (" + call.answer + "), but it took effect at index " + call.foldedAt + ".");
        }
    }

    void ended(SimCall call) {
        requireHonest(call);
        if (call.status != SimCall.Status.OK || call.local) {
            return;
        }
        boolean write = call.command != null;
        if (write ? call.index <= call.floor : call.index < call.floor) {
            throw Invariant.REAL_TIME.violatedBy(call + " took effect at index " + call.index + ", but index "
                    + call.floor + " was already committed when the call began.");
        }
        if (write) {
            requireTrue(call);
        }
    }

    private void requireTrue(SimCall call) {
        Folded at = call.index < folded.size() ? folded.get((int) call.index) : null;
        if (at == null || at.command() != call.command) {
            throw Invariant.TRUE_ANSWER.violatedBy("Caller " + call.caller + " was told that " + call
                    + " took effect at index " + call.index + ", but " + (at == null ? "nothing" : at.command())
                    + " was applied there.");
        }
        Applied<?, ?> result = at.result();
        boolean same = call.answer instanceof Reply.Declined declined
                ? isReason(declined.reason(), result.reason())
                : Objects.equals(call.answer, result.reply());
        if (!same) {
            throw Invariant.TRUE_ANSWER.violatedBy("Caller " + call.caller + " received " + call.answer + " for " + call
                    + ", but the fold returned " + result + ".");
        }
    }

    /** Every node truncates a long rejection reason in the same way. */
    private static boolean isReason(String told, @Nullable String reason) {
        return reason != null
                && told.equals(
                        reason.length() <= REASON_CHARS_MAX ? reason : reason.substring(0, REASON_CHARS_MAX) + "...");
    }

    void read(SimCall call, Object state, long applied) {
        Object expected = stateAt(applied);
        if (!expected.equals(state)) {
            throw Invariant.TRUE_READ.violatedBy(call + " on " + call.node + " read " + state + " at index " + applied
                    + ", but the state at that index is " + expected + ".");
        }
    }

    private Object stateAt(long index) {
        for (int at = (int) Math.min(index, folded.size() - 1L); at > 0; at--) {
            Folded there = folded.get(at);
            if (there != null) {
                return there.result().state();
            }
        }
        return start.state();
    }
}

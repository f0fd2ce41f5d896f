package io.murmuration.testkit.sim.check;

import io.murmuration.core.apply.Image;
import io.murmuration.core.apply.Sessions;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.machine.internal.CombinedKeys;
import io.murmuration.testkit.Incomparable;
import io.murmuration.testkit.sim.Violation;
import io.murmuration.testkit.sim.model.FoldModel;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.model.OperatorCall;
import io.murmuration.testkit.sim.model.SimCall;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.model.StateInvariant;
import io.murmuration.testkit.sim.model.States;
import io.murmuration.testkit.sim.node.SimNode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks the results that clients receive against what the folds did. The first node to fold an index defines the
 * expected result, and all others must match it. A logged result is defined by the leader's fold. The committed entry
 * tells which call a fold belongs to, if any. Not thread-safe.
 */
final class OutcomeChecker {
    private static final int FULL_CHECK_INDICES = 1_000;
    private static final int SAMPLE_INTERVAL = 16;
    /** Must equal the Machine's limit. */
    private static final int REASON_CHARS_MAX = 4_096;

    private static final Reply EVICTED_REJECTION = new Reply.Declined("The reason is no longer retained.");

    private final CallLog callers;
    private final List<StateInvariant> laws;
    private final List<@Nullable Folded> folded = new ArrayList<>();
    private final SimGroup group;
    private final SchemaLog schema;
    private final List<Payload> log = new ArrayList<>();
    private final Set<SimCall> calls = new HashSet<>();
    private final Map<Long, Image<?>> taken = new HashMap<>();

    /** By index, the reasons of a rejection on the nodes that did not fold it first. */
    private final Map<Long, Set<String>> wordings = new HashMap<>();

    private int known;
    private boolean smallReplyCache;
    private final Returned start;
    private final Map<String, Returned> returned = new HashMap<>();
    private Instant time = Instant.MIN;
    private Duration elapsed = Duration.ZERO;
    private @Nullable Violation violation;

    private record Folded(Command<?> command, Meta meta, Applied<?, ?> result) {}

    /** The last state that a node's fold returned, and its hash code at that time. */
    private record Returned(Object state, int hash) {
        @SuppressWarnings("ReferenceEquality") // it looks for a change within one object
        boolean hasChanged(Object now) {
            return state == now && hash != now.hashCode();
        }
    }

    OutcomeChecker(SimGroup group, CallLog callers) {
        this.group = group;
        this.schema = new SchemaLog(group, 0);
        this.laws = group.laws();
        this.callers = callers;
        Object initial = group.machine().initial();
        this.start = new Returned(initial, initial.hashCode());
    }

    void committed(List<Entry> entries) {
        for (Entry entry : entries) {
            if (entry.index() == log.size() + 1) {
                log.add(entry.payload().unevaluated());
                schema.committed(entry);
            }
        }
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
        group.codec().rethrow();
        if (violation != null) {
            throw violation;
        }
    }

    @SuppressWarnings("ReferenceEquality") // the same object needs no comparison
    private void check(SimNode node, Command<?> command, Meta meta, Object before, Applied<?, ?> result) {
        requireUnchanged(node, meta.index(), before, result.state());
        smallReplyCache = node.environment().limits().machine().sessions().bytes() < Sessions.BYTES_MAX
                || node.environment().memoryBytesMax() < Long.MAX_VALUE;
        SimCall call = callAt(meta.index());
        RecordedCallers.require(call == null ? null : call.name, meta);
        if (call != null
                && result.reply() == null
                && result.reason() == null
                && !node.environment().machine(node).spi().repliesVoid(command)) {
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
            if (group.hasEntities() && checksState(index) && !States.areSame(stateAt(index - 1), before, group)) {
                throw Invariant.SAME_STATE.violatedBy(command + " was folded into " + before + " at index " + index
                        + ", but the state before it is " + stateAt(index - 1) + "." + hint());
            }
            folded.set(index, new Folded(command, meta, result));
            requireMonotonicTime(meta);
            if (call != null) {
                tookEffect(call, index);
            }
            FoldModel.check(before, command, meta, result);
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
        if (checksState(index) && !States.areSame(stateAt(index), image.state(), group)) {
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
                        && SameOnAllReplicas.of(known.sessions(), image.sessions(), node)
                                .equals(SameOnAllReplicas.of(image.sessions(), known.sessions(), node))
                        && known.managed().effects().equals(image.managed().effects())
                        && SameOnAllReplicas.of(known.managed().keys(), group)
                                .equals(SameOnAllReplicas.of(image.managed().keys(), group)))) {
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

    private boolean isSame(Applied<?, ?> one, Applied<?, ?> other, long index) {
        if (checksState(index) && !States.areSame(one.state(), other.state(), group)) {
            return false;
        }
        if (group.releases().size() > 1 && one.reason() != null && other.reason() != null) {
            // A release may reword a rejection.
            wordings.computeIfAbsent(index, first -> new HashSet<>()).add(other.reason());
            return Objects.equals(one.rejection(), other.rejection())
                    && one.actions().equals(other.actions());
        }
        return (!checksState(index) || Objects.equals(one.rejection(), other.rejection()))
                && Objects.equals(one.reply(), other.reply())
                && Objects.equals(one.reason(), other.reason())
                && one.actions().equals(other.actions());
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

    private void tookEffect(SimCall call, long index) {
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

    /** The call whose command was committed at an index, or null if the entry belongs to no call. */
    private @Nullable SimCall callAt(long index) {
        Payload payload = payloadAt(index);
        if (!((payload instanceof Payload.Aborted aborted ? aborted.original() : payload)
                instanceof Payload.Proposed proposed)) {
            return null;
        }
        List<SimCall> history = callers.history();
        for (; known < history.size(); known++) {
            calls.add(history.get(known));
        }
        SimCall call = group.codec().callOf(proposed.command());
        if (!calls.contains(call)) {
            throw Invariant.OWN_GROUP.violatedBy(call + " was applied, but no caller submitted it to this group.");
        }
        return call;
    }

    private @Nullable Payload payloadAt(long index) {
        return index < 1 || index > log.size() ? null : log.get((int) index - 1);
    }

    private static void requireHonest(SimCall call) {
        if ((call.status == SimCall.Status.FAILED || call.answer instanceof Reply.Aborted) && call.foldedAt != 0) {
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
        SimCall logged = write ? callAt(call.index) : null;
        call.deduplicated = logged != null
                && logged != call
                && call.key != null
                && logged.key != null
                && !Collections.disjoint(CombinedKeys.spellingsOf(call.key), CombinedKeys.spellingsOf(logged.key));
        if (logged != null
                && call.deduplicated
                && (call.foldedAt != 0 || !Objects.equals(call.command, logged.command))) {
            throw Invariant.KEY_ONCE.violatedBy(call + " received the reply to " + logged + ".");
        }
        if (!call.deduplicated && (write ? call.index <= call.floor : call.index < call.floor)) {
            throw Invariant.REAL_TIME.violatedBy(call + " took effect at index " + call.index + ", but index "
                    + call.floor + " was already committed when the call began.");
        }
        if (call.answer instanceof Reply.Aborted aborted) {
            requireAborted(call, aborted, logged == call || call.deduplicated);
        } else if (call.command instanceof OperatorCall operator) {
            if (logged != call) {
                throw Invariant.TRUE_ANSWER.violatedBy(call + " was answered with index " + call.index
                        + ", which holds " + payloadAt(call.index) + ".");
            }
            if (operator.kind() == SystemCommand.Kind.REBUILD_INDEX
                    && (call.answer instanceof Reply.Declined)
                            != SchemaLog.indicesNamed(operator.key(), States.cells(stateAt(call.index)))
                                    .isEmpty()) {
                throw Invariant.TRUE_ANSWER.violatedBy(call + " was answered with " + call.answer
                        + ", which contradicts the description at index " + call.index + ".");
            }
        } else if (write) {
            requireTrue(call, logged == call || call.deduplicated);
        }
    }

    /** {@link ManagedChecker} checks that a refused key belongs to another command. */
    private void requireAborted(SimCall call, Reply.Aborted told, boolean own) {
        boolean logged = payloadAt(call.index) instanceof Payload.Aborted aborted
                && aborted.reply().cause() == told.cause();
        boolean keyReused = told.cause() == Reply.Aborted.Cause.KEY_REUSED && call.key != null && !call.deduplicated;
        if (!own || !(logged || keyReused)) {
            throw Invariant.TRUE_ANSWER.violatedBy("Caller " + call.caller + " received " + told + " for " + call
                    + ", but index " + call.index + " holds " + payloadAt(call.index) + ".");
        }
    }

    private void requireTrue(SimCall call, boolean own) {
        Folded at = call.index < folded.size() ? folded.get((int) call.index) : null;
        if (at == null || !own) {
            throw Invariant.TRUE_ANSWER.violatedBy("Caller " + call.caller + " was told that " + call
                    + " took effect at index " + call.index + ", but " + (at == null ? "nothing" : at.command())
                    + " was applied there.");
        }
        Applied<?, ?> result = at.result();
        boolean same = call.answer instanceof Reply.Declined declined
                ? (isReason(declined.reason(), result.reason())
                                || wordings.getOrDefault(call.index, Set.of()).stream()
                                        .anyMatch(reason -> isReason(declined.reason(), reason)))
                        && Objects.equals(call.rejection, result.rejection())
                : result.reason() == null
                        && (Objects.equals(call.answer, result.reply())
                                || (call.answer instanceof Reply.Unencodable
                                        && group.codec().isOversized(result.reply())));
        // A full table of keys or sessions drops replies, but keeps whether each was a rejection.
        Reply evicted = result.reason() == null ? Reply.Unencodable.EVICTED : EVICTED_REJECTION;
        if (!same && !((call.deduplicated || smallReplyCache) && evicted.equals(call.answer))) {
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
        if (!States.areSame(expected, state, group)) {
            throw Invariant.TRUE_READ.violatedBy(call + " on " + call.node + " read " + state + " at index " + applied
                    + ", but the state at that index is " + expected + ".");
        }
    }

    private Object stateAt(long index) {
        for (int at = (int) Math.min(index, folded.size() - 1L); at > 0; at--) {
            Folded there = folded.get(at);
            if (there != null) {
                return schema.advanced(there.result().state(), at, index);
            }
        }
        return schema.advanced(start.state(), 0, index);
    }
}

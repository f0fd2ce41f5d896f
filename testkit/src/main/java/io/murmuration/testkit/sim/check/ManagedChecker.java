package io.murmuration.testkit.sim.check;

import io.murmuration.Delivery;
import io.murmuration.core.apply.Image;
import io.murmuration.core.apply.LogTime;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.RestorePoint;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.testkit.sim.Violation;
import io.murmuration.testkit.sim.check.ManagedModel.Effect;
import io.murmuration.testkit.sim.check.ManagedTally.Counted;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.model.SimCall;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.node.SimNode;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Checks timers, effects, idempotency keys and aborted commands, in a group and in those that are restored or recovered
 * from it. It compares replicas and deliveries with one {@link ManagedLog} for each group id. Not thread-safe.
 */
public final class ManagedChecker {
    /** A comparison takes linear time, so a replica is compared once in this many indices, and after a jump. */
    private static final int SAMPLE_INTERVAL = 64;

    private final SimGroup group;
    private final ManagedTally tally;
    private final Map<UUID, ManagedLog> logs = new HashMap<>();
    private final Map<RestorePoint, ManagedLog.Start> successors = new LinkedHashMap<>();
    private final Set<Won> won = new HashSet<>();
    private final Map<String, Compared> compared = new HashMap<>();
    private @Nullable ManagedLog original;
    private @Nullable Violation violation;

    private record Won(String node, @Nullable UUID group, long term) {}

    private record Compared(Machine<?> machine, long index) {}

    ManagedChecker(SimGroup group, ManagedTally tally) {
        this.group = group;
        this.tally = tally;
    }

    /** A group is to start at this point, with what its predecessor had in this image. */
    void expect(RestorePoint point, LogTime time, Object state, ManagedState managed) {
        successors.put(point, new ManagedLog.Start(point.last().index(), point.featureLevel(), time, state, managed));
        if (!managed.timers().isEmpty()
                || !managed.effects().isEmpty()
                || !managed.keys().isEmpty()) {
            tally.count(Counted.INHERITED);
        }
    }

    private @Nullable ManagedLog logOf(SimNode node) {
        UUID id = node.groupId();
        boolean scarce = node.environment().memoryBytesMax() < Long.MAX_VALUE;
        return id == null
                ? null
                : logs.computeIfAbsent(
                        id, absent -> begin(id, scarce, node.host().volume().isLimited()));
    }

    /** Returns null for an unrelated group, which other checkers report. */
    private @Nullable ManagedLog begin(UUID id, boolean scarceMemory, boolean scarceDisk) {
        if (original == null) {
            ManagedLog.Start start = new ManagedLog.Start(
                    0, FeatureLevel.BASE, LogTime.START, group.machine().initial(), ManagedState.EMPTY);
            original = new ManagedLog(group, id, start, tally, scarceMemory, scarceDisk);
            return original;
        }
        return successors.entrySet().stream()
                .filter(each -> each.getKey().isStartOf(id))
                .map(each -> new ManagedLog(group, id, each.getValue(), tally, scarceMemory, scarceDisk))
                .findFirst()
                .orElse(null);
    }

    /** Returns what a state of the node's group has become at a later index, with no fold in between. */
    Object advanced(SimNode node, Object state, long from, long to) {
        ManagedLog log = logOf(node);
        return log == null ? state : log.schema.advanced(state, from, to);
    }

    void won(SimNode node, long term) {
        won.add(new Won(node.name(), node.groupId(), term));
    }

    void committed(SimNode node, List<Entry> entries) {
        ManagedLog log = logOf(node);
        if (log != null) {
            entries.forEach(log::committed);
        }
    }

    void folded(SimNode node, Command<?> command, Meta meta, Applied<?, ?> result) {
        ManagedLog log = logOf(node);
        try {
            if (log != null) {
                log.folded(new ManagedLog.Fold(
                        command,
                        meta,
                        result,
                        node.group().hasCalls()
                                ? node.environment().leaderFolds().emitters()
                                : List.of()));
            }
        } catch (Violation found) {
            // The replica takes it for a failure of the fold, which it may survive.
            violation = found;
            throw found;
        }
    }

    void taken(SimNode node, Image<?> image) {
        compare(node, image.last().index(), image.managed());
    }

    /** Throws a violation that was found inside a fold, before its consequences are reported. */
    void rethrow() {
        if (violation != null) {
            throw violation;
        }
    }

    void stepped(SimNode node) {
        rethrow();
        Machine<?> machine = node.machine();
        ManagedLog log = machine == null || !machine.hasState() ? null : logOf(node);
        if (machine == null || log == null) {
            return;
        }
        long index = machine.applied().index();
        log.applied(index);
        Compared last = compared.get(node.name());
        if (last == null || last.machine() != machine || index - last.index() >= SAMPLE_INTERVAL) {
            compared.put(node.name(), new Compared(machine, index));
            compare(node);
        }
    }

    /** Requires that a running replica has the expected timers, effects and keys. */
    public void compare(SimNode node) {
        Machine<?> machine = Objects.requireNonNull(node.machine());
        compare(node, machine.applied().index(), node.managed());
    }

    private void compare(SimNode node, long index, ManagedState managed) {
        ManagedLog log = logOf(node);
        if (log == null) {
            return;
        }
        log.applied(index);
        ManagedModel.Summary expected = log.summaryAt(index);
        ManagedModel.Summary actual = new ManagedModel(managed, group.codec()).summary();
        if (expected != null && !expected.equals(actual)) {
            throw Invariant.MANAGED_STATE.violatedBy(
                    node.name() + " has " + actual + " at index " + index + ", but its log gives " + expected + ".");
        }
    }

    /**
     * A leader that was deposed, and does not know it yet, may repeat an effect that a later leader has completed. It
     * cannot skip one, so the first deliveries of a key are in order.
     */
    void delivers(SimNode node, Object value, Delivery delivery) {
        ManagedLog log = Objects.requireNonNull(logOf(node));
        EntryId applied = Objects.requireNonNull(node.machine()).applied();
        log.applied(applied.index());
        Effect effect = new Effect(delivery.key(), delivery.id(), delivery.index(), value);
        String what = node.name() + " delivers " + effect + " after applying " + applied;
        if (!effect.equals(log.emitted(effect.id()))) {
            throw Invariant.EFFECT_ID.violatedBy(
                    what + ", but the committed effect with that id is " + log.emitted(effect.id()) + ".");
        }
        if (!won.contains(new Won(node.name(), node.groupId(), applied.term()))) {
            throw Invariant.EFFECT_ORDER.violatedBy(what + ", which is not of a term that it has led.");
        }
        EntryId completion = log.completion(effect.id());
        if (completion == null && !effect.equals(log.model.nextEffect(effect.key()))) {
            throw Invariant.EFFECT_ORDER.violatedBy(
                    what + ", but " + log.model.nextEffect(effect.key()) + " is not completed.");
        }
        // An operator's discard stops an attempt only once the leader has applied it.
        boolean unseen = completion != null && log.isDiscard(completion) && completion.index() > applied.index();
        if (completion != null && completion.term() <= applied.term() && !unseen) {
            throw Invariant.EFFECT_ORDER.violatedBy(what + ", although it was completed at " + completion + ".");
        }
        if (completion != null) {
            tally.count(Counted.STALE_DELIVERY);
        }
    }

    void ended(SimCall call) {
        if (call.key == null || call.status != SimCall.Status.OK || original == null) {
            return;
        }
        original.applied(call.index);
        if (call.answer instanceof Reply.Aborted aborted && aborted.cause() == Reply.Aborted.Cause.KEY_REUSED) {
            if (!original.isKeyReusedAt(call.index)) {
                throw Invariant.KEY_ONCE.violatedBy(
                        call + " was refused at index " + call.index + ", but no other command had its key.");
            }
            tally.count(Counted.KEY_REUSED);
        } else if (call.deduplicated) {
            tally.count(Counted.DEDUPLICATED);
        }
    }

    // ---- for the checks of liveness

    /** The elapsed time at which the next timer of the node's group is due; {@link Long#MAX_VALUE} without timers. */
    public long nextDue(SimNode node) {
        ManagedModel.Timer timer = Objects.requireNonNull(logOf(node)).model.nextTimer();
        return timer == null ? Long.MAX_VALUE : timer.dueMillis();
    }

    /** The same for the timers with a wall-clock time that wait for no operator, in milliseconds since 1970. */
    public long nextDueOnClock(SimNode node, long clockMillis) {
        ManagedModel model = Objects.requireNonNull(logOf(node)).model;
        ManagedModel.Timer timer = model.nextOnClock(clockMillis - LogTime.LATE_MILLIS_MAX);
        return timer != null && (group.hasEntities() || timer.equals(model.nextTimer(ManagedModel.CLOCK)))
                ? timer.dueMillis()
                : Long.MAX_VALUE;
    }

    /** Counts the timers that are set aside, with or without those whose folds have failed. */
    public long setAside(SimNode node, boolean withFailed) {
        ManagedLog log = Objects.requireNonNull(logOf(node));
        return log.model.timers().stream()
                .filter(timer ->
                        ManagedModel.OPERATOR.equals(timer.waitsFor()) && (withFailed || !log.hasFailed(timer)))
                .count();
    }

    /** Counts the timers that are parked although their effect key is unused and the backlog has room. */
    public long parkedForNothing(SimNode node, int backlogMax) {
        ManagedModel model = Objects.requireNonNull(logOf(node)).model;
        return model.timers().stream()
                .map(ManagedModel.Timer::waitsFor)
                .filter(queue ->
                        queue != null && !queue.equals(ManagedModel.OPERATOR) && !queue.equals(ManagedModel.CLOCK))
                .filter(queue -> model.backlog(queue) == 0 && model.backlog() < backlogMax)
                .count();
    }

    /** Counts the undelivered effects up to an index, except under keys whose first effect is excused. */
    public long undelivered(SimNode node, long index, Predicate<UUID> excused) {
        return Objects.requireNonNull(logOf(node)).model.queues().stream()
                .filter(queue -> !excused.test(queue.iterator().next().id()))
                .flatMap(Collection::stream)
                .filter(effect -> effect.index() <= index)
                .count();
    }

    /** How many entries the leaders of the node's group have appended for timers, effects and keys. */
    public long leaderEntries(SimNode node) {
        return Objects.requireNonNull(logOf(node)).leaderEntries();
    }

    /** The term of the last leader whose first entry has been applied. */
    public long term(SimNode node) {
        return Objects.requireNonNull(logOf(node)).term();
    }
}

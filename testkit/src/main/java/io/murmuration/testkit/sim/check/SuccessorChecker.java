package io.murmuration.testkit.sim.check;

import io.murmuration.Delivery;
import io.murmuration.core.apply.Image;
import io.murmuration.core.apply.LogTime;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.log.ReplicatedLog;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.Halt;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.RestorePoint;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.model.States;
import io.murmuration.testkit.sim.node.EventFormatter;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.SimObserver;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Checks a restored or recovered group, while members of its predecessors may still run. Until {@link #expect} is
 * called, every replica belongs to a predecessor. Not thread-safe.
 */
public final class SuccessorChecker implements SimObserver {
    private final Set<UUID> predecessors = new HashSet<>();
    private final Map<String, UUID> groups = new HashMap<>();
    private final Set<Long> termsWon = new HashSet<>();
    private final Map<Long, Entry> committed = new HashMap<>();

    /** The successor's state at its start and after each command. */
    private final NavigableMap<Long, Object> states = new TreeMap<>();

    private final ManagedChecker managed;
    private @Nullable RestorePoint point;

    /** The group that has elected a leader. A founder that is restored again may leave behind others that cannot. */
    private @Nullable UUID successor;

    private long highestOld;
    private long highestNew;

    /** @param commit the index up to which the original group has committed */
    public SuccessorChecker(UUID original, long commit, ManagedChecker managed) {
        this.managed = managed;
        predecessors.add(original);
        highestOld = commit;
    }

    /** A group is to start at this point with this state. An earlier successor becomes a predecessor. */
    public void expect(RestorePoint start, Object state, LogTime time, ManagedState inherited) {
        managed.expect(start, time, state, inherited);
        predecessors.addAll(start.predecessors().groups());
        highestOld = Math.max(highestOld, highestNew);
        highestNew = 0;
        point = start;
        successor = null;
        termsWon.clear();
        committed.clear();
        states.clear();
        states.put(start.last().index(), state);
    }

    /** Whether the node belongs to a group that has started from the expected point. */
    public boolean hasStarted(SimNode node) {
        UUID group = node.groupId();
        return group != null && point != null && point.isStartOf(group);
    }

    /** Whether the node belongs to the new group that has elected a leader. */
    public boolean inSuccessor(SimNode node) {
        return isSuccessor(node.groupId());
    }

    public boolean isSuccessor(@Nullable UUID group) {
        return group != null && group.equals(successor);
    }

    public boolean inPredecessor(SimNode node) {
        return predecessors.contains(groupOf(node));
    }

    /** The group on the node's disk, even while its replica restarts; null if there is none. */
    public @Nullable UUID groupOf(SimNode node) {
        UUID running = node.groupId();
        return running != null ? running : groups.get(node.name());
    }

    @Override
    public void wiped(SimNode node) {
        groups.remove(node.name());
    }

    /** Requires that the node has applied everything that the successor has ever committed. */
    public void requireComplete(SimNode node) {
        Machine<?> machine = Objects.requireNonNull(node.machine());
        if (machine.applied().index() < highestNew) {
            throw Invariant.LEADER_COMPLETENESS.violatedBy(
                    node.name() + " ends at " + machine.applied() + ", but index " + highestNew + " was committed.");
        }
        requireState(node, machine.applied().index(), node.state());
    }

    @Override
    public void won(SimNode node, long term) {
        managed.won(node, term);
        if (!hasStarted(node)) {
            return;
        }
        if (successor != null && !inSuccessor(node)) {
            throw Invariant.FOUNDED_ONCE.violatedBy(
                    node.name() + " leads " + node.groupId() + ", but " + successor + " has had a leader too.");
        }
        successor = node.groupId();
        if (!termsWon.add(term)) {
            throw Invariant.ELECTION_SAFETY.violatedBy(node.name() + " is the second leader of term " + term + ".");
        }
    }

    @Override
    public void committed(SimNode node, List<Entry> entries) {
        managed.committed(node, entries);
        for (Entry entry : entries) {
            if (!hasStarted(node)) {
                highestOld = Math.max(highestOld, entry.index());
                continue;
            }
            highestNew = Math.max(highestNew, entry.index());
            Entry known = committed.putIfAbsent(entry.index(), entry);
            if (known != null && !known.equals(entry)) {
                throw Invariant.STATE_MACHINE_SAFETY.violatedBy(node.name() + " applied " + EventFormatter.of(entry)
                        + ", and another member " + EventFormatter.of(known) + ".");
            }
            if (entry.index() <= highestOld) {
                throw Invariant.SUCCESSION.violatedBy(node.name() + " applied " + entry.id()
                        + ", but a predecessor has used the indices up to " + highestOld + ".");
            }
        }
    }

    @Override
    public void folded(SimNode node, Command<?> command, Meta meta, Object before, Applied<?, ?> result) {
        if (hasStarted(node)) {
            requireState(node, meta.index() - 1, before);
            states.putIfAbsent(meta.index(), result.state());
        }
        managed.folded(node, command, meta, result);
    }

    @Override
    public void delivers(SimNode node, Object effect, Delivery delivery) {
        managed.delivers(node, effect, delivery);
    }

    @Override
    public void taken(SimNode node, Image<?> image) {
        managed.taken(node, image);
    }

    @Override
    public void stepped(SimNode node) {
        managed.stepped(node);
        groups.compute(node.name(), (name, known) -> groupOf(node));
        ReplicatedLog log = node.log();
        Machine<?> machine = node.machine();
        if (log == null || machine == null || point == null || inPredecessor(node)) {
            return;
        }
        if (!hasStarted(node)) {
            throw Invariant.SUCCESSION.violatedBy(node.name() + " runs the unrelated group " + node.groupId() + ".");
        }
        boolean member = log.members().inForce().contains(Objects.requireNonNull(node.self()));
        if (member && log.base().index() < point.last().index()) {
            throw Invariant.SUCCESSION.violatedBy(
                    "The log of " + node.name() + " begins after " + log.base() + " instead of " + point.last() + ".");
        }
        if (machine.hasState() && machine.applied().equals(point.last())) {
            requireState(node, point.last().index(), node.state());
        }
    }

    private void requireState(SimNode node, long index, Object state) {
        Map.Entry<Long, Object> expected = states.floorEntry(index);
        if (expected == null
                || !States.areSame(
                        managed.advanced(node, expected.getValue(), expected.getKey(), index), state, node.group())) {
            throw Invariant.SUCCESSION.violatedBy(node.name() + " has the state " + state + " at index " + index
                    + (expected == null ? ", before its group's start." : " instead of " + expected.getValue() + "."));
        }
    }

    @Override
    public void halts(SimNode node, Halt halt) {
        boolean replaced = point != null && point.predecessors().superseded() && inPredecessor(node);
        if (!replaced || !(halt instanceof Halt.Superseded)) {
            throw Invariant.NO_FALSE_ALARM.violatedBy(node.name() + " halted: " + halt);
        }
    }
}

package io.murmuration.testkit.sim.node;

import io.murmuration.Delivery;
import io.murmuration.actor.Wire;
import io.murmuration.core.apply.Image;
import io.murmuration.core.election.Role;
import io.murmuration.core.model.ElectionRpc;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Halt;
import io.murmuration.core.model.HandOverStep;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.testkit.sim.Violation;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.model.SimCall;
import java.util.List;

/** Observes every step, and throws {@link Violation} when an invariant fails. */
public interface SimObserver {
    /** A node's Election sends a message. */
    default void says(SimNode node, String other, ElectionRpc message) {}

    /** A node's Log sends a message. */
    default void says(SimNode node, String other, LogRpc message) {}

    /** An actor accepts a remote message as belonging to its group. */
    default void heard(SimNode node, Wire wire) {}

    /** A node's Election changes its role. */
    default void became(SimNode node, Role role, long term) {}

    /** A leader's Election takes a step in a leadership transfer. */
    default void handsOver(SimNode node, HandOverStep step) {}

    /** A node's Election has won a term. */
    default void won(SimNode node, long term) {}

    /** A node's Log starts leading. {@code last} is its last entry before that. */
    default void leads(SimNode node, EntryId last) {}

    /** A node's Log sends a record to the Store. */
    default void writes(SimNode node, StoreRecord record) {}

    /** A node's Machine takes a snapshot. */
    default void taken(SimNode node, Image<?> image) {}

    /** A node's disk has made records durable. */
    default void durable(SimNode node, List<StoreRecord> records) {}

    /** The current configuration of a node's Log changes. */
    default void inForce(SimNode node, Members members) {}

    /** A node has lost its disk. */
    default void wiped(SimNode node) {}

    /** A node's journal was read. */
    default void recovered(SimNode node, Recovered recovered) {}

    /** A node's Log learns that these entries are committed. */
    default void committed(SimNode node, List<Entry> entries) {}

    /** A node's Machine folds a command. */
    default void folded(SimNode node, Command<?> command, Meta meta, Object before, Applied<?, ?> result) {}

    /** A leader's Log asks its Machine for a dry run. */
    default void awaitsDryRun(SimNode node) {}

    /** A node passes an effect to its handler. */
    default void delivers(SimNode node, Object effect, Delivery delivery) {}

    /** A call has completed or failed. */
    default void ended(SimCall call) {}

    /** A node serves a read. */
    default void read(SimNode node, SimCall call, Object state, long applied) {}

    /** A node's Election becomes quiescent and relies on these nodes. An empty list means that it is awake. */
    default void quiesced(SimNode node, List<String> nodes) {}

    /** A node's Election is notified that another node is silent. */
    default void silent(SimNode node) {}

    /** A replica has stopped. */
    default void ended(SimNode node) {}

    /** A step has ended. */
    default void stepped(SimNode node) {}

    /** A replica is about to halt. Only an operator's mistake justifies that. */
    default void halts(SimNode node, Halt halt) {
        throw halt instanceof Halt.Fork fork
                ? new Violation("CORE", fork.evidence())
                : Invariant.NO_FALSE_ALARM.violatedBy(node.name() + " halted: " + halt);
    }

    /** A replica is about to be erased. */
    default void deleted(SimNode node) {
        throw Invariant.NO_FALSE_ALARM.violatedBy(node.name() + " was erased, but its group was not deleted.");
    }

    /** Whether replicas may have applied different entries. */
    default boolean hasForked() {
        return false;
    }
}

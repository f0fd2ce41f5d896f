package io.murmuration.testkit.sim.check;

import io.murmuration.Delivery;
import io.murmuration.actor.Wire;
import io.murmuration.core.apply.Image;
import io.murmuration.core.election.Role;
import io.murmuration.core.model.ElectionRpc;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.HandOverStep;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.testkit.sim.node.Invariant;
import io.murmuration.testkit.sim.node.SimCall;
import io.murmuration.testkit.sim.node.SimGroup;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.SimObserver;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Forwards the events of one group to the checkers for elections, logs, outcomes, leadership, heartbeats, quiescence
 * and feature levels. Not thread-safe.
 */
public final class InvariantChecker implements SimObserver {
    private final CallLog callers;
    private final Consumer<SimCall> adminRequests;
    private final ConfigurationTracker configurations;
    private final ElectionChecker elections;
    private final LogChecker logs;
    private final OutcomeChecker outcomes;
    private final @Nullable LeadershipChecker leadership;
    private final HeartbeatBatchChecker heartbeatBatches = new HeartbeatBatchChecker();
    private final QuiescenceChecker quiescence;
    private final ActivationChecker activations;
    private final ManagedChecker managed;

    /** By node: the commit index in its journal when its replica started. */
    private final Map<String, Long> recoveredCommit = new HashMap<>();

    public InvariantChecker(
            SimGroup group, QuiescenceChecker quiescence, CallLog callers, Consumer<SimCall> adminRequests) {
        this(group, quiescence, callers, adminRequests, null, new ManagedTally());
    }

    /** @param leadership checks the deadlines for leadership transfers, or null if the run has none */
    public InvariantChecker(
            SimGroup group,
            QuiescenceChecker quiescence,
            CallLog callers,
            Consumer<SimCall> adminRequests,
            @Nullable LeadershipChecker leadership,
            ManagedTally tally) {
        this.managed = new ManagedChecker(group, tally);
        this.leadership = leadership;
        this.callers = callers;
        this.adminRequests = adminRequests;
        this.configurations = new ConfigurationTracker(group);
        this.elections = new ElectionChecker(group, configurations);
        this.logs = new LogChecker(group, elections, configurations);
        this.outcomes = new OutcomeChecker(group, callers);
        this.quiescence = quiescence;
        this.activations = new ActivationChecker(group, configurations);
    }

    /** The highest index that any node knows to be committed. */
    public long committed() {
        return logs.committed();
    }

    public boolean founded() {
        return logs.founded();
    }

    /** How many terms had a leader. */
    public long leaders() {
        return elections.leaders();
    }

    @Override
    public void says(SimNode node, String other, ElectionRpc message) {
        elections.says(node, other, message);
        if (leadership != null && message instanceof ElectionRpc.CampaignNow) {
            leadership.handsOver(node);
        }
        heartbeatBatches.says(node, other, message);
    }

    @Override
    public void says(SimNode node, String other, LogRpc message) {
        logs.says(node, message);
        activations.says(node, message);
    }

    @Override
    public void heard(SimNode node, Wire wire) {
        logs.requireOwn(node, wire.group(), wire);
        heartbeatBatches.heard(node, wire);
    }

    @Override
    public void became(SimNode node, Role role, long term) {
        elections.became(node, term);
        if (leadership != null) {
            leadership.became(node, role);
        }
    }

    @Override
    public void handsOver(SimNode node, HandOverStep step) {
        if (leadership != null && step instanceof HandOverStep.Chosen) {
            leadership.handsOver(node);
        }
    }

    @Override
    public void won(SimNode node, long term) {
        elections.won(node, term);
        managed.won(node, term);
    }

    @Override
    public void leads(SimNode node, EntryId last) {
        logs.leads(node, last);
    }

    @Override
    public void writes(SimNode node, StoreRecord record) {
        logs.writes(node, record);
        activations.writes(node, record);
    }

    @Override
    public void taken(SimNode node, Image<?> image) {
        rethrowFromFold();
        outcomes.taken(node, image);
        managed.taken(node, image);
    }

    @Override
    public void durable(SimNode node, List<StoreRecord> records) {
        elections.durable(node, records);
        logs.durable(node, records);
    }

    public ConfigurationTracker configurations() {
        return configurations;
    }

    @Override
    public void inForce(SimNode node, Members members) {
        configurations.changed(node, members);
    }

    @Override
    public void wiped(SimNode node) {
        elections.wiped(node);
        logs.wiped(node);
    }

    @Override
    public void recovered(SimNode node, Recovered recovered) {
        logs.requireOwn(node, recovered.group(), recovered);
        elections.recovered(node, recovered);
        logs.recovered(node, recovered);
        recoveredCommit.put(node.name(), recovered.metadata().commit());
    }

    @Override
    public void committed(SimNode node, List<Entry> entries) {
        logs.committed(node, entries);
        activations.committed(entries);
        outcomes.committed(entries);
        managed.committed(node, entries);
    }

    @Override
    public void folded(SimNode node, Command<?> command, Meta meta, Object before, Applied<?, ?> result) {
        rethrowFromFold();
        outcomes.folded(node, command, meta, before, result);
        managed.folded(node, command, meta, result);
    }

    @Override
    public void delivers(SimNode node, Object effect, Delivery delivery) {
        managed.delivers(node, effect, delivery);
    }

    @Override
    public void awaitsDryRun(SimNode node) {
        if (leadership != null) {
            leadership.awaitsDryRun(node);
        }
    }

    /** A replica may survive a violation inside its fold. It is reported before its consequences. */
    private void rethrowFromFold() {
        outcomes.stepped();
        managed.rethrow();
    }

    public ManagedChecker managed() {
        return managed;
    }

    @Override
    public void ended(SimCall call) {
        if (call.adminRequest != null) {
            adminRequests.accept(call);
            return;
        }
        outcomes.ended(call);
        managed.ended(call);
        if (call.status == SimCall.Status.OK && call.command != null) {
            logs.requireDurable(call.index, "caller " + call.caller + " was told that " + call + " took effect");
        }
        callers.ended(call);
    }

    @Override
    public void read(SimNode node, SimCall call, Object state, long applied) {
        outcomes.read(call, state, applied);
        if (applied < recoveredCommit.getOrDefault(node.name(), 0L)) {
            throw Invariant.COMMIT_SURVIVES.violatedBy(node.name() + " served a read at index " + applied
                    + " after restarting with commit index " + recoveredCommit.get(node.name()) + ".");
        }
    }

    public QuiescenceChecker quiescence() {
        return quiescence;
    }

    @Override
    public void quiesced(SimNode node, List<String> nodes) {
        quiescence.quiesced(node, nodes);
    }

    @Override
    public void silent(SimNode node) {
        quiescence.silent(node);
    }

    @Override
    public void ended(SimNode node) {
        quiescence.ended(node);
    }

    @Override
    public void stepped(SimNode node) {
        quiescence.stepped(node);
        outcomes.stepped();
        logs.stepped(node);
        activations.stepped(node);
        managed.stepped(node);
        configurations.stepped(node);
    }
}

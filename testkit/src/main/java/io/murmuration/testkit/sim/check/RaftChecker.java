package io.murmuration.testkit.sim.check;

import io.murmuration.Delivery;
import io.murmuration.actor.Wire;
import io.murmuration.core.election.Role;
import io.murmuration.core.model.ElectionRpc;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.SimObserver;
import java.util.List;

/**
 * Checks the rules that hold in every group, whatever its state machine and callers: those of elections, logs,
 * heartbeats, quiescence and feature levels. Each kind of run adds its own checks in a subclass. Not thread-safe.
 */
public abstract class RaftChecker implements SimObserver {
    private final ConfigurationTracker configurations;
    private final ElectionChecker elections;
    private final LogChecker logs;
    private final HeartbeatBatchChecker heartbeatBatches = new HeartbeatBatchChecker();
    private final QuiescenceChecker quiescence;
    private final ActivationChecker activations;
    private final HoldChecker holds = new HoldChecker();

    protected RaftChecker(SimGroup group, QuiescenceChecker quiescence) {
        this.configurations = new ConfigurationTracker(group);
        this.elections = new ElectionChecker(group, configurations);
        this.logs = new LogChecker(group, elections, configurations);
        this.quiescence = quiescence;
        this.activations = new ActivationChecker(group, configurations);
    }

    /** Before the run, these entries were committed, the last one in this configuration. No leader may lack them. */
    public void committedEarlier(List<Entry> entries, Members members) {
        logs.committedEarlier(entries, members);
    }

    /** Before the run, a member has written this journal, whose last configuration is {@code members}. */
    public void storedEarlier(SimNode node, Peer self, List<StoreRecord> records, Members members) {
        elections.durable(node, records);
        logs.storedEarlier(node, self, records);
        configurations.changed(node, members);
    }

    void requireDurable(long index, String why) {
        logs.requireDurable(index, why);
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
    public void leads(SimNode node, EntryId last) {
        logs.leads(node, last);
    }

    @Override
    public void writes(SimNode node, StoreRecord record) {
        logs.writes(node, record);
        activations.writes(node, record);
    }

    @Override
    public void durable(SimNode node, List<StoreRecord> records) {
        elections.durable(node, records);
        logs.durable(node, records);
        if (!records.isEmpty() && records.get(records.size() - 1) instanceof StoreRecord.Erased) {
            wiped(node);
        }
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
    public void became(SimNode node, Role role, long term) {
        elections.became(node, term);
    }

    @Override
    public void won(SimNode node, long term) {
        elections.won(node, term);
    }

    @Override
    public void recovered(SimNode node, Recovered recovered) {
        logs.requireOwn(node, recovered.group(), recovered);
        elections.recovered(node, recovered);
        logs.recovered(node, recovered);
    }

    @Override
    public void committed(SimNode node, List<Entry> entries) {
        logs.committed(node, entries);
        activations.committed(entries);
        holds.committed(node, entries);
    }

    @Override
    public void delivers(SimNode node, Object effect, Delivery delivery) {
        activations.requireFloor(node, () -> "delivers " + effect);
        holds.delivers(node, effect, delivery);
    }

    @Override
    public void awaitsDryRun(SimNode node) {
        activations.requireFloor(node, () -> "asks for a dry run");
    }

    /** The feature level of the committed log. */
    public int featureLevel() {
        return activations.committedLevel();
    }

    public HoldChecker holds() {
        return holds;
    }

    @Override
    public void stepped(SimNode node) {
        quiescence.stepped(node);
        logs.stepped(node);
        activations.stepped(node);
        configurations.stepped(node);
    }
}

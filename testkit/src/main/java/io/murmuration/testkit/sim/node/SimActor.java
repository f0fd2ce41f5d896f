package io.murmuration.testkit.sim.node;

import io.murmuration.actor.ElectionMessage;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.StoreMessage;
import io.murmuration.actor.Wire;
import io.murmuration.actor.driver.Endpoint;
import io.murmuration.actor.driver.ReplicaHost;
import io.murmuration.core.model.time.PeerClocks;
import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

/** Connects a production driver to the simulated clock, timers, mailboxes and network. */
class SimActor implements ReplicaHost {
    final SimNode node;
    private final ActorKind kind;

    SimActor(SimNode node, ActorKind kind) {
        this.node = node;
        this.kind = kind;
    }

    @Override
    public long nanos() {
        return node.nanos();
    }

    @Override
    public long millis() {
        return node.wallMillis();
    }

    @Override
    public PeerClocks clocks() {
        return node.host().linkWindows().clocks();
    }

    @Override
    public boolean isPlaced() {
        return node.isPlaced();
    }

    @Override
    public void startTimer(long deadline) {
        node.arm(kind, deadline);
    }

    /** Discards log lines, because the trace already shows their causes. */
    @Override
    public Logger log() {
        return NOPLogger.NOP_LOGGER;
    }

    @Override
    public void beforeEffect(Object effect) {
        node.environment().beforeEffect(node);
        EffectObserver.observe(node, effect);
    }

    @Override
    public void accepted(Wire wire) {
        node.environment().observer().heard(node, wire);
    }

    @Override
    public void send(Endpoint endpoint, String other, Wire wire) {
        if (endpoint == Endpoint.ELECTION_BATCHED && node.host().several()) {
            post(ActorKind.HEARTBEATS, new Message.Post(node.group().name(), other, wire));
            return;
        }
        ActorKind to = switch (endpoint) {
            case GROUP, TOMBSTONES -> ActorKind.GROUP;
            case ELECTION, ELECTION_BATCHED -> ActorKind.ELECTION;
            case LOG -> ActorKind.LOG;
            case MACHINE -> ActorKind.MACHINE;
            case SNAPSHOTS -> ActorKind.SNAPSHOTS;
            case GATEWAY -> ActorKind.GATEWAY;
        };
        node.environment().transmit(node, kind, other, to, wire);
    }

    @Override
    public void toElection(ElectionMessage message) {
        post(ActorKind.ELECTION, message);
    }

    @Override
    public void toLog(LogMessage message) {
        post(ActorKind.LOG, message);
    }

    @Override
    public void toMachine(MachineMessage message) {
        post(ActorKind.MACHINE, message);
    }

    @Override
    public void toSnapshots(SnapshotsMessage message) {
        post(ActorKind.SNAPSHOTS, message);
    }

    @Override
    public void toStore(StoreMessage message) {
        post(ActorKind.STORE, message);
    }

    @Override
    public void toGroup(GroupMessage message) {
        post(ActorKind.GROUP, message);
    }

    @Override
    public void toGateway(GatewayMessage message) {
        post(ActorKind.GATEWAY, message);
    }

    void post(ActorKind to, Object message) {
        node.post(kind, to, message);
    }
}

package io.murmuration.actor.driver;

import io.murmuration.actor.ElectionMessage;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.StoreMessage;
import io.murmuration.core.model.time.PeerClocks;

/** Connects a driver to the other actors of its replica. Messages from one actor to another stay in order. */
public interface ReplicaHost extends DriverHost {
    /** The wall clock. */
    long millis();

    /** What this node has heard of the wall clocks of others. By default it remembers nothing. */
    default PeerClocks clocks() {
        return new PeerClocks();
    }

    /** See {@link StartMode#placed}. */
    default boolean isPlaced() {
        return false;
    }

    void toElection(ElectionMessage message);

    void toLog(LogMessage message);

    void toMachine(MachineMessage message);

    void toSnapshots(SnapshotsMessage message);

    void toStore(StoreMessage message);

    void toGateway(GatewayMessage message);

    void toGroup(GroupMessage message);
}

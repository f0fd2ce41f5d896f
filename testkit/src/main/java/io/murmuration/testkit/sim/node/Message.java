package io.murmuration.testkit.sim.node;

import io.murmuration.actor.Wire;
import io.murmuration.core.client.HashCollector;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Snapshot;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import io.murmuration.core.snapshot.Effect;
import io.murmuration.testkit.sim.model.SimCall;
import java.util.List;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The messages that exist only in the simulator. All others are those of the production actors. */
public sealed interface Message {
    /** Starts the election or the state machine. */
    record Start() implements Message {}

    /** This instance of the replica has finished looking for its newest snapshot. */
    record SnapshotFound(long instance) implements Message {}

    /** The replica is running. */
    record ReplicaUp(UUID group) implements Message {}

    /** A client's request. Its timeout starts at {@code nanos}, on its node's clock. */
    record Asked(SimCall call, long nanos) implements Message {}

    /** Starts a comparison of the members' states. */
    record Verify(long timeoutNanos, Consumer<HashCollector.Result> done) implements Message {
        @Override
        public String toString() {
            return "Verify[]";
        }
    }

    /** Starts the first phase of a purge. {@code done} gets its members, or its failure. */
    record StartPurge(long timeoutNanos, BiConsumer<List<Peer>, @Nullable Throwable> done) implements Message {
        @Override
        public String toString() {
            return "StartPurge[]";
        }
    }

    /** A snapshot is encoded. */
    record Encoded(Effect.Encode request, Blocks bytes) implements Message {
        @Override
        public String toString() {
            return "Encoded[" + request.last() + " to " + bytes.size() + " bytes]";
        }
    }

    /** A snapshot is durable, or the disk was full. */
    record Saved(long index, boolean durable) implements Message {}

    /** A snapshot was read. The bytes are null if it is unreadable. */
    record Loaded(SnapshotId id, @Nullable Blocks bytes) implements Message {
        @Override
        public String toString() {
            return "Loaded[" + id + (bytes == null ? " cannot be read]" : " " + bytes.size() + " bytes]");
        }
    }

    /** A downloaded snapshot is decoded. */
    record Decoded(Snapshot snapshot) implements Message {
        @Override
        public String toString() {
            return "Decoded[" + snapshot.last() + "]";
        }
    }

    /** Background work on a table of entities has ended. */
    record Continued(String what, Runnable action) implements Message {
        @Override
        public String toString() {
            return "Continued[" + what + "]";
        }
    }

    /** A heartbeat or heartbeat reply, for the node's batch to another node. */
    record Post(String group, String node, Wire wire) implements Message {}

    /** Sends the heartbeat batches. */
    record Flush() implements Message {}

    /** The heartbeat timer has fired. */
    record Tick() implements Message {}

    /** All messages from before the last {@link Tick} are handled. */
    record Drained() implements Message {}

    /** A quiescent group relies on these nodes; an active one on none. */
    record Rely(String group, List<String> nodes) implements Message {}

    /** This instance of a group's election has started. */
    record Registered(String group, long instance) implements Message {}

    /** A group's election has stopped. */
    record Unregistered(String group) implements Message {}
}

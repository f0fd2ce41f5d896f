package io.murmuration.machine.internal;

import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.StateMachine;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** What the framework's own clients know about their group without a request. */
public interface ClientDetails {
    /** The {@link #shardFor} of a request that no single shard serves. */
    int ALL_SHARDS = -1;

    /** The timeout of a call that states none. */
    default @Nullable Duration askTimeout() {
        return null;
    }

    /** The number of shards, which is 1 for a plain group. */
    default int shards() {
        return 1;
    }

    /** The shard that a command or query waits for. */
    default int shardFor(Object request) {
        return 0;
    }

    /** The shard of a partition. */
    default int shardOfPartition(String partition) {
        return 0;
    }

    /** Why each request of this class would fail although the group may have a function for it, or null. */
    default @Nullable String whyUnreachable(Class<?> request) {
        return null;
    }

    /** The group's options, if this client has its state machine. */
    default @Nullable MachineOptions options() {
        return null;
    }

    /** The application's state machine, if this client has it. */
    default @Nullable StateMachine<?> machine() {
        return null;
    }
}

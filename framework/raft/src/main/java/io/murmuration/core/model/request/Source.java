package io.murmuration.core.model.request;

import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.RestorePoint;
import java.util.UUID;

/** What has caused a log entry, from outside its group. Its fold sees a caller, but no dependency. */
public sealed interface Source {
    /** An authenticated caller. A name that is long or not valid Unicode is replaced by its hash. */
    record Caller(String name) implements Source {
        public Caller {
            name = ManagedState.nameOf(name);
        }
    }

    /**
     * A committed entry of a shard. A cut across the shards that includes the dependent entry must include this one. An
     * index up to the group's {@link RestorePoint} stands for the state that the group has started with.
     */
    record Dependency(UUID group, long index) implements Source {}
}

package io.murmuration.data;

import io.murmuration.core.model.Payload;
import io.murmuration.machine.internal.FeedAccess;
import io.murmuration.machine.internal.HeldWork;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** What a group or service offers to an operator's hold. Thread-safe. */
public interface HoldAccess extends FeedAccess {
    /** Logs a hold or a release in a shard. */
    CompletionStage<Void> changeHold(int shard, boolean holds, Set<HeldWork> work, Duration timeout);

    /** Reads a shard's hold linearizably. */
    CompletionStage<Reading> readHold(int shard, Duration timeout);

    /**
     * A shard's hold at an index.
     *
     * @param report null until the leader has answered the latest request
     */
    record Reading(long index, Set<HeldWork> held, Payload.@Nullable HoldReport report, Duration electionTimeout) {}
}

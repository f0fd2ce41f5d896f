package io.murmuration.actor.driver;

import io.murmuration.core.apply.Machine;
import io.murmuration.core.apply.feed.FeedRows;
import io.murmuration.core.apply.feed.FeedView;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.machine.MachineOptions;
import java.util.HashMap;
import java.util.Map;

/**
 * Warns when a replica starts that the heap keeps less of its feed than was declared. Each replica that starts on the
 * node lowers the limit of the others, so the warning waits until the limit has settled. Not thread-safe.
 */
final class FeedLimitWarning {
    private static final long SETTLE_NANOS = 1_000_000_000L;

    /** The lowest limit that a node has logged for each type of events, so that shards share a warning. Thread-safe. */
    static final class Logged {
        private final Map<Class<?>, Long> limits = new HashMap<>();

        synchronized boolean add(Class<?> events, long bytes) {
            long last = limits.getOrDefault(events, Long.MAX_VALUE);
            boolean muchLower = bytes < last - last / 8;
            if (muchLower) {
                limits.put(events, bytes);
            }
            return muchLower;
        }
    }

    private final Machine<?> core;
    private final DriverHost host;
    private final Logged logged;
    private long limitBytes;
    private long warnAt = Deadline.NEVER;

    FeedLimitWarning(Machine<?> core, DriverHost host, Logged logged) {
        this.core = core;
        this.host = host;
        this.logged = logged;
    }

    /** Called after the replica's memory has been adjusted. Returns when to call it again. */
    long step() {
        FeedRows feed = core.appliedState().feed();
        MachineOptions.Publishing declared =
                feed == null ? null : core.blueprint().machine().options().publishing();
        if (feed == null || declared == null || !core.hasState()) {
            return Deadline.NEVER;
        }
        if (feed.bytesMax() != limitBytes) {
            limitBytes = feed.bytesMax();
            warnAt = limitBytes < declared.bytes() ? Deadline.after(host.nanos(), SETTLE_NANOS) : Deadline.NEVER;
        } else if (warnAt != Deadline.NEVER && Deadline.due(warnAt, host.nanos())) {
            warnAt = Deadline.NEVER;
            if (logged.add(declared.type(), limitBytes)) {
                host.log()
                        .warn(
                                "[{}/{} machine] will drop events early, like each replica on this node that"
                                        + " publishes {}, so a consumer may lose them in an outage. {}",
                                core.blueprint().group(),
                                core.blueprint().self().node(),
                                declared.type().getSimpleName(),
                                FeedView.capSentence(limitBytes, declared.bytes()));
            }
        }
        return warnAt;
    }
}

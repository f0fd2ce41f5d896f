package io.murmuration.actor.driver;

import io.murmuration.actor.memory.LoggedFeedLimits;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.apply.feed.FeedRows;
import io.murmuration.core.apply.feed.FeedView;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.machine.MachineOptions;

/**
 * Warns when a replica starts that the heap keeps less of its feed than was declared. Each replica that starts on the
 * node lowers the limit of the others, so the warning waits until the limit has settled. Not thread-safe.
 */
final class FeedLimitWarning {
    private static final long SETTLE_NANOS = 1_000_000_000L;

    private final Machine<?> core;
    private final DriverHost host;
    private final LoggedFeedLimits logged;
    private long limitBytes;
    private long warnAt = Deadline.NEVER;

    FeedLimitWarning(Machine<?> core, DriverHost host, LoggedFeedLimits logged) {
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

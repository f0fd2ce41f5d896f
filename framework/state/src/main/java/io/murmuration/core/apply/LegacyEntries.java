package io.murmuration.core.apply;

import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.ManagedState;
import io.murmuration.machine.Action;

/**
 * What only entries from below {@link FeatureLevel#FLOOR} cause. No leader writes those, but stored logs must replay to
 * the same state, so nothing here may change.
 */
final class LegacyEntries {
    private static final long POSTPONE_MILLIS = 5_000;

    private LegacyEntries() {}

    /** Below level 5, a timer cannot be parked. If the backlog is full, it is due again a few seconds later. */
    static void postpone(ManagedState.Timer timer, ManagedTables managed, LogTime now) {
        managed.timers.schedule(timer.key(), now.elapsedMillis() + POSTPONE_MILLIS, timer.command());
    }

    /** Below level 5, the length of this text decides which outcomes a session keeps. */
    static Reply.Aborted keyReused(long index) {
        return new Reply.Aborted(
                Reply.Aborted.Cause.KEY_REUSED,
                "Its idempotency key was used for a different command, at index " + index + "."
                        + Reply.Aborted.FORMER_KEY_ADVICE);
    }

    /** Below level 6, the command of a machine version that publishes an event is left to a timer. */
    static boolean publishesTooEarly(Change migration, ReplayRules rules) {
        return !rules.allowsEvents()
                && migration.actions().stream().anyMatch(each -> each.action() instanceof Action.Publish);
    }
}

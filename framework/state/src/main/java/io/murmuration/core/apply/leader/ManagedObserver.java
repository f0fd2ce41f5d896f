package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.LogTime;
import io.murmuration.core.apply.ManagedTables;
import io.murmuration.core.apply.tables.EffectBacklog;
import io.murmuration.core.apply.tables.IdempotencyKeys;
import io.murmuration.core.model.ManagedState;
import io.murmuration.machine.Keys;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.internal.HeldWork;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long a Machine's timers and effects have made no progress, and counts its work as leader. It measures
 * what this replica has seen, because the log's timestamps would make everything look late after downtime. It changes
 * nothing and decides nothing. Not thread-safe.
 */
final class ManagedObserver {
    /** Finding the oldest effect visits every key, so {@link #step} does it rarely. */
    private static final long SCAN_EVERY_MILLIS = 1_000;

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final AppliedState<?> state;
    private final MachineOptions options;
    private final PartitionShares shares;
    private final Set<HeldWork> setting;
    /** One attempt may take the whole timeout and still succeed. */
    private final long stuckAfterMillis;

    private LeaderCounts counts = LeaderCounts.NONE;
    private boolean led;
    private long fired;
    private long exceptions;

    private long term;
    private long termSince;
    private boolean copying;
    private long copyingSince;

    private ManagedState.@Nullable Effect oldest;
    private String oldestQueue = "";
    private long oldestSince;
    private long scannedAt;
    private long droppedBeforeMillis = Long.MIN_VALUE;
    private UnreadableValues unreadable = new UnreadableValues(0);
    private UnreadableValues.Counts counted = UnreadableValues.Counts.NONE;

    ManagedObserver(AppliedState<?> state, MachineOptions options, PartitionShares shares, DeliveryLimits limits) {
        this.state = state;
        this.options = options;
        this.shares = shares;
        this.setting = limits.held();
        this.stuckAfterMillis = 2 * (limits.timeoutNanos() / 1_000_000);
    }

    /**
     * Called after each step of the {@link LeaderTasks}.
     *
     * @param leads whether they run, so that the next entries are this leader's own
     * @param copies whether the state is being copied for dry runs
     */
    void step(boolean leads, boolean copies, ManagedView.Delivering delivering, long now) {
        long millis = Math.floorDiv(now, NANOS_PER_MILLI);
        counts = new LeaderCounts(
                counts.fired() + (led ? state.counts().fired() - fired : 0),
                counts.exceptions() + (led ? state.counts().exceptions() - exceptions : 0),
                delivering.attempts(),
                delivering.failures());
        led = leads;
        fired = state.counts().fired();
        exceptions = state.counts().exceptions();

        copyingSince = copying ? copyingSince : millis;
        copying = copies;
        if (state.applied().term() != term) {
            term = state.applied().term();
            termSince = millis;
        }
        EffectBacklog effects = state.managed().effects;
        if (oldest == null || !oldest.equals(effects.first(oldestQueue))) {
            oldest = null;
            oldestSince = millis;
            if (effects.count() > 0 && Math.abs(millis - scannedAt) >= SCAN_EVERY_MILLIS) {
                oldest = effects.oldest();
                oldestQueue = oldest == null ? "" : ManagedState.nameOf(oldest.key());
                scannedAt = millis;
            }
        }
    }

    LeaderCounts counts() {
        return counts;
    }

    /** Returns what the tables still hold of a check's result. That of an earlier state is ignored. */
    UnreadableValues.Counts checked(UnreadableValues result) {
        if (result.index() < unreadable.index()) {
            return UnreadableValues.Counts.NONE;
        }
        unreadable = result;
        counted = result.hasFoundAny() ? counted : UnreadableValues.Counts.NONE;
        return countUnreadable();
    }

    /** A value may have moved to another row, so only a clean check ends the finding. */
    private UnreadableValues.Counts countUnreadable() {
        UnreadableValues.Counts stored = unreadable.in(state);
        counted = stored.total() > 0 ? stored : counted;
        return counted;
    }

    ManagedView view(ManagedView.Delivering delivering, long wantedKeyBytes, long now, long wallClock) {
        long millis = Math.floorDiv(now, NANOS_PER_MILLI);
        LogTime time = state.time().at(wallClock);
        long elapsed = time.elapsedMillis();
        ManagedTables tables = state.managed();
        boolean held = setting.contains(HeldWork.TIMERS) || tables.hold.kinds().contains(HeldWork.TIMERS);
        boolean tooLate = ClockSchedule.isTooLate(tables, time.clockMillis());
        ManagedState.Effect effect = tables.effects.oldest();
        ManagedState.Key key = tables.keys.oldest();
        long keyMillis = key == null ? 0 : state.time().elapsedMillis() - key.elapsedMillis();
        IdempotencyKeys.Share largest = tables.keys.largestShare();
        ManagedView.KeyLimit keyLimit = keyLimit(keyMillis, wantedKeyBytes, largest);
        oldest = effect;
        oldestQueue = effect == null ? "" : ManagedState.nameOf(effect.key());
        long termMillis = term == 0 ? 0 : Math.max(0, millis - termSince);
        long unmoved = effect == null ? 0 : Math.min(termMillis, millis - oldestSince);
        return new ManagedView(
                state.upgradedVersion(),
                options.version(),
                tables.timers.count(),
                Math.max(
                        overdue(tables.timers.first(), time),
                        held && !tooLate ? 0 : overdue(tables.timers.firstOnClock(), time)),
                state.counts().fired(),
                tables.effects.count(),
                tables.effects.bytes(),
                effect == null ? 0 : effect.ageMillis(elapsed, wallClock),
                delivering,
                tables.keys.count(),
                tables.keys.bytes(),
                Math.min(
                        keyLimit.shortened() ? ageOf(largest, keyMillis) : keyMillis,
                        tables.keys.retention().millis()),
                state.counts().exceptions(),
                !options.effects().isEmpty(),
                options.rejectsOnException(),
                new ManagedView.Waits(
                        term,
                        termMillis,
                        unmoved < stuckAfterMillis ? 0 : unmoved,
                        copying ? Math.max(0, millis - copyingSince) : -1,
                        whyBacklogFull()),
                new ManagedView.Blocked(
                        tables.timers.parkedCount(),
                        tables.timers.setAsideCount(),
                        tables.timers.firstSetAside(),
                        countUnreadable(),
                        tables.timers.awaitingQueues(),
                        state.counts().dropped(),
                        tables.outcomes.unrepeatedCount()),
                keyLimit,
                setting,
                tables.hold.kinds(),
                new ManagedView.Clocks(
                        Math.max(
                                0, state.time().millis() - Math.max(state.time().clockMillis(), wallClock)),
                        tooLate ? time.clockMillis() : 0,
                        Math.max(0, state.time().clockMillis() - Math.max(0, wallClock))));
    }

    private static long overdue(ManagedState.@Nullable Timer timer, LogTime now) {
        return timer == null ? 0 : Math.max(0, -timer.dueInMillis(now.elapsedMillis(), now.clockMillis()));
    }

    /** The keys of the largest partition last the shortest time. */
    private long ageOf(IdempotencyKeys.@Nullable Share largest, long otherwise) {
        ManagedState.Key key = largest == null ? null : largest.oldest();
        return key == null ? otherwise : state.time().elapsedMillis() - key.elapsedMillis();
    }

    /** The room of a key that has expired is free, even if its rows are not deleted yet. */
    private ManagedView.KeyLimit keyLimit(
            long oldestMillis, long wantedBytes, IdempotencyKeys.@Nullable Share largest) {
        IdempotencyKeys keys = state.managed().keys;
        long bytesMax = options.refusesKeys() ? wantedBytes : Long.MAX_VALUE;
        boolean reached = oldestMillis <= keys.retention().millis()
                && !keys.hasRoom(IdempotencyKeys.KEY_OVERHEAD + Keys.LENGTH_MAX, bytesMax);
        long elapsed = state.time().elapsedMillis();
        if (reached && !options.refusesKeys()) {
            droppedBeforeMillis = elapsed - ageOf(largest, oldestMillis);
        }
        return new ManagedView.KeyLimit(
                keys.retention(),
                reached,
                options.refusesKeys(),
                options.entities() && !options.limitsKeyBytes(),
                KeyPressure.hasLowered(options, keys),
                droppedBeforeMillis >= elapsed - keys.retention().millis(),
                reached && largest != null ? largest.name() : "");
    }

    private @Nullable String whyBacklogFull() {
        MachineOptions.Backlog limit = shares.wholeLimit();
        EffectBacklog effects = state.managed().effects;
        String why = effects.whyAnyFull(limit);
        if (why == null && effects.room(shares.limit()) == 0) {
            why = String.format(
                    Locale.ROOT,
                    "%,d effects (%,d bytes) await delivery, and the second half of the limit is kept for small"
                            + " partitions.",
                    effects.count(),
                    effects.bytes());
        }
        return why == null || limit.equals(options.backlog())
                ? why
                : why + " The node's free memory lowers the backlog's limit to " + limit.bytes()
                        + " bytes, so a higher one needs a larger heap or entities on disk.";
    }
}

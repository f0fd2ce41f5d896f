package io.murmuration.core.apply;

import io.murmuration.core.apply.feed.FeedRows;
import io.murmuration.core.apply.rows.ListedOutcomes.Verdict;
import io.murmuration.core.apply.tables.Timers;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.machine.internal.HeldWork;
import io.murmuration.machine.internal.Maintenance;
import io.murmuration.machine.internal.Refusals;
import java.util.Objects;

/** Applies a {@link SystemCommand}. It decodes nothing, so it has the same result on every release. */
final class SystemCommands {
    private SystemCommands() {}

    static Reply apply(SystemCommand intervention, AppliedState<?> state, PreparedEntry next) {
        ManagedTables tables = state.managed();
        LogTime now = next.time();
        return switch (intervention.kind()) {
            case PROJECTION -> projection(intervention.target(), state, next);
            case PURGE -> state.expiry().purge(now);
            case REBUILD_INDEX -> SchemaEntries.rebuild(intervention.target(), state, next);
            case HOLD -> tables.hold.change(true, intervention.target(), next.index());
            case RELEASE -> release(intervention.target(), tables, next);
            case COMPLETE_EFFECT -> OutcomeEntries.complete(intervention.target(), tables);
            case DELIVER_EFFECTS -> OutcomeEntries.decideAll(Verdict.DELIVER, tables);
            case RETRY_TIMER -> timer(intervention.target(), false, state, now);
            case DISCARD_TIMER -> timer(intervention.target(), true, state, now);
            case RETRY_TIMERS -> retryAll(tables, now);
            case RETRY_EFFECT -> effect(intervention.target(), false, tables, now);
            case DISCARD_EFFECT -> effect(intervention.target(), true, tables, now);
        };
    }

    /** An operator who ends a hold has not vouched for the clock, so late timers need a release of their own. */
    private static Reply release(String words, ManagedTables tables, PreparedEntry next) {
        boolean held = tables.hold.kinds().contains(HeldWork.TIMERS);
        Reply reply = tables.hold.change(false, words, next.index());
        if (!held && reply instanceof Reply.Replied && HeldWork.parse(words).contains(HeldWork.TIMERS)) {
            tables.hold.releaseLateTimers(tables.hasImplausibleTimer(next.time().clockMillis()));
        }
        return reply;
    }

    private static Reply projection(String change, AppliedState<?> state, PreparedEntry next) {
        if (state.blueprint().machine().options().publishing() == null && !state.logsResults()) {
            throw new FoldFailed(
                    state.blueprint().group(),
                    next.index(),
                    "projection",
                    "could not be folded",
                    new IllegalStateException("The group has a feed, but this release lacks .publishing(...)."));
        }
        FeedRows feed = state.storedFeed();
        return feed == null
                ? Reply.Replied.VOID
                : feed.projections()
                        .apply(
                                change,
                                next.index(),
                                next.time().millis(),
                                next.time().elapsedMillis(),
                                state.managed().hold.kinds().contains(HeldWork.PROJECTIONS));
    }

    private static Reply timer(String name, boolean discard, AppliedState<?> state, LogTime now) {
        ManagedTables tables = state.managed();
        Timers timers = tables.timers;
        ManagedState.Timer timer = timers.named(name);
        if (timer == null) {
            return new Reply.Declined("No timer with this id is pending. It may have fired or been cancelled.");
        }
        if (discard && timer.command().manifest().equals(Maintenance.class.getName())) {
            return new Reply.Declined(
                    "The timer deletes rows or builds an index, so it cannot be discarded. If it is set aside,"
                            + " remove the cause and retry it.");
        }
        if (discard) {
            timers.cancel(timer.key());
        } else if (timer.hold() instanceof ManagedState.SetAside) {
            timers.hold(timer, null);
            tables.outcomes.resumed(now.elapsedMillis());
        } else if (timer.hold() instanceof ManagedState.Parked parked
                && ManagedState.Parked.causeOf(parked.queue()) != null) {
            return new Reply.Declined("The timer is parked. It fires when what it waits for is available.");
        } else {
            return new Reply.Declined(
                    timer.hold() == null || timer.isOnClock()
                            ? "The timer is not set aside. It fires when it is due."
                            : "The timer is parked. It fires when the backlog has room for its effects.");
        }
        return Reply.Replied.VOID;
    }

    private static Reply retryAll(ManagedTables tables, LogTime now) {
        if (tables.timers.setAsideCount() == 0) {
            return new Reply.Declined(Refusals.NONE_SET_ASIDE);
        }
        tables.timers.retryAll();
        tables.outcomes.resumed(now.elapsedMillis());
        return Reply.Replied.VOID;
    }

    private static Reply effect(String id, boolean discard, ManagedTables tables, LogTime now) {
        ManagedState.Effect effect = tables.effects.find(id);
        if (effect == null) {
            return discard && tables.outcomes.dismiss(id)
                    ? Reply.Replied.VOID
                    : new Reply.Declined("No effect with this id is pending. It may have been delivered.");
        }
        String queue = ManagedState.nameOf(effect.key());
        ManagedState.Effect first = Objects.requireNonNull(tables.effects.first(queue));
        if (discard) {
            DiscardedRequests.discard(queue, effect, tables, now);
        } else if (first.id().equals(effect.id())) {
            OutcomeEntries.retried(effect, tables);
            tables.effects.report(queue);
        } else {
            return new Reply.Declined(
                    "The effect waits for earlier ones of its key. Retry or discard the first, " + first.id() + ".");
        }
        return Reply.Replied.VOID;
    }
}

package io.murmuration.core.apply;

import io.murmuration.core.apply.leader.TimerHold;
import io.murmuration.core.apply.rows.ListedOutcomes;
import io.murmuration.core.apply.rows.ListedOutcomes.Match;
import io.murmuration.core.apply.rows.ListedOutcomes.Verdict;
import io.murmuration.core.apply.rows.WorkRoots;
import io.murmuration.core.apply.rows.WorkRoots.Root;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.SourcedCommand;
import io.murmuration.machine.internal.HeldWork;
import java.util.Objects;
import java.util.Set;

/** Applies what entries do to a group's {@link ListedOutcomes}. */
final class OutcomeEntries {
    private OutcomeEntries() {}

    static Reply complete(String id, ManagedTables tables) {
        if (id.isEmpty()) {
            return decideAll(Verdict.COMPLETE, tables);
        }
        ManagedState.Effect effect = tables.effects.find(id);
        if (effect == null) {
            return new Reply.Declined("No effect with this id is pending. It may have been delivered.");
        }
        String queue = ManagedState.nameOf(effect.key());
        ManagedState.Effect first = Objects.requireNonNull(tables.effects.first(queue));
        if (!first.id().equals(effect.id())) {
            return new Reply.Declined(
                    "The effect waits for earlier ones of its key. Decide on the first, " + first.id() + ".");
        }
        Match match = tables.outcomes.match(effect);
        if (match == null || match.verdict() == Verdict.DELIVER) {
            return new Reply.Declined("The effect does not wait for a decision, so it is delivered. To remove it"
                    + " without a result, discard it.");
        }
        tables.outcomes.decide(effect, Verdict.COMPLETE);
        tables.effects.report(queue);
        return Reply.Replied.VOID;
    }

    static Reply decideAll(Verdict verdict, ManagedTables tables) {
        if (tables.outcomes.isActive()) {
            tables.outcomes.decideAll(verdict);
        }
        return Reply.Replied.VOID;
    }

    /** The retry of an effect that waits for a decision is the decision to deliver it. */
    static void retried(ManagedState.Effect effect, ManagedTables tables) {
        Match match = tables.outcomes.match(effect);
        if (match != null && match.verdict() == Verdict.ASK) {
            tables.outcomes.decide(effect, Verdict.DELIVER);
        }
    }

    /** Notes what the work of a fold follows from, before it is performed. */
    static void folded(ManagedTables tables, PreparedEntry next, Change change) {
        if (!tables.outcomes.appliesAt(next.time().elapsedMillis())) {
            return;
        }
        WorkRoots roots = tables.outcomes.roots;
        String fired = next.timer() == null ? null : next.timer().key();
        Root root = Root.BACKUP;
        long now = next.time().elapsedMillis();
        if (next.timer() != null) {
            long due = now + next.timer().dueInMillis(now, next.time().clockMillis());
            root = tables.outcomes.afterWait(roots.ofTimer(next.timer().key()), due, now);
        } else if (next.effect() != null) {
            root = tables.outcomes.rootOfResult(next.effect(), now);
        } else if (next.payload() instanceof Payload.Proposed proposed) {
            root = Root.ofCommand(SourcedCommand.sourceOf(proposed.command()), next.index(), now);
        }
        roots.folded(next.index(), root, fired, change.actions(), key -> tables.timers.get(key) != null);
    }

    static void end(ManagedTables tables, PreparedEntry next) {
        if (tables.outcomes.isActive()) {
            Set<HeldWork> held = tables.hold.kinds();
            tables.outcomes.advance(
                    next.index(),
                    next.time(),
                    held.contains(HeldWork.TIMERS)
                            || held.contains(HeldWork.EFFECTS)
                            || tables.timers.countIn(TimerHold.QUEUE) > 0, // as a node's setting leaves them
                    tables.effects);
        }
    }
}

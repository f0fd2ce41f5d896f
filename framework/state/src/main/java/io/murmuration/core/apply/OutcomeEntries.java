package io.murmuration.core.apply;

import io.murmuration.core.apply.leader.TimerHold;
import io.murmuration.core.apply.rows.ListedOutcome;
import io.murmuration.core.apply.rows.ListedOutcomes;
import io.murmuration.core.apply.rows.ListedOutcomes.Match;
import io.murmuration.core.apply.rows.ListedOutcomes.Verdict;
import io.murmuration.core.apply.rows.WorkRoots;
import io.murmuration.core.apply.rows.WorkRoots.Kind;
import io.murmuration.core.apply.rows.WorkRoots.Root;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.SourcedCommand;
import io.murmuration.machine.internal.HeldWork;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Applies what entries do to a group's {@link ListedOutcomes}. */
final class OutcomeEntries {
    private OutcomeEntries() {}

    /** An outcome whose repetition may have been delivered already would stand for a later effect, so it is refused. */
    static Reply store(String texts, AppliedState<?> state, LogTime now) {
        ManagedTables tables = state.managed();
        if (texts.isEmpty()) {
            if (tables.hold.awaitsList() && tables.areRows()) {
                tables.outcomes.begin(now.elapsedMillis());
            }
            tables.hold.listIsStored();
            return Reply.Replied.VOID;
        }
        List<ListedOutcome> outcomes = new ArrayList<>();
        for (String text : texts.split(" ", -1)) {
            ListedOutcome outcome = ListedOutcome.parse(text);
            if (outcome == null) {
                return new Reply.Declined(
                        "A field \"match\" of the list is malformed. Use the list as it was written.");
            }
            if (!tables.areRows() || !outcome.belongsTo(state.members().predecessors())) {
                return new Reply.Declined("The group was not restored from the backup that the list belongs to."
                        + " Use the URL of a restored node, and the list that was written with its backup."
                        + " After a resharding it does not apply, so restore without --shards first.");
            }
            outcomes.add(outcome);
        }
        if (!tables.hold.kinds().contains(HeldWork.EFFECTS) && outcomes.stream().anyMatch(tables.outcomes::isNew)) {
            return new Reply.Declined("The effects of the group are not held, so it may have repeated some"
                    + " already, and their outcomes would then stand for later ones. Run \"murmuration hold\", delete"
                    + " the field \"match\" from the lines of those that it has repeated, and repeat this command.");
        }
        tables.outcomes.store(outcomes, now.elapsedMillis());
        return Reply.Replied.VOID;
    }

    static Reply complete(String id, ManagedTables tables, PreparedEntry next) {
        if (id.isEmpty()) {
            return decideAll(Verdict.COMPLETE, tables, next);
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

    static Reply decideAll(Verdict verdict, ManagedTables tables, PreparedEntry next) {
        if (tables.outcomes.isActive()) {
            tables.outcomes.decideAll(verdict, next.index());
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
        if (!tables.outcomes.appliesAt(next.time().elapsedMillis())
                && !(tables.hold.awaitsList() && tables.areRows())) {
            return;
        }
        WorkRoots roots = tables.outcomes.roots;
        String fired = next.timer() == null ? null : next.timer().key();
        Root root = Root.BACKUP;
        if (fired != null) {
            root = roots.ofTimer(fired);
        } else if (next.effect() != null) {
            root = roots.of(next.effect());
        } else if (next.payload() instanceof Payload.Proposed proposed) {
            Kind kind = SourcedCommand.hasDependency(proposed.command()) ? Kind.OTHER_SHARD : Kind.CALLER;
            root = new Root(kind, next.index(), 0);
        }
        roots.folded(next.index(), root, fired, change.actions(), key -> tables.timers.get(key) != null);
    }

    static void end(ManagedTables tables, PreparedEntry next) {
        if (tables.outcomes.isActive()) {
            Set<HeldWork> held = tables.hold.kinds();
            tables.outcomes.advance(
                    next.index(),
                    next.time().elapsedMillis(),
                    held.contains(HeldWork.TIMERS)
                            || held.contains(HeldWork.EFFECTS)
                            || tables.timers.countIn(TimerHold.QUEUE) > 0, // as a node's setting leaves them
                    tables.effects);
        }
    }
}
